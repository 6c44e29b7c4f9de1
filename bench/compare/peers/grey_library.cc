#include "bench/compare/peers/grey_library.h"

#include "bench/compare/client/order.h"
#include "bench/compare/run/program_output.h"

namespace grey::compare {

Status drive_library(const Programs& programs, const std::vector<std::string>& endpoints,
                     bool is_blocking, const Shape& shape, Meter& meter) {
  const std::string program = programs.folder + "/grey-compare-client";
  const nlohmann::json order = Order{endpoints, shape, meter.options(), is_blocking};
  const std::string advice = "; if that is an older build, copy this one's program there";
  const Result<nlohmann::json> figures = figures_of({program, order.dump()});
  if (!figures) return fail(ErrorCode::usage, figures.error().message() + advice);
  try {
    meter.adopt(figures->get<Reading>());
    return {};
  } catch (const nlohmann::json::exception& exception) {
    return fail(ErrorCode::usage, program + ": " + exception.what() + advice);
  }
}

}  // namespace grey::compare
