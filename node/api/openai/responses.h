// OpenAI's newer API, /v1/responses. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/client_format.h"
#include "node/api/message_builder.h"
#include "node/api/openai/tool_forms.h"

namespace decentd {

// These functions throw Refused.
ChatRequest ReadResponsesRequest(const Param& body, const RequestContext& context);
ChatRequest ReadCompactRequest(const Param& body, const RequestContext& context);

// --- Replies.

// The parts of a response that follow from its request.
struct ResponseHead {
  ResponseHead(const Json& request, int64_t created);

  Json members;
  ToolForms forms;
  bool compacts = false;  // the answer is a summary, and becomes an item "compaction"
};

// These functions throw Refused if a compaction has no complete summary.
Json WholeResponse(const ResponseHead& head, const RoundResult& result);
Json CompactedResponse(const RoundResult& result, int64_t created);

std::unique_ptr<StreamFormat> MakeResponseStream(ResponseHead head);

// --- Earlier responses. Their only storage is the proof of their round, so each node has them.
// The functions throw Refused.

// The query's messages without `instructions`.
std::vector<ChatMessage> InputOfQuery(const Query& query);

// Adds the input and the output of the response `id`, without its instructions. `on_withheld`: of
// the new request, because the proof does not have that of the earlier one.
void AddPreviousResponse(const Param& id, OnWithheld on_withheld,
                                   const RequestContext& context, MessageBuilder& messages);

// Adds the output item that an item_reference names.
void AddReferencedItem(const Param& reference, const RequestContext& context,
                       MessageBuilder& messages);

// Adds an item "compaction".
void AddSummaryItem(const Param& item, const RequestContext& context, MessageBuilder& messages);

// GET /v1/responses/{id}.
Json StoredResponse(const std::string& id, std::string_view body, const RequestContext& context);

}  // namespace decentd
