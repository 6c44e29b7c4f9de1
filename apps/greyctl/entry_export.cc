#include "apps/greyctl/entry_export.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include <grey/error.h>

#include "apps/greyctl/core/entry_line.h"
#include "base/system_message.h"

namespace grey::ctl {

namespace {

// Values that wait for their turn to be written, together.
constexpr std::size_t waiting_bytes_max = 64u << 20;

}  // namespace

Result<EntryFile> EntryFile::create(const std::string& path, bool overwrite) {
  if (path == "-") return EntryFile(File(stdout, &std::fflush), "stdout");
  std::error_code ignored;
  const bool is_file = std::filesystem::is_regular_file(path, ignored);
  if (!overwrite && is_file && !std::filesystem::is_empty(path, ignored)) {
    return fail(ErrorCode::not_empty, path + " is not empty; --overwrite replaces it");
  }
  File file(std::fopen(path.c_str(), "wb"), &std::fclose);
  if (file != nullptr) return EntryFile(std::move(file), path);
  return fail(ErrorCode::file_error, "cannot write '" + path + "': " + system_message(errno));
}

std::unexpected<Error> EntryFile::failed() const {
  return fail(ErrorCode::file_error, "cannot write '" + name_ + "': " + system_message(errno));
}

Status EntryFile::write(const std::string& text) {
  if (std::fwrite(text.data(), 1, text.size(), file_.get()) != text.size()) return failed();
  return {};
}

Status EntryFile::close() {
  const auto close = file_.get_deleter();
  if (close(file_.release()) != 0) return failed();
  return {};
}

std::optional<Error> EntryExport::run() {
  tree_copy::Report& report = job_.report().done;
  report.started = clock_.now();
  const std::string& prefix = job_.options().prefix;
  for (ListOptions options; !report.gave_up;) {
    boost::system::error_code error;
    ListPage page = client_.list(prefix, error, options);
    if (error) return Error{code_of(error), page.detail};
    for (ListedKey& listed : page.keys) {
      while (pending_.size() >= reads_max()) {
        if (const Status written = finish_first(); !written) return written.error();
      }
      start(std::move(listed.key));
    }
    if (!page.next) break;
    options.after = page.next;
  }
  while (!pending_.empty()) {
    if (const Status written = finish_first(); !written) return written.error();
  }
  report.took = clock_.now() - report.started;
  if (const Status closed = target_.close(); !closed) return closed.error();
  return std::nullopt;
}

std::size_t EntryExport::reads_max() const {
  return std::clamp<std::size_t>(waiting_bytes_max / largest_bytes_, 1, job_.options().concurrency);
}

void EntryExport::start(std::string key) {
  const MonotonicTime started = clock_.now();
  const auto promise = std::make_shared<std::promise<Read>>();
  pending_.push_back({key, started, promise->get_future()});
  client_.async().async_get(std::move(key), [clock = clock_, promise, started](
                                                boost::system::error_code error, GetResult result) {
    promise->set_value({error, std::move(result), clock.now() - started});
  });
}

Status EntryExport::finish_first() {
  Pending pending = std::move(pending_.front());
  pending_.pop_front();
  Read read = pending.read.get();
  tree_copy::Report& report = job_.report().done;
  if (read.error == errc::not_found) return {};  // removed since it was listed
  ++job_.report().files_expected;
  ++report.operations;
  report.samples.push_back({pending.started, read.took});
  failed_in_a_row_ = read.error ? failed_in_a_row_ + 1 : 0;
  if (read.error) {
    ++report.errors;
    report.note_failure(pending.key + ": " + read.error.message() + " (" + read.result.detail +
                        ")");
    report.gave_up = failed_in_a_row_ >= 2 * job_.options().concurrency;
    return {};
  }
  largest_bytes_ = std::max(largest_bytes_, read.result.value.size());
  ++report.files;
  report.bytes += read.result.value.size();
  job_.progress(report.files, report.bytes);
  return target_.write(print_entry_line({pending.key.substr(job_.options().prefix.size()),
                                         std::move(read.result.value), read.result.expires_at_ms}));
}

}  // namespace grey::ctl
