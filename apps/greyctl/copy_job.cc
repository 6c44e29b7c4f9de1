#include "apps/greyctl/copy_job.h"

#include <unistd.h>

namespace grey::ctl {

CopyJob::CopyJob(const Context& context, const char* command, const CopyArguments& arguments,
                 std::uint64_t files_total, std::uint64_t bytes_total)
    : options_{.prefix = arguments.prefix, .concurrency = arguments.concurrency},
      report_{.command = command,
              .place = arguments.place,
              .prefix = arguments.prefix,
              .lines = arguments.format == "jsonl",
              .files_expected = files_total} {
  // Who reads JSON gets nothing else, but for a person who watches at the same time.
  if (is_json(context.format()) && ::isatty(STDERR_FILENO) == 0) return;
  bar_.emplace(command, files_total, bytes_total, report_.lines ? "keys" : "files");
  options_.on_progress = [this](std::uint64_t files, std::uint64_t bytes) {
    progress(files, bytes);
  };
}

ExitCode CopyJob::finish(const Context& context, bool data_on_stdout) {
  if (bar_) bar_->finish();
  Printed printed;
  (data_on_stdout ? printed.err : printed.out) = print_copy(report_, context.format());
  return context.print(printed, exit_code_of(report_));
}

ExitCode CopyJob::fail(const Context& context, const Problem& problem) {
  if (bar_) bar_->finish();
  return context.report(problem);
}

}  // namespace grey::ctl
