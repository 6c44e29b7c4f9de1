#include "cluster/store/known_lives.h"

#include <string>

#include "base/endian.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

constexpr char prefix = 'w';
constexpr std::size_t key_bytes = 1 + sizeof(NodeId) + sizeof(std::uint64_t);
constexpr std::uint16_t format_version = 1;
/// Of its own. Whoever has not met this node for longer is not asked about it.
constexpr std::size_t own_lives_max = 1000;

void write(const Life& life, std::uint64_t nonce, storage::WriteBatch& batch) {
  Bytes key = KnownLives::storage_key(life);
  Bytes value(storage::record_frame_bytes, '\0');
  append_be(value, nonce);
  storage::seal_record_in_place(format_version, key, value);
  batch.put(key, std::move(value));
}

}  // namespace

Bytes KnownLives::storage_key(const Life& life) {
  Bytes key(1, prefix);
  append_be(key, life.node);
  append_be(key, life.incarnation);
  return key;
}

std::pair<Bytes, Bytes> KnownLives::storage_bounds() {
  return {Bytes(1, prefix), Bytes(1, static_cast<char>(prefix + 1))};
}

void KnownLives::load(const storage::KeyValue& stored) {
  if (stored.key.size() != key_bytes) return;
  const Life life{load_be<NodeId>(stored.key.data() + 1),
                  load_be<std::uint64_t>(stored.key.data() + 1 + sizeof(NodeId))};
  std::uint64_t nonce = 0;
  const auto opened = storage::open_record(stored.key, stored.value, format_version);
  if (opened && opened->payload.size() == sizeof nonce) {
    nonce = load_be<std::uint64_t>(opened->payload.data());
  }
  if (life.node == self_) {
    // Earlier programs noted some lives of their own, without a nonce: those say nothing.
    if (!opened || nonce != 0) own_nonces_[life.incarnation] = nonce;
    return;
  }
  Process& newest = newest_[life.node];
  if (life.incarnation >= newest.incarnation) newest = {life.incarnation, nonce};
}

void KnownLives::begin(const Process& process, bool memory_lost, storage::WriteBatch& batch) {
  const auto forget_first = [&] {
    batch.remove(storage_key({self_, own_nonces_.begin()->first}));
    own_nonces_.erase(own_nonces_.begin());
  };
  while (!own_nonces_.empty() && (memory_lost || own_nonces_.size() >= own_lives_max)) {
    forget_first();
  }
  own_nonces_[process.incarnation] = process.nonce;
  newest_[self_] = process;
  write({self_, process.incarnation}, process.nonce, batch);
}

bool KnownLives::have_been(const Process& process) const {
  if (own_nonces_.empty() || process.incarnation < own_nonces_.begin()->first) return true;
  const auto found = own_nonces_.find(process.incarnation);
  if (found == own_nonces_.end()) return false;
  return process.nonce == 0 || found->second == 0 || process.nonce == found->second;
}

Process KnownLives::last_of(NodeId node) const {
  const auto found = newest_.find(node);
  return found == newest_.end() ? Process() : found->second;
}

bool KnownLives::note(const Life& life, std::uint64_t nonce, storage::WriteBatch& batch) {
  if (life.node == self_) return false;  // begin() has noted it
  Process& newest = newest_[life.node];
  const bool names_process = newest.nonce == 0 && nonce != 0;
  if (life.incarnation < newest.incarnation ||
      (life.incarnation == newest.incarnation && !names_process)) {
    return false;
  }
  if (newest.incarnation < life.incarnation && newest.incarnation != 0) {
    batch.remove(storage_key({life.node, newest.incarnation}));
  }
  if (newest.incarnation < life.incarnation) ++news_;
  newest = {life.incarnation, nonce};
  write(life, nonce, batch);
  return true;
}

Status KnownLives::check(const Life& life, std::uint64_t nonce) const {
  const auto found = newest_.find(life.node);
  if (found == newest_.end()) return {};
  const Process& newest = found->second;
  const bool is_other = nonce != 0 && newest.nonce != 0 && nonce != newest.nonce;
  if (life.incarnation > newest.incarnation ||
      (life.incarnation == newest.incarnation && !is_other)) {
    return {};
  }
  return fail(ErrorCode::disk_rolled_back,
              "node " + std::to_string(life.node) + " comes as its incarnation " +
                  std::to_string(life.incarnation) + ", and incarnation " +
                  std::to_string(newest.incarnation) + " was here before");
}

bool KnownLives::is_over(const Ballot& ballot) const noexcept {
  const auto found = newest_.find(ballot.node);
  return found != newest_.end() && ballot.incarnation < found->second.incarnation;
}

}  // namespace grey::cluster
