#include "node/llm/backends/http/billing.h"

#include <algorithm>
#include <cmath>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/hosted_tools.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/usage.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// Each format has other places for thoughts, so the whole body counts then.
int64_t TokensInReply(const RawReply& raw, const nlohmann::json& body) {
  if (!raw.has_thoughts) return WrittenTokens(raw.text + raw.refusal, raw.calls);
  return WrittenTokens(body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace), {});
}

// Behind a gateway that has given up, the model continues. 524 is Cloudflare's status for this.
bool IsTimeoutStatus(uint64_t status) { return status == 408 || status == 504 || status == 524; }

// An error within a reply of the status 200.
bool IsTimeoutError(const nlohmann::json& error) {
  static const re2::RE2 timeout("(?i)timed?[ _-]?out|deadline");
  const auto names_timeout = [&](const char* member) {
    return re2::RE2::PartialMatch(TextAt(error, {member}), timeout);
  };
  return IsTimeoutStatus(CountAt(error, {"code"}).value_or(0)) || names_timeout("code") ||
         names_timeout("type") || names_timeout("message");
}

bool IsErrorWithoutOutput(const HttpReply& reply, const nlohmann::json& body) {
  if (FailedAfterOutput(body) || !ItemsAt(body, {"output"}).empty()) return false;
  if (!TextAt(body, {"error", "failed_generation"}).empty()) return false;
  if (reply.status >= 300) return !IsTimeoutStatus(static_cast<uint64_t>(reply.status));
  if (Trim(reply.body).starts_with('<')) return true;  // the address is no API
  const nlohmann::json* error = ReportedError(body);
  return error != nullptr && !IsTimeoutError(*error);
}

// Anthropic's cache of an hour and OpenAI's of 12 hours cost twice as much as a plain prompt.
double PriceOfLongWrite(const Prices& prices) {
  return std::max(prices.cache_write, 2 * prices.prompt);
}

bool HasOutput(const std::optional<RawReply>& raw) {
  return raw && (!raw->text.empty() || !raw->calls.empty() || raw->has_thoughts ||
                 raw->ending == Ending::kCut);
}

std::optional<double> AmountAt(const nlohmann::json& usage, JsonPath path) {
  const nlohmann::json& amount = ValueAt(usage, path);
  return amount.is_number() && amount >= 0 ? std::optional(amount.get<double>()) : std::nullopt;
}

Charges ReadCharges(const nlohmann::json& body) {
  constexpr double kTicksPerUsd = 1e10;
  const nlohmann::json& usage = ValueAt(body, {"usage"});
  Charges charges{.total = AmountAt(usage, {"cost"}), .searches = ReportedSearches(body)};
  // With the customer's own key, OpenRouter's cost is only its fee.
  if (charges.total && ValueAt(usage, {"is_byok"}) == true) {
    const auto upstream = AmountAt(usage, {"cost_details", "upstream_inference_cost"});
    charges.total = upstream ? std::optional(*charges.total + *upstream) : std::nullopt;
  }
  if (const auto of_xai = AmountAt(usage, {"cost_in_usd_ticks"}); of_xai > 0) {
    charges.total = *of_xai / kTicksPerUsd;
    charges.is_in_usd = true;
  }
  if (const auto of_perplexity = AmountAt(usage, {"cost", "total_cost"}); of_perplexity > 0) {
    charges.total = of_perplexity;
    charges.is_in_usd = true;
    charges.fees_usd = 0;
    for (const char* name : {"request_cost", "search_queries_cost", "tool_calls_cost"}) {
      *charges.fees_usd += AmountAt(usage, {"cost", name}).value_or(0);
    }
  }
  return charges;
}

}  // namespace

TokenCounts CountedTokens(const WireFormat& format, const SentRequest& sent,
                          const nlohmann::json& body) {
  TokenCounts tokens = format.count(body);
  tokens.charges = ReadCharges(body);
  if (!tokens.cache_written_long && sent.Has(Trait::kLongCache)) {
    tokens.cache_written_long = tokens.cache_written;
  }
  return tokens;
}

double FactorOfTier(const OpenAiBackend& options, const TokenCounts& tokens) {
  const auto tier = options.requirements.tiers.find(tokens.tier);
  const bool has_own_prices = options.prompt_price || options.completion_price;
  return has_own_prices || tier == options.requirements.tiers.end() ? 1 : tier->second;
}

spending::Surcharge SurchargeOf(const OpenAiBackend& options, const SentRequest& sent,
                                double tier) {
  if (!sent.Has(Trait::kLongCache)) return {tier, tier};
  const auto tokens = static_cast<uint64_t>(sent.prompt_tokens);
  const Prices prices = options.PricesFor(tokens).value_or(Prices{.prompt = 1});
  const double highest = std::max({prices.prompt, prices.cached, prices.cache_write});
  return {highest > 0 ? tier * std::max(1.0, PriceOfLongWrite(prices) / highest) : tier, tier};
}

Usage BilledUsage(const OpenAiBackend& options, const TokenCounts& tokens) {
  Usage usage{tokens.prompt, tokens.completion, std::nullopt, std::nullopt};
  const uint64_t prompt = tokens.prompt.value_or(0);
  usage.cached_tokens = std::min(tokens.cached, prompt);
  const uint64_t written = std::min(tokens.cache_written, prompt - usage.cached_tokens);
  const uint64_t written_long = std::min(tokens.cache_written_long.value_or(0), written);
  const std::optional<Prices> prices = options.PricesFor(prompt);
  const Charges& charges = tokens.charges;
  double cost = -1;
  if (prices == Prices{}) {
    cost = 0;  // also if the server counts no tokens
  } else if (prices && tokens.prompt && tokens.completion) {
    // Dollars for a million tokens are micro-dollars for one.
    const auto at = [](double price, uint64_t count) { return static_cast<double>(count) * price; };
    cost = at(prices->prompt, prompt - usage.cached_tokens - written) +
           at(prices->cached, usage.cached_tokens) +
           at(prices->cache_write, written - written_long) +
           at(PriceOfLongWrite(*prices), written_long) + at(prices->completion, *tokens.completion);
    cost *= FactorOfTier(options, tokens);
    cost += 1e6 * charges.fees_usd.value_or(at(FeeOfSearch(options), charges.searches));
  }
  // The provider's own figure replaces list prices, but not those of the operator.
  const bool own = cost >= 0 && (options.prompt_price || options.completion_price);
  if (!own && charges.total &&
      (charges.is_in_usd || options.requirements.Has(Quirk::kReportsCost))) {
    cost = *charges.total * 1e6;
  }
  if (cost >= 0 && cost < 1e15) usage.cost_micro_usd = static_cast<uint64_t>(std::llround(cost));
  return usage;
}

// The start of a stream has counts too, and some gateways report 0 tokens for each reply.
bool HasFinalUsage(const WireFormat& format, const nlohmann::json& body) {
  const std::optional<RawReply> raw = format.read(body);
  if (raw && !HasEnded(*raw) && ReportedError(body) == nullptr) return false;
  const TokenCounts tokens = format.count(body);
  const bool has_output = HasOutput(raw) || FailedAfterOutput(body);
  return tokens.prompt > 0U && tokens.completion && (tokens.completion > 0U || !has_output);
}

void SettleRequest(const OpenAiBackend& options, const WireFormat& format, const SentRequest& sent,
                   const HttpReply& reply, const nlohmann::json& body, MeteredRequest& request) {
  const TokenCounts tokens = CountedTokens(format, sent, body);
  if (HasFinalUsage(format, body)) return request.End(BilledUsage(options, tokens));
  const std::optional<RawReply> raw = format.read(body);
  if (!HasOutput(raw) && IsErrorWithoutOutput(reply, body)) return request.End(Unbilled());
  if (!raw) return request.EndBroken(0);
  if (raw->ending == Ending::kBroken) return request.EndBroken(TokensInReply(*raw, body));
  if (FailedAfterOutput(body)) return request.EndBroken(0);
  int64_t written = TokensInReply(*raw, body);
  if (const auto limit = static_cast<int64_t>(sent.token_limit); limit > 0) {
    written = raw->ending == Ending::kCut ? limit : std::min(written, limit);
  }
  // A partial report can still show hidden thoughts.
  const uint64_t counted = std::min<uint64_t>(tokens.completion.value_or(0), INT32_MAX);
  request.End({}, std::max(written, static_cast<int64_t>(counted)));
}

}  // namespace decentd::llm
