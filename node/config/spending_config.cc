#include "node/config/spending_config.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <variant>
#include <vector>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/nearest_word.h"
#include "node/base/text/text.h"
#include "node/config/list_prices.h"

namespace decentd {
namespace {

constexpr int64_t kMaxDailyUsd = 1'000'000'000;
constexpr int64_t kMaxDailyTokens = 1'000'000'000'000'000;

void ReadDailyLimit(MapReader& reader, spending::Limit& limit, std::string_view unset) {
  std::optional<double> usd;
  reader.OptionalDecimal("max_cost_usd_per_day", usd, 0, kMaxDailyUsd, unset);
  if (usd) limit.micro_usd = std::llround(*usd * spending::kMicroUsdPerUsd);
  reader.OptionalNumber("max_tokens_per_day", limit.tokens, 0, kMaxDailyTokens, unset);
}

std::string RenderDailyLimit(const spending::Limit& limit, std::string_view indent) {
  std::string text;
  if (limit.micro_usd) {
    Append(text, indent, "max_cost_usd_per_day: ", FormatMicroUsd(*limit.micro_usd), "\n");
  }
  if (limit.tokens) Append(text, indent, "max_tokens_per_day: ", *limit.tokens, "\n");
  return text;
}

void ReadMemberLimits(MapReader reader, std::map<std::string, spending::Limit>& members) {
  for (size_t i = 0; reader.value() != nullptr && i < reader.value()->keys.size(); ++i) {
    const std::string& name = reader.value()->keys[i].text;
    MapReader of_member = reader.Map(name, Need::kRequired);
    ReadDailyLimit(of_member, members[name], "as in per_member");
    if (of_member.value() != nullptr && of_member.value()->keys.empty()) {
      reader.ProblemAt(name, "expected max_cost_usd_per_day or max_tokens_per_day");
    }
    if (name.empty()) reader.ProblemAt(name, "expected the name of a member");
    of_member.Finish();
  }
}

// A mistyped name has no list price either.
std::string SimilarPricedModel(const OpenAiBackend& server) {
  std::vector<std::string_view> names;
  for (const ListPrice& row : ListPrices().rows) {
    if (row.provider == server.provider) names.push_back(row.model);
  }
  const std::string_view similar = NearestWord(server.model, names);
  if (similar.empty() || similar == server.model) return "";
  return Concat("; if you meant ", similar, ", correct the name");
}

bool LimitsDollars(const spending::Limits& limits) {
  const auto in_dollars = [](const auto& member) { return member.second.micro_usd.has_value(); };
  return limits.total.micro_usd || limits.per_member.micro_usd ||
         std::ranges::any_of(limits.members, in_dollars);
}

struct ModelInSection {
  const char* section;
  const ModelBackend* backend;
};

std::vector<ModelInSection> ModelsInSections(const NodeConfig& node) {
  std::vector<ModelInSection> models;
  if (node.answer_model) models.push_back({"models.answer", &*node.answer_model});
  if (node.judge_model) models.push_back({"models.judge", &node.judge_model->backend});
  return models;
}

// Without prices, an API key is the sign of a bill.
bool IsPaidServer(const OpenAiBackend& server) {
  if (const std::optional<Prices> prices = server.PricesFor(0)) return *prices != Prices{};
  return !server.api_key_env.empty() || !server.api_key_file.empty();
}

// xAI's models, also behind a gateway.
bool ThinksBeyondTokenLimit(const OpenAiBackend& server) {
  const std::string model = LowerCase(server.model);
  return (server.provider == "xai" || ContainsAny(model, {"grok"})) &&
         !ContainsAny(model, {"non-reasoning"});
}

// These fields add fees, other models, or tokens that the request's limit does not bound.
constexpr const char* kFieldsWithFees[] = {"audio",
                                           "compaction",
                                           "container",
                                           "context_management",
                                           "conversation",
                                           "fallbacks",
                                           "mcp_servers",
                                           "models",
                                           "plugins",
                                           "prediction",
                                           "previous_response_id",
                                           "tools",
                                           "web_search_options"};

std::vector<std::string> FieldsWithFees(const nlohmann::json& extra) {
  std::vector<std::string> fields;
  for (const char* name : kFieldsWithFees) {
    if (!ValueAt(extra, {name}).is_null()) fields.emplace_back(name);
  }
  return fields;
}

// The prices that the operator must set, because their defaults are too low for these settings.
std::vector<std::string> UnderstatedPrices(const OpenAiBackend& server,
                                           const nlohmann::json& extra) {
  const auto differs = [&](JsonPath path, std::initializer_list<std::string_view> usual) {
    const std::string value = TextAt(extra, path);
    return !value.empty() && std::ranges::count(usual, value) == 0;
  };
  const bool dearer_tier =
      differs({"service_tier"}, {"auto", "default", "flex", "on_demand", "standard_only"}) ||
      differs({"speed"}, {"standard"}) || differs({"inference_geo"}, {"global"});
  const bool longer_cache = differs({"cache_control", "ttl"}, {"5m"}) ||
                            differs({"prompt_cache_options", "ttl"}, {"30m"});
  // The operator's price of the prompt is also the default for the cache.
  const Prices listed = server.list_prices.empty() ? Prices{} : server.list_prices.front();
  const bool hides_surcharge = server.prompt_price && listed.cache_write > listed.prompt;
  std::vector<std::string> names;
  if (dearer_tier && !server.prompt_price) names.emplace_back("prompt");
  if (dearer_tier && !server.completion_price) names.emplace_back("completion");
  if ((longer_cache || hides_surcharge) && !server.cache_write_price)
    names.emplace_back("cache_write");
  return names;
}

}  // namespace

void ReadSpending(MapReader reader, spending::Config& config) {
  ReadDailyLimit(reader, config.limits.total, "no limit");
  MapReader per_member = reader.Map("per_member", Need::kOptional);
  ReadDailyLimit(per_member, config.limits.per_member, "an equal share");
  per_member.Finish();
  ReadMemberLimits(reader.Map("members", Need::kOptional), config.limits.members);
  reader.Path("ledger", config.ledger, Need::kOptional);
  reader.Bool("only_tests", config.only_tests, Need::kOptional);
  reader.Finish();
}

std::string RenderSpending(const spending::Config& config) {
  std::string text = RenderDailyLimit(config.limits.total, "  ");
  if (config.limits.per_member.any()) {
    Append(text, "  per_member:\n", RenderDailyLimit(config.limits.per_member, "    "));
  }
  if (!config.limits.members.empty()) text += "  members:\n";
  for (const auto& [name, limit] : config.limits.members) {
    Append(text, "    ", YamlScalar(name), ":\n", RenderDailyLimit(limit, "      "));
  }
  if (!config.ledger.empty()) Append(text, "  ledger: ", YamlScalar(config.ledger), "\n");
  if (config.only_tests) Append(text, "  only_tests: true\n");
  return text.empty() ? "" : "spending:\n" + text;
}

absl::StatusOr<std::optional<int64_t>> ParseBudget(std::string_view text) {
  if (text == "none") return std::optional<int64_t>();
  std::string_view number = text;
  if (number.starts_with('$')) number.remove_prefix(1);
  double usd = 0;
  if (ParseNumber(number, usd) && usd >= 0 && usd <= kMaxDailyUsd) {
    return std::optional<int64_t>(std::llround(usd * spending::kMicroUsdPerUsd));
  }
  return InvalidArgument("--budget: expected US dollars per day from 0 to ", kMaxDailyUsd,
                         ", such as 2.50, or 'none'; found '", OneLine(text, 40), "'");
}

std::string FormatMicroUsd(int64_t micro_usd) {
  constexpr int64_t kDollar = 1'000'000;
  std::string decimals = std::to_string(kDollar + micro_usd % kDollar).substr(1);
  while (decimals.size() > 2 && decimals.back() == '0') decimals.pop_back();
  return Concat(micro_usd / kDollar, ".", decimals);
}

absl::Status CheckSpendingPrices(const spending::Limits& limits, const NodeConfig& node) {
  if (!LimitsDollars(limits)) return absl::OkStatus();
  for (const auto& [section, backend] : ModelsInSections(node)) {
    const auto* server = std::get_if<OpenAiBackend>(backend);
    if (server != nullptr && !HasPrices(*server)) {
      return InvalidArgument("a budget in dollars needs the prices of ", server->model, "; set ",
                             section, ".prices (0 for a free model), or use ",
                             "spending.max_tokens_per_day", SimilarPricedModel(*server));
    }
    const auto* program = std::get_if<ExecBackend>(backend);
    if (program != nullptr && program->agent.empty()) {
      return InvalidArgument("a budget in dollars needs prices, and the program of ", section,
                             " has none; use spending.max_tokens_per_day");
    }
  }
  return absl::OkStatus();
}

std::vector<std::string> UncountedChargeWarnings(const NodeConfig& node) {
  if (!node.spending.limits.any()) return {};
  std::vector<std::string> warnings;
  for (const auto& [section, backend] : ModelsInSections(node)) {
    const auto* server = std::get_if<OpenAiBackend>(backend);
    if (server == nullptr || !IsPaidServer(*server)) continue;
    if (ThinksBeyondTokenLimit(*server)) {
      warnings.push_back(Concat(section, ": the token limit of ", server->model,
                                " excludes its thoughts, so they can exceed the budget; also set "
                                "a limit at the provider"));
    }
    if (!LimitsDollars(node.spending.limits)) continue;
    const auto extra = ParseJson<nlohmann::json>(server->extra_body);
    for (const std::string& field : FieldsWithFees(extra)) {
      warnings.push_back(Concat(
          section, ".extra_body.", field,
          " can add charges beyond the budget; remove it, or also set a limit at the provider"));
    }
    for (const std::string& price : UnderstatedPrices(*server, extra)) {
      warnings.push_back(
          Concat("with this model's tier or cache, the provider can charge more than the budget "
                 "counts; set ",
                 section, ".prices.", price));
    }
  }
  return warnings;
}

std::optional<std::string> UnknownMembersWarning(const spending::Limits& limits,
                                                 const Roster& roster) {
  std::vector<std::string> unknown;
  for (const auto& [name, limit] : limits.members) {
    if (std::ranges::count(roster.nodes(), name, &RosterNode::name) > 0) continue;
    unknown.push_back(OneLine(name, 64));
  }
  if (unknown.empty()) return std::nullopt;
  return Concat("spending.members names ", Join(unknown, ", "),
                ", but the roster has no such member; correct the name, or remove its limit");
}

std::optional<std::string> UnlimitedSpendingWarning(const NodeConfig& node) {
  const spending::Limits& limits = node.spending.limits;
  if (limits.total.tokens || limits.per_member.tokens) return std::nullopt;
  const bool limits_all = limits.total.any() || limits.per_member.any();
  const auto warning = [](const std::string& what, const char* setting) {
    return Concat("each other member can use ", what,
                  " at your cost, without a limit; set spending.", setting, " in node.yaml");
  };
  for (const auto& [section, backend] : ModelsInSections(node)) {
    const auto* program = std::get_if<ExecBackend>(backend);
    if (program != nullptr && !program->agent.empty()) {
      return warning("your plan of " + program->agent, "max_tokens_per_day");
    }
    const auto* server = std::get_if<OpenAiBackend>(backend);
    if (server == nullptr || limits_all || !IsPaidServer(*server)) continue;
    return warning(server->model,
                   HasPrices(*server) ? "max_cost_usd_per_day" : "max_tokens_per_day");
  }
  return std::nullopt;
}

}  // namespace decentd
