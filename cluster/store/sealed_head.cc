#include "cluster/store/sealed_head.h"

#include <limits>
#include <utility>

#include "base/endian.h"

namespace grey::cluster {

namespace {

constexpr std::size_t value_length_bytes = sizeof(std::uint64_t);
static_assert(storage::record_frame_bytes + value_length_bytes + record_head_bytes_max <=
              std::numeric_limits<std::uint8_t>::max());

bool claims_sealed_head(ByteView stored) noexcept {
  return storage::claimed_version(stored) == record_version_sealed_head;
}

struct SealedHead {
  std::uint16_t version;
  ByteView head;
  std::uint64_t value_bytes;
  std::size_t bytes_behind;  // the head, in what was opened
};

Result<SealedHead> open_inner_frame(ByteView key, ByteView payload) {
  const std::size_t frame_bytes = payload.empty() ? 0 : static_cast<std::uint8_t>(payload[0]);
  if (payload.size() <= frame_bytes) return fail(ErrorCode::storage_corrupt, "record is cut short");
  const ByteView frame = payload.substr(1, frame_bytes);
  const auto opened = storage::open_record(key, frame, record_version_expiring);
  if (!opened) return std::unexpected(opened.error());
  if (opened->payload.size() <= value_length_bytes) {
    return fail(ErrorCode::storage_corrupt, "record has no head");
  }
  return SealedHead{.version = opened->version,
                    .head = opened->payload.substr(value_length_bytes),
                    .value_bytes = load_be<std::uint64_t>(opened->payload.data()),
                    .bytes_behind = payload.size() - 1 - frame.size()};
}

std::unexpected<Error> wrong_length() {
  return fail(ErrorCode::storage_corrupt, "value is not as long as its record says");
}

}  // namespace

Bytes seal_head(ByteView key, std::uint16_t version, ByteView head, ByteView value) {
  constexpr std::size_t room = storage::record_frame_bytes;
  Bytes stored;
  stored.reserve(2 * room + 1 + value_length_bytes + head.size());
  stored.resize(room);
  append_be<std::uint64_t>(stored, value.size());
  stored += head;
  storage::seal_record_in_place(version, key, stored);
  const auto inner_bytes = static_cast<char>(stored.size());
  stored.insert(0, room + 1, '\0');
  stored[room] = inner_bytes;
  storage::seal_record_in_place(record_version_sealed_head, key, stored, value);
  return stored;
}

Result<EncodedRecord> open_whole(ByteView key, ByteView stored) {
  const auto opened = storage::open_record(key, stored, record_version_max);
  if (!opened) return std::unexpected(opened.error());
  if (opened->version != record_version_sealed_head) {
    return EncodedRecord{opened->version, opened->payload};
  }
  const auto inner = open_inner_frame(key, opened->payload);
  if (!inner) return std::unexpected(inner.error());
  if (inner->bytes_behind != inner->value_bytes) return wrong_length();
  return EncodedRecord{inner->version,
                       stored.substr(stored.size() - inner->bytes_behind - inner->head.size())};
}

Result<EncodedRecord> open_head(ByteView key, ByteView stored) {
  if (!claims_sealed_head(stored)) return open_whole(key, stored);
  const auto inner = open_inner_frame(key, stored.substr(storage::record_frame_bytes));
  if (!inner) return std::unexpected(inner.error());
  // Shorter than a beginning, it is all that the engine has.
  if (stored.size() < record_beginning_bytes && inner->bytes_behind != inner->value_bytes) {
    return wrong_length();
  }
  return EncodedRecord{inner->version, inner->head, inner->value_bytes};
}

Result<std::optional<Bytes>> read_to_head(storage::BlockingReader& reader, ByteView key,
                                          Bytes beginning) {
  if (beginning.size() < record_beginning_bytes || claims_sealed_head(beginning)) return beginning;
  return reader.get(key);
}

Result<std::optional<Bytes>> read_to_head(storage::BlockingReader& reader, ByteView key) {
  auto beginning = reader.get_beginning(key, record_beginning_bytes);
  if (!beginning || !*beginning) return beginning;
  return read_to_head(reader, key, **std::move(beginning));
}

}  // namespace grey::cluster
