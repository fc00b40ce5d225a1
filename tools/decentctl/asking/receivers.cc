#include "tools/decentctl/asking/receivers.h"

#include <unistd.h>

#include <vector>

#include "node/json/members.h"
#include "node/text/text.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

// No value if nobody is asked.
std::optional<bool> ConsentToReceivers(const Context& context, const RepeatedJob& job,
                                       const Choice& further) {
  // A script or a job in the background would stop at the question.
  if (!job.may_ask || tcgetpgrp(STDOUT_FILENO) != getpgrp()) return std::nullopt;
  return context.Confirms(Concat("New for ", job.text, ": ", PrintableLine(ListOfModels(further)),
                                 "\n", job.effect, job.effect.empty() ? "" : " ", "Also send ",
                                 job.text, " there?"));
}

std::string FlagForAllMembers(const Roster& roster) {
  std::vector<std::string> names;
  for (const WantedMember& member : AudienceOf(roster, {}).members) names.push_back(member.name);
  return "--members " + Join(names, ",");
}

// Limits the query to the known receivers. Returns why that is impossible, or an empty text.
std::string LimitToKnown(const Roster& roster, const AudienceChange& change, Query& query) {
  if (change.left.empty() && change.lost.empty()) return "its earlier receivers are unknown";
  if (change.left.empty()) return Concat("it went only to ", ListOfModels(change.lost));
  absl::Status limited = ChooseMembers(roster, change.left, query);
  if (absl::IsUnimplemented(limited)) return MessageOf(limited) + " or 'decentctl up --upgrade'";
  if (limited.ok()) limited = CheckChoice(roster, query);
  return MessageOf(limited);
}

}  // namespace

absl::StatusOr<AdmittedAudience> AdmitReceivers(const Context& context, const Roster& roster,
                                                const RepeatedJob& job, Query& query) {
  const bool chooses = job.is_public || !query.members.empty();
  // Such a choice is only consent, and a guard would reject it.
  if (ChoosesAll(roster, query) && !CheckChoice(roster, query).ok()) query.members.clear();
  if (!job.known) {
    const Choice first = AudienceOf(roster, query).members;
    return AdmittedAudience{{first}, first};
  }
  Audience audience = *job.known;
  const AudienceChange change = CompareAudience(roster, audience, query);
  if (change.further.empty()) return AdmittedAudience{audience};
  std::optional<bool> consent;
  if (chooses) {
    consent = true;
  } else if (!audience.chosen || change.left.empty()) {
    // A user who has declined once wants no further members.
    consent = ConsentToReceivers(context, job, change.further);
  }
  if (consent.value_or(false)) {
    audience = JoinedAudience(audience, {change.further});
    audience.chosen &= !CompareAudience(roster, audience, {}).further.empty();
    return AdmittedAudience{audience, change.further};
  }
  audience.chosen |= consent.has_value();
  if (const std::string obstacle = LimitToKnown(roster, change, query); !obstacle.empty()) {
    return absl::FailedPreconditionError(
        PrintableLine(Concat(job.text, " was not sent to ", ListOfModels(change.further), ": ",
                             obstacle, ". To send it there, add ", FlagForAllMembers(roster))));
  }
  context.Warn(PrintableLine(Concat("leaving out ", ListOfModels(change.further), ", where ",
                                    job.text, " has not gone before; to ask all members, add ",
                                    FlagForAllMembers(roster), job.is_trial ? "" : " once")));
  return AdmittedAudience{audience, {}, change.further};
}

Json AudienceAsJson(const Audience& audience) {
  Json members = Json::array();
  for (const WantedMember& member : audience.members) {
    members.push_back({{"name", member.name}, {"model", member.model.value_or("")}});
  }
  return {{"members", members}, {"chosen", audience.chosen}};
}

std::optional<Audience> AudienceOfJson(const Json& json) {
  const Json& chosen = ValueAt(json, {"chosen"});
  if (!chosen.is_boolean()) return std::nullopt;
  Audience audience{.chosen = chosen.get<bool>()};
  for (const Json& member : ItemsAt(json, {"members"})) {
    const std::string name = TextAt(member, {"name"});
    if (name.empty() || !ValueAt(member, {"model"}).is_string()) return std::nullopt;
    audience.members.push_back({name, TextAt(member, {"model"})});
  }
  if (audience.members.empty()) return std::nullopt;
  return audience;
}

}  // namespace decentd
