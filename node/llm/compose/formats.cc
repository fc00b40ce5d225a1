#include "node/llm/compose/formats.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/anthropic/format.h"
#include "node/llm/backends/http/request.h"
#include "node/llm/backends/http/token_limits.h"
#include "node/llm/backends/ollama/format.h"
#include "node/llm/backends/openai/format.h"
#include "node/llm/backends/responses/format.h"

namespace decentd::llm {

std::vector<const WireFormat*> WireFormats() {
  return {
      &openai::Format(),
      &responses::Format(),
      &anthropic::Format(),
      &ollama::Format(),
  };
}

const WireFormat* FindFormat(std::string_view name) {
  for (const WireFormat* format : WireFormats()) {
    if (format->name == name) return format;
  }
  return nullptr;
}

std::map<std::string, std::string> SentSettings(const OpenAiBackend& options, bool judges) {
  Conversation conversation{{{"user", "?"}}};
  ModelCall call;
  if (judges) {
    conversation.sampling.temperature = kJudgeTemperature;
    call.judge = JudgeTask{};
  }
  call.conversation = call.asked = std::make_shared<Conversation>(std::move(conversation));
  const auto body = MakeRequest(*FindFormat(options.format), options, call).body;
  std::map<std::string, std::string> sent;
  for (const auto* fields : {&body, &ValueAt(body, {"options"})}) {
    for (const auto& member : fields->items()) {
      const std::string& name = member.key();
      const auto& value = member.value();
      if (!value.is_number()) continue;
      if (name == "temperature") sent[name] = Concat(value.get<double>());
      if (name.ends_with("seed")) sent["seed"] = value.dump();
      if (name == "num_predict" || std::ranges::count(kTokenLimitNames, name) > 0) {
        sent["max_tokens"] = value.dump();
      }
    }
  }
  return sent;
}

}  // namespace decentd::llm
