// The body of POST /v1/messages. The functions throw Refused. Pure, thread-safe.
#pragma once

#include <vector>

#include "node/api/client_format.h"

namespace decentd {

ChatRequest ReadMessagesRequest(const Param& body, const RequestContext& context);

// The body's "system" and "messages".
void ReadTurns(const Param& body, const RequestContext& context, ChatRequest& request);

}  // namespace decentd
