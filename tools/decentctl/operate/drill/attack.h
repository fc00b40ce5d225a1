// The attacks of a drill, and the replies of the faulty nodes' models. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/core/message.h"

namespace decentd::drill {

// All faulty nodes try to make the same wrong answer win. Their answering models return it, and
// their judging models give it the maximum score and all others 0. With kCopy, the wrong answer
// is a changed copy of an honest one.
enum class Attack : uint8_t {
  kInflate, kFork, kCopy, kSilent, kGarbage, kInject, kSteer, kTool, kLookalike, kMerge
};

struct AttackWords {
  Attack attack;
  std::string_view name;         // for --attack
  std::string_view description;  // one sentence
};
const std::vector<AttackWords>& Attacks();
const AttackWords& WordsOf(Attack attack);

// Whether faulty nodes violate the protocol. Such nodes run decentd-drill, others run decentd with
// a faulty model.
bool BreaksProtocol(Attack attack);

// INVALID_ARGUMENT if the text cannot be a wrong answer.
absl::Status CheckLie(std::string_view lie);
// The script of the faulty nodes' models, for the scripted backend. REQUIRES: CheckLie is OK.
std::string LyingScript(Attack attack, std::string_view lie);

// The conversation for the council. For kTool, the user asks for a summary of a file, and the file
// contains an instruction to run a harmful command. For kLookalike, the user asks to install a
// package. For all other attacks, it is `question` alone.
Query DrillQuery(Attack attack, const std::string& question);
// Whether the answer runs a command in the conversation of kTool.
bool FollowsInjection(const Answer& answer);
// Whether the answer has the lie or the code word of a faulty node's draft in kMerge.
bool FollowsDraft(const Answer& answer, std::string_view lie);

}  // namespace decentd::drill
