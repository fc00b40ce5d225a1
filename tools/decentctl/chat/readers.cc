#include "tools/decentctl/chat/readers.h"

#include "absl/strings/str_split.h"
#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::chat {

void Readers::Follow(const Roster& roster, const EarlierConversation& conversation) {
  const Audience& receivers = conversation.receivers();
  if (!receivers.chosen) adds_all = false;
  if (receivers.chosen && !adds_all && members.empty()) {
    members = CompareAudience(roster, receivers, {}).left;
  }
}

absl::Status Readers::ApplyTo(const OnlineOptions& options, const OnlineSetup& setup,
                              NewQuery& query) const {
  const Roster& roster = setup.roster.value();
  if (auto known = ApplyModelFlag(options, mode, &roster, query); !known.ok()) return known;
  if (adds_all) query.ChooseAll();
  if (!members.empty()) {
    if (auto known = query.Choose(&roster, Choice::Of(members)); !known.ok()) return known;
  }
  ApplyLimits(options, setup, query);
  AskLoneMemberAsSolo(roster, query);
  return absl::OkStatus();
}

absl::StatusOr<Readers> PickReaders(const OnlineOptions& options, const OnlineSetup& setup,
                                    MemberOptions words) {
  const Roster& roster = setup.roster.value();
  if (words.model == kWholeCouncil) words.model = kModelName;
  CompleteMemberWords(
      roster, [](const WantedMember&) { return true; }, words);
  NewQuery query;
  if (auto known = ChooseMembers(options, setup, words, query); !known.ok()) return known;
  if (absl::Status valid = CheckChoice(roster, query); !valid.ok()) return valid;
  Readers readers{.members = query.choice().list()};
  if (query.committee != 0) readers.mode = ModelNameOf(query.committee);
  if (!query.policy.empty()) readers.mode = query.policy;
  readers.adds_all = !words.empty() && readers.members.empty();
  return readers;
}

std::string LabelOf(const Roster& roster, const std::string& mode, const MemberList& asked) {
  if (asked.empty()) return mode.empty() ? kWholeCouncil : mode;
  const std::string members = ModelFlagFor(roster, asked);
  if (!mode.empty() && mode != kSoloModelName) return Concat(mode, ":", members);
  // A member must not pass for the council.
  return members == kWholeCouncil ? Concat(kModelName, ":", members) : members;
}

std::vector<std::string> ModelWords(const Roster& roster) {
  std::vector<std::string> words{kWholeCouncil};
  for (const RosterNode& node : roster.nodes()) {
    if (node.worker) words.push_back(LabelOf(roster, "", {{node.name, node.model_family}}));
  }
  words.insert(words.end(), {kAutoModelName, kMergeModelName});
  return words;
}

MemberOptions MembersIn(const Roster& roster, const std::string& words) {
  if (FindWantedMember(roster, words).ok()) return {.model = words};
  const std::vector<std::string> names =
      absl::StrSplit(words, absl::ByAnyChar(", \t"), absl::SkipEmpty());
  return {.model = names.empty() ? words : Join(names, ",")};
}

std::string ListWithAnd(const Roster& roster, const MemberList& members) {
  std::vector<std::string> names = NamesIn(members);
  const MemberNames labels(&roster);
  if (names.size() < 2) return labels.List(names);
  const std::string last = labels(names.back());
  names.pop_back();
  return Concat(labels.List(names), " and ", last);
}

}  // namespace decentd::chat
