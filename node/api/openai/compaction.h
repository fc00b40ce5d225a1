// Compaction in /v1/responses: a round writes a summary, which replaces the answers, calls and
// results in later requests. The item contains the summary, so it outlives the round. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/api/client_format.h"
#include "node/api/json_request.h"
#include "node/api/round_result.h"

namespace decentd {

// Whether the round was asked for a summary, and has a complete one.
bool HasSummary(const RoundResult& result);

// The models' text, and the calls that the user has declined, which models could leave out.
std::string SummaryOf(const RoundResult& result);
std::string SummaryOf(const EarlierAnswer& answer);

// Throws Refused unless HasSummary, because the client would lose its conversation.
Json CompactionItem(const RoundResult& result);

// The summary as a message for models.
ChatMessage SummaryMessage(const std::string& summary);

// The content of an item "compaction".
struct SummaryItem {
  ChatMessage message;
  std::optional<Audience> receivers{};  // no value if the item names none
};
// Throws Refused if another provider has written the item, or if it is damaged.
SummaryItem ReadCompactionItem(const Param& item);

// The messages of a compaction's input that stay beside the summary, and the same as items.
std::vector<ChatMessage> KeptMessages(std::vector<ChatMessage> input);
Json KeptItems(std::vector<ChatMessage> input, const RoundId& round);

}  // namespace decentd
