// The body of POST /v1/chat/completions. The functions throw Refused. Pure, thread-safe.
#pragma once

#include <string_view>

#include "node/api/client_format.h"
#include "node/api/openai/tool_forms.h"

namespace decentd {

ChatRequest ReadChatRequest(const Param& body, const RequestContext& context);

// All except the messages and the form of the reply. `council`: as for ReadCommonParams. `forms`:
// if not null, it receives the forms of the tools.
ChatRequest ReadChatParams(const Param& body, const RequestContext& context,
                           std::string_view council = "", ToolForms* forms = nullptr);

}  // namespace decentd
