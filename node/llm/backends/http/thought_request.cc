#include "node/llm/backends/http/thought_request.h"

#include <map>
#include <string>

#include "nlohmann/json.hpp"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using Ordered = nlohmann::ordered_json;

// Whether extra_body sets the member, or replaces an object on its path.
bool OperatorDecides(const OpenAiBackend& options, JsonPath path) {
  if (options.extra_body.empty()) return false;
  const auto extra = ParseJson<Ordered>(options.extra_body);
  const Ordered* at = &extra;
  for (const char* name : path) {
    if (!at->is_object()) return true;
    if (!at->contains(name)) return false;
    at = &at->at(name);
  }
  return true;
}

// openai 3.77.0, Reasoning
bool RequestOfOpenAi(const OpenAiBackend& options, Ordered& body) {
  const bool thinks = !options.requirements.Has(Quirk::kNoEffort) &&
                      TextAt(body, {"reasoning", "effort"}) != "none";
  if (!thinks || OperatorDecides(options, {"reasoning", "summary"})) return false;
  body["reasoning"]["summary"] = "auto";
  return true;
}

// anthropic 2.25.0, ThinkingConfigParam. `display` needs a type, which would make an older model
// think. From Claude 5 on, "adaptive" is the default (litellm 1.116.0, the list of models).
bool RequestOfClaude(const OpenAiBackend& options, Ordered& body) {
  static const re2::RE2 thinks_by_default(R"(claude-[a-z]+-([5-9]|\d\d)\b)");
  std::string type = TextAt(body, {"thinking", "type"});
  if (!body.contains("thinking") && re2::RE2::PartialMatch(options.model, thinks_by_default)) {
    type = "adaptive";
  }
  const bool thinks = type == "adaptive" || type == "enabled";
  if (!thinks || OperatorDecides(options, {"thinking", "display"})) return false;
  body["thinking"]["type"] = type;
  body["thinking"]["display"] = "summarized";
  return true;
}

// google-genai 3.12.0, ThinkingConfig. Google rejects it beside reasoning_effort, so the effort
// moves into it, with the values of https://ai.google.dev/gemini-api/docs/openai.
bool RequestOfGemini(const OpenAiBackend& options, Ordered& body) {
  const std::map<std::string, int> budgets = {{"low", 1'024}, {"medium", 8'192}, {"high", 24'576}};
  const std::string effort = TextAt(body, {"reasoning_effort"});
  if (!ContainsAny(options.model, {"gemini"}) || (!effort.empty() && !budgets.contains(effort)) ||
      OperatorDecides(options, {"extra_body", "google", "thinking_config", "include_thoughts"})) {
    return false;
  }
  body.erase("reasoning_effort");
  Ordered& config = body["extra_body"]["google"]["thinking_config"];
  config["include_thoughts"] = true;
  if (effort.empty()) return true;
  if (ContainsAny(options.model, {"gemini-2"})) {
    config.emplace("thinking_budget", budgets.at(effort));
  } else {
    config.emplace("thinking_level", effort);
  }
  return true;
}

}  // namespace

// An unknown server could take such a field as the wish to think.
bool RequestThoughts(const WireFormat& format, const OpenAiBackend& options, Ordered& body) {
  if (options.provider == "openai" && format.name == "responses") {
    return RequestOfOpenAi(options, body);
  }
  if (options.provider == "anthropic" && format.name == "anthropic") {
    return RequestOfClaude(options, body);
  }
  return options.provider == "gemini" && format.name == "openai" && RequestOfGemini(options, body);
}

}  // namespace decentd::llm
