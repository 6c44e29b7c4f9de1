#include "cluster/node/message_group.h"

#include "base/prefetch.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {
constexpr std::size_t header_room = msgpack::header_bytes_max;
}  // namespace

void GroupWriter::add(std::uint32_t number, ByteView message, ByteView rest) {
  const std::size_t begin = bytes_.empty() ? header_room : bytes_.size();
  const std::size_t size = message.size() + rest.size();
  char* const bytes = resize_for_overwrite(bytes_, begin + 2 * msgpack::header_bytes_max + size);
  prefetch_following(bytes + begin, size, 512);
  char* to = msgpack::put_uint(bytes + begin, number);
  to = msgpack::put_bin_header(to, static_cast<std::uint32_t>(size));
  to = std::copy(message.begin(), message.end(), to);
  to = std::copy(rest.begin(), rest.end(), to);
  bytes_.resize(static_cast<std::size_t>(to - bytes));
  ++count_;
}

ByteView GroupWriter::body() {
  if (bytes_.empty()) bytes_.resize(header_room);
  char header[header_room];
  const char* const end = msgpack::put_array_header(header, 2 * count_);
  const auto size = static_cast<std::size_t>(end - header);
  std::copy(header, header + size, bytes_.data() + header_room - size);
  return ByteView(bytes_).substr(header_room - size);
}

void GroupWriter::clear() noexcept {
  bytes_.clear();
  count_ = 0;
}

GroupReader::GroupReader(ByteView body) noexcept : in_(body), left_(in_.read_array()) {
  if (left_ % 2 != 0) in_.reject();
}

std::optional<GroupedMessage> GroupReader::next() noexcept {
  if (left_ == 0 || !in_.ok()) return std::nullopt;
  GroupedMessage next;
  next.number = static_cast<std::uint32_t>(in_.read_uint(~std::uint32_t{0}));
  next.message = in_.read_bin();
  if (!in_.ok()) return std::nullopt;
  left_ -= 2;
  return next;
}

}  // namespace grey::cluster
