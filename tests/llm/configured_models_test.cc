// The treatment of a model's prompt and reply, as it follows from the node's settings.
#include <gtest/gtest.h>

#include <string>

#include "node/base/text/text.h"
#include "node/config/node_config.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/thoughts.h"

namespace decentd::llm {
namespace {

Requirements NeedsOfSettings(std::string_view settings) {
  const std::string text = Concat(
      "name: a\nidentity_key: k\ndata_directory: d\nroster: r\nmodels: {answer: {", settings, "}}");
  const LoadedNodeConfig loaded = ParseNodeConfig(text, "/node.yaml").value();
  return std::get<OpenAiBackend>(loaded.config.answer_model.value()).requirements;
}

// The names of the tags in which the start of a reply reaches the client.
std::string KeptTags(std::string_view settings) {
  const Requirements needs = NeedsOfSettings(settings);
  const MarkupRules rules{.writer = {.kind = KindOfModel(needs), .route = RouteOfText(needs)}};
  std::string kept;
  for (const char* tag : {"reasoning", "thinking", "thought", "think"}) {
    const std::string reply = Concat("<", tag, ">Not Sydney.</", tag, ">\n<answer>A</answer>");
    const std::string text = WithoutThoughts(reply, rules).text;
    GrowingDraft draft({.markup = rules});
    for (size_t size = 1; size <= reply.size(); ++size) draft.Read(reply.substr(0, size), false);
    if (text != reply) continue;
    EXPECT_EQ(draft.text(), reply) << settings;
    Append(kept, tag, " ");
  }
  return kept;
}

TEST(ConfiguredModels, OnlyAGatewaysThoughtLeavesAClosedModelsText) {
  const std::string all = "reasoning thinking thought think ";
  EXPECT_EQ(KeptTags("model: anthropic/claude-sonnet-5-5, url: 'https://api.anthropic.com'"), all);
  EXPECT_EQ(KeptTags("model: openai/o3, url: 'https://api.openai.com/v1'"), all);
  EXPECT_EQ(KeptTags("backend: openai, model: gpt-6.1-sol, url: 'https://api.openai.com/v1'"), all);
  EXPECT_EQ(KeptTags("model: xai/grok-4.7, url: 'https://api.x.ai/v1'"), all);
  EXPECT_EQ(KeptTags("model: gemini/gemini-pro-latest, "
                     "url: 'https://generativelanguage.googleapis.com/v1beta/openai'"),
            "reasoning thinking think ");
  EXPECT_EQ(KeptTags("model: anthropic/claude-sonnet-5-5, url: 'http://proxy'"),
            "reasoning thinking thought ");
  EXPECT_EQ(KeptTags("model: openrouter/anthropic/claude-sonnet-5-5"), "");
  EXPECT_EQ(KeptTags("model: openai/claude-sonnet-5-5, url: 'http://gateway/v1'"), "");
  EXPECT_EQ(KeptTags("model: openai/gpt-oss-120b, url: 'http://server/v1'"), "");
}

TEST(ConfiguredModels, AServerThatCanHaveItsOwnSystemPromptKeepsIt) {
  for (const char* settings : {"model: lmstudio/m", "model: ollama/m, backend: openai",
                               "backend: openai, model: m, url: 'http://h/v1'",
                               "backend: responses, model: m, url: 'http://h/v1'",
                               "backend: anthropic, model: m, url: 'http://h'"}) {
    EXPECT_TRUE(NeedsOfSettings(settings).Has(Quirk::kOwnSystemPrompt)) << settings;
  }
  EXPECT_FALSE(NeedsOfSettings("model: openai/gpt-6.1-sol").Has(Quirk::kOwnSystemPrompt));
}

}  // namespace
}  // namespace decentd::llm
