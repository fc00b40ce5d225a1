// The members to which a chat sends its next message. The prompt shows them, so they count as
// named.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/earlier_conversation.h"
#include "tools/decentctl/asking/member_options.h"

namespace decentd::chat {

inline constexpr char kWholeCouncil[] = "council";

// Invariant: `adds_all` only if `members` is empty. With neither, a message keeps the members of
// its conversation, and a new member of the council needs a consent.
struct Readers {
  std::string mode{};     // a policy or a committee, such as decent-merge
  MemberList members{};   // with the models that the prompt has shown
  bool adds_all = false;  // the user has picked the council for a conversation with fewer members

  // After each change of the conversation.
  void Follow(const Roster& roster, const EarlierConversation& conversation);
  absl::Status ApplyTo(const OnlineOptions& options, const OnlineSetup& setup,
                       NewQuery& query) const;
};

// Reads the words of /model or of the options. A part of a model's name is enough, because the
// prompt shows the result. REQUIRES: the setup has a roster.
absl::StatusOr<Readers> PickReaders(const OnlineOptions& options, const OnlineSetup& setup,
                                    MemberOptions words);

// The words of /model that mean `asked`, which is empty for the whole council.
std::string LabelOf(const Roster& roster, const std::string& mode, const MemberList& asked);

// The words that /model accepts: the council, each member, and the council's other modes.
std::vector<std::string> ModelWords(const Roster& roster);

// Spaces separate names as commas do, unless the words are the name of one model.
MemberOptions MembersIn(const Roster& roster, const std::string& words);

// "a, b and c"
std::string ListWithAnd(const Roster& roster, const MemberList& members);

}  // namespace decentd::chat
