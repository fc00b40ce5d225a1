#include "node/api/ask/member_warnings.h"

#include <algorithm>
#include <cstdint>

#include "node/base/text/text.h"
#include "node/proof/causes.h"
#include "node/proof/too_long.h"

namespace decentd {
namespace {

void AddMemberWarning(const MemberPace& member, Phase phase, Json& warnings) {
  const bool answer = phase == Phase::kAnswer;
  const std::string& error = answer ? member.answer_error : member.judge_error;
  if (error.empty()) return;
  warnings.push_back({{"code", "member_failing"},
                      {"param", answer ? "answer" : "judge"},
                      {"agents", Json::array({member.name})},
                      {"message", Concat(member.name, " reports that its ",
                                         answer ? "model" : "judge", " fails: ", error)}});
}

void AddBudgetWarning(const MemberPace& member, Json& warnings) {
  if (member.budget_notice.empty()) return;
  warnings.push_back({{"code", "slowed_by_budget"},
                      {"param", "spending"},
                      {"agents", Json::array({member.name})},
                      {"message", Concat(member.name, " reports that ", member.budget_notice)}});
}

}  // namespace

Json MemberWarnings(const NodeStatus& status, const CheckedBundle& proof) {
  Json warnings = Json::array();
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : CausesOf(proof, phase)) {
      if (cause.abstained) continue;
      for (const MemberPace& member : status.members) {
        const auto node = proof.roster.FindName(member.name);
        if (node && std::ranges::count(cause.members, *node) > 0) {
          AddMemberWarning(member, phase, warnings);
        }
      }
    }
  }
  const NodeSet asked = proof.roster.panel(Phase::kAnswer) | proof.roster.panel(Phase::kSheet);
  for (const MemberPace& member : status.members) {
    const auto node = proof.roster.FindName(member.name);
    if (node && asked.Has(*node)) AddBudgetWarning(member, warnings);
  }
  if (const std::vector<std::string> authors = AuthorsOfTooLongAnswers(proof); !authors.empty()) {
    warnings.push_back({{"code", "answer_too_long"},
                        {"param", "answer"},
                        {"agents", authors},
                        {"message", TooLongWarning(proof)}});
  }
  return warnings;
}

Json MemberWarnings(const NodeStatus& status, const RoundSummary& round) {
  Json warnings = Json::array();
  if (status.cluster_id != round.cluster_id) return warnings;
  for (size_t i = 0; i < status.members.size(); ++i) {
    const NodeIndex node{static_cast<uint16_t>(i)};
    if (round.workers.Has(node)) AddMemberWarning(status.members[i], Phase::kAnswer, warnings);
    if (round.evaluators.Has(node)) AddMemberWarning(status.members[i], Phase::kSheet, warnings);
    if ((round.workers | round.evaluators).Has(node)) AddBudgetWarning(status.members[i], warnings);
  }
  return warnings;
}

JudgeErrors ErrorsOfJudges(const NodeStatus& status, const CheckedBundle& proof) {
  JudgeErrors errors;
  for (const MemberPace& member : status.members) errors[member.name] = member.judge_error;
  for (const Cause& cause : CausesOf(proof, Phase::kSheet)) {
    if (!cause.abstained) continue;
    for (const NodeIndex node : cause.members) errors[proof.roster.node(node).name] = cause.text;
  }
  return errors;
}

std::string MemberErrorsInWords(const Json& warnings) {
  std::string words;
  for (const Json& warning : warnings) Append(words, "; ", warning.value("message", ""));
  return words;
}

}  // namespace decentd
