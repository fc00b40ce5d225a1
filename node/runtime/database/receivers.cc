#include "node/runtime/database/receivers.h"

#include <algorithm>

#include "node/codec/peer_codec.h"
#include "node/core/bytes.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

// An earlier answer shows that the text has had receivers, which the client has kept by their
// names.
bool ReliesOnNames(const Query& query) {
  return !query.members.empty() || IsCheck(query) ||
         std::ranges::count(query.messages, "assistant", &ChatMessage::role) > 0;
}

}  // namespace

absl::Status Receivers::Open(const Store& store, const Options& options,
                             int64_t longest_lifetime_ms, int64_t now_unix_ms, WriteBatch& writes) {
  const absl::StatusOr<std::string> stored = store.Get(keys::kReceivers);
  if (!stored.ok() && !absl::IsNotFound(stored.status())) return stored.status();
  const std::string before = stored.value_or("");
  store_ = &store;
  options_ = options;
  longest_lifetime_ms_ = longest_lifetime_ms;
  ByteReader in(before);
  Marks former;
  for (size_t i = 0; i < former.size(); ++i) {
    changed_unix_ms_[i] = static_cast<int64_t>(in.U64());
    former[i] = in.String();
  }
  // Each stored time includes the lifetime. The record can come from another roster.
  const int64_t added_ms = in.AtEnd() ? longest_lifetime_ms : static_cast<int64_t>(in.U64());
  ByteWriter out;
  for (size_t i = 0; i < former.size(); ++i) {
    int64_t& change = changed_unix_ms_[i];
    if (change != 0) change -= added_ms;
    // Without stored marks, only the caller knows of a change.
    if (stored.ok() ? former[i] != options.marks[i] : options.changed) change = now_unix_ms;
    out.I64(change == 0 ? 0 : change + longest_lifetime_ms);
    out.String(options.marks[i]);
  }
  out.I64(longest_lifetime_ms);
  if (out.bytes() != before) writes.Put(std::string(keys::kReceivers), out.bytes());
  return absl::OkStatus();
}

void Receivers::OnMissed(const RoundId& round) {
  // Only a faulty peer names so many, and that peer could pass on the texts itself.
  constexpr size_t kMaxMissed = 65'536;
  if (missed_.size() == kMaxMissed) missed_.clear();
  if (has_changed()) missed_.insert(round);
}

int64_t Receivers::SigningMsOfParent(const RoundId& parent) const {
  const auto recent = std::ranges::find(recent_, parent, &Recent::round);
  if (recent != recent_.end()) return recent->signed_unix_ms;
  const absl::StatusOr<Bundle> proof =
      DecodeBundle(archive::ReadBundle(*store_, parent).value_or(""));
  const std::optional<Query> query = proof.ok() ? DecodeQuery(proof->query->body) : std::nullopt;
  if (!query) return 0;
  return SigningMs(*query, longest_lifetime_ms_)
      .value_or(query->expiry_unix_ms - longest_lifetime_ms_);
}

void Receivers::Record(const RoundId& round, const Query& query, int64_t now_unix_ms,
                       store::v1::JournalRecord& first) {
  // A query need not state its time. An ordinary one then counts as new.
  const bool is_doubtful = missed_.erase(round) > 0 || !query.members.empty();
  const int64_t assumed_ms =
      is_doubtful ? query.expiry_unix_ms - longest_lifetime_ms_ : now_unix_ms;
  int64_t signed_ms = SigningMs(query, longest_lifetime_ms_).value_or(assumed_ms);
  if (IsMergePass(query) && has_changed()) {
    signed_ms = std::min(signed_ms, SigningMsOfParent(query.parent->round));
  }
  constexpr size_t kMaxRecent = 1'024;
  if (recent_.size() == kMaxRecent) recent_.pop_back();
  recent_.push_front({round, signed_ms});
  for (size_t i = 0; i < changed_unix_ms_.size(); ++i) {
    int64_t& change = changed_unix_ms_[i];
    change = std::min(change, now_unix_ms);  // the clock can have been ahead
    const bool is_for_former_model = change != 0 && (signed_ms < change || options_.changed);
    const bool is_for_named_model = options_.misnamed[i] && ReliesOnNames(query);
    first.add_receivers(is_for_former_model || is_for_named_model ? "unknown" : options_.marks[i]);
  }
}

Receivers::Allowed Receivers::AllowedBy(const store::v1::JournalRecord& first) const {
  const auto same = [&](int i) {
    return i < first.receivers_size() ? first.receivers(i) == options_.marks[i]
                                      : changed_unix_ms_[i] == 0;
  };
  return {same(0), same(1)};
}

}  // namespace decentd
