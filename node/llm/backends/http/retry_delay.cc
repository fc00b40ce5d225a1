#include "node/llm/backends/http/retry_delay.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "curl/curl.h"
#include "node/base/json/members.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using std::chrono::milliseconds;

// An HTTP date, RFC 3339, or seconds or milliseconds since 1970.
std::optional<absl::Time> ParseTime(const std::string& text) {
  constexpr double kLongestDelay = 1e9, kSmallestMilliseconds = 1e12;
  absl::Time time;
  std::string problem;
  if (absl::ParseTime(absl::RFC3339_full, text, &time, &problem)) return time;
  if (double number = 0; absl::SimpleAtod(text, &number)) {
    if (!(number >= kLongestDelay && number < 1e15)) return std::nullopt;  // a delay
    const auto whole = static_cast<int64_t>(number);
    return number < kSmallestMilliseconds ? absl::FromUnixSeconds(whole)
                                          : absl::FromUnixMillis(whole);
  }
  const bool starts_with_day = !text.empty() && (text[0] < '0' || text[0] > '9');
  const time_t date = starts_with_day ? curl_getdate(text.c_str(), nullptr) : -1;
  if (date < 0) return std::nullopt;
  return absl::FromTimeT(date);
}

// Times are compared with the server's own clock.
std::optional<milliseconds> ReadDelay(const HttpReply& reply, const std::string& header) {
  const std::string value = reply.Header(header);
  const std::optional<absl::Time> time = ParseTime(value);
  if (!time.has_value()) return ParseDelay(value);
  const time_t date = curl_getdate(reply.Header("date").c_str(), nullptr);
  const absl::Duration left = *time - (date < 0 ? absl::Now() : absl::FromTimeT(date));
  return milliseconds(std::max<int64_t>(0, absl::ToInt64Milliseconds(left)));
}

// Google's errors carry it as {"retryDelay": "34s"} in a list of details.
std::optional<milliseconds> DelayInDetails(const nlohmann::json& error) {
  const nlohmann::json* details = MemberAt(error, {"details"});
  if (details == nullptr || !details->is_array()) return std::nullopt;
  for (const nlohmann::json& detail : *details) {
    const nlohmann::json* delay = MemberAt(detail, {"retryDelay"});
    if (delay != nullptr && delay->is_string()) return ParseDelay(delay->get<std::string>());
  }
  return std::nullopt;
}

// An unknown unit names no wait. As seconds, it would prolong the retries until the deadline.
std::optional<double> MillisecondsOfUnit(const std::string& unit) {
  constexpr double kMinute = 60'000, kHour = 60 * kMinute, kDay = 24 * kHour;
  static const std::pair<re2::RE2, double> units[] = {
      {"ms|msecs?|milliseconds?", 1}, {"s|secs?|seconds?", 1'000}, {"m|mins?|minutes?", kMinute},
      {"h|hrs?|hours?", kHour},       {"d|days?", kDay},           {"weeks?", 7 * kDay},
      {"months?", 30 * kDay}};
  for (const auto& [names, length] : units) {
    if (re2::RE2::FullMatch(unit, names)) return length;
  }
  return std::nullopt;
}

// "Please try again in 7.66s."
std::optional<milliseconds> DelayInWords(std::string_view words) {
  for (const std::string_view phrase : {"try again in ", "retry in ", "retry after "}) {
    const size_t at = words.find(phrase);
    if (at != std::string_view::npos) return ParseDelay(words.substr(at + phrase.size()));
  }
  return std::nullopt;
}

}  // namespace

std::optional<milliseconds> ParseDelay(std::string_view text) {
  static const re2::RE2 part(R"((\d+(?:\.\d*)?|\.\d+) ?([a-z]*)(?:,? and |,? )?)");
  re2::StringPiece left(text.data(), text.size());
  std::optional<double> total;
  double value = 0;
  for (std::string unit; re2::RE2::Consume(&left, part, &value, &unit);) {
    // A bare number counts only at the end, because it also begins a date or a time of day.
    if (unit.empty() && !total && (left.empty() || left == ".")) unit = "s";
    const std::optional<double> length = MillisecondsOfUnit(unit);
    if (!length) break;
    total = total.value_or(0) + value * *length;
  }
  if (!total || *total >= 1e12) return std::nullopt;
  return milliseconds(static_cast<int64_t>(*total + 0.999));
}

std::optional<milliseconds> RetryDelay(const HttpReply& reply, const nlohmann::json& error,
                                       std::string_view words) {
  // Zero names no wait. A named wait prolongs the retries, and replaces their growing delay.
  for (const auto& delay : {ParseDelay(reply.Header("retry-after-ms") + "ms"),
                           ReadDelay(reply, "retry-after"), DelayInDetails(error),
                           DelayInWords(words)}) {
    if (delay > milliseconds(0)) return delay;
  }
  std::optional<milliseconds> longest;
  for (const auto& [remaining, reset] :
       {std::pair("x-ratelimit-remaining", "x-ratelimit-reset"),
        std::pair("x-ratelimit-remaining-requests", "x-ratelimit-reset-requests"),
        std::pair("x-ratelimit-remaining-tokens", "x-ratelimit-reset-tokens"),
        std::pair("anthropic-ratelimit-requests-remaining", "anthropic-ratelimit-requests-reset"),
        std::pair("anthropic-ratelimit-tokens-remaining", "anthropic-ratelimit-tokens-reset")}) {
    if (reply.Header(remaining) != "0") continue;
    const auto delay = ReadDelay(reply, reset);
    if (delay > longest.value_or(milliseconds(0))) longest = delay;
  }
  return longest;
}

}  // namespace decentd::llm
