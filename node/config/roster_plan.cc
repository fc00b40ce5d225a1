#include "node/config/roster_plan.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "node/base/text/text.h"
#include "node/config/roster_file.h"

namespace decentd {
namespace {

constexpr size_t kCodeDigits = 32;

const char* RolesInWords(const RosterNode& node) {
  if (node.worker) return node.evaluator ? "worker and evaluator" : "worker";
  return node.evaluator ? "evaluator" : "witness";
}

std::string MemberInWords(const RosterNode& node) {
  return Concat(node.name, " (", RolesInWords(node),
                node.owner.empty() ? "" : ", owner " + node.owner,
                node.model_family.empty() ? "" : ", family " + node.model_family,
                node.addresses.empty() ? "" : ", at " + Join(node.addresses, " and "), ", key ",
                node.key.Hex(), ")");
}

// One line for each field that differs. Addresses are not signed, so they are no change on their
// own.
std::vector<std::string> MemberDifferences(const RosterNode& before, const RosterNode& after) {
  // A new field of RosterNode fails to compile here. MemberInWords must then show it too.
  const auto& [name, key, addresses, worker, evaluator, owner, model_family] = after;
  std::vector<std::string> lines;
  const auto compare = [&](const char* field, const std::string& old, const std::string& next) {
    if (old == next) return;
    lines.push_back(Concat("changes the ", field, " of ", after.name, " from ",
                           old.empty() ? "(none)" : old, " to ", next.empty() ? "(none)" : next));
  };
  compare("name", before.name, name);
  compare("key", before.key.Hex(), key.Hex());
  compare("model", before.model_family, model_family);
  compare("role", RolesInWords(before), RolesInWords(after));
  compare("owner", before.owner, owner);
  if (!lines.empty()) compare("address", Join(before.addresses, " and "), Join(addresses, " and "));
  return lines;
}

// Each rule as one line of the file, so that a new rule needs no code here.
std::vector<std::string> RuleLines(const Roster& roster) {
  std::vector<std::string> criteria = roster.parameters().criteria;
  for (std::string& one : criteria) {
    if (ContainsAny(one, {"|", "\""})) one = Concat("\"", absl::CEscape(one), "\"");
  }
  std::vector<std::string> lines = {Concat("version: ", roster.parameters().version),
                                    "criteria: " + Join(criteria, " | ")};
  const std::string text = RenderRoster(roster);
  for (std::string_view line :
       Split(std::string_view(text).substr(text.find("\nparameters:")), '\n')) {
    line = Trim(line);
    if (line.empty() || line.ends_with(':') || line[0] == '#' || line[0] == '-') continue;
    lines.emplace_back(line);
  }
  return lines;
}

std::vector<std::string> RuleDifferences(const Roster& before, const Roster& after) {
  std::vector<std::string> lines;
  const std::vector<std::string> old_rules = RuleLines(before), new_rules = RuleLines(after);
  const auto name = [](const std::string& rule) { return rule.substr(0, rule.find(':')); };
  for (const std::string& rule : old_rules) {
    if (std::ranges::count(new_rules, name(rule), name) == 0)
      lines.push_back("resets " + name(rule));
  }
  for (const std::string& rule : new_rules) {
    if (std::ranges::count(old_rules, rule) == 0) lines.push_back("sets " + rule);
  }
  if (before.parameters().criteria.size() != after.parameters().criteria.size()) {
    lines.push_back(Concat("has ", after.parameters().criteria.size(), " criteria"));
  }
  return lines;
}

std::vector<std::string> NamesAlsoIn(const Roster& roster, const Roster& other) {
  std::vector<std::string> names;
  for (const RosterNode& node : roster.nodes()) {
    if (other.FindName(node.name)) names.push_back(node.name);
  }
  return names;
}

}  // namespace

// With fewer members, the option adds no protection. From seven nodes on, two workers need it to
// share a result.
bool DefaultMajority(const std::vector<RosterNode>& nodes, const RosterParameters& parameters) {
  return parameters.Allows(Feature::kMajority) &&
         (std::ranges::count(nodes, true, &RosterNode::worker) >= 3 ||
          std::ranges::count(nodes, true, &RosterNode::evaluator) >= 3 || nodes.size() >= 7);
}

bool NextMajority(const Roster& present, const std::vector<RosterNode>& nodes,
                  const RosterParameters& parameters) {
  const bool majority = present.parameters().majority;
  const bool is_chosen = majority != DefaultMajority(present.nodes(), present.parameters());
  return is_chosen ? majority : DefaultMajority(nodes, parameters);
}

Roster Upgraded(const Roster& roster, int version) {
  RosterParameters parameters = roster.parameters();
  Upgrade(parameters, version);
  parameters.majority |= DefaultMajority(roster.nodes(), parameters);
  return {roster.epoch(), roster.nodes(), std::move(parameters)};
}

absl::Status CheckKeepsVersion(const Roster& present, const Roster& next) {
  const int before = present.parameters().version, after = next.parameters().version;
  if (after >= before) return absl::OkStatus();
  return absl::FailedPreconditionError(Concat("the new roster would lower the version from ",
                                              before, " to ", after, "; give it version ", before));
}

absl::StatusOr<Roster> FoundRoster(std::vector<RosterNode> cards, uint32_t epoch) {
  std::ranges::stable_sort(cards, {}, &RosterNode::name);
  std::vector<RosterNode> nodes;
  for (RosterNode& card : cards) {
    const auto same = std::ranges::find_if(nodes, [&](const RosterNode& node) {
      return node.name == card.name || node.key == card.key;
    });
    if (same == nodes.end()) {
      nodes.push_back(std::move(card));
    } else if (!MemberDifferences(*same, card).empty() || same->addresses != card.addresses) {
      return InvalidArgument("two different cards of ", same->name, ": ", MemberInWords(*same),
                             " and ", MemberInWords(card),
                             "; keep the one that 'decentctl card' prints for this member. Two "
                             "members need different names");
    }
  }
  RosterParameters parameters = NewRosterParameters();
  parameters.majority = DefaultMajority(nodes, parameters);
  return MakeRoster(epoch, std::move(nodes), std::move(parameters));
}

std::string RosterCode(const Digest& cluster_id) {
  std::string code;
  for (size_t i = 0; i < kCodeDigits; i += 4) {
    Append(code, i == 0 ? "" : "-", cluster_id.Hex().substr(i, 4));
  }
  return code;
}

bool IsRosterCode(std::string_view typed, const Digest& cluster_id) {
  std::string digits = LowerCase(typed);
  std::erase_if(digits, [](char c) { return !absl::ascii_isalnum(c); });
  return digits.size() >= kCodeDigits && cluster_id.Hex().starts_with(digits);
}

std::vector<std::string> RosterDifferences(const Roster& before, const Roster& after) {
  std::vector<std::string> lines;
  for (const RosterNode& node : before.nodes()) {
    if (!after.FindName(node.name)) lines.push_back("removes " + node.name);
  }
  for (const RosterNode& node : after.nodes()) {
    const std::optional<NodeIndex> old = before.FindName(node.name);
    if (!old) {
      lines.push_back("adds " + MemberInWords(node));
    } else {
      std::ranges::move(MemberDifferences(before.node(*old), node), std::back_inserter(lines));
    }
  }
  if (NamesAlsoIn(before, after) != NamesAlsoIn(after, before)) {
    lines.push_back("orders the members: " + Join(NamesAlsoIn(after, after), ", "));
  }
  std::ranges::move(RuleDifferences(before, after), std::back_inserter(lines));
  return lines;
}

std::vector<std::string> UnusualRules(const Roster& roster) {
  return RuleDifferences(FoundRoster(roster.nodes()).value_or(roster), roster);
}

std::vector<std::string> MembersAndRules(const Roster& roster) {
  std::vector<std::string> lines;
  for (const RosterNode& node : roster.nodes()) lines.push_back("has " + MemberInWords(node));
  std::ranges::move(UnusualRules(roster), std::back_inserter(lines));
  return lines;
}

}  // namespace decentd
