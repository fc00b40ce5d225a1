// An entry's key is the round. Its value is the client, and the query's expiry as a decimal number.
#include "node/api/ask/round_owners.h"

#include <string>
#include <string_view>
#include <vector>

#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr int kEntriesCheckedPerClaim = 4;

RoundId RoundOfOwnerEntry(std::string_view key) {
  return {Digest::FromBytes(key).value_or(Digest{})};
}

bool IsExpiredOwnerEntry(std::string_view value, int64_t now_unix_ms) {
  int64_t expiry = 0;
  return value.size() > Digest::kSize && ParseNumber(value.substr(Digest::kSize), expiry) &&
         expiry < now_unix_ms;
}

}  // namespace

absl::Status RoundOwners::Claim(const PublicKey& client, const RoundId& round,
                                int64_t expiry_unix_ms, int64_t now_unix_ms) {
  const std::lock_guard lock(claiming_);
  const absl::StatusOr<std::string> entry = store_.Get(round.digest.View());
  if (entry.ok() && entry->starts_with(client.View())) return absl::OkStatus();
  if (entry.ok()) return absl::PermissionDeniedError("this query was sent with another API key");
  if (!absl::IsNotFound(entry.status())) return entry.status();
  WriteBatch batch;
  if (auto status = DeleteObsoleteAfter(round, now_unix_ms, batch); !status.ok()) return status;
  batch.Put(std::string(round.digest.View()), Concat(client.View(), expiry_unix_ms));
  return store_.WriteSynced(batch);
}

// Ids are digests, so the next entries are a random sample. This bounds the share of the entries
// whose rounds are gone, without a pass over all entries.
absl::Status RoundOwners::DeleteObsoleteAfter(const RoundId& round, int64_t now_unix_ms,
                                              WriteBatch& batch) {
  std::vector<std::string> expired;
  int checked = 0;
  absl::Status status = store_.Scan(round.digest.View(), "", false,
                                    [&](std::string_view key, std::string_view value) {
                                      if (IsExpiredOwnerEntry(value, now_unix_ms))
                                        expired.emplace_back(key);
                                      return ++checked < kEntriesCheckedPerClaim;
                                    });
  for (const std::string& key : expired) {
    if (absl::IsNotFound(council_.GetRound(RoundOfOwnerEntry(key)).status())) batch.Delete(key);
  }
  return status;
}

PublicKey RoundOwners::OwnerOf(const RoundId& round) const {
  const std::string entry = store_.Get(round.digest.View()).value_or("");
  return PublicKey::FromBytes(entry.substr(0, PublicKey::kSize)).value_or(PublicKey{});
}

bool RoundOwners::Owns(const PublicKey& client, const RoundId& round) const {
  return store_.Get(round.digest.View()).value_or("").starts_with(client.View());
}

absl::StatusOr<std::set<RoundId>> RoundOwners::RoundsOf(const PublicKey& client) const {
  std::set<RoundId> rounds;
  absl::Status status =
      store_.Scan("", "", false, [&](std::string_view key, std::string_view value) {
        if (value.starts_with(client.View())) rounds.insert(rounds.end(), RoundOfOwnerEntry(key));
        return true;
      });
  if (!status.ok()) return status;
  return rounds;
}

}  // namespace decentd
