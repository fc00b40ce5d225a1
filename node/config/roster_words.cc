#include "node/config/roster_words.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/base/text/text.h"
#include "node/config/units.h"

namespace decentd {
namespace {

std::string Count(int count, std::string_view one) {
  return Concat(count, " ", one, count == 1 ? "" : "s");
}

// "1 faulty or offline node"
std::string Faulty(int count) {
  return Concat(count == 0 ? "no" : std::to_string(count), " faulty or offline node",
                count > 1 ? "s" : "");
}

// How many replies a phase waits for, and how many it needs.
std::string PhaseInWords(const Roster& roster, Phase phase, std::string_view member,
                         std::string_view reply) {
  return Concat(Count(roster.panel_size(phase), member), " (at most ", roster.panel_faulty(phase),
                " faulty): a round waits for ", Count(roster.gate(phase), reply),
                " until its deadlines, and needs ", roster.minimum(phase));
}

// The delay that a faulty member can cause, if the models of the others are fast.
std::string PatienceInWords(const Roster& roster) {
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (roster.gate(phase) < roster.panel_size(phase)) continue;
    return Concat("a slow or silent ", phase == Phase::kAnswer ? "worker" : "evaluator",
                  " can delay each question until its deadlines");
  }
  const RosterParameters& p = roster.parameters();
  const std::string both_phases = FormatDuration(2 * uint64_t{p.patience_min_ms});
  return Concat("a member that is slow on purpose can delay each question by ",
                both_phases, ", a silent one by ", both_phases, " in total",
                p.majority ? "\nmajority: if the other judges disagree, a silent judge can "
                             "cost the soft deadline"
                           : "");
}

std::string Roles(const RosterNode& node) {
  if (node.worker && node.evaluator) return "worker, evaluator";
  return node.worker ? "worker" : node.evaluator ? "evaluator" : "witness";
}

nlohmann::json PanelInJson(const Roster& roster, Phase phase) {
  return {{"size", roster.panel_size(phase)},
          {"faulty", roster.panel_faulty(phase)},
          {"gate", roster.gate(phase)},
          {"minimum", roster.minimum(phase)}};
}

}  // namespace

std::vector<std::string> RuleWarnings(const Roster& roster) {
  std::vector<std::string> warnings;
  if (roster.parameters().rule == Rule::kUnsafeMean) {
    warnings.push_back(
        "with the rule unsafe_mean, a single evaluator can choose the winner; use members_first");
  }
  if (const uint32_t score = roster.parameters().min_call_score;
      score < RosterParameters{}.min_call_score) {
    warnings.push_back(Concat("with min_call_score ", score, ", the guard delivers calls that ",
                              "judges score below half of the points; use 10 or more"));
  }
  return warnings;
}

std::optional<std::string> SharingWarning(const Roster& roster) {
  const int workers = roster.panel_size(Phase::kAnswer);
  const int faulty = roster.faulty_in_role(Phase::kAnswer);
  if (roster.parameters().majority || workers < 2 || workers > faulty) return std::nullopt;
  return Concat("a shared result needs ", faulty + 1, " workers, and the roster has ", workers,
                "; run 'decentctl roster upgrade', which sets the option majority");
}

int WithstoodMembers(const Roster& roster) {
  if (roster.parameters().rule == Rule::kUnsafeMean) return 0;
  return std::min(roster.panel_faulty(Phase::kAnswer), roster.panel_faulty(Phase::kSheet));
}

std::vector<std::string> NewcomerWarnings(const Roster& present, const Roster& next,
                                          const std::vector<std::string>& early_switchers) {
  const auto only_in = [](const Roster& roster, const Roster& other) {
    std::vector<std::string> names;
    for (const RosterNode& node : roster.nodes()) {
      if (!other.FindKey(node.key)) names.push_back(node.name);
    }
    return Join(names, ", ");
  };
  const std::string added = only_in(next, present), removed = only_in(present, next);
  if (added.empty()) return {};
  if (!removed.empty()) {
    return {Concat("the switch does not wait for ", added, ", because it ends the access of ", removed,
                   ". A new member counts as a stopped node until it has joined")};
  }
  if (!early_switchers.empty()) {
    return {Concat("let ", added, " join before you approve, because the older release of ",
                   Join(early_switchers, ", "),
                   " switches without waiting. A new member then counts as a stopped node")};
  }
  if (next.f() == present.f()) return {};  // the switch waits for all of them
  return {Concat("without ", added, ", the council withstands no more faults than it does now")};
}

std::vector<std::string> RosterWarnings(const Roster& roster) {
  std::vector<std::string> warnings;
  if (roster.n() < 4) {
    warnings.push_back(Concat("a council of ", Count(roster.n(), "node"), " tolerates ", Faulty(0),
                              "; 4 nodes tolerate 1, and 7 nodes tolerate 2",
                              roster.parameters().majority ? "; a witness needs no model" : ""));
  } else if (roster.panel_faulty(Phase::kSheet) == 0) {
    warnings.push_back(Concat("with ", Count(roster.panel_size(Phase::kSheet), "evaluator"),
                              ", a single faulty one can choose the winner; give the role "
                              "evaluator to 4 or more nodes, or to 3 with the option majority"));
  }
  if (roster.n() >= 4 && roster.panel_faulty(Phase::kAnswer) == 0) {
    warnings.push_back(Concat("with ", Count(roster.panel_size(Phase::kAnswer), "worker"),
                              ", all answers can come from faulty nodes; give the role worker to 3 "
                              "or more nodes"));
  }
  if (const auto warning = SharingWarning(roster)) warnings.push_back(*warning);
  for (std::string& warning : RuleWarnings(roster)) warnings.push_back(std::move(warning));
  return warnings;
}

std::string RosterInWords(const Roster& roster) {
  std::string text = Concat(
      "cluster id   ", roster.cluster_id().Hex(), "\nepoch        ", roster.epoch(),
      "\nversion      ", roster.parameters().version,
      "\nrule         ", RuleName(roster.parameters().rule), "\n\n", Count(roster.n(), "node"),
      ": the council tolerates ", Faulty(roster.f()), "\na proof needs ",
      Count(roster.quorum(), "signature"), " (the quorum); rounds need ", Count(roster.n() - roster.f(), "connected node"), "\n",
      PhaseInWords(roster, Phase::kAnswer, "worker", "answer"), "\n",
      PhaseInWords(roster, Phase::kSheet, "evaluator", "score sheet"), "\n",
      PatienceInWords(roster), "\n\n");
  for (int i = 0; i < roster.n(); ++i) {
    const RosterNode& node = roster.node(NodeIndex{static_cast<uint16_t>(i)});
    Append(text, i, "  ", node.name, "  ", Join(node.addresses, ", "), "  ", Roles(node));
    if (!node.owner.empty()) Append(text, "  owner ", node.owner);
    if (!node.model_family.empty()) Append(text, "  family ", node.model_family);
    Append(text, "\n   key ", node.key.Hex(), "\n");
  }
  for (const std::string& warning : RosterWarnings(roster)) {
    Append(text, "\nwarning: ", warning, "\n");
  }
  return text;
}

std::string RosterInJson(const Roster& roster) {
  nlohmann::json nodes = nlohmann::json::array();
  for (const RosterNode& node : roster.nodes()) {
    nodes.push_back({{"name", node.name},
                     {"key", node.key.Hex()},
                     {"addresses", node.addresses},
                     {"worker", node.worker},
                     {"evaluator", node.evaluator},
                     {"owner", node.owner},
                     {"family", node.model_family}});
  }
  const nlohmann::json json = {{"cluster_id", roster.cluster_id().Hex()},
                               {"epoch", roster.epoch()},
                               {"version", roster.parameters().version},
                               {"n", roster.n()},
                               {"f", roster.f()},
                               {"quorum", roster.quorum()},
                               {"workers", PanelInJson(roster, Phase::kAnswer)},
                               {"evaluators", PanelInJson(roster, Phase::kSheet)},
                               {"rule", RuleName(roster.parameters().rule)},
                               {"majority", roster.parameters().majority},
                               {"criteria", roster.parameters().criteria},
                               {"nodes", std::move(nodes)},
                               {"warnings", RosterWarnings(roster)}};
  return json.dump(2) + "\n";
}

}  // namespace decentd
