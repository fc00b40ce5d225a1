#include "node/config/family_prices.h"

#include "node/config/list_prices.h"
#include "node/proof/bill.h"

namespace decentd {

std::optional<spending::Rates> ListRatesOfFamily(std::string_view family) {
  const size_t slash = family.find('/');
  if (slash == family.npos) return std::nullopt;
  OpenAiBackend server;
  server.provider = family.substr(0, slash);
  server.model = family.substr(slash + 1);
  if (IsPlanModel(family) || server.provider == "local") return spending::Rates();
  server.list_prices = DefaultPricesOf(server).prices;
  const std::optional<Prices> prices = server.PricesFor(0);
  if (!prices) return std::nullopt;
  return spending::Rates{prices->prompt, prices->completion};
}

}  // namespace decentd
