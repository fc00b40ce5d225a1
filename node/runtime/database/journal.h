// Encodes the journal of a round: its events and this node's own statements, in order, one record
// for each batch (SPEC.md, section 11). A replay restores the round and repeats its
// statements. Thread-safe.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "decentd/store/v1/store.pb.h"
#include "node/codec/verifier.h"
#include "node/core/event.h"
#include "node/core/ids.h"
#include "storage/store.h"

namespace decentd::journal {

void Append(const Event& event, store::v1::JournalRecord* record);
void AppendOwn(const Envelope& envelope, store::v1::JournalRecord* record);
void AppendQuery(const Verified<Query>& query, store::v1::JournalRecord* record);
// For a Query whose body is in the PartStore.
void AppendQueryWithoutBody(const Verified<Query>& query, store::v1::JournalRecord* record);
// If the record begins with such a Query, inserts the body, and returns the root of its parts.
absl::StatusOr<std::optional<Digest>> RestoreQuery(const Store& store, const RoundId& round,
                                                   store::v1::JournalRecord* record);

// Adds the rounds that have a journal. Reads one key of each.
absl::Status AddOpenRounds(const Store& shelf, std::set<RoundId>& open);

// A statement of this node.
struct Own {
  AnyVerified statement;
};
using Entry = std::variant<Verified<Query>, Event, Own>;

// Verifies all signatures again. Returns DATA_LOSS if an entry does not decode or verify.
absl::StatusOr<std::vector<Entry>> Decode(const store::v1::JournalRecord& record,
                                          const RoundId& round, const Verifier& verifier);

// Bit i % 8 of byte i / 8 is node i.
std::string EncodeNodes(const NodeSet& nodes);
NodeSet DecodeNodes(std::string_view bytes);  // ignores bits beyond kMaxNodes

}  // namespace decentd::journal
