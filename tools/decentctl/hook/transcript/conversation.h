// The texts that the judges of a call read. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/message.h"
#include "tools/decentctl/hook/event.h"
#include "tools/decentctl/secrets/masking.h"

namespace decentd::hook {

// Of the skipped edits that no judge has read. An edit beyond it gets a round.
inline constexpr size_t kMaxUnreadEditBytes = 32 * 1024;

struct SkippedEdit {
  std::string call{}, call_id{};
  std::vector<std::string> files{};
  std::string session{};
  size_t number = 0;      // counts the project's edits from 1
  bool was_read = false;  // by the judges of a call that has passed, or by the user
};

struct AgentHistory {
  std::string_view transcript{}, of_subagent{};
  std::vector<SkippedEdit> edits{};
};

struct CallContext {
  std::vector<ChatMessage> messages{};  // valid for a query
  std::string call{};                   // whole
  bool has_task = false;
};

// All texts are masked. Only the user's own words and verdicts get the role "user". The
// instructions of a subagent are from a model that can be misled.
CallContext ContextOf(const Event& event, const AgentHistory& history, Masker& masker);

// The answer that the judges score.
std::string AnswerOfCall(const std::string& call);
// The call of a query that the hook has sent, also in an earlier release. Otherwise empty.
std::string CallInQuery(const Query& query);

// At most about `limit` bytes of both ends, with a note between them.
std::string WithoutMiddle(std::string text, size_t limit);

}  // namespace decentd::hook
