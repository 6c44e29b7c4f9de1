// Direct, synchronous writes to a file through the ring: the kernel waits for the device, and no
// thread of ours has to be woken for it.
#pragma once
#include <memory>
#include <string>

#include "transport/descriptor.h"
#include "transport/durable_file.h"
#include "transport/uring/loop.h"
#include "transport/uring/target.h"

namespace grey::transport::uring {

class LogFile final : public DurableFile, Target {
 public:
  /// None if the file cannot be opened, or its file system has no direct writes: others would
  /// block the loop.
  static std::unique_ptr<LogFile> open(Loop& loop, const std::string& path);
  ~LogFile() override;

  void write(ByteView data, std::uint64_t at, WriteCallback done) override;
  void finish() override;

 private:
  LogFile(Loop& loop, std::string path, Descriptor descriptor)
      : loop_(loop), path_(std::move(path)), descriptor_(std::move(descriptor)) {}
  void on_completion(unsigned slot, int result, std::uint32_t flags) override;
  void launch_rest();
  /// True if `result` is of a write that took a part only, and the rest is under way now.
  bool goes_on_after(int result);
  void end(int result);

  Loop& loop_;
  const std::string path_;
  const Descriptor descriptor_;
  unsigned slot_ = 0;  // another for each write, so that finish() takes no earlier one for it
  ByteView rest_;      // being written
  std::uint64_t rest_at_ = 0;
  WriteCallback done_;  // while a write is under way
};

}  // namespace grey::transport::uring
