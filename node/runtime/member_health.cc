#include "node/runtime/member_health.h"

#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/proof/causes.h"
#include "node/runtime/gossip/reachability.h"

namespace decentd {
namespace {

std::string HealthLine(const std::string& text) {
  return OneLine(text, limits::kMaxAbstainDetailBytes);
}

// A member also names this reason for a round without a valid sponsor. Only the words of a daily
// limit begin with "over". The member can have a new budget before its next round.
std::string SpentBudgetIn(const Abstain* abstain) {
  const bool is_spent = abstain != nullptr && abstain->reason == AbstainReason::kOverBudget &&
                        abstain->detail.starts_with("over ");
  return is_spent ? HealthLine(abstain->detail) + " (as of its latest round)" : "";
}

}  // namespace

Health ReadHealth(const peer::v1::Health& proto) {
  Health health{proto.silent_until_unix_ms(),
                HealthLine(proto.not_voting_because()),
                {HealthLine(proto.answer_error()), HealthLine(proto.judge_error()),
                 SetupFaultNamed(proto.answer_cause()), SetupFaultNamed(proto.judge_cause())},
                HealthLine(proto.over_budget()),
                HealthLine(proto.budget_notice())};
  // A member that makes itself absent must also appear so.
  if (health.not_voting_because.empty()) health.silent_until_unix_ms = 0;
  return health;
}

peer::v1::Frame HealthFrame(const Health& health) {
  peer::v1::Frame frame;
  peer::v1::Health& proto = *frame.mutable_envelopes()->mutable_health();
  proto.set_silent_until_unix_ms(health.silent_until_unix_ms);
  // Invalid UTF-8 would make the frame undecodable.
  proto.set_not_voting_because(HealthLine(health.not_voting_because));
  proto.set_answer_error(HealthLine(health.errors.answer));
  proto.set_judge_error(HealthLine(health.errors.judge));
  proto.set_answer_cause(std::string(SetupFaultName(health.errors.answer_cause)));
  proto.set_judge_cause(std::string(SetupFaultName(health.errors.judge_cause)));
  proto.set_over_budget(HealthLine(health.over_budget));
  proto.set_budget_notice(HealthLine(health.budget_notice));
  return frame;
}

void MemberHealth::OnReport(NodeIndex member, Health health, int64_t now_ms) {
  abstained_.erase(member);
  reports_[member] = {std::move(health), now_ms};
}

void MemberHealth::OnNotice(const Round& round, const Notice& notice) {
  const bool answer = notice.type == Notice::Type::kAnswerReceived;
  if (!answer && notice.type != Notice::Type::kSheetReceived) return;
  const Verified<Propose>* propose =
      round.set(answer ? Phase::kAnswer : Phase::kSheet).broadcast(*notice.node)->first();
  if (propose == nullptr) return;
  const auto* abstain = std::get_if<Abstain>(&(*propose)->payload);
  Abstentions& latest = abstained_[*notice.node];
  (answer ? latest.answer_budget : latest.judge_budget) = SpentBudgetIn(abstain);
  if (abstain != nullptr && !IsModelError(*abstain)) return;
  ModelErrors& errors = latest.errors;
  (answer ? errors.answer : errors.judge) = abstain == nullptr ? "" : HealthLine(abstain->detail);
}

bool MemberHealth::Advance(int64_t now_ms) {
  std::erase_if(reports_, [&](const auto& one) {
    return now_ms - one.second.received_ms > Reachability::kWindowMs;
  });
  std::map<NodeIndex, int64_t> silent;
  for (const auto& [member, report] : reports_) {
    if (report.health.silent_until_unix_ms > 0) silent[member] = report.health.silent_until_unix_ms;
  }
  if (silent == silent_until_unix_ms_ || now_ms < next_change_ms_) return false;
  silent_until_unix_ms_ = std::move(silent);
  next_change_ms_ = now_ms + Reachability::kHeartbeatMs;
  return true;
}

NodeSet MemberHealth::SilentIn(const Query& query) const {
  NodeSet silent;
  for (const auto& [member, until] : silent_until_unix_ms_) {
    if (query.expiry_unix_ms <= until) silent.Add(member);
  }
  return silent;
}

Health MemberHealth::Of(NodeIndex member) const {
  if (const auto report = reports_.find(member); report != reports_.end())
    return report->second.health;
  const auto found = abstained_.find(member);
  if (found == abstained_.end()) return {};
  const auto& [errors, answer_budget, judge_budget] = found->second;
  return {.errors = errors, .over_budget = answer_budget.empty() ? judge_budget : answer_budget};
}

}  // namespace decentd
