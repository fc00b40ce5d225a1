#include "node/llm/output/writer.h"

#include <string>

#include "node/text/text.h"
#include "re2/re2.h"

namespace decentd::llm {

ModelKind KindOfModel(std::string_view provider, std::string_view model) {
  static const re2::RE2 vendors("openai|anthropic|gemini|openrouter");
  // The prefixes are those of OpenRouter, gateways, fine-tuned models and Bedrock.
  static const re2::RE2 closed(
      R"(^(?:~?(?:openai|azure|anthropic|bedrock|google|gemini|vertex_ai|models)/)*)"
      R"((?:ft:|(?:[a-z-]+\.)?anthropic\.)?(gpt|chatgpt|o\d|claude|gemini)(?:$|[-:]))");
  static const re2::RE2 open("gpt-(?:oss|neo|j|2)");
  const std::string name = LowerCase(model);
  std::string series;
  if (!re2::RE2::FullMatch(std::string(provider), vendors) ||
      !re2::RE2::PartialMatch(name, closed, &series) || re2::RE2::PartialMatch(name, open)) {
    return ModelKind::kOther;
  }
  if (series == "claude") return ModelKind::kClaude;
  return series == "gemini" ? ModelKind::kGemini : ModelKind::kGpt;
}

}  // namespace decentd::llm
