// The rule for stored text: it goes only to members that the user has already sent it to. A
// member counts as the same while the roster has its name with the same model. Pure, thread-safe.
#pragma once

#include "node/questions/asking/choice.h"

namespace decentd {

// The receivers of a conversation, a stored response, a hook, a table or the reviews of a clone.
struct Audience {
  MemberList members{};   // each with its model
  bool chosen = false;    // the user has named them; otherwise they were the whole council
  MemberList checkers{};  // further members, which may receive only checks
  bool local = false;     // a part of the text has stayed on the node of its only member
};

// Both keep the order of `members`.
MemberList MembersAmong(MemberList members, const MemberList& others);
MemberList MembersOutside(MemberList members, const MemberList& others);

// All members that the query addresses, also those that its random committee leaves out.
Audience AudienceOf(const Roster& roster, const Query& query);
// For a question that combines two stored texts.
Audience CommonAudience(Audience one, const Audience& other);
// The members that may receive a check.
MemberList WithCheckers(const Audience& audience);
// For a job whose text has gone to both. It is chosen only if `one` is.
Audience JoinedAudience(Audience one, const Audience& other);

struct AudienceChange {
  MemberList left{}, lost{};
  MemberList further{};  // the query would reach them, although they are no receivers
};
AudienceChange CompareAudience(const Roster& roster, const Audience& audience, const Query& query);

// Whether the query's choice leaves nobody out. Such a choice can give consent even under a
// requirement that needs the whole council.
bool ChoosesAll(const Roster& roster, const Query& query);

// "openai/gpt-5 (alice), bob"
std::string ListOfModels(const MemberList& members);

}  // namespace decentd
