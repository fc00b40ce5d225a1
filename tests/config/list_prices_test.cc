#include "node/config/list_prices.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/providers.h"

namespace decentd {
namespace {

LoadedNodeConfig NodeWithModels(const std::string& models) {
  const std::string start = "name: a\nidentity_key: k\ndata_directory: d\nroster: r\n";
  return ParseNodeConfig(start + "models: {" + models + "}", "/node.yaml").value();
}

OpenAiBackend PricedServer(const std::string& settings) {
  return std::get<OpenAiBackend>(*NodeWithModels("answer: {" + settings + "}").config.answer_model);
}

TEST(ListPrices, EachProvidersExampleHasPrices) {
  for (const Provider& provider : Providers()) {
    const OpenAiBackend server = PricedServer(
        Concat("model: ", provider.name, "/", provider.example, ", url: '", provider.url, "'"));
    EXPECT_TRUE(HasPrices(server)) << provider.name;
    EXPECT_EQ(server.PricesFor(0) == Prices{}, provider.key_env.empty()) << provider.name;
  }
}

TEST(ListPrices, EachModelBeginsWithARowThatAlwaysApplies) {
  for (const auto& [provider, model, prices, redirected] : ListPrices().rows) {
    EXPECT_NE(ProviderNamed(provider), nullptr) << provider;
    EXPECT_GT(std::min({prices.prompt, prices.completion, prices.cached, prices.cache_write}), 0);
    const Prices first = ListPricesOf(provider, model, /*direct=*/true).at(0);
    EXPECT_TRUE(first.above_tokens == 0 && first.first_day == 0) << model;
  }
}

TEST(ListPrices, OnlyAWholeNameOrItsSnapshotHasPrices) {
  const auto rows = ListPrices().rows;
  std::map<std::pair<std::string_view, std::string>, std::vector<Prices>> listed;
  for (const ListPrice& row : rows)
    listed[{row.provider, std::string(row.model)}].push_back(row.prices);
  std::mt19937 random(41);
  const auto pick = [&](const auto& list) { return list[random() % std::size(list)]; };
  const char* const snapshots[] = {"", "", "-latest", "-2031-10-09", "-20310228"};
  const char* const parts[] = {"-mini", "-pro", "-5",    ".1",    "0",          "-",
                               ":free", "*",    "-2031", "-lite", "-2031-10-0", "-99999999"};
  int known = 0, unknown = 0;
  for (int i = 0; i < 4'000; ++i) {
    const ListPrice row = pick(rows);
    std::string name(row.model);
    if (name.ends_with("-latest") || name.find("-202") != name.npos) continue;
    std::string_view provider = row.provider;
    const unsigned change = random() % 6;
    if (change == 0) name += pick(parts);
    if (change == 1) name.resize(random() % name.size());
    if (change == 2) name.insert(0, pick(parts));
    if (change == 3) provider = pick(rows).provider;
    std::string asked = name + pick(snapshots);
    auto found = listed.find({provider, asked});
    if (found == listed.end()) found = listed.find({provider, name});
    for (char& c : asked) c = random() % 8 == 0 ? static_cast<char>(std::toupper(c)) : c;
    ++(found == listed.end() ? unknown : known);
    ASSERT_EQ(ListPricesOf(provider, asked, /*direct=*/true),
              found == listed.end() ? std::vector<Prices>() : found->second)
        << provider << "/" << asked;
  }
  EXPECT_GT(std::min(known, unknown), 1'000);
}

TEST(ListPrices, TheSellerFollowsFromTheAddressAndThenFromTheProvider) {
  const std::pair<const char*, std::vector<Prices>> cases[] = {
      {"model: openai/gpt-5-mini, url: 'http://127.0.0.1:4000/v1'",
       ListPricesOf("openai", "gpt-5-mini")},
      {"backend: openai, model: gpt-5, url: 'https://api.openai.com/v1'",
       ListPricesOf("openai", "gpt-5")},
      {"model: openai/deepseek-flash, url: 'https://api.deepseek.com'",
       ListPricesOf("deepseek", "deepseek-flash")},
      {"backend: openai, provider: xai, model: xai/grok-4.7, url: 'http://h/v1'",
       ListPricesOf("xai", "grok-4.7")},
      {"model: gemini/models/gemini-flash-latest", ListPricesOf("gemini", "gemini-flash-latest")},
      {"model: openrouter/openai/gpt-6.1-sol", ListPricesOf("openai", "gpt-6.1-sol")},
      {"model: openrouter/x-ai/grok-4.7", ListPricesOf("xai", "grok-4.7")},
      {"model: openrouter/anthropic/claude-sonnet-4.5",
       ListPricesOf("anthropic", "claude-sonnet-4-5")}};
  for (const auto& [settings, prices] : cases) {
    EXPECT_FALSE(prices.empty()) << settings;
    EXPECT_EQ(PricedServer(settings).list_prices, prices) << settings;
  }
}

TEST(ListPrices, OtherSellersNamesHavePricesIfTheyChargeTheSame) {
  const auto sonnet = ListPricesOf("anthropic", "claude-sonnet-5-5");
  const auto flash = ListPricesOf("gemini", "gemini-3.8-flash");
  ASSERT_FALSE(sonnet.empty() || flash.empty());
  for (const char* name :
       {"claude-sonnet-5-5@20260929", "vertex_ai/claude-sonnet-5-5@default",
        "global.anthropic.claude-sonnet-5-5", "global.anthropic.claude-sonnet-5-5-v1",
        "bedrock/global.anthropic.claude-sonnet-5-5-20260929-v1:0"}) {
    EXPECT_EQ(ListPricesOf("anthropic", name), sonnet) << name;
  }
  for (const char* name : {"google/gemini-3.8-flash", "vertex_ai/gemini-3.8-flash"}) {
    EXPECT_EQ(ListPricesOf("gemini", name), flash) << name;
  }
  EXPECT_EQ(ListPricesOf("openrouter", "google/gemini-3.8-flash:exacto"), flash);
  const std::pair<const char*, const char*> unknown[] = {
      {"anthropic", "us.anthropic.claude-sonnet-5-5"},
      {"anthropic", "anthropic.claude-sonnet-5-5"},
      {"anthropic", "claude-sonnet-5-5-v1"},
      {"anthropic", "claude-sonnet-5@5"},
      {"mistral", "vertex_ai/mistral-medium-3"},
      {"mistral", "mistral-medium-3@20250505"},
      {"openrouter", "google/gemini-3.8-flash:nitro"},
      {"openrouter", "google/gemini-3.8-flash:floor"}};
  for (const auto& [provider, name] : unknown) {
    EXPECT_TRUE(ListPricesOf(provider, name).empty()) << name;
  }
}

TEST(ListPrices, ARedirectedNameHasPricesOnlyAtItsProvider) {
  for (const ListPrice& row : ListPrices().rows) {
    const std::string model = Concat("model: '", row.provider, "/", row.model, "', url: ");
    const std::string& own_url = ProviderNamed(row.provider)->url;
    EXPECT_TRUE(HasPrices(PricedServer(Concat(model, "'", own_url, "'")))) << row.model;
    EXPECT_EQ(HasPrices(PricedServer(model + "'http://127.0.0.1:4000/v1'")), !row.redirected)
        << row.model;
    if (!row.redirected || row.provider != "gemini") continue;
    EXPECT_TRUE(ListPricesOf("openrouter", Concat("google/", row.model)).empty()) << row.model;
  }
}

TEST(ListPrices, AnotherAddressChangesTheOrigin) {
  const auto origin = [](const char* url) {
    return DefaultPricesOf(PricedServer(Concat("model: openai/gpt-5, url: '", url, "'"))).origin;
  };
  EXPECT_NE(origin("https://api.openai.com/v1"), origin("http://127.0.0.1:4000/v1"));
}

TEST(ListPrices, OnlyModelsThatAreKnownToBeFreeCostNothing) {
  for (const char* free : {"model: ollama/gpt-oss:20b, url: 'http://host.docker.internal:11434'",
                           "model: vllm/openai/gpt-oss-120b, url: 'http://gpu.lan:8000/v1'",
                           "model: llamacpp/default, url: 'https://localhost/v1'",
                           "backend: ollama, model: x, url: 'http://10.0.0.2:80'",
                           "backend: openai, model: llama3.2, url: 'http://[::1]:11434/v1'",
                           "backend: openai, model: smollm2-360m, url: 'http://model:8080/v1'",
                           "backend: openai, model: smollm3-3b, url: 'http://model:8080/v1'",
                           "model: 'openrouter/openai/gpt-5:free'"}) {
    EXPECT_EQ(PricedServer(free).PricesFor(0), Prices{}) << free;
  }
  for (const char* unknown :
       {"model: 'ollama/gpt-oss:120b-cloud'", "model: 'ollama/gemma4:Cloud'",
        "model: ollama/gemma4, url: 'https://ollama.com'",
        "model: ollama/gemma4, url: 'http://Ollama.com:11434'",
        "model: vllm/x, url: 'https://rented.example/v1'",
        "backend: openai, model: gpt-5, url: 'http://127.0.0.1:4000/v1'",
        "backend: openai, model: ollama/x, url: 'http://localhost:8080/v1'",
        "backend: openai, model: 'x:free', url: 'http://localhost:4000/v1'",
        "model: 'openai/ft:gpt-4.1:a:b:c'", "model: 'openrouter/openai/gpt-5:online'",
        "model: 'openrouter/openai/gpt-5:free:online'",
        "model: openai/unknown, prices: {prompt: 1}"}) {
    EXPECT_EQ(PricedServer(unknown).PricesFor(0), std::nullopt) << unknown;
  }
}

TEST(ListPrices, TheDayAndThePromptSelectTheRow) {
  OpenAiBackend server;
  server.list_prices = {
      {1, 1, 1, 1}, {2, 2, 2, 2, 100}, {3, 3, 3, 3, 0, 20270101}, {4, 4, 4, 4, 100, 20270101}};
  constexpr std::time_t kNewYear = 1'798'761'600;
  EXPECT_EQ(server.PricesFor(100, kNewYear - 1)->completion, 1);
  EXPECT_EQ(server.PricesFor(101, kNewYear - 1)->completion, 2);
  EXPECT_EQ(server.PricesFor(0, kNewYear)->completion, 3);
  EXPECT_EQ(server.PricesFor(101, kNewYear)->completion, 4);
}

TEST(ListPrices, TheOperatorsPricesWin) {
  for (const char* model : {"openai/gpt-6-luna", "ollama/x", "openai/unknown"}) {
    EXPECT_EQ(PricedServer(Concat("model: ", model, ", prices: {prompt: 7, completion: 9}"))
                  .PricesFor(900'000),
              (Prices{7, 9, 7, 7}));
  }
  Prices expected = ListPricesOf("openai", "gpt-5").at(0);
  expected.cached = 0;
  expected.cache_write = 8;
  EXPECT_EQ(PricedServer("model: openai/gpt-5, prices: {cached: 0, cache_write: 8}").PricesFor(0),
            expected);
}

TEST(ListPrices, EachSettingNamesItsPriceAndItsOrigin) {
  std::map<std::string, Setting> shown;
  for (const Setting& setting :
       NodeWithModels("answer: {model: openai/gpt-5, prices: {prompt: 3}}, "
                      "judge: {model: openai/gpt-5-mini}")
           .settings) {
    shown[setting.path] = setting;
  }
  EXPECT_EQ(shown["models.answer.prices.prompt"].origin, "/node.yaml:5");
  EXPECT_EQ(shown["models.answer.prices.cached"].origin, "default");
  for (const auto& [role, model] : {std::pair("answer", "gpt-5"), {"judge", "gpt-5-mini"}}) {
    const Setting& price = shown[Concat("models.", role, ".prices.completion")];
    EXPECT_EQ(price.value, Concat(ListPricesOf("openai", model).at(0).completion));
    EXPECT_TRUE(ContainsAny(price.origin, {ListPrices().date}));
    EXPECT_TRUE(ContainsAny(price.origin, {ListPrices().source}));
  }
}

}  // namespace
}  // namespace decentd
