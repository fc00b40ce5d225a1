#include "node/config/list_prices.h"

#include <fnmatch.h>

#include <algorithm>
#include <utility>

#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/providers.h"

namespace decentd {
namespace {

constexpr uint16_t kOllamaPort = 11434;

std::string WithoutSnapshot(const std::string& model) {
  const std::pair<const char*, size_t> endings[] = {{"*-latest", 7},
                                                    {"*-20[0-9][0-9]-[01][0-9]-[0-3][0-9]", 11},
                                                    {"*-20[0-9][0-9][01][0-9][0-3][0-9]", 9}};
  for (const auto& [pattern, size] : endings) {
    if (fnmatch(pattern, model.c_str(), 0) == 0) return model.substr(0, model.size() - size);
  }
  return model;
}

bool RemovePrefix(std::string& name, std::string_view prefix) {
  const bool found = name.starts_with(prefix);
  if (found) name.erase(0, prefix.size());
  return found;
}

void RemoveSuffix(std::string& name, std::string_view suffix) {
  if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
}

// Translates the names of gateways, Vertex AI and Bedrock. Bedrock's regional names, such as
// us.anthropic.NAME, cost more and stay unknown.
std::string NameAtProvider(std::string_view provider, std::string name) {
  RemovePrefix(name, Concat(provider, "/"));
  RemovePrefix(name, "models/");
  if (provider == "anthropic" || provider == "gemini") RemovePrefix(name, "vertex_ai/");
  if (provider == "gemini") RemovePrefix(name, "google/");
  if (provider != "anthropic") return name;
  if (RemovePrefix(name, "global.anthropic.") || RemovePrefix(name, "bedrock/global.anthropic.")) {
    RemoveSuffix(name, "-v1:0");
    RemoveSuffix(name, "-v1");
  }
  RemoveSuffix(name, "@default");
  if (const size_t at = name.rfind("@20"); at != name.npos) name[at] = '-';
  return name;
}

// OpenRouter charges the prices of these vendors. Other models have several sellers there. The
// variants :nitro and :floor can use other rates, and :online adds fees.
std::vector<Prices> OpenRouterPrices(std::string model) {
  if (model.ends_with(":free")) return {Prices{}};
  RemoveSuffix(model, ":exacto");
  if (model.starts_with("anthropic/")) std::ranges::replace(model, '.', '-');
  const std::pair<std::string_view, std::string_view> vendors[] = {
      {"openai/", "openai"}, {"anthropic/", "anthropic"}, {"google/", "gemini"}, {"x-ai/", "xai"}};
  for (const auto& [prefix, provider] : vendors) {
    if (RemovePrefix(model, prefix)) return ListPricesOf(provider, model);
  }
  return {};
}

HostPort AddressOfServer(const std::string& url) {
  const std::string authority = LowerCase(AuthorityOf(url));
  return ParseHostPort(authority).value_or(HostPort{authority});
}

// A loopback address is no evidence, because gateways to paid models listen there too.
bool RunsLocally(const OpenAiBackend& server) {
  const HostPort address = AddressOfServer(server.url);
  const std::string model = LowerCase(server.model);
  // Services that charge use TLS. Ollama forwards its cloud models to such a service.
  if (server.url.starts_with("https://") && !IsLoopback(address.host)) return false;
  if (address.host == "ollama.com" || model.ends_with(":cloud") || model.ends_with("-cloud")) {
    return false;
  }
  const Provider* provider = ProviderNamed(server.provider);
  // `decentctl up` serves the models of deploy/models/install_small_model.sh under these names.
  const bool bundled = model.starts_with("smollm2") || model.starts_with("smollm3");
  return (provider != nullptr && provider->key_env.empty()) || server.format == "ollama" ||
         address.port == kOllamaPort || bundled;
}

}  // namespace

std::vector<Prices> ListPricesOf(std::string_view provider, std::string_view model, bool direct) {
  if (provider == "openrouter") return OpenRouterPrices(LowerCase(model));
  const std::string name = NameAtProvider(provider, LowerCase(model));
  std::vector<Prices> prices;
  for (const std::string& wanted : {name, WithoutSnapshot(name)}) {
    for (const ListPrice& row : ListPrices().rows) {
      if (row.provider != provider || row.model != wanted) continue;
      if (row.redirected && !direct) return {};
      prices.push_back(row.prices);
    }
    if (!prices.empty()) break;
  }
  return prices;
}

DefaultPrices DefaultPricesOf(const OpenAiBackend& server) {
  if (RunsLocally(server)) return {{Prices{}}, "local model"};
  // The owner of the address sends the bill. A proxy is assumed to pass on its provider's prices.
  const Provider* owner = ProviderAt(server.url);
  const std::string& seller = owner != nullptr ? owner->name : server.provider;
  std::vector<Prices> prices = ListPricesOf(seller, server.model, /*direct=*/owner != nullptr);
  if (prices.empty()) return {};
  return {std::move(prices),
          Concat("list price of ", seller, " on ", ListPrices().date, ", from ",
                 ListPrices().source, owner != nullptr ? "" : "; this url can have other prices")};
}

bool HasPrices(const OpenAiBackend& server) {
  return server.PricesFor(0).has_value() || server.requirements.Has(Quirk::kReportsCost);
}

}  // namespace decentd
