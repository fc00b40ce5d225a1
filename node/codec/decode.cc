#include <array>
#include <utility>

#include "node/codec/decode_fields.h"
#include "node/codec/peer_codec.h"
#include "node/core/verdict.h"

namespace decentd {
namespace {

using fields::Parse;
using fields::ReadAnswer;
using fields::ReadUsage;

bool ReadRound(const std::string& bytes, RoundId* out) {
  const std::optional<Digest> digest = Digest::FromBytes(bytes);
  if (!digest) return false;
  out->digest = *digest;
  return true;
}

bool ReadPhase(int value, Phase* out) {
  if (value != types::v1::PHASE_ANSWER && value != types::v1::PHASE_SHEET) return false;
  *out = static_cast<Phase>(value);
  return true;
}

// Only members of the phase's panel have slots.
bool ReadAuthor(const Roster& roster, Phase phase, uint32_t value, NodeIndex* out) {
  if (value >= static_cast<uint32_t>(roster.n())) return false;
  *out = NodeIndex{static_cast<uint16_t>(value)};
  return roster.panel(phase).Has(*out);
}

// Of an answer in a score sheet. Whether the round has it is checked later.
bool ReadScored(const Roster& roster, uint32_t value, NodeIndex* out) {
  *out = NodeIndex{static_cast<uint16_t>(value)};
  return ReadAuthor(roster, Phase::kAnswer, value, out) ||
         (value >= limits::kMaxNodes && value < limits::kMaxNodes + limits::kMaxCandidates);
}

bool ReadClosed(int value, Closed* out) {
  if (value < types::v1::CLOSED_NONE || value > types::v1::CLOSED_HARD) return false;
  *out = static_cast<Closed>(value);
  return true;
}

// Without the author.
std::optional<SheetEntry> ReadEntry(const Roster& roster, const types::v1::SheetEntry& e) {
  if (static_cast<size_t>(e.scores_size()) != roster.parameters().criteria.size()) {
    return std::nullopt;
  }
  for (uint32_t score : e.scores()) {
    if (score > (e.declined() ? 0 : limits::kMaxScore)) return std::nullopt;
  }
  if (e.reason().size() > limits::kMaxReasonBytes) return std::nullopt;
  if (e.claim().size() > limits::kMaxClaimBytes) return std::nullopt;
  if (e.overall() > (e.declined() ? 0 : limits::kMaxScore)) return std::nullopt;
  SheetEntry entry;
  entry.claim = e.claim();
  if (e.has_overall()) entry.overall = e.overall();
  entry.declined = e.declined();
  entry.reason = e.reason();
  entry.partial = e.partial();
  entry.same_result = e.same_result();
  entry.scores.assign(e.scores().begin(), e.scores().end());
  if (static_cast<size_t>(e.findings_size()) > limits::kMaxFindings) return std::nullopt;
  for (const types::v1::FindingScore& score : e.findings()) {
    if (score.points() > limits::kMaxScore / 1000) return std::nullopt;
    if (score.reason().size() > limits::kMaxReasonBytes) return std::nullopt;
    entry.findings.push_back({score.points(), score.claim(), score.reason(), score.misplaced()});
  }
  return entry;
}

std::optional<Sheet> ReadSheet(const Roster& roster, const types::v1::Sheet& proto) {
  const std::optional<Digest> answers = Digest::FromBytes(proto.answers());
  if (!answers || proto.entries().empty()) return std::nullopt;
  if (proto.scorer().size() > limits::kMaxModelNameBytes) return std::nullopt;
  Sheet sheet{*answers, {}, proto.scorer(), ReadUsage(proto.usage())};
  for (const types::v1::SheetEntry& e : proto.entries()) {
    std::optional<SheetEntry> entry = ReadEntry(roster, e);
    if (!entry || !ReadScored(roster, e.author(), &entry->author)) return std::nullopt;
    if (!sheet.entries.empty() && sheet.entries.back().author >= entry->author) return std::nullopt;
    sheet.entries.push_back(*std::move(entry));
  }
  if (proto.has_parent_winner()) {
    sheet.parent_winner = ReadEntry(roster, proto.parent_winner());
    if (!sheet.parent_winner || proto.parent_winner().author() != 0) return std::nullopt;
    if (!sheet.parent_winner->findings.empty()) return std::nullopt;
  }
  return sheet;
}

std::optional<Abstain> ReadAbstain(const types::v1::Abstain& proto) {
  const int reason = proto.reason();
  if (reason < types::v1::ABSTAIN_REASON_MODEL_FAILED ||
      reason > types::v1::ABSTAIN_REASON_CANCELLED) {
    return std::nullopt;
  }
  const std::optional<Cancellation> cancellation = FromProto(proto.cancellation());
  if (reason == types::v1::ABSTAIN_REASON_CANCELLED ? !cancellation : proto.has_cancellation()) {
    return std::nullopt;
  }
  if (proto.detail().size() > limits::kMaxAbstainDetailBytes) return std::nullopt;
  if (!types::v1::AbstainCause_IsValid(proto.cause())) return std::nullopt;
  return Abstain{static_cast<AbstainReason>(reason), proto.detail(), ReadUsage(proto.usage()),
                 static_cast<AbstainCause>(proto.cause()), cancellation};
}

bool IsBit(uint32_t value) { return value <= 1; }
bool IsBinaryRound(uint32_t round) { return round >= 1 && round <= limits::kMaxBinaryRound; }

// Fields that the type does not use must be absent.
std::optional<Vote> ReadVote(const Roster& roster, const types::v1::Vote& proto) {
  Slot slot;
  if (!ReadPhase(proto.phase(), &slot.phase)) return std::nullopt;
  const uint32_t round = proto.binary_round();
  const uint32_t value = proto.value();
  if (proto.type() == types::v1::Vote::TYPE_ENTER) {
    if (proto.slot() != 0 || round != 0 || value != 0 || !proto.digest().empty()) {
      return std::nullopt;
    }
    return vote::Enter{slot.phase};
  }
  if (!ReadAuthor(roster, slot.phase, proto.slot(), &slot.author)) return std::nullopt;
  if (proto.type() == types::v1::Vote::TYPE_ECHO) {
    const std::optional<Digest> digest = Digest::FromBytes(proto.digest());
    if (!digest || round != 0 || value != 0) return std::nullopt;
    return vote::Echo{slot, *digest};
  }
  if (!proto.digest().empty()) return std::nullopt;
  switch (proto.type()) {
    case types::v1::Vote::TYPE_EST:
      if (!IsBinaryRound(round) || !IsBit(value)) return std::nullopt;
      return vote::Est{slot, round, value == 1};
    case types::v1::Vote::TYPE_AUX:
      if (!IsBinaryRound(round) || value < 1 || value > 3) return std::nullopt;
      return vote::Aux{slot, round, static_cast<ValueMask>(value)};
    case types::v1::Vote::TYPE_HINT:
      if (!IsBinaryRound(round) || !IsBit(value)) return std::nullopt;
      return vote::Hint{slot, round, value == 1};
    case types::v1::Vote::TYPE_DECIDED:
      if (round != 0 || !IsBit(value)) return std::nullopt;
      return vote::Decided{slot, value == 1};
    default:
      return std::nullopt;
  }
}

}  // namespace

std::optional<Sponsor> DecodeSponsor(std::string_view body) {
  types::v1::Sponsor proto;
  Sponsor sponsor;
  if (!Parse(body, &proto) || !ReadRound(proto.round_id(), &sponsor.round)) return std::nullopt;
  return sponsor;
}

std::optional<Propose> DecodePropose(const Roster& roster, std::string_view body) {
  types::v1::Propose proto;
  Propose propose;
  if (!Parse(body, &proto) || !ReadRound(proto.round_id(), &propose.round) ||
      !ReadPhase(proto.phase(), &propose.phase)) {
    return std::nullopt;
  }
  if (proto.abstain().has_usage() && !roster.Allows(Feature::kUsageDetails)) return std::nullopt;
  const auto fill = [&propose](auto payload) {
    if (payload) propose.payload = std::move(*payload);
    return payload.has_value();
  };
  bool valid = false;
  if (proto.has_answer()) {
    valid = propose.phase == Phase::kAnswer && fill(ReadAnswer(proto.mutable_answer()));
  } else if (proto.has_sheet()) {
    valid = propose.phase == Phase::kSheet && fill(ReadSheet(roster, proto.sheet()));
  } else if (proto.has_abstain()) {
    valid = fill(ReadAbstain(proto.abstain()));
  }
  if (!valid || !FitsRoster(propose.payload, roster)) return std::nullopt;
  return propose;
}

std::optional<Votes> DecodeVotes(const Roster& roster, std::string_view body) {
  types::v1::Votes proto;
  Votes votes;
  if (!Parse(body, &proto) || !ReadRound(proto.round_id(), &votes.round)) return std::nullopt;
  if (proto.seq() >= limits::MaxVotesBodies(roster.n()) || proto.votes().empty()) {
    return std::nullopt;
  }
  votes.seq = proto.seq();
  votes.votes.reserve(proto.votes_size());
  std::array<NodeSet, 2> echoed;  // by phase
  for (const types::v1::Vote& v : proto.votes()) {
    std::optional<Vote> vote = ReadVote(roster, v);
    if (!vote) return std::nullopt;
    // One body cannot be evidence against its author, so a second echo for a slot is rejected.
    if (const auto* echo = std::get_if<vote::Echo>(&*vote)) {
      if (!echoed[static_cast<size_t>(echo->slot.phase)].Add(echo->slot.author)) {
        return std::nullopt;
      }
    }
    votes.votes.push_back(std::move(*vote));
  }
  return votes;
}

std::optional<Decision> DecodeDecision(std::string_view body) {
  types::v1::Decision proto;
  Decision decision;
  if (!Parse(body, &proto) || !ReadRound(proto.round_id(), &decision.round) ||
      !ReadClosed(proto.closed_answers(), &decision.closed_answers) ||
      !ReadClosed(proto.closed_sheets(), &decision.closed_sheets) ||
      !Verdict::Decode(proto.verdict())) {
    return std::nullopt;
  }
  decision.verdict = std::move(*proto.mutable_verdict());
  return decision;
}

std::optional<Heartbeat> DecodeHeartbeat(std::string_view body) {
  types::v1::Heartbeat proto;
  if (!Parse(body, &proto)) return std::nullopt;
  return Heartbeat{proto.boot(), proto.counter()};
}

}  // namespace decentd
