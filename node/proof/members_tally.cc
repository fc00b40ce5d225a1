#include "node/proof/members_tally.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/core/confidence.h"
#include "node/core/second_pass.h"
#include "node/proof/bill.h"
#include "node/proof/comparison.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/proof/members_without.h"
#include "node/proof/reported_confidence.h"
#include "node/proof/unneeded_judges.h"

namespace decentd::members {
namespace {

constexpr size_t kMaxModelBytes = 128;

std::string_view ModelNamedIn(const Propose& propose) {
  std::string_view model;
  if (const auto* answer = std::get_if<Answer>(&propose.payload)) model = answer->model;
  if (const auto* sheet = std::get_if<Sheet>(&propose.payload)) {
    model = std::string_view(sheet->scorer).substr(0, sheet->scorer.rfind(' '));  // "MODEL PROMPT"
  }
  return Utf8Prefix(model, kMaxModelBytes);
}

void CountUsage(const Propose& propose, Counts& counts) {
  const Usage usage = ReportedUsage(propose);
  counts[kPromptTokens] = usage.prompt_tokens.value_or(0);
  counts[kCompletionTokens] = usage.completion_tokens.value_or(0);
  counts[kCostMicroUsd] = usage.cost_micro_usd.value_or(0);
  // A rejected request is free also without prices.
  if (propose.usable() ||
      counts[kPromptTokens] + counts[kCompletionTokens] + counts[kCostMicroUsd] > 0) {
    counts[usage.cost_micro_usd ? kPricedCalls : kUnpricedCalls] = 1;
  }
  if (!propose.usable() || !usage.elapsed_ms) return;
  const bool answers = propose.phase == Phase::kAnswer;
  counts[answers ? kAnswerMs : kSheetMs] = *usage.elapsed_ms;
  counts[answers ? kTimedAnswers : kTimedSheets] = 1;
}

Part PartOfMember(const CheckedBundle& proof, Phase phase, NodeIndex member, bool needed) {
  if (!WasAsked(proof, phase, member)) return {};
  Part part;
  const Propose* propose = ProposalOf(proof, phase, member);
  part.counts[kRounds] = 1;
  part.counts[kDecided] = proof.aggregate.has_value();
  part.counts[kNotNeeded] = !needed;
  part.counts[kMissing] = needed && proof.verdict.outcome != Outcome::kCancelled &&
                          (propose == nullptr || !propose->usable());
  if (propose == nullptr) return part;
  part.model = ModelNamedIn(*propose);
  CountUsage(*propose, part.counts);
  return part;
}

// A member's answer without a rival shows no preference. The judges of a client's answer do.
// A review and a check have no winner.
bool IsContest(const CheckedBundle& proof) {
  return proof.aggregate && !proof.query.review && !IsCheck(proof.query) &&
         (proof.input->answers.size() > 1 || !proof.query.candidates.empty() || proof.query.parent);
}

// Essays differ without a disagreement.
bool StandsAlone(const CheckedBundle& proof, size_t position) {
  return proof.aggregate->support[position].size() == 1 &&
         StatesResult(proof.roster, *proof.input, position, AnswerAt(proof, position));
}

// Judges favour their own member's answer.
void CountScoreOfOthers(const CheckedBundle& proof, size_t position, Counts& counts) {
  const AggregateAnswer& answer = proof.input->answers[position];
  double sum = 0;
  int judges = 0;
  for (const AggregateSheet& sheet : proof.input->sheets) {
    const SheetEntry& entry = sheet.entries[position];
    if (sheet.author == answer.author || !Assesses(sheet, answer) || entry.declined) continue;
    sum += PointsUnder(proof.roster, entry);
    ++judges;
  }
  if (judges == 0) return;
  counts[kScored] = 1;
  counts[kCentiPoints] = static_cast<uint64_t>(std::lround(100 * sum / judges));
}

// REQUIRES: IsContest.
NodeSet ObjectingJudges(const CheckedBundle& proof, const Delivery& delivery) {
  NodeSet judges;
  const AggregateInput& input = *proof.input;
  const size_t winner = WinnerIn(*proof.aggregate);
  if (!proof.query.candidates.empty()) {
    for (const AggregateSheet& sheet : input.sheets) {
      // The hook holds a client's call after any low score.
      const bool counts = Assesses(sheet, input.answers[winner]) || proof.query.judge_harm;
      if (counts && ObjectsTo(proof.roster, input, sheet, winner)) judges.Add(sheet.author);
    }
    return judges;
  }
  for (const auto& one : ObjectionsToWinner(proof)) judges.Add(*proof.roster.FindName(one.judge));
  for (const Objection& one : delivery.assurance.value_or(Assurance{}).objections) {
    if (one.kind == Objection::Kind::kScore) judges.Add(one.judge);
  }
  return judges;
}

// The common input of all members' counts. REQUIRES: IsContest, and a first pass.
struct Contest {
  explicit Contest(const CheckedBundle& proof)
      : delivery(DeliveryOf(proof, {.demand = Demand{}})),
        objecting(ObjectingJudges(proof, delivery)),
        comparison(CompareResults(proof.roster, *proof.input)) {}

  Delivery delivery;  // to a program with default settings
  NodeSet objecting;
  Comparison comparison;
};

void CountOpinions(const CheckedBundle& proof, const Contest& contest, NodeIndex member,
                   MemberTally& tally) {
  const AggregateInput& input = *proof.input;
  const auto answer = std::ranges::find(input.answers, member, &AggregateAnswer::author);
  if (answer != input.answers.end()) {
    const auto position = static_cast<size_t>(answer - input.answers.begin());
    Counts& counts = tally.answer.counts;
    counts[kAnswers] = 1;
    counts[kWon] = contest.delivery.cause.empty() && HasWinningResult(*proof.aggregate, position);
    counts[kAlone] = StandsAlone(proof, position);
    counts[kWonAlone] = counts[kWon] & counts[kAlone];
    counts[kOutvoted] = contest.comparison.outvoted.Has(member);
    counts[kCompared] = counts[kOutvoted] + contest.comparison.agreeing.Has(member);
    CountScoreOfOthers(proof, position, counts);
  }
  tally.sheet.counts[kSheets] = std::ranges::count(input.sheets, member, &AggregateSheet::author);
  tally.sheet.counts[kObjected] = contest.objecting.Has(member);
}

// REQUIRES: a decided check.
void CountBlindAnswer(const CheckedBundle& proof, NodeIndex member, Counts& counts) {
  const std::vector<AggregateAnswer>& answers = proof.input->answers;
  const auto answer = std::ranges::find(answers, member, &AggregateAnswer::author);
  if (answer == answers.end() || answers.size() == 1) return;
  const auto position = static_cast<size_t>(answer - answers.begin());
  counts[kCheckAnswers] = 1;
  counts[kCheckWon] = HasWinningResult(*proof.aggregate, position);
  counts[kCheckAlone] = StandsAlone(proof, position);
}

// Seven bits in each byte, the lowest first. Most counts need one byte.
void WriteVarint(ByteWriter& out, uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.U8(static_cast<uint8_t>(value | 0x80));
  out.U8(static_cast<uint8_t>(value));
}

uint64_t ReadVarint(ByteReader& in) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    const uint8_t byte = in.U8();
    value |= uint64_t{byte & 0x7Fu} << shift;
    if (byte < 0x80) break;
  }
  return value;
}

// The model, one bit for each count that is not 0, and these counts.
void WriteTallyPart(ByteWriter& out, const Part& part) {
  static_assert(kCounts <= 32);
  out.String(part.model);
  uint32_t present = 0;
  for (size_t i = 0; i < kCounts; ++i) present |= uint32_t{part.counts[i] != 0} << i;
  out.U32(present);
  for (const uint64_t count : part.counts) {
    if (count != 0) WriteVarint(out, count);
  }
}

bool ReadTallyPart(ByteReader& in, Part& part) {
  part.model = in.String();
  uint32_t present = in.U32();
  if (present >> kCounts != 0) return false;
  for (; present != 0; present &= present - 1) {
    part.counts[static_cast<size_t>(std::countr_zero(present))] =
        std::min(ReadVarint(in), kMaxCount);
  }
  return in.ok();
}

}  // namespace

void Add(Counts& sum, const Counts& more) {
  for (size_t i = 0; i < kCounts; ++i) sum[i] = std::min(sum[i] + more[i], kMaxCount);
}

Counts Together(const Counts& answer, const Counts& sheet) {
  Counts both = answer;
  Add(both, sheet);
  for (const Count once : {kRounds, kMissing, kDecided, kChanged}) {
    both[once] = std::max(answer[once], sheet[once]);
  }
  return both;
}

std::string_view OwnFamilyOf(const Roster& roster, NodeIndex member) {
  const std::string& family = roster.node(member).model_family;
  if (std::ranges::count(roster.nodes(), family, &RosterNode::model_family) > 1) return "";
  return family;
}

Tally TallyOf(const CheckedBundle& proof) {
  Tally tally{proof.aggregate ? Tally::Ending::kDecided : Tally::Ending::kFailed};
  const NodeSet unneeded = UnneededJudges(proof);
  tally.disposition = DispositionOf(proof);
  std::optional<Contest> contest;
  if (IsContest(proof) && !proof.query.parent) contest.emplace(proof);
  const NodeSet panels = proof.roster.panel(Phase::kAnswer) | proof.roster.panel(Phase::kSheet);
  const NodeSet decisive = IsContest(proof) ? DecisiveAmong(proof, panels) : NodeSet();
  for (NodeIndex member{0}; member.value < proof.roster.nodes().size(); ++member.value) {
    MemberTally one{proof.roster.node(member).name,
                    PartOfMember(proof, Phase::kAnswer, member, true),
                    PartOfMember(proof, Phase::kSheet, member, !unneeded.Has(member))};
    if (one.answer.counts[kRounds] + one.sheet.counts[kRounds] == 0) continue;
    one.family = OwnFamilyOf(proof.roster, member);
    if (contest) CountOpinions(proof, *contest, member, one);
    if (proof.aggregate && IsCheck(proof.query)) CountBlindAnswer(proof, member, one.answer.counts);
    if (decisive.Has(member)) {
      for (Part* part : {&one.answer, &one.sheet}) part->counts[kChanged] = part->counts[kRounds];
    }
    tally.members.push_back(one);
  }
  return tally;
}

std::string EncodeTally(const Tally& tally) {
  ByteWriter out;
  out.U8(kTallyVersion);
  out.U8(static_cast<uint8_t>(tally.ending));
  out.U8(static_cast<uint8_t>(tally.disposition));
  out.U8(static_cast<uint8_t>(tally.members.size()));
  for (const MemberTally& member : tally.members) {
    out.String(member.name);
    out.String(member.family);
    WriteTallyPart(out, member.answer);
    WriteTallyPart(out, member.sheet);
  }
  return out.bytes();
}

std::optional<Tally> DecodeTally(std::string_view bytes) {
  static_assert(limits::kMaxNodes <= 0xFF);
  ByteReader in(bytes);
  if (in.U8() != kTallyVersion) return std::nullopt;
  Tally tally{Tally::Ending{in.U8()}};
  tally.disposition = Disposition{in.U8()};
  tally.members.resize(in.U8());
  for (MemberTally& member : tally.members) {
    member.name = in.String();
    member.family = in.String();
    if (!ReadTallyPart(in, member.answer) || !ReadTallyPart(in, member.sheet)) return std::nullopt;
  }
  if (!in.AtEnd() || tally.ending > Tally::Ending::kUnreadable ||
      tally.disposition > Disposition::kToolCall) {
    return std::nullopt;
  }
  return tally;
}

}  // namespace decentd::members
