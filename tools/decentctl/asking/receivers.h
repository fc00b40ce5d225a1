// Jobs that are repeated, such as a table and the reviews of a clone, remember who has received
// their text (ADR 26). A job loads its audience, calls AdmitReceivers, stores the result, and only
// then asks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/questions/asking/new_query.h"
#include "node/questions/client/ask.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// The council behind a folder through which a job has asked.
struct AskedFolder {
  MemberList members{};        // they receive the text only in a run that names this council
  std::set<PublicKey> keys{};  // of its nodes, in all rosters that the job has seen
};

// The receivers of a job, as it stores them. It is `chosen` after the person has declined further
// members. A stored state can have only the Audience.
struct JobAudience : Audience {
  // A first choice of members has left them out. It can have been a trial, so the person has yet
  // to accept or decline them.
  MemberList omitted{};
  MemberList declined{};
  std::map<std::string, AskedFolder> folders{};  // by CouncilPlace::id
  // False if the job has begun without recording the keys of councils. It can then have
  // asked a council that `folders` does not identify.
  bool has_all_keys = false;

  void Decline(const MemberList& further);
  bool HasDeclined(const MemberList& further) const;  // each of them
};

// The folder through which a run finds its council.
struct CouncilPlace {
  std::string id{};               // a digest of its path; empty without a client.yaml
  bool is_chosen = false;         // by --dir or --config, outside a hook
  std::vector<Roster> earlier{};  // the council's earlier rosters, as far as the client has them
};
CouncilPlace PlaceOfCouncil(const TrustOptions& options, std::vector<Roster> earlier, bool in_hook);

// Notes that the job asks this council, so that it is recognised in any other folder.
void RecordCouncil(const Roster& roster, const CouncilPlace& place, JobAudience& audience);

// The state of a repeated job before it asks.
struct RepeatedJob {
  std::string text;                  // as messages call it: "this table"
  std::optional<JobAudience> known;  // no value before its first question
  CouncilPlace place{};
  bool may_ask = false;    // a person at the terminal can be asked for consent
  bool is_public = false;  // its text can go to each member
  bool is_trial = false;   // of a part of its text, so a choice holds only for this run
  std::string effect{};    // of consent, as a sentence before the question
};

struct AdmittedAudience {
  Audience audience{};    // of this run, also with absent members
  JobAudience lasting{};  // to store
  MemberList left_out{};  // present members that the query no longer addresses
  MemberList omitted{};   // of these, the ones that await the person's decision
};

// A query with a choice of members stays as it is, since the choice is consent. So does one for
// a chosen council that is certainly new to the job. Another one reaches new members only if the
// person agrees. Otherwise, this warns, and limits it to the known members. If none of them is
// left, the error is printable, and names --members.
absl::StatusOr<AdmittedAudience> AdmitReceivers(const Reporter& reporter, const Roster& roster,
                                                const RepeatedJob& job, NewQuery& query);

// "alice,bob", as --members reads it.
std::string NamesForFlag(const MemberList& members);
Json ChoiceAsJson(const MemberList& members);

// The stored form. No value if it is damaged.
Json AudienceAsJson(const JobAudience& audience);
std::optional<JobAudience> AudienceOfJson(const Json& json);

}  // namespace decentd
