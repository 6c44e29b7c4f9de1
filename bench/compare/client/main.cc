// grey-compare-client: one turn of load through the client library. A program of its own, so that
// grey-compare can run that of another build. Takes an Order, and prints a Reading.
#include <cstdio>
#include <exception>

#include "bench/compare/client/loads.h"
#include "bench/compare/client/order.h"

int main(int argc, char** argv) {
  using namespace grey::compare;
  if (argc != 2 || argv[1][0] != '{') {
    std::fputs("grey-compare-client is started by grey-compare; see its --help\n", stderr);
    return 2;
  }
  try {
    const auto order = nlohmann::json::parse(argv[1]).get<Order>();
    Meter meter(order.meter);
    const auto drive = order.is_blocking ? drive_blocking : drive_async;
    drive({.seeds = order.endpoints, .tenant = "compare"}, order.shape, meter);
    std::puts(nlohmann::json(meter.reading()).dump().c_str());
    return 0;
  } catch (const std::exception& exception) {
    std::fprintf(stderr, "grey-compare-client: %s\n", exception.what());
    return 9;
  }
}
