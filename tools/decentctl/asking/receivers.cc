#include "tools/decentctl/asking/receivers.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "crypto/digest.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// No value if nobody is asked.
std::optional<bool> ConsentToReceivers(const Context* terminal, const RepeatedJob& job,
                                       const MemberList& further) {
  // A script or a job in the background would stop at the question.
  if (terminal == nullptr || !job.may_ask || tcgetpgrp(STDOUT_FILENO) != getpgrp())
    return std::nullopt;
  return terminal->Confirms(Concat("New for ", job.text, ": ", PrintableLine(ListOfModels(further)),
                                   "\n", job.effect, job.effect.empty() ? "" : " ", "Also send ",
                                   job.text, " there?"));
}

// Limits the query to the known receivers. Returns why that is impossible, or an empty text.
std::string LimitToKnown(const Roster& roster, const AudienceChange& change, NewQuery& query) {
  if (change.left.empty() && change.lost.empty()) return "its earlier receivers are unknown";
  if (change.left.empty()) return Concat("it went only to ", ListOfModels(change.lost));
  absl::Status limited = query.Choose(&roster, Choice::Of(change.left));
  if (limited.ok()) limited = CheckChoice(roster, query);
  return MessageOf(limited);
}

std::vector<const Roster*> LineageOf(const Roster& roster, const CouncilPlace& place) {
  std::vector<const Roster*> lineage{&roster};
  for (const Roster& earlier : place.earlier) lineage.push_back(&earlier);
  return lineage;
}

std::set<PublicKey> KeysOfLineage(const Roster& roster, const CouncilPlace& place) {
  std::set<PublicKey> keys;
  for (const Roster* one : LineageOf(roster, place)) {
    for (const RosterNode& node : one->nodes()) keys.insert(node.key);
  }
  return keys;
}

// The records of this council: those with its folder, or with the key of one of its nodes. A folder
// can move and have copies, and a council can have many clients. But a node keeps its key.
std::vector<const AskedFolder*> RecordsOfCouncil(const Roster& roster, const CouncilPlace& place,
                                                 const JobAudience& known) {
  const std::set<PublicKey> keys = KeysOfLineage(roster, place);
  const auto is_own = [&](const PublicKey& key) { return keys.contains(key); };
  std::vector<const AskedFolder*> records;
  for (const auto& [id, folder] : known.folders) {
    if (id == place.id || std::ranges::any_of(folder.keys, is_own)) records.push_back(&folder);
  }
  return records;
}

// For a state without keys. A missing roster can have had any member.
bool CanHaveHadReceiver(const Roster& roster, const CouncilPlace& place, const JobAudience& known) {
  Audience receivers = known;
  for (const auto& [id, folder] : known.folders) {
    receivers = JoinedAudience(receivers, {folder.members});
  }
  std::set<uint32_t> epochs;
  for (const Roster* one : LineageOf(roster, place)) {
    if (!CompareAudience(*one, receivers, {}).left.empty()) return true;
    if (one->epoch() <= roster.epoch()) epochs.insert(one->epoch());
  }
  return epochs.size() < roster.epoch();
}

// A job's knowledge about the council of a run.
enum class Acquaintance : uint8_t {
  kFirstRun,   // the job has asked no council
  kNoRecords,  // a state without folders: each council can be the job's own with new models
  kRecorded,   // by its folder or a node's key
  kPossible,   // a state without all keys: it can be a recorded council in another folder
  kStranger,   // the job has certainly never asked it
};

Acquaintance AcquaintanceWith(const Roster& roster, const RepeatedJob& job) {
  if (!job.known) return Acquaintance::kFirstRun;
  if (job.known->folders.empty()) return Acquaintance::kNoRecords;
  if (!RecordsOfCouncil(roster, job.place, *job.known).empty()) return Acquaintance::kRecorded;
  if (!job.known->has_all_keys && CanHaveHadReceiver(roster, job.place, *job.known)) {
    return Acquaintance::kPossible;
  }
  return Acquaintance::kStranger;
}

// The receivers for this run before any question, and the job's state after such a run.
AdmittedAudience KnownReceivers(const Roster& roster, const RepeatedJob& job, const Query& query) {
  JobAudience lasting = job.known.value_or(JobAudience());
  const auto choose = [&](MemberList& members) {
    members = AudienceOf(roster, query).members;
    const MemberList others = CompareAudience(roster, {members}, {}).further;
    lasting.omitted = JoinedAudience({lasting.omitted}, {others}).members;
  };
  switch (AcquaintanceWith(roster, job)) {
    case Acquaintance::kFirstRun:
      choose(lasting.members);
      lasting.has_all_keys = true;
      break;
    case Acquaintance::kStranger:
      if (job.place.is_chosen) choose(lasting.folders[job.place.id].members);
      break;
    case Acquaintance::kNoRecords: {
      // Only a council with exactly the job's members counts as its own.
      const AudienceChange change = CompareAudience(roster, lasting, {});
      if (!change.further.empty() || !change.lost.empty()) return {lasting, lasting};
      break;
    }
    case Acquaintance::kRecorded:
    case Acquaintance::kPossible:
      break;
  }
  RecordCouncil(roster, job.place, lasting);
  Audience audience = lasting;
  if (!job.place.is_chosen) return {audience, lasting};
  for (const AskedFolder* folder : RecordsOfCouncil(roster, job.place, lasting)) {
    audience = JoinedAudience(audience, {folder->members});
  }
  return {audience, lasting};
}

// Empty if an entry is damaged.
MemberList ChoiceOfJson(const Json& list) {
  MemberList members;
  for (const Json& member : list) {
    const std::string name = TextAt(member, {"name"});
    if (name.empty() || !ValueAt(member, {"model"}).is_string()) return {};
    members.push_back({name, TextAt(member, {"model"})});
  }
  return members;
}

// Empty if an entry is damaged.
std::set<PublicKey> NodeKeysOfJson(const Json& list) {
  std::set<PublicKey> keys;
  for (const Json& entry : list) {
    const std::optional<PublicKey> key = PublicKey::FromHex(TextAt(entry, {}));
    if (!key) return {};
    keys.insert(*key);
  }
  return keys;
}

}  // namespace

CouncilPlace PlaceOfCouncil(const TrustOptions& options, std::vector<Roster> earlier,
                            bool in_hook) {
  std::error_code error;
  const std::filesystem::path file =
      std::filesystem::canonical(SelectedClientFile(options.config), error);
  if (error) return {.earlier = std::move(earlier)};
  return {Sha256(file.parent_path().string()).Hex(), !options.config.empty() && !in_hook,
          std::move(earlier)};
}

void RecordCouncil(const Roster& roster, const CouncilPlace& place, JobAudience& audience) {
  audience.folders[place.id].keys.merge(KeysOfLineage(roster, place));
}

absl::StatusOr<AdmittedAudience> AdmitReceivers(const Reporter& reporter, const Roster& roster,
                                                const RepeatedJob& job, NewQuery& query) {
  const bool chooses = job.is_public || !query.asked().empty();
  // A limit narrows the job, but it is no consent.
  if (query.limit()) {
    if (absl::Status narrowed = query.Address(&roster); !narrowed.ok()) return narrowed;
  }
  // Such a choice is only consent, and a guard would reject it.
  if (ChoosesAll(roster, query) && !CheckChoice(roster, query).ok()) query.ChooseAll();
  AdmittedAudience admitted = KnownReceivers(roster, job, query);
  JobAudience& lasting = admitted.lasting;
  const AudienceChange change = CompareAudience(roster, admitted.audience, query);
  if (change.further.empty() && !chooses) return admitted;
  const MemberList omitted = CommonAudience({change.further}, {lasting.omitted}).members;
  std::optional<bool> consent;
  if (chooses) {
    consent = true;
  } else if (!lasting.chosen || change.left.empty() || !omitted.empty()) {
    // A user who has declined once wants no further members.
    consent = ConsentToReceivers(reporter.terminal(), job, change.further);
  }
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
  if (lasting.HasDeclined(change.further)) return admitted;
  reporter.Warn(PrintableLine(Concat("leaving out ", ListOfModels(change.further), ", where ",
                                     job.text, " has not gone before; to ask all members, add ",
                                     flag, job.is_trial ? "" : " once")));
  // A stored state can lack whom the person has declined.
  if (lasting.chosen && lasting.declined.empty()) lasting.declined = change.further;
  return admitted;
}

void JobAudience::Decline(const MemberList& further) {
  chosen = !further.empty();
  declined = JoinedAudience({declined}, {further}).members;
  for (const WantedMember& member : further) std::erase(omitted, member);
}

bool JobAudience::HasDeclined(const MemberList& further) const {
  return CommonAudience({further}, {declined}).members == further;
}

std::string NamesForFlag(const MemberList& members) { return Join(NamesIn(members), ","); }

Json ChoiceAsJson(const MemberList& members) {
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
  for (const auto& [id, folder] : audience.folders) {
    json["folders"][id] = ChoiceAsJson(folder.members);
    for (const PublicKey& key : folder.keys) json["keys"][id].push_back(key.Hex());
  }
  json["has_all_keys"] = audience.has_all_keys;
  return json;
}

std::optional<JobAudience> AudienceOfJson(const Json& json) {
  const Json &chosen = ValueAt(json, {"chosen"}), &folders = ValueAt(json, {"folders"});
  const MemberList members = ChoiceOfJson(ValueAt(json, {"members"}));
  if (!chosen.is_boolean() || members.empty()) return std::nullopt;
  JobAudience audience{{members, chosen.get<bool>()},
                       ChoiceOfJson(ValueAt(json, {"omitted"})),
                       ChoiceOfJson(ValueAt(json, {"declined"}))};
  if (!folders.is_object()) return audience;
  audience.has_all_keys = ValueAt(json, {"has_all_keys"}) == true;
  for (const auto& one : folders.items()) {
    AskedFolder& folder = audience.folders[one.key()];
    folder = {ChoiceOfJson(one.value()),
              NodeKeysOfJson(ItemsAt(json, {"keys", one.key().c_str()}))};
    audience.has_all_keys &= !folder.keys.empty();
  }
  return audience;
}

}  // namespace decentd
