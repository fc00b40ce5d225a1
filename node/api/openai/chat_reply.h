// Rounds in the format of /v1/chat/completions. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "node/api/openai/tool_forms.h"
#include "node/api/reply_format.h"

namespace decentd {

struct ChatHead {
  std::string model;
  int64_t created = 0;  // seconds since 1970
  ToolForms forms{};
};

Json ChatCompletion(const ChatHead& head, const RoundResult& result);

// `include_usage`: a last chunk has the usage.
std::unique_ptr<StreamFormat> MakeChatStream(const ChatHead& head, bool include_usage);

}  // namespace decentd
