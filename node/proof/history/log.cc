#include "node/proof/history/log.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::history {
namespace {

std::string IndexKey(std::string_view prefix, uint64_t index) {
  ByteWriter out;
  out.Raw(prefix);
  out.U64(index);
  return out.bytes();
}

std::string HashKey(int level, uint64_t index) {
  return IndexKey(std::string(kHashKeys) + static_cast<char>(level), index);
}

std::string LoggedKey(const RoundId& round) { return Concat(kLoggedKeys, round.digest.View()); }

// Empty if the key is missing, and after an error.
std::string ValueOf(const Store& store, std::string_view key, absl::Status& status) {
  absl::StatusOr<std::string> value = store.Get(key);
  if (!absl::IsNotFound(value.status())) status.Update(value.status());
  return std::move(value).value_or("");
}

absl::Status CheckRange(bool valid, uint64_t size, uint64_t log_size) {
  if (size > log_size) return InvalidArgument("'size' exceeds the log's size of ", log_size);
  return valid ? absl::OkStatus() : InvalidArgument("'from' is outside a log of size ", size);
}

}  // namespace

absl::StatusOr<Log> Log::Open(Store& store, const PublicKey& owner, uint32_t database,
                              int64_t unix_ms) {
  Log log(store);
  Head& head = log.head_;
  absl::Status status;
  const std::string stored = ValueOf(store, kHeadKey, status);
  if (!status.ok()) return status;
  ByteReader in(stored);
  head.origin = {{in.ReadDigest().bytes}, in.U64(), in.U32()};
  head.tree = {in.U64(), SplitHashes(in.String()).value_or(Hashes{})};
  head.pruned = in.U64();
  head.pruned_until_unix_ms = static_cast<int64_t>(in.U64());
  if (head.origin.owner == owner && head.origin.database == database) {
    if (in.AtEnd() && head.tree.valid() && head.pruned <= head.tree.size) return log;
    return absl::DataLossError(
        "the head of the history's log does not decode; --accept-lost-database begins a new log");
  }
  WriteBatch writes;
  writes.DeleteRange(std::string(kLeafKeys), PrefixEnd(kLoggedKeys));
  const uint64_t began = std::max(static_cast<uint64_t>(unix_ms), head.origin.began_unix_ms + 1);
  status = log.Commit({{owner, began, database}}, std::move(writes));
  if (!status.ok()) return status;
  return log;
}

absl::Status Log::Commit(const Head& head, WriteBatch writes) {
  ByteWriter out;
  out.Raw(head.origin.owner.View());
  out.U64(head.origin.began_unix_ms);
  out.U32(head.origin.database);
  out.U64(head.tree.size);
  out.String(JoinHashes(head.tree.peaks));
  out.U64(head.pruned);
  out.I64(head.pruned_until_unix_ms);
  writes.Put(std::string(kHeadKey), out.bytes());
  absl::Status status = store_->WriteSynced(writes);
  if (status.ok()) head_ = head;
  return status;
}

absl::StatusOr<bool> Log::Had(const RoundId& round, int64_t started_unix_ms) const {
  absl::Status status;
  const bool logged = !ValueOf(*store_, LoggedKey(round), status).empty();
  if (!status.ok()) return status;
  return logged || (head_.pruned > 0 && started_unix_ms <= head_.pruned_until_unix_ms);
}

absl::Status Log::Append(const std::vector<Leaf>& leaves, WriteBatch writes) {
  Head head = head_;
  std::set<Digest> added;
  absl::Status status;
  for (const Leaf& leaf : leaves) {
    const Digest id = leaf.Id();
    if (ValueOf(*store_, LoggedKey(leaf.round), status) == id.View()) continue;
    if (!added.insert(id).second) continue;
    const std::string bytes = leaf.Encode();
    writes.Put(LoggedKey(leaf.round), std::string(id.View()));
    writes.Put(IndexKey(kLeafKeys, head.tree.size), bytes);
    head.tree.Append(LeafHash(bytes), [&](int level, uint64_t index, const Digest& hash) {
      writes.Put(HashKey(level, index), std::string(hash.View()));
    });
  }
  return !status.ok() || writes.empty() ? status : Commit(head, std::move(writes));
}

absl::StatusOr<bool> Log::Prune(uint64_t max_leaves) {
  if (max_leaves == 0 || head_.tree.size - head_.pruned <= max_leaves) return false;
  Head head = head_;
  head.pruned = std::min(head.tree.size - max_leaves, head.pruned + Page::kMaxLeaves);
  WriteBatch writes;
  const auto prune = [&](std::string_view key, std::string_view value) {
    writes.Delete(std::string(key));
    const std::optional<Leaf> leaf = Leaf::Decode(value);
    if (!leaf || leaf->type != Leaf::Type::kRound) return true;
    writes.Delete(LoggedKey(leaf->round));
    head.pruned_until_unix_ms = std::max(head.pruned_until_unix_ms, leaf->unix_ms);
    return true;
  };
  absl::Status status = store_->Scan(IndexKey(kLeafKeys, head_.pruned),
                                     IndexKey(kLeafKeys, head.pruned), false, prune);
  if (status.ok()) status = Commit(head, std::move(writes));
  if (!status.ok()) return status;
  return head.tree.size - head.pruned > max_leaves;
}

Subtrees Log::Stored(absl::Status& status) const {
  return [this, &status](int level, uint64_t index) {
    return Digest::FromBytes(ValueOf(*store_, HashKey(level, index), status)).value_or(Digest{});
  };
}

absl::StatusOr<Hashes> Log::Inclusion(uint64_t index, uint64_t size) const {
  absl::Status status = CheckRange(index < size, size, head_.tree.size);
  Hashes proof = status.ok() ? InclusionProof(Stored(status), index, size) : Hashes{};
  if (!status.ok()) return status;
  return proof;
}

absl::StatusOr<Hashes> Log::Consistency(uint64_t from, uint64_t size) const {
  absl::Status status = CheckRange(from <= size, size, head_.tree.size);
  Hashes proof = status.ok() ? ConsistencyProof(Stored(status), from, size) : Hashes{};
  if (!status.ok()) return status;
  return proof;
}

absl::StatusOr<Page> Log::Read(uint64_t from, uint64_t size) const {
  absl::Status status = CheckRange(from <= size, size, head_.tree.size);
  if (!status.ok()) return status;
  const uint64_t first = std::min(std::max(from, head_.pruned), size);
  const uint64_t end = std::min(size, first + Page::kMaxLeaves);
  Page page;
  page.before = FrontierOf(Stored(status), first);
  page.proof = ConsistencyProof(Stored(status), end, size);
  status.Update(store_->Scan(IndexKey(kLeafKeys, first), IndexKey(kLeafKeys, end), false,
                             [&](std::string_view, std::string_view leaf) {
                               page.entries.push_back({std::string(leaf)});
                               return true;
                             }));
  if (!status.ok()) return status;
  return page;
}

}  // namespace decentd::history
