// What grey-compare asks of grey-compare-client, and what that answers. As JSON, since the two may
// be of different builds.
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

template <>
struct nlohmann::adl_serializer<grey::Duration> {
  static void to_json(json& to, grey::Duration duration) { to = duration.count(); }
  static void from_json(const json& from, grey::Duration& duration) {
    duration = grey::Duration(from.get<grey::Duration::rep>());
  }
};

namespace grey::compare {

struct Order {
  std::vector<std::string> endpoints;
  Shape shape;  // of puts or gets; a client for each connection
  MeterOptions meter;
  bool is_blocking = false;  // a thread for each operation under way
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Shape, operation, connections, depth, value_bytes, keys,
                                   keys_visited)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MeterOptions, warm_up, measured, counted, servers, others,
                                   operations)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Order, endpoints, shape, meter, is_blocking)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Sample, measures, curve_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Reading, sample, operations, failures, first_failure)

}  // namespace grey::compare
