#include "storage/rocksdb/journal_mark.h"

#include <cstring>
#include <utility>

#include "base/endian.h"
#include "base/hash.h"
#include "storage/journal_format.h"
#include "storage/rocksdb/aligned_memory.h"
#include "storage/rocksdb/journal_files.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

std::uint64_t sum_of(const char* block) { return xxh3_64({block + 8, 32}, 0); }

}  // namespace

JournalMarkFile::JournalMarkFile(rocksdb::FileSystem& files, std::string directory)
    : files_(files), directory_(std::move(directory)), path_(directory_ + "/journal.mark") {}

Status JournalMarkFile::read() {
  Bytes block;
  const auto status = rocksdb::ReadFileToString(&files_, path_, &block);
  if (status.IsPathNotFound() || status.IsNotFound()) return {};
  if (!status.ok()) return std::unexpected(to_error(status, "reading " + path_));
  has_block_ = block.size() == journal_block_bytes;
  const auto at = [&](std::size_t offset) { return load_be<std::uint64_t>(block.data() + offset); };
  if (has_block_ && at(0) == sum_of(block.data())) mark_ = {at(8), at(16), at(24), at(32)};
  return {};
}

Status JournalMarkFile::write(const JournalMark& mark) {
  const AlignedMemory memory = allocate_aligned(journal_block_bytes);
  char* const block = memory.get();
  std::memset(block, 0, journal_block_bytes);
  store_be(block + 8, mark.file);
  store_be(block + 16, mark.file_bytes);
  store_be(block + 24, mark.first_group);
  store_be(block + 32, mark.flushed);
  store_be(block, sum_of(block));

  const rocksdb::IOOptions options;
  rocksdb::IOStatus status = open();
  if (status.ok())
    status = handle_->PositionedAppend({block, journal_block_bytes}, 0, options, nullptr);
  if (status.ok()) status = handle_->Sync(options, nullptr);
  if (!status.ok()) return std::unexpected(to_error(status, "writing " + path_));
  mark_ = mark;
  return {};
}

rocksdb::IOStatus JournalMarkFile::open() {
  if (handle_) return rocksdb::IOStatus::OK();
  if (!has_block_) {
    auto made =
        make_journal_file(files_, directory_, path_, journal_block_bytes, NewBlocks::written);
    if (!made.ok()) return made;
    has_block_ = true;
  }
  return open_journal_file(files_, path_, handle_);
}

}  // namespace grey::storage
