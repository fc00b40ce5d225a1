// The prices of models whose operator has set none (MODELS.md).
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/llm/model_options.h"

namespace decentd {

struct ListPrice {
  std::string_view provider, model;
  Prices prices;
  // The provider answers this retired name with another model. Other sellers can keep the old one.
  bool redirected = false;
};

struct PriceTable {
  std::string_view date, source;
  std::span<const ListPrice> rows;  // those of one model in the order of OpenAiBackend::list_prices
};

const PriceTable& ListPrices();

// Empty for an unknown model. A dated snapshot and NAME-latest cost as much as NAME, unless they
// have own rows. Other sellers' names count only if these sellers charge the provider's prices.
// `direct`: requests go to the provider's own address.
std::vector<Prices> ListPricesOf(std::string_view provider, std::string_view model,
                                 bool direct = false);

struct DefaultPrices {
  std::vector<Prices> prices{};  // empty: unknown
  std::string origin{};          // for people
};

// Depends on the server's url, format, provider and model.
DefaultPrices DefaultPricesOf(const OpenAiBackend& server);

// Whether the node can report what the model's calls cost.
bool HasPrices(const OpenAiBackend& server);

}  // namespace decentd
