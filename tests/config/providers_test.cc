#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/providers.h"

namespace decentd {
namespace {

absl::StatusOr<OpenAiBackend> ServerOf(std::string_view settings) {
  const auto loaded = ParseNodeConfig(
      Concat("name: a\nidentity_key: k\ndata_directory: d\nroster: r\nmodels: {answer: {", settings,
             "}}"),
      "/node.yaml");
  if (!loaded.ok()) return loaded.status();
  return std::get<OpenAiBackend>(*loaded->config.answer_model);
}

TEST(Providers, ANameIsACompleteConfiguration) {
  for (const Provider& provider : Providers()) {
    const OpenAiBackend server =
        ServerOf(Concat("model: ", provider.name, "/", provider.example)).value();
    EXPECT_EQ(server.model, provider.example);
    EXPECT_EQ(server.format, provider.backend);
    EXPECT_EQ(server.url, ProviderUrl(provider, ProcessEnvironment()));
    EXPECT_EQ(server.api_key_env, provider.key_env);
  }
  for (const char* wrong : {"model: x", "model: openai/", "model: other/x", "model: x, provider: y",
                            "model: x, backend: openai", "model: ollama/x, url: [1]"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(ServerOf(wrong).status())) << wrong;
  }
}

TEST(Providers, HeadersHaveValuesOrVariables) {
  auto headers =
      ServerOf("model: groq/x, headers: {X-Title: a b, X-Key: {env: K}}").value().headers;
  const auto resolve = [&](const char* value) {
    return ResolveHeaders(headers, [&](const std::string&) { return std::string(value); }).ok();
  };
  EXPECT_FALSE(resolve(" "));
  EXPECT_FALSE(resolve("1\r\nHost: other"));
  EXPECT_TRUE(resolve("1\r\n"));
  EXPECT_EQ(headers, (std::vector<ModelHeader>{{"X-Title", "a b"}, {"X-Key", "1", "K"}}));
  for (const char* wrong :
       {"[a]", "{'a b': c}", "{a: 1, A: 2}", R"({a: "1\n2"})", "{a: ''}", "{a: $B}", "{a: {}}",
        "{a: {env: $B}}", "{a: {env: B, c: d}}", "{Authorization: x}"}) {
    EXPECT_TRUE(
        absl::IsInvalidArgument(ServerOf(Concat("model: groq/x, headers: ", wrong)).status()))
        << wrong;
  }
}

TEST(Providers, AnAddressKeepsItsMeaningAndGetsNoKey) {
  const OpenAiBackend gateway =
      ServerOf("backend: openai, url: 'http://h/v1', model: anthropic/x").value();
  EXPECT_EQ(gateway.model, "anthropic/x");
  EXPECT_EQ(gateway.requirements, Requirements{{Quirk::kOwnSystemPrompt}});
  EXPECT_EQ(ServerOf("url: 'http://h', model: anthropic/x").value().api_key_env, "");
  const OpenAiBackend known =
      ServerOf("backend: openai, url: 'https://api.deepseek.com/v1', model: x").value();
  EXPECT_TRUE(known.requirements.Has(Quirk::kReasoningField));
  EXPECT_EQ(known.api_key_env, "");
  EXPECT_EQ(ProviderAt("https://api.deepseek.com.example/v1"), nullptr);
}

TEST(Providers, GooglesModelsGetOneSystemMessageOnEachRoute) {
  const auto needs_one = [](std::string_view settings) {
    return ServerOf(settings).value().requirements.Has(Quirk::kSystemFirst);
  };
  EXPECT_TRUE(needs_one("model: gemini/gemini-pro-latest"));
  EXPECT_TRUE(needs_one("model: openrouter/google/gemini-2.5-flash"));
  EXPECT_TRUE(needs_one("model: openrouter/google/gemma-3-27b-it:free"));
  EXPECT_TRUE(
      needs_one("backend: openai, model: gemini-2.5-pro, "
                "url: 'https://generativelanguage.googleapis.com/v1beta/openai'"));
  EXPECT_FALSE(needs_one("model: openrouter/openai/gpt-oss-120b"));
}

TEST(Providers, AnOperatorsOwnNameSelectsNoRule) {
  const Provider& openai = *ProviderNamed("openai");
  for (const char* name : {"gpt-4o-prod", "ft:gpt-4o:acme:help-codex:1"}) {
    EXPECT_EQ(RequirementsOf(openai, name), RequirementsOf(openai, "gpt-4o")) << name;
  }
}

TEST(Providers, OllamasVariableHasManyForms) {
  const std::pair<std::string, std::string> forms[] = {
      {"", "http://127.0.0.1:11434"}, {"0.0.0.0", "http://127.0.0.1:11434"},
      {":1", "http://127.0.0.1:1"},   {" box:1 ", "http://box:1"},
      {"::1", "http://[::1]:11434"},  {"box/llm", "http://box:11434/llm"},
      {"https://box", "https://box"}};
  for (const auto& form : forms) {
    EXPECT_EQ(ProviderUrl(*ProviderNamed("ollama"), [&](const auto&) { return form.first; }),
              form.second);
  }
}

}  // namespace

}  // namespace decentd
