#include "node/api/ask/cost_warnings.h"

#include <vector>

#include "node/base/text/text.h"
#include "node/questions/asking/unpriced.h"

namespace decentd {
namespace {

std::vector<const char*> LimitsInMoney(const ApiAccess& access, const PublicKey& client,
                                       const CostLimits& limits) {
  std::vector<const char*> names;
  if (limits.max_cost_usd) names.push_back("max_cost_usd");
  if (access.limits->LimitsOf(client).max_cost_usd_per_day != 0) {
    names.push_back("max_cost_usd_per_day");
  }
  return names;
}

}  // namespace

Json CostWarnings(const ApiAccess& access, const PublicKey& client, const CostLimits& limits,
                  const std::set<std::string>& unpriced) {
  Json warnings = Json::array();
  for (const char* limit : LimitsInMoney(access, client, limits)) {
    Json& warning = warnings.emplace_back();
    warning["code"] = "cost_limit_without_prices";
    warning["param"] = limit;
    warning["agents"] = std::vector<std::string>(unpriced.begin(), unpriced.end());
    warning["message"] = UnpricedWarning(limit, unpriced);
  }
  return warnings;
}

Json ExpectedCostWarnings(const ApiAccess& access, const PublicKey& client,
                          const CostLimits& limits) {
  if (LimitsInMoney(access, client, limits).empty()) return Json::array();
  const std::optional<std::set<std::string>> unpriced = access.costs->Unpriced(access.roster());
  if (unpriced && unpriced->empty()) return Json::array();
  return CostWarnings(access, client, limits, unpriced.value_or(std::set<std::string>()));
}

std::string WarningHeader(const Json& warnings) {
  std::string value;
  for (const Json& warning : warnings) {
    Append(value, value.empty() ? "" : ", ", warning.value("code", ""),
           "; param=", warning.value("param", ""));
  }
  return value;
}

}  // namespace decentd
