#include "sim/disk_audit.h"

#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/sealed_head.h"
#include "storage/record_frame.h"

namespace grey::sim {

namespace {

constexpr cluster::Span all_tokens{0, ~cluster::Token{0}};

std::string difference(const cluster::StoredLeaf& leaf, const cluster::StoredLeaf& counted) {
  return "the leaf from token " + std::to_string(leaf.span.first) + " has " +
         (leaf.keys == counted.keys
              ? "not the sum of its " + std::to_string(counted.keys)
              : std::to_string(leaf.keys) + " keys, for " + std::to_string(counted.keys)) +
         " records";
}

}  // namespace

DiskAudit::DiskAudit(const storage::MemoryDisk& disk) : disk_(disk) {
  const auto read = [&disk](const std::pair<Bytes, Bytes>& bounds) {
    return disk.scan_durable(bounds.first, bounds.second, cluster::record_beginning_bytes).entries;
  };
  for (const auto& stored : read(cluster::record_storage_bounds(0, all_tokens.last))) {
    take_record(stored);
  }
  for (const auto& stored : read(cluster::leaf_storage_bounds(all_tokens))) take_leaf(stored);
}

void DiskAudit::take_record(const storage::KeyValue& stored) {
  ++records_;
  const cluster::KeyName name = cluster::parse_record_storage_key(stored.key).value();
  const auto lacks = [&](const char* what) {
    note("the record of token " + std::to_string(name.token) + " lacks " + what);
  };
  if (disk_.durable(cluster::index_storage_key(name)) == nullptr) lacks("its name");
  const auto head = cluster::open_head(stored.key, stored.value);
  if (!head) {
    values_.emplace(name.token, std::nullopt);
  } else if (!cluster::is_tombstone(head->bytes)) {
    values_.emplace(name.token, cluster::record_digest(name.packed, head->bytes, head->version));
  } else if (disk_.durable(cluster::tombstone_storage_key(name)) == nullptr) {
    lacks("its tombstone's entry");
  }
}

void DiskAudit::take_leaf(const storage::KeyValue& stored) {
  const auto opened = storage::open_record(stored.key, stored.value, cluster::leaf_version);
  if (!opened) return;
  const cluster::StoredLeaf leaf = cluster::decode_leaf(stored.key, opened->payload).value();
  const auto counted = count(leaf.span);
  if (!counted) return;
  if (counted->keys > 0) ++leaves_;
  if (leaf != *counted) note(difference(leaf, *counted));
}

std::string DiskAudit::finding_in(const cluster::LeafTree& tree) const {
  for (const cluster::Span& span : tree.spans()) {
    for (cluster::Token first = span.first; true;) {
      const auto leaf = tree.stored_form(first);
      const auto counted = leaf ? count(leaf->span) : std::nullopt;
      if (counted && *leaf != *counted) return difference(*leaf, *counted);
      const cluster::Token last = tree.leaf_span(first).last;
      if (last >= span.last) break;
      first = last + 1;
    }
  }
  return {};
}

std::optional<cluster::StoredLeaf> DiskAudit::count(const cluster::Span& span) const {
  cluster::StoredLeaf leaf{span, 0, {}};
  for (auto at = values_.lower_bound(span.first); at != values_.end() && at->first <= span.last;
       ++at) {
    if (!at->second) return std::nullopt;
    ++leaf.keys;
    leaf.sum += *at->second;
  }
  return leaf;
}

void DiskAudit::note(std::string finding) {
  if (finding_.empty()) finding_ = std::move(finding);
}

}  // namespace grey::sim
