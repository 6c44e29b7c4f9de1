#include "bench/compare/run/program_output.h"

#include <sys/wait.h>

#include "apps/dev_cluster/process.h"

namespace grey::compare {

Result<nlohmann::json> figures_of(const std::vector<std::string>& arguments) {
  const Result<dev::Ended> ended = dev::run_to_end(arguments);
  if (!ended) return std::unexpected(ended.error());
  nlohmann::json figures = nlohmann::json::parse(ended->output, nullptr, false);
  if (WIFEXITED(ended->status) && figures.is_object()) return figures;
  return fail(ErrorCode::file_error,
              "no figures from " + arguments[0] + ": " + dev::describe_end(ended->status));
}

}  // namespace grey::compare
