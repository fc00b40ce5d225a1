#include "node/questions/asking/council_models.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "node/base/text/text.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {

extern const Policy kAutomatic, kGuarded, kMerge, kReviewPolicy, kCheckPolicy, kSolo;
constexpr const Policy* kPolicies[] = {&kAutomatic,    &kGuarded,     &kMerge,
                                       &kReviewPolicy, &kCheckPolicy, &kSolo};

namespace {

// Without the provider if possible, because some clients read a slash as their own.
std::optional<std::string> ModelThatSelects(const Roster& roster, const RosterNode& node) {
  const std::string& family = node.model_family;
  for (const std::string& model : {family.substr(family.rfind('/') + 1), family}) {
    if (ContainsAny(model, {","}) || roster.FindName(LowerCase(model))) continue;
    const absl::StatusOr<NodeIndex> member = FindWantedMember(roster, model);
    if (member.ok() && roster.node(*member).name == node.name) return model;
  }
  return std::nullopt;
}

}  // namespace

const Policy* FindPolicy(std::string_view name) {
  const auto* found = std::ranges::find(kPolicies, name, &Policy::name);
  return found == std::end(kPolicies) ? nullptr : *found;
}

uint32_t LargestCommittee(const Roster& roster) {
  return static_cast<uint32_t>(
      std::max(roster.panel_size(Phase::kAnswer), roster.panel_size(Phase::kSheet)) - 1);
}

std::string ModelNameOf(uint32_t committee) {
  return committee == 0 ? kModelName : absl::StrCat(kModelName, "-", committee);
}

std::vector<std::string> ModelNames(const Roster& roster) {
  std::vector<std::string> names{kModelName};
  for (const Policy* policy : kPolicies) {
    if (policy != &kSolo) names.emplace_back(policy->name);  // a solo needs a member
  }
  names.push_back(Concat(kModelName, "-notes"));
  for (uint32_t size = LargestCommittee(roster); size > 0; --size) {
    names.push_back(ModelNameOf(size));
  }
  for (const RosterNode& node : roster.nodes()) {
    if (!node.worker) continue;
    names.push_back(Concat(kSoloModelName, ":", ModelThatSelects(roster, node).value_or(node.name)));
  }
  return names;
}

SuffixedModel SplitSuffixes(std::string_view model) {
  SuffixedModel split{model};
  const auto take = [&](std::string_view suffix, bool& found) {
    if (found || !split.name.ends_with(suffix)) return;
    split.name.remove_suffix(suffix.size());
    found = true;
  };
  take("-progress", split.progress);
  take("-notes", split.notes);
  take("-progress", split.progress);
  return split;
}

bool SelectModel(const Roster& roster, std::string_view model, Query& query) {
  model = SplitSuffixes(model).name;
  if (FindPolicy(model) != nullptr) {
    query.policy = model;
    return true;
  }
  for (uint32_t size = 0; size <= LargestCommittee(roster); ++size) {
    if (model != ModelNameOf(size)) continue;
    query.committee = size;
    return true;
  }
  return false;
}

std::string ModelNameOf(const Query& query, const Roster& roster) {
  if (!roster.Allows(Feature::kQueryOrigin) && query.judges_optional) return kAutoModelName;
  const std::string name =
      FindPolicy(query.policy) != nullptr ? query.policy : ModelNameOf(query.committee);
  return query.members.empty() ? name : Concat(name, ":", Join(query.members, ","));
}

}  // namespace decentd
