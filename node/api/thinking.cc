#include "node/api/thinking.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/message.h"

namespace decentd {
namespace {

// Budgets of tokens for thinking, from which these efforts begin.
constexpr double kMediumBudget = 4'096, kHighBudget = 16'384;

// Empty if the value is no switch.
std::string EffortOfSwitch(const Json& value) {
  if (value == false || value == "disabled") return "none";
  if (value == "adaptive") return "high";  // the default of Anthropic's API
  return value == true || value == "enabled" ? "medium" : "";
}

// With a negative budget, the model chooses.
const char* EffortOfBudget(double tokens) {
  if (tokens == 0) return "none";
  if (tokens >= kHighBudget) return "high";
  return tokens < 0 || tokens >= kMediumBudget ? "medium" : "low";
}

}  // namespace

void ReadEffort(const Param& level, std::string& effort) {
  if (!level.Peek().is_string()) return;
  std::string word = LowerCase(level.Peek().get_ref<const std::string&>());
  if (std::ranges::count(kReasoningEfforts, word) == 0) return;
  level.Use();
  effort = std::move(word);
}

std::string ReadThinking(const Param& body) {
  const Param reasoning = body["reasoning"];             // OpenAI, OpenRouter
  const Param thinking = body["thinking"];               // Anthropic, DeepSeek
  const Param templated = body["chat_template_kwargs"];  // vLLM, SGLang, llama.cpp
  const Param google = body["extra_body"]["google"]["thinking_config"];
  const Param switches[] = {thinking,
                            thinking["type"],
                            reasoning["enabled"],
                            templated["enable_thinking"],
                            templated["thinking"],
                            body["enable_thinking"],
                            body["think"]};
  const Param levels[] = {body["reasoning_effort"],        reasoning["effort"],
                          body["output_config"]["effort"], templated["reasoning_effort"],
                          google["thinking_level"],        body["think"]};
  const Param budgets[] = {thinking["budget_tokens"], reasoning["max_tokens"],
                           google["thinking_budget"], body["thinking_budget"]};
  // An unknown type stands for the whole object.
  if (thinking["type"] && EffortOfSwitch(thinking["type"].Peek()).empty()) thinking.Ignore();
  std::string switched, effort;
  for (const Param& one : switches) {
    std::string state = EffortOfSwitch(one.Peek());
    if (state.empty()) continue;
    one.Use();
    if (state == "none") return state;
    switched = std::move(state);
  }
  for (const Param& level : levels) {
    ReadEffort(level, effort);
    if (!effort.empty()) return effort;
  }
  for (const Param& budget : budgets) {
    if (budget.Peek().is_number()) return EffortOfBudget(budget.Use().get<double>());
  }
  return switched;
}

}  // namespace decentd
