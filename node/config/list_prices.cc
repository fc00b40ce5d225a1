#include "node/config/list_prices.h"

#include <fnmatch.h>

#include <algorithm>
#include <utility>

#include "node/config/providers.h"
#include "node/text/host_port.h"
#include "node/text/text.h"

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

// OpenRouter charges the prices of these vendors. Other models have several sellers there.
std::vector<Prices> OpenRouterPrices(std::string model) {
  if (model.ends_with(":free")) return {Prices{}};
  if (model.starts_with("anthropic/")) std::ranges::replace(model, '.', '-');
  const std::pair<std::string_view, std::string_view> vendors[] = {
      {"openai/", "openai"}, {"anthropic/", "anthropic"}, {"google/", "gemini"}, {"x-ai/", "xai"}};
  for (const auto& [prefix, provider] : vendors) {
    if (model.starts_with(prefix)) return ListPricesOf(provider, model.substr(prefix.size()));
  }
  return {};
}

HostPort AddressOfServer(const std::string& url) {
  const size_t start = std::min(url.find("//"), url.size());
  const std::string rest = LowerCase(url.substr(std::min(start + 2, url.size())));
  const std::string authority = rest.substr(0, rest.find_first_of("/?#"));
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

std::vector<Prices> ListPricesOf(std::string_view provider, std::string_view model) {
  std::string name = LowerCase(model);
  if (provider == "openrouter") return OpenRouterPrices(std::move(name));
  // Gateways add the provider's name, and Gemini's list of models adds "models/".
  for (const std::string& prefix : {Concat(provider, "/"), std::string("models/")}) {
    if (name.starts_with(prefix)) name.erase(0, prefix.size());
  }
  std::vector<Prices> prices;
  for (const std::string& wanted : {name, WithoutSnapshot(name)}) {
    for (const ListPrice& row : ListPrices().rows) {
      if (row.provider == provider && row.model == wanted) prices.push_back(row.prices);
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
  std::vector<Prices> prices = ListPricesOf(seller, server.model);
  if (prices.empty()) return {};
  return {std::move(prices),
          Concat("list price of ", seller, " on ", ListPrices().date, ", from ",
                 ListPrices().source, owner != nullptr ? "" : "; this url can have other prices")};
}

bool HasPrices(const OpenAiBackend& server) {
  return server.PricesFor(0).has_value() || server.requirements.Has(Quirk::kReportsCost);
}

}  // namespace decentd
