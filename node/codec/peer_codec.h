// Converts values of the core to the signed bytes, and back. The decoders check all ranges and
// limits (limits.h). Each statement is encoded once, by its author, before it is signed.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "decentd/types/v1/types.pb.h"
#include "node/codec/fit_to_roster.h"
#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

std::string_view KindName(Kind kind);  // lower case, as in the signed bytes

// The maximum body size of a kind (limits.h). A longer body is FaultKind::kTooLarge.
size_t MaxBodyBytes(Kind kind);

// A reply of a model can be too large or invalid UTF-8. Before signing, the author therefore passes
// its own bytes to DecodePropose, and abstains if it returns no value.
std::string EncodeBody(const Query& value);
std::string EncodeBody(const Sponsor& value);
std::string EncodeBody(const Propose& value);
std::string EncodeBody(const Votes& value);
std::string EncodeBody(const Decision& value);
std::string EncodeBody(const Heartbeat& value);

constexpr Kind KindOf(const Query&) { return Kind::kQuery; }
constexpr Kind KindOf(const Sponsor&) { return Kind::kSponsor; }
constexpr Kind KindOf(const Propose&) { return Kind::kPropose; }
constexpr Kind KindOf(const Votes&) { return Kind::kVotes; }
constexpr Kind KindOf(const Decision&) { return Kind::kDecision; }
constexpr Kind KindOf(const Heartbeat&) { return Kind::kHeartbeat; }

// Each function returns a value only if the body has the encoding of SPEC.md, section 2, and
// all values are within their ranges for this roster. The caller must check the body's size first
// (MaxBodyBytes).
std::optional<Query> DecodeQuery(std::string_view body);
std::optional<Sponsor> DecodeSponsor(std::string_view body);
std::optional<Propose> DecodePropose(const Roster& roster, std::string_view body);
std::optional<Votes> DecodeVotes(const Roster& roster, std::string_view body);
std::optional<Decision> DecodeDecision(std::string_view body);
std::optional<Heartbeat> DecodeHeartbeat(std::string_view body);

void ToProto(const Envelope& envelope, types::v1::Envelope* out);
std::optional<Envelope> FromProto(const types::v1::Envelope& envelope);  // only known kinds
std::optional<Envelope> FromProto(types::v1::Envelope&& envelope);       // the same, without a copy

template <class T>
Envelope SignStatement(const Signer& signer, const Roster& roster, NodeIndex self, const T& value) {
  Envelope e{KindOf(value), self.value, EncodeBody(value), {}};
  e.signature = signer.Sign(KindName(e.kind), roster.statement_id(), e.body);
  return e;
}
Envelope SignQuery(const Signer& client, const Digest& cluster_id, const Query& query);

Cancellation SignCancellation(const Signer& client, const Digest& cluster_id, const RoundId& round);
void ToProto(const Cancellation& cancellation, types::v1::Cancellation* out);
std::optional<Cancellation> FromProto(const types::v1::Cancellation& cancellation);

}  // namespace decentd
