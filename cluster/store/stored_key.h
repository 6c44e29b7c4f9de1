// What the engine holds of one key, its record and its promise, read by one job.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "cluster/store/sealed_head.h"
#include "cluster/store/stored_record.h"
#include "storage/engine.h"

namespace grey::cluster {

/// Not thread-safe: the job has it first, then whoever is told of the job's end.
class StoredKey {
 public:
  /// Of a key whose state is known only the record is read, for its value.
  enum class Part : std::uint8_t { state, value };
  /// Records up to this size are read by the event loop, which has others to serve.
  static constexpr std::size_t cached_bytes_max = 4096;
  /// Values up to this size are read by jobs for several. A device is about as quick with one of
  /// them as with a block of small records.
  static constexpr std::size_t shared_job_value_bytes_max = plain_value_bytes_max;

  StoredKey(KeyName key, Part wanted) : name(std::move(key)), part(wanted) {}

  /// The job. Returns the stored record, for open(): as a result it counts against the engine's
  /// bound. One of `large_bytes` or more is checked right here instead, and its value left out
  /// unless it is wanted. So is one that is read for its value, which is then not copied.
  Bytes read(storage::BlockingReader& reader, std::size_t large_bytes, bool wants_value);
  /// The job for several, of which it reads those that are quickly read; the others are left as
  /// they are. Returns their stored records, one behind the other.
  static Bytes read_small(storage::BlockingReader& reader, std::span<StoredKey> keys,
                          std::size_t large_bytes);
  /// The same without a job, of those that the engine has in memory.
  static Bytes read_cached(storage::Engine& engine, std::span<StoredKey> keys,
                           std::size_t large_bytes);
  /// `whole` is as for open_stored().
  void open(ByteView read, const SharedBytes& whole = {});

  const KeyName name;
  const Part part;
  std::optional<std::size_t> read_bytes;  // its part of what one of those two has returned
  /// Why one of the two cannot be had; the other one is here all the same. storage_corrupt only if
  /// nothing else went wrong: what is mended then must not lose what could not be read just now.
  ErrorCode error = ErrorCode::ok;
  StoredRecord accepted;
  bool value_left_out = false;
  std::optional<Ballot> promised;  // if it is stored by itself

 private:
  static Bytes take_peeked(std::span<StoredKey> keys, std::span<const Bytes> wanted,
                           std::span<storage::Peeked> peeked);
  void keep(Bytes record);
  void read_promise(storage::BlockingReader& reader);
  void take_promise(ByteView key, ByteView stored);
  void note(const Error& failure) noexcept;
};

}  // namespace grey::cluster
