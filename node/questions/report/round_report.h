// The facts of a round, from its verified proof. The HTTP API, the dashboard, the terminal and MCP
// derive their texts from this value. Pure, thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/proof/bill.h"
#include "node/proof/causes.h"
#include "node/proof/delivery.h"
#include "node/proof/reported_confidence.h"
#include "node/questions/asking/inquiry.h"

namespace decentd {

// An answer of a member, or a candidate of the query.
struct ReportedAnswer {
  NodeIndex member;
  std::string name;
  const Answer* answer = nullptr;
  // Only in a decided round:
  size_t rank = 0;                     // from 1
  std::optional<int64_t> score{};      // in micro-points; no value without judges
  std::vector<std::string> support{};  // the authors of the same result, including this one
  bool equals_winner = false;
  Loss loss = Loss::kNone;

  std::optional<double> points() const;
};

// A judge with a usable score sheet. Its entries have the order of `RoundReport::answers`.
struct ReportedJudge {
  NodeIndex member;
  std::string name;
  const Sheet* sheet = nullptr;
  // Only in a decided round:
  std::optional<double> distance{};  // from the council's scores, in points
  bool outlier = false;
  std::vector<std::string> prefers{};  // the authors of the answers with its best score
  bool dissents = false;               // the winner is not among them
};

// An answer or a score sheet that the round expected from a member.
struct ReportedPart {
  NodeIndex member;
  std::string name;
  const Propose* propose = nullptr;  // null if the agreed set lacks it
  const Abstain* abstain = nullptr;
};

struct ReportedPhase {
  Phase phase = Phase::kAnswer;
  bool ran = false;
  int received = 0, expected = 0;  // usable parts
  std::vector<ReportedPart> parts{};
  std::vector<Cause> causes{};  // of the parts that are not usable
};

// A view, like std::string_view: the proof must outlive it. All lists ascend by member.
struct RoundReport {
  // Of a round alone, as its own query requires.
  RoundReport(const CheckedBundle& bundle);  // NOLINT(google-explicit-constructor)
  RoundReport(const CheckedBundle& bundle, Delivery delivered, ReportedConfidence trust);
  RoundReport(RoundReport&&) = default;  // a copy would point to the answers of its original

  const ReportedPhase& of(Phase phase) const { return phases[phase == Phase::kAnswer ? 0 : 1]; }
  bool has_answer() const {
    return winner != nullptr && !delivery.refused &&
           delivery.ending != Delivery::Ending::kFirstAnswerStays;
  }
  bool judged() const { return winner != nullptr && winner->score.has_value(); }

  const CheckedBundle& proof;
  std::array<ReportedPhase, 2> phases;
  std::vector<ReportedAnswer> answers;
  std::vector<ReportedJudge> judges;
  Delivery delivery;
  ReportedConfidence confidence;

  // The caller changes these if its question has led to more than this round:
  Bill bill;
  std::optional<RoundId> earlier_round, later_round;
  const CheckedBundle *earlier = nullptr, *later = nullptr;  // their proofs, if they have one
  bool over_limit = false;                                   // a further round was too expensive
  std::vector<std::string> ignored;  // parts of the request that had no effect

  // Only in a decided round:
  std::vector<const ReportedAnswer*> ranking;  // best first
  const ReportedAnswer* winner = nullptr;
  std::optional<int> tie;
  std::optional<bool> contested;
  std::optional<bool> read_completely;  // no value if the sheets cannot show it
  bool unread = false;                  // the members' texts lack judges that read (LacksReaders)

  size_t judge_models = 0;                 // the different models that the sheets name
  std::optional<bool> independent_judges;  // no value if too few sheets name their model
  std::vector<std::string> witnesses;
};

// Of the delivered round, with the bill of all rounds. `ignored`: parts of the request.
RoundReport ReportOf(const InquiryResult& result, std::vector<std::string> ignored = {});

// `RoundReport::answers` under the result of any rule. REQUIRES: `result` ranks this round's input.
std::vector<ReportedAnswer> AnswersOf(const CheckedBundle& proof,
                                      const std::optional<AggregateResult>& result);

// The member's element in a list of the report, or null.
template <class Reported>
const Reported* OfMember(const std::vector<Reported>& list, NodeIndex member) {
  const auto found = std::ranges::find(list, member, &Reported::member);
  return found == list.end() ? nullptr : &*found;
}

}  // namespace decentd
