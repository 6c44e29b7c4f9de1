#include "bench/compare/peers/grey_library.h"

#include "bench/compare/client/order.h"
#include "bench/compare/peers/program_output.h"

namespace grey::compare {

Status drive_library(const Programs& programs, const std::vector<std::string>& endpoints,
                     bool is_blocking, const Shape& shape, Meter& meter) {
  const std::string program = programs.folder + "/grey-compare-client";
  const nlohmann::json order = Order{endpoints, shape, meter.options(), is_blocking};
  try {
    meter.adopt(output_of(shell_word(program) + " " + shell_word(order.dump())).get<Reading>());
    return {};
  } catch (const nlohmann::json::exception&) {
    return fail(
        ErrorCode::usage,
        program + " told no figures; if that build is too old to have it, copy this one's there");
  }
}

}  // namespace grey::compare
