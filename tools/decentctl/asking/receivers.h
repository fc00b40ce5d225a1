// Jobs that are repeated, such as a table and the reviews of a clone, remember who has received
// their text (ADR 26). A job loads its audience, calls AdmitReceivers, stores the result, and only
// then asks.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "node/client/ask.h"
#include "node/council/audience.h"
#include "node/report/json.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

// The state of a repeated job before it asks.
struct RepeatedJob {
  std::string text;               // as messages call it: "this table"
  std::optional<Audience> known;  // no value before its first question
  bool may_ask = false;           // a person at the terminal can be asked for consent
  bool is_public = false;         // its text can go to each member
  bool is_trial = false;          // of a part of its text, so a choice holds only for this run
  std::string effect{};           // of consent, as a sentence before the question
};

struct AdmittedAudience {
  // To store: the known receivers, also absent ones, and those of the query. It is `chosen` after
  // the person has declined further members.
  Audience audience;
  Choice added{};     // of these, the ones that this run adds
  Choice left_out{};  // present members that the query no longer addresses
};

// A query with a choice of members stays as it is, since the choice is consent. Another one reaches
// new members only if the person agrees. Otherwise, this warns, and limits it to the known members.
// If none of them is left, the error is printable, and names --members.
absl::StatusOr<AdmittedAudience> AdmitReceivers(const Context& context, const Roster& roster,
                                                const RepeatedJob& job, Query& query);

// The stored form. No value if it is damaged.
Json AudienceAsJson(const Audience& audience);
std::optional<Audience> AudienceOfJson(const Json& json);

}  // namespace decentd
