#include "tools/decentctl/operate/node/access_effects.h"

#include <cmath>
#include <variant>

#include "node/base/text/text.h"
#include "node/config/key_file.h"
#include "node/config/list_prices.h"
#include "node/config/spending_config.h"
#include "node/questions/asking/audience.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

const char* RightsOfScope(KeyScope scope) {
  switch (scope) {
    case KeyScope::kAsk:
      return "ask, and read its own rounds";
    case KeyScope::kRead:
      return "read all rounds except local ones";
    case KeyScope::kMetrics:
      return "read the metrics";
    case KeyScope::kAll:
      break;
  }
  return "ask, and read all rounds";
}

// The unit is a whole word, because "3m" can be mistaken for months.
std::string TimeLeftInWords(absl::Duration left) {
  const auto in = [&](absl::Duration unit, const char* name) {
    return FormatCount(std::llround(absl::FDivDuration(left, unit)), name);
  };
  if (left >= absl::Hours(47)) return in(absl::Hours(24), "day");
  if (left >= absl::Minutes(119)) return in(absl::Hours(1), "hour");
  return left >= absl::Seconds(59) ? in(absl::Minutes(1), "minute")
                                   : in(absl::Seconds(1), "second");
}

std::string EndOfKeyInWords(const ClientLimits& key, absl::Time now) {
  if (!key.expires_unix_ms) return "It does not expire.";
  const absl::Duration left = absl::FromUnixMillis(*key.expires_unix_ms) - now;
  const std::string time = FormatExpiry(*key.expires_unix_ms);
  if (left <= absl::ZeroDuration()) return Concat("It expired at ", time, ".");
  return Concat("It expires in ", TimeLeftInWords(left), ", at ", time, ".");
}

std::string DailyLimitsOfKeyInWords(const ClientLimits& key) {
  std::vector<std::string> limits;
  if (key.max_cost_usd_per_day > 0) {
    const int64_t micro_usd = std::llround(key.max_cost_usd_per_day * spending::kMicroUsdPerUsd);
    limits.push_back(Concat("$", FormatMicroUsd(micro_usd), " for the models that have prices"));
  }
  if (key.max_tokens_per_day > 0) limits.push_back(Concat(key.max_tokens_per_day, " tokens"));
  if (limits.empty()) return "It has no daily limit.";
  return Concat("Its daily limit is ", Join(limits, ", and "), ".");
}

}  // namespace

std::string DescribeAccessKey(const ClientLimits& key, absl::Time now) {
  const bool asks = key.scope == KeyScope::kAsk || key.scope == KeyScope::kAll;
  std::string text =
      Concat("The key can ", RightsOfScope(key.scope), ". ", EndOfKeyInWords(key, now), "\n");
  if (!asks) return text;
  if (key.members) {
    Append(text, "Its questions reach only ", PrintableLine(ListOfModels(*key.members)), ".\n");
  }
  return Concat(text, DailyLimitsOfKeyInWords(key), "\n");
}

std::vector<std::string> ModelsWithoutPrices(const NodeConfig& node) {
  std::vector<std::string> names;
  const auto check = [&](const ModelBackend& model) {
    const auto* server = std::get_if<OpenAiBackend>(&model);
    if (server != nullptr && !HasPrices(*server)) names.push_back(server->model);
    const auto* program = std::get_if<ExecBackend>(&model);
    if (program == nullptr) return;
    names.push_back(program->agent.empty() ? "the program of " + node.name
                                           : "the plan of " + program->agent);
  };
  if (node.answer_model) check(*node.answer_model);
  if (node.judge_model) check(node.judge_model->backend);
  return names;
}

}  // namespace decentd
