// One text of a transcript, with its author.
#pragma once

#include <cstdint>
#include <string>

namespace decentd::hook {

struct Entry {
  enum class Kind : uint8_t {
    // The user's decisions:
    kRequest,   // a message in the user's own words
    kVerdict,   // the user's reply to the previous entry: a note in brackets, and any own words
    kPlan,      // of the agent
    kQuestion,  // of the agent, or a call that the user has rejected
    kCommand,   // the body of a command or skill that the user has named
    // Steps:
    kText,  // of the agent's model
    kCall,
    kResult,
    kNote,  // text in the user's role that the user did not write, such as a subagent's report
  };
  Kind kind = Kind::kNote;
  std::string text{};
  std::string call_id{};   // of a call or a result
  bool failed = false;     // of a result
  bool is_secret = false;  // a result whose call names a secret file

  bool is_decision() const { return kind < Kind::kText; }
};

}  // namespace decentd::hook
