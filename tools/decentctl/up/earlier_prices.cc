#include "tools/decentctl/up/earlier_prices.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"

namespace decentd::up {
namespace {

// The newest file is first. In containers, a faulty node must not set the prices of another one.
std::vector<fs::path> ConfigsAndCopies(const Site& site, size_t own) {
  std::vector<fs::path> files;
  for (size_t node = 0; Exists(site.Config(node)) && node < kMaxMembers; ++node) {
    if (site.containers && node != own) continue;
    const std::string config = site.Config(node);
    for (int copy = 1; Exists(Concat(config, ".", copy)); ++copy) {
      files.emplace_back(Concat(config, ".", copy));
    }
    files.emplace_back(config);
  }
  std::ranges::reverse(files);
  std::ranges::stable_sort(files, std::ranges::greater(), [](const fs::path& file) {
    std::error_code ignored;
    return fs::last_write_time(file, ignored);
  });
  return files;
}

// A map of YAML on one line. Empty if the operator has set no price.
std::string OwnPricesOf(const OpenAiBackend& server) {
  std::vector<std::string> prices;
  const auto add = [&](const char* name, const std::optional<double>& price) {
    if (!price) return;
    std::string digits = absl::StrFormat("%.12f", *price);
    digits.erase(digits.find_last_not_of('0') + 1);
    if (digits.ends_with('.')) digits.pop_back();
    prices.push_back(Concat(name, ": ", digits));
  };
  add("prompt", server.prompt_price);
  add("completion", server.completion_price);
  add("cached", server.cached_price);
  add("cache_write", server.cache_write_price);
  return prices.empty() ? "" : Concat("{", Join(prices, ", "), "}");
}

}  // namespace

Member WithEarlierPrices(Member member, const NodeConfig& wanted, const Site& site, size_t node) {
  const std::vector<const OpenAiBackend*> servers = ServersOf(wanted);
  if (servers.empty()) return member;
  const OpenAiBackend& server = *servers.front();
  for (const fs::path& file : ConfigsAndCopies(site, node)) {
    const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(file);
    if (!loaded.ok()) continue;
    const std::vector<const OpenAiBackend*> earlier = ServersOf(loaded->config);
    const auto found = std::ranges::find_if(earlier, [&](const OpenAiBackend* one) {
      return one->model == server.model && one->url == server.url;
    });
    if (found == earlier.end()) continue;
    member.prices = OwnPricesOf(**found);
    break;
  }
  return member;
}

}  // namespace decentd::up
