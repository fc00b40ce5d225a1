#include "node/runtime/database/stored_query.h"

#include <optional>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

absl::StatusOr<StoredQuery> DecodeStoredQuery(std::string body, int64_t started_unix_ms) {
  std::optional<Query> query = DecodeQuery(body);
  if (!query) return absl::DataLossError("a stored question does not decode");
  return StoredQuery{std::move(body), *std::move(query), started_unix_ms};
}

absl::StatusOr<StoredQuery> QueryInJournal(const Store& shelf, const RoundId& round) {
  const absl::StatusOr<std::string> first = shelf.Get(keys::OfRecord(round, 0));
  if (!first.ok()) return first.status();
  store::v1::JournalRecord record;
  if (!record.ParseFromString(*first) || record.events().empty()) {
    return absl::DataLossError("a journal record does not decode");
  }
  const absl::Status restored = journal::RestoreQuery(shelf, round, &record).status();
  if (!restored.ok()) return restored;
  return DecodeStoredQuery(record.events(0).envelope().body(), record.unix_ms());
}

}  // namespace

// The journal comes first, so a round that finishes meanwhile appears in one of both.
absl::StatusOr<StoredQuery> ReadStoredQuery(const Store& shelf, const RoundId& round) {
  absl::StatusOr<StoredQuery> open = QueryInJournal(shelf, round);
  if (!absl::IsNotFound(open.status())) return open;
  const auto summary = archive::ReadSummary(shelf, round);
  if (!summary.ok()) return summary.status();
  const absl::StatusOr<std::string> bytes = archive::ReadBundle(shelf, round);
  const absl::StatusOr<Bundle> bundle = bytes.ok() ? DecodeBundle(*bytes) : bytes.status();
  if (!bundle.ok()) return bundle.status();
  return DecodeStoredQuery(bundle->query->body, summary->started_unix_ms());
}

}  // namespace decentd
