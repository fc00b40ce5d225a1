// The files in which an agent records its work.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/hook/event.h"
#include "tools/decentctl/hook/transcript/conversation.h"

namespace decentd::hook {

// Reads the event's transcripts for ContextOf. A missing or unreadable file counts as empty.
CallContext ReadContext(const Event& event, const std::vector<SkippedEdit>& edits, Masker& masker);

// The folder in which the agent has started, as its transcript names it. Empty if it names none.
std::string ReadStartFolder(const Event& event);

}  // namespace decentd::hook
