#include "tests/sim/plan.h"

#include <algorithm>
#include <sstream>

#include "tests/sim/random.h"

namespace decentd::sim {
namespace {

const char* TypeName(Fault::Type type) {
  switch (type) {
    case Fault::Type::kCrash:
      return "crash";
    case Fault::Type::kCut:
      return "cut";
    case Fault::Type::kOneWay:
      return "one-way cut";
    case Fault::Type::kSlow:
      return "slow";
    case Fault::Type::kBreakLinks:
      return "links break";
    case Fault::Type::kDiskFull:
      return "disk full";
    case Fault::Type::kDiskBroken:
      return "disk broken";
    case Fault::Type::kOldCopy:
      return "old copy of the disk";
    case Fault::Type::kLostDisk:
      return "disk lost";
    case Fault::Type::kClockJump:
      return "clock jumps";
  }
  return "";
}

std::string List(const std::vector<int>& nodes) {
  std::string text;
  for (int node : nodes) text += (text.empty() ? "" : ",") + std::to_string(node);
  return text;
}

}  // namespace

int64_t Plan::HealedAt() const {
  int64_t healed = liars.empty() ? 0 : held_up_until_ms;
  for (const Question& question : questions) healed = std::max(healed, question.at_ms);
  for (const Fault& fault : faults) healed = std::max(healed, fault.until_ms);
  return healed;
}

std::set<int> Plan::Faulty() const {
  std::set<int> nodes;
  for (const Liar& liar : liars) nodes.insert(liar.nodes.begin(), liar.nodes.end());
  for (const Fault& fault : faults) {
    if (fault.type == Fault::Type::kOldCopy || fault.type == Fault::Type::kLostDisk) {
      nodes.insert(fault.nodes.begin(), fault.nodes.end());
    }
  }
  return nodes;
}

bool Plan::Lies(int node) const {
  return std::ranges::any_of(liars, [&](const Liar& liar) {
    return std::ranges::find(liar.nodes, node) != liar.nodes.end();
  });
}

const ModelPlan& Plan::ModelsOf(int node) const {
  const auto it = models_of.find(node);
  return it == models_of.end() ? models : it->second;
}

std::string Plan::Describe() const {
  std::ostringstream out;
  out << "seed " << seed << ": " << n << " nodes, " << RuleName(parameters.rule) << ", "
      << (real_signatures ? "Ed25519" : "stand-in signatures") << ", deadlines "
      << parameters.answer.soft_ms << "/" << parameters.answer.hard_ms << " and "
      << parameters.sheet.soft_ms << "/" << parameters.sheet.hard_ms << " ms\n";
  if (parameters.patience_min_ms != RosterParameters().patience_min_ms) {
    out << "  patience " << parameters.patience_min_ms << " ms, or " << parameters.patience_factor
        << " times the phase\n";
  }
  if (!only_workers.empty()) out << "  only workers " << List(only_workers) << "\n";
  if (!only_evaluators.empty()) out << "  only evaluators " << List(only_evaluators) << "\n";
  if (parameters.version < kNewestRosterVersion) out << "  roster version " << parameters.version << "\n";
  if (parameters.majority) out << "  majority\n";
  if (!bad_models.empty()) out << "  bad models " << List(bad_models) << "\n";
  if (!missing_links.empty()) {
    out << "  no links";
    for (const auto& [a, b] : missing_links) out << " " << a << "-" << b;
    out << "\n";
  }
  if (keep.retention.bytes != 0) out << "  nodes keep " << keep.retention.bytes << " bytes\n";
  out << "  links " << links.shortest_ms << " to " << links.longest_ms << " ms, lost "
      << links.lost_permille << " and twice " << links.twice_permille << " of 1000\n"
      << "  models " << models.shortest_ms << " to " << models.longest_ms << " ms, of 1000 fail "
      << models.fails_permille << ", garbage " << models.garbage_permille << ", silent "
      << models.silent_permille << ", declined answers " << models.declines_permille << "\n";
  for (const auto& [node, model] : models_of) {
    out << "  models of " << node << ": " << model.shortest_ms << " to " << model.longest_ms
        << " ms, of 1000 fail " << model.fails_permille << ", garbage " << model.garbage_permille
        << ", silent " << model.silent_permille << "\n";
  }
  for (const auto& [node, money] : money_of) {
    if (money.tokens_per_day) out << "  " << node << " pays " << *money.tokens_per_day << " tokens\n";
    if (money.reload_ms) out << "  " << node << " pays " << money.reloaded_tokens << " from " << *money.reload_ms << " ms\n";
    if (money.locked_until_ms > 0) out << "  " << node << " has a locked ledger from " << money.locked_from_ms << " to " << money.locked_until_ms << " ms\n";
    if (money.switch_ms) out << "  " << node << " removes the liars at " << *money.switch_ms << " ms\n";
  }
  for (size_t i = 0; i < questions.size(); ++i) {
    out << "  q" << i << ": at " << questions[i].at_ms << " ms to node " << questions[i].node;
    for (const int member : questions[i].members) out << ", chooses " << member;
    if (!questions[i].cancel_at.empty()) {
      out << ", cancels at " << List(questions[i].cancel_at) << " after "
          << questions[i].cancel_after_ms << " ms";
    }
    if (questions[i].committee != 0) out << ", a committee of " << questions[i].committee;
    if (questions[i].candidates != 0) out << ", " << questions[i].candidates << " answers to score";
    if (questions[i].wait_for_all) out << ", waits for all";
    if (questions[i].judges_optional) out << ", judges optional";
    if (questions[i].earlier_steps != 0) out << ", after " << questions[i].earlier_steps << " steps";
    out << "\n";
  }
  for (size_t i = 0; i < faults.size(); ++i) {
    const Fault& fault = faults[i];
    out << "  f" << i << ": " << TypeName(fault.type) << " of " << List(fault.nodes);
    if (!fault.others.empty()) out << " | " << List(fault.others);
    if (fault.amount != 0) out << " by " << fault.amount << " ms";
    out << ", " << fault.from_ms << " to " << fault.until_ms << " ms\n";
  }
  for (size_t i = 0; i < liars.size(); ++i) {
    out << "  l" << i << ": " << liars[i].strategy << " " << List(liars[i].nodes) << "\n";
  }
  return out.str();
}

}  // namespace decentd::sim
