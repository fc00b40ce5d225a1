// The rule for stored text: it goes only to members that the user has already sent it to. A
// member counts as the same while the roster has its name with the same model. Pure, thread-safe.
#pragma once

#include "absl/status/status.h"
#include "node/council/choice.h"

namespace decentd {

// The receivers of a conversation, a stored response, a hook, a table or the reviews of a clone.
struct Audience {
  Choice members{};     // each with its model
  bool chosen = false;  // the user has named them; otherwise they were the whole council
};

// All members that the query addresses, also those that its random committee leaves out.
Audience AudienceOf(const Roster& roster, const Query& query);
// For a question that combines two stored texts.
Audience CommonAudience(Audience one, const Audience& other);
// For a job whose text has gone to both. It is chosen only if `one` is.
Audience JoinedAudience(Audience one, const Audience& other);

struct AudienceChange {
  Choice left{}, lost{};
  Choice further{};  // the query would reach them, although they are no receivers
};
AudienceChange CompareAudience(const Roster& roster, const Audience& audience, const Query& query);

// Limits the query to the receivers that are left. FAILED_PRECONDITION if none is left, or if the
// roster allows no choice. REQUIRES: the query has no choice of its own, which would be consent.
absl::Status KeepAudience(const Roster& roster, const Audience& audience, Query& query);

// Whether the query's choice leaves nobody out. Such a choice can give consent even under a
// requirement that needs the whole council.
bool ChoosesAll(const Roster& roster, const Query& query);

// "openai/gpt-5 (alice), bob"
std::string ListOfModels(const Choice& members);

}  // namespace decentd
