#include "tools/decentctl/asking/receivers.h"

#include <unistd.h>

#include <filesystem>
#include <vector>

#include "crypto/digest.h"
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

// Limits the query to the known receivers. Returns why that is impossible, or an empty text.
std::string LimitToKnown(const Roster& roster, const AudienceChange& change, Query& query) {
  if (change.left.empty() && change.lost.empty()) return "its earlier receivers are unknown";
  if (change.left.empty()) return Concat("it went only to ", ListOfModels(change.lost));
  absl::Status limited = ChooseMembers(roster, change.left, query);
  if (absl::IsUnimplemented(limited)) return MessageOf(limited) + " or 'decentctl up --upgrade'";
  if (limited.ok()) limited = CheckChoice(roster, query);
  return MessageOf(limited);
}

// The receivers for this run before any question, and the job's state after such a run.
AdmittedAudience KnownReceivers(const Roster& roster, const RepeatedJob& job, const Query& query) {
  JobAudience lasting = job.known.value_or(JobAudience());
  const Choice asked = AudienceOf(roster, query).members;
  const AudienceChange change = CompareAudience(roster, lasting, {});
  const CouncilPlace& place = job.place;
  // Without recorded folders, each one can be that of the job's own council with a new model.
  const bool has_folders = !lasting.folders.empty();
  const bool is_new =
      !job.known || (has_folders && place.is_chosen && !lasting.folders.contains(place.id));
  const bool is_same = change.further.empty() && (has_folders || change.lost.empty());
  if (is_new || is_same) lasting.folders.try_emplace(place.id);
  if (is_new) {
    (job.known ? lasting.folders[place.id] : lasting.members) = asked;
    const Choice others = CompareAudience(roster, {asked}, {}).further;
    lasting.omitted = JoinedAudience({lasting.omitted}, {others}).members;
  }
  lasting.folders.erase("");
  if (!place.is_chosen || !lasting.folders.contains(place.id)) return {lasting, lasting};
  return {JoinedAudience(lasting, {lasting.folders.at(place.id)}), lasting};
}

// Empty if an entry is damaged.
Choice ChoiceOfJson(const Json& list) {
  Choice members;
  for (const Json& member : list) {
    const std::string name = TextAt(member, {"name"});
    if (name.empty() || !ValueAt(member, {"model"}).is_string()) return {};
    members.push_back({name, TextAt(member, {"model"})});
  }
  return members;
}

}  // namespace

CouncilPlace PlaceOfCouncil(const TrustOptions& options, bool in_hook) {
  const Environment environment = ProcessEnvironment();
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(
      FindClientConfig(options.config, environment).value_or(LocalClientLink(environment)), error);
  if (error) return {};
  return {Sha256(file.parent_path().string()).Hex(), !options.config.empty() && !in_hook};
}

absl::StatusOr<AdmittedAudience> AdmitReceivers(const Context& context, const Roster& roster,
                                                const RepeatedJob& job, Query& query) {
  const bool chooses = job.is_public || !query.members.empty();
  // Such a choice is only consent, and a guard would reject it.
  if (ChoosesAll(roster, query) && !CheckChoice(roster, query).ok()) query.members.clear();
  AdmittedAudience admitted = KnownReceivers(roster, job, query);
  JobAudience& lasting = admitted.lasting;
  const AudienceChange change = CompareAudience(roster, admitted.audience, query);
  if (change.further.empty() && !chooses) return admitted;
  const Choice omitted = CommonAudience({change.further}, {lasting.omitted}).members;
  std::optional<bool> consent;
  if (chooses) {
    consent = true;
  } else if (!lasting.chosen || change.left.empty() || !omitted.empty()) {
    // A user who has declined once wants no further members.
    consent = ConsentToReceivers(context, job, change.further);
  }
  if (consent.has_value() && !lasting.folders.empty()) lasting.folders.try_emplace(job.place.id);
  if (consent.value_or(false)) {
    admitted.audience = JoinedAudience(admitted.audience, {change.further});
    if (job.is_trial && chooses) return admitted;
    const Audience added = chooses ? AudienceOf(roster, query) : Audience{change.further};
    lasting.members = JoinedAudience(lasting, added).members;
    lasting.chosen &= !CompareAudience(roster, lasting, {}).further.empty();
    return admitted;
  }
  admitted.left_out = change.further;
  if (consent.has_value()) {
    lasting.Decline(change.further);
  } else {
    admitted.omitted = omitted;
  }
  const std::string flag = "--members " + NamesForFlag(AudienceOf(roster, {}).members);
  if (const std::string obstacle = LimitToKnown(roster, change, query); !obstacle.empty()) {
    return absl::FailedPreconditionError(
        PrintableLine(Concat(job.text, " was not sent to ", ListOfModels(change.further), ": ",
                             obstacle, ". To send it there, add ", flag)));
  }
  if (context.screen.terminal && lasting.HasDeclined(change.further)) return admitted;
  context.Warn(PrintableLine(Concat("leaving out ", ListOfModels(change.further), ", where ",
                                    job.text, " has not gone before; to ask all members, add ",
                                    flag, job.is_trial ? "" : " once")));
  // Release 0.7 has not stored whom the person declined.
  if (lasting.chosen && lasting.declined.empty()) lasting.declined = change.further;
  return admitted;
}

void JobAudience::Decline(const Choice& further) {
  chosen = !further.empty();
  declined = JoinedAudience({declined}, {further}).members;
  for (const WantedMember& member : further) std::erase(omitted, member);
}

bool JobAudience::HasDeclined(const Choice& further) const {
  return CommonAudience({further}, {declined}).members == further;
}

std::string NamesForFlag(const Choice& members) {
  std::vector<std::string> names;
  for (const WantedMember& member : members) names.push_back(member.name);
  return Join(names, ",");
}

Json ChoiceAsJson(const Choice& members) {
  Json list = Json::array();
  for (const WantedMember& member : members) {
    list.push_back({{"name", member.name}, {"model", member.model.value_or("")}});
  }
  return list;
}

Json AudienceAsJson(const JobAudience& audience) {
  Json json = {{"members", ChoiceAsJson(audience.members)},
               {"chosen", audience.chosen},
               {"omitted", ChoiceAsJson(audience.omitted)},
               {"declined", ChoiceAsJson(audience.declined)}};
  for (const auto& [id, members] : audience.folders) json["folders"][id] = ChoiceAsJson(members);
  return json;
}

std::optional<JobAudience> AudienceOfJson(const Json& json) {
  const Json &chosen = ValueAt(json, {"chosen"}), &folders = ValueAt(json, {"folders"});
  const Choice members = ChoiceOfJson(ValueAt(json, {"members"}));
  if (!chosen.is_boolean() || members.empty()) return std::nullopt;
  JobAudience audience{{members, chosen.get<bool>()},
                       ChoiceOfJson(ValueAt(json, {"omitted"})),
                       ChoiceOfJson(ValueAt(json, {"declined"}))};
  if (!folders.is_object()) return audience;
  for (const auto& one : folders.items()) audience.folders[one.key()] = ChoiceOfJson(one.value());
  return audience;
}

}  // namespace decentd
