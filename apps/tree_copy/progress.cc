#include "apps/tree_copy/progress.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "apps/tree_copy/report.h"
#include "base/seconds.h"

namespace grey::tree_copy {

ProgressBar::ProgressBar(std::string what, std::uint64_t files_total, std::uint64_t bytes_total,
                         std::string unit)
    : what_(std::move(what)),
      files_total_(files_total),
      bytes_total_(bytes_total),
      unit_(std::move(unit)),
      terminal_(::isatty(STDERR_FILENO) != 0),
      started_(clock_.now()) {}

ProgressBar::~ProgressBar() { finish(); }

void ProgressBar::update(std::uint64_t files, std::uint64_t bytes) {
  files_ = files;
  bytes_ = bytes;
  const Duration interval =
      terminal_ ? Duration(std::chrono::milliseconds(100)) : Duration(std::chrono::seconds(5));
  if (clock_.now() - drawn_ >= interval) draw(false);
}

void ProgressBar::say(const std::string& text) {
  std::fprintf(stderr, "%s%s\n", terminal_ ? "\r\033[K" : "", text.c_str());
  if (terminal_) draw(false);
}

void ProgressBar::finish() {
  if (finished_) return;
  finished_ = true;
  draw(true);
}

double ProgressBar::part_done() const {
  const auto part = [](std::uint64_t done, std::uint64_t total) {
    return std::min(1.0, static_cast<double>(done) / static_cast<double>(total));
  };
  if (bytes_total_ > 0) return part(bytes_, bytes_total_);
  return files_total_ > 0 ? part(files_, files_total_) : 1;
}

void ProgressBar::draw(bool last) {
  drawn_ = clock_.now();
  const Duration elapsed = drawn_ - started_;
  const double elapsed_s = std::max(1e-3, in_seconds(elapsed));
  std::string head;
  std::string time = last ? "took " + show(elapsed) : "for " + show(elapsed);
  if (files_total_ + bytes_total_ > 0) {
    constexpr std::size_t width = 28;
    const double done = part_done();
    std::string bar(static_cast<std::size_t>(done * width), '#');
    bar.resize(width, '.');
    char percent[16];
    std::snprintf(percent, sizeof percent, "%3.0f %%", done * 100);
    head = "[" + bar + "] " + percent + "  ";
    const double left_ns = done > 0 ? elapsed_s * (1 - done) / done * 1e9 : 0;
    if (!last) time = "left " + show(Duration(static_cast<std::int64_t>(left_ns)));
  }
  const std::string total = files_total_ > 0 ? "/" + std::to_string(files_total_) : "";
  std::fprintf(stderr, "%s%-7s %s%llu%s %s  %s  %.0f/s  %s%s", terminal_ ? "\r\033[K" : "",
               what_.c_str(), head.c_str(), static_cast<unsigned long long>(files_), total.c_str(),
               unit_.c_str(), show_bytes(bytes_).c_str(), static_cast<double>(files_) / elapsed_s,
               time.c_str(), terminal_ && !last ? "" : "\n");
  std::fflush(stderr);
}

}  // namespace grey::tree_copy
