// Turns a question into the follow-up of a conversation. New words go only to the members that
// their own command names, and stored text reaches further members only with a consent (ADR 26).
#pragma once

#include <cstdint>
#include <string>

#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/asking/turn.h"

namespace decentd {

// How the user has identified a conversation.
enum class Naming : uint8_t {
  kLast,   // not at all, so it can be another one than the user means
  kById,   // so its members count as named, and a choice of others is a consent
  kShown,  // as kById, in a chat; but a conversation leaves its own node only after a reply
};

// Puts the conversation before the turn's question, and lets the gate address it. A new system
// message replaces the old one. REQUIRES: ChooseMembers has applied `chosen` to the request.
ExitCode Follow(Asking& asking, const EarlierConversation& earlier, Naming naming,
                const MemberOptions& chosen, PlannedTurn& turn);

// The same conversation without its last question. REQUIRES: the user has stopped that question.
EarlierConversation WithoutStoppedQuestion(EarlierConversation earlier);

// " -m MODEL" if a follow-up needs this flag to reach these receivers, or else an empty text.
std::string FollowUpFlag(const Roster* roster, const Audience& receivers);

// A further line for a consent that would take a local conversation to other nodes, or empty.
std::string NoteOnOperators(const Audience& receivers);

}  // namespace decentd
