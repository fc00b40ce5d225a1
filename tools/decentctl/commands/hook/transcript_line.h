// Reads one line of a transcript of Claude Code or Codex. Neither agent promises a stable format,
// so unknown and damaged lines are empty. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::hook {

struct Entry {
  enum class Kind : uint8_t {
    kRequest,  // the user's own words
    kText,     // of the agent's model
    kCall,
    kResult,
    kNote,  // text in the user's role that the user did not write, such as a subagent's report
  };
  Kind kind = Kind::kNote;
  std::string text{};
  std::string call_id{};  // of a call or a result
};

std::vector<Entry> EntriesOf(std::string_view line);

// A search that is much faster than EntriesOf. False: the line has no request.
bool MayHaveRequest(std::string_view line);

}  // namespace decentd::hook
