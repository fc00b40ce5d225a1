#include "tools/decentctl/asking/member_options.h"

#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/check.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

// The one member whose model contains this word, if the word itself names no member.
std::optional<WantedMember> MemberWithPartOfModel(const Roster& roster, std::string_view word) {
  const std::string part = LowerCase(Trim(word));
  if (part.empty() || !absl::IsNotFound(FindWantedMember(roster, part).status()))
    return std::nullopt;
  MemberList matches = AudienceOf(roster, {}).members;
  std::erase_if(matches, [&](const WantedMember& one) {
    return !ContainsAny(LowerCase(one.model.value_or("")), {part});
  });
  if (matches.size() != 1) return std::nullopt;
  return matches.front();
}

std::string CompletedMemberList(const Roster& roster, const ConfirmsMember& confirms,
                                std::string_view list) {
  std::vector<std::string> names;
  const Choice choice = ParseChoice(list);
  for (const WantedMember& wanted : choice.list()) {
    const std::optional<WantedMember> meant = MemberWithPartOfModel(roster, wanted.name);
    names.push_back(meant && confirms(*meant) ? meant->name : wanted.name);
  }
  return Join(names, ",");
}

bool IsModelOfCouncil(const Roster& roster, std::string_view name) {
  Query unused;
  return SelectModel(roster, name, unused);
}

}  // namespace

absl::Status ApplyModelFlag(const OnlineOptions& options, const std::string& model,
                            const Roster* roster, NewQuery& query) {
  if (model.empty()) return absl::OkStatus();
  if (model == kModelName) return query.Choose(roster, Choice::All());
  if (roster == nullptr) return InvalidArgument("--model needs a trusted roster; use --roster");
  const auto [name, choice] = SplitChoice(model);
  if (SplitSuffixes(name).name == kCheckModelName) {
    return InvalidArgument("--model: ", name, " is for other programs; use 'decentctl check'");
  }
  // The council's names come first, so a member cannot attract questions with its model's name.
  const bool of_council = SelectModel(*roster, name, query);
  const Choice wanted = of_council ? choice : ParseChoice(model);
  if (absl::Status clear = CheckNamesAtNodes(options, *roster, wanted); !clear.ok()) return clear;
  absl::Status chosen = query.Choose(roster, wanted);
  if (chosen.ok() || of_council) return chosen;
  std::vector<std::string> names = ModelNames(*roster);
  std::erase(names, kCheckModelName);
  return InvalidArgument("--model: ", PrintableLine(MessageOf(chosen)), ". The council also has ",
                         Join(names, ", "));
}

absl::Status ApplyMembersFlag(const OnlineOptions& options, const std::vector<std::string>& members,
                              const Roster* roster, NewQuery& query) {
  if (members.empty()) return absl::OkStatus();
  const Choice choice = ParseChoice(Join(members, ","));
  if (roster != nullptr) {
    if (absl::Status clear = CheckNamesAtNodes(options, *roster, choice); !clear.ok()) return clear;
  }
  return query.Choose(roster, choice);
}

// ApplyMembersFlag splits the list. CLI11 would drop empty names, and an empty variable of the
// shell would then select all members.
void AddMembersOption(CLI::App* command, std::vector<std::string>& members) {
  command->add_option("--members", members, kMembersFlagHelp)
      ->type_name("NAME,NAME")
      ->allow_extra_args(false);
}

absl::Status ChooseMembers(const OnlineOptions& options, const OnlineSetup& setup,
                           const MemberOptions& chosen, NewQuery& query) {
  const Roster* roster = setup.trusted();
  query.committee = chosen.committee;
  if (auto known = ApplyModelFlag(options, chosen.model, roster, query); !known.ok()) return known;
  if (auto known = ApplyMembersFlag(options, chosen.members, roster, query); !known.ok()) {
    return known;
  }
  ApplyLimits(options, setup, query);
  return absl::OkStatus();
}

void CompleteMemberWords(const Roster& roster, const ConfirmsMember& confirms,
                         MemberOptions& chosen) {
  for (std::string& list : chosen.members) list = CompletedMemberList(roster, confirms, list);
  std::string& model = chosen.model;
  const std::string name(SplitChoice(model).model);
  const bool is_of_council = IsModelOfCouncil(roster, name);
  if (model.empty() || (is_of_council && name == model)) return;
  const std::string list = is_of_council ? model.substr(name.size() + 1) : model;
  const std::string completed = CompletedMemberList(roster, confirms, list);
  if (completed != list) model = Concat(is_of_council ? name : kModelName, ":", completed);
}

std::string ModelFlagFor(const Roster& roster, const MemberList& members) {
  const MemberNames labels(&roster);
  std::vector<std::string> words;
  for (const WantedMember& member : members) {
    const std::string model = labels.ModelOf(member.name);
    const absl::StatusOr<NodeIndex> found = FindWantedMember(roster, model);
    const bool selects =
        found.ok() && roster.node(*found).name == member.name && !ContainsAny(model, {","});
    words.push_back(selects ? model : member.name);
  }
  const std::string list = Join(words, ",");
  return IsModelOfCouncil(roster, SplitChoice(list).model) ? Concat(kModelName, ":", list) : list;
}

}  // namespace decentd
