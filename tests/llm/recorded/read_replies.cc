// For `replay`. Reads one recorded response a line, and prints how a node's call understands it.
#include <iostream>
#include <memory>
#include <string>
#include <variant>

#include "node/base/json/reader.h"
#include "node/llm/backends/http/attempts.h"
#include "node/llm/backends/http/streamed_draft.h"
#include "node/llm/compose/formats.h"
#include "tests/llm/closed_models.h"

namespace decentd::llm {
namespace {

// Those that the watcher of a solo sees.
std::string ThoughtsIn(const nlohmann::json& recorded) {
  std::string thoughts;
  ModelCall call;
  call.solo = true;
  call.on_text = [&](const AnswerSoFar& so_far) { thoughts = so_far.solo->thoughts; };
  StreamedDraft draft(*FindFormat(recorded["format"].get<std::string>()), call, {});
  draft.Add(recorded["body"].get<std::string>() + "\n");
  draft.Finish();
  return thoughts;
}

nlohmann::json ReadRecorded(const nlohmann::json& recorded) {
  const auto conversation = std::make_shared<Conversation>();
  conversation->messages.push_back({"user", "?"});
  for (const auto& name : recorded["tools"])
    conversation->offer.tools.push_back({name.get<std::string>(), "", ""});
  ModelCall call;
  call.asked = call.conversation = conversation;
  call.max_replies = 1;
  OpenAiBackend options;
  options.format = recorded["format"];
  options.provider = recorded["provider"];
  options.model = recorded["model"];
  options.list_prices = {{1, 1, 1, 1}};
  options.requirements = KindInTable(options);
  options.requirements.quirks.insert(Quirk::kReportsCost);
  ModelMemory memory;
  memory.knows_abilities = true;
  Attempts attempts(call, options, FindFormat, memory);
  attempts.Next();
  const auto outcome =
      attempts.Read({recorded["status"].get<long>(), {}, recorded["body"].get<std::string>()});
  if (const auto* setback = std::get_if<Setback>(&outcome))
    return {{"error", setback->failure.abstain.detail}, {"repeats", true}};
  const auto* result = std::get_if<CallResult>(&outcome);
  if (result == nullptr) return {{"error", "the node changes its request"}, {"repeats", true}};
  if (const auto* failure = std::get_if<CallFailure>(result)) {
    return {{"error", failure->abstain.detail},
            {"repeats", false},
            {"micro_usd", attempts.spent().value_or(Usage{}).cost_micro_usd.value_or(0)}};
  }
  const auto& completion = std::get<Completion>(*result);
  const Usage& usage = completion.usage;
  auto calls = nlohmann::json::array();
  for (const ToolCall& one : completion.tool_calls) calls.push_back(one.name);
  return {{"text", completion.text},
          {"thoughts", ThoughtsIn(recorded)},
          {"micro_usd", usage.cost_micro_usd.value_or(0)},
          {"calls", calls},
          {"tokens", usage.prompt_tokens.value_or(0) + usage.completion_tokens.value_or(0)}};
}

}  // namespace
}  // namespace decentd::llm

int main() {
  using Json = nlohmann::json;
  for (std::string line; std::getline(std::cin, line);) {
    const Json read = decentd::llm::ReadRecorded(decentd::ParseJson<Json>(line));
    std::cout << read.dump(-1, ' ', false, Json::error_handler_t::replace) << std::endl;
  }
}
