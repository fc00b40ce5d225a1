#include "tools/decentctl/view/brief_causes.h"

#include <algorithm>
#include <utility>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "re2/re2.h"

namespace decentd {
namespace {

// Without a wait, the provider's words are the only hint at the cause, which can be its credit.
const RE2& RateLimitWithWait() {
  static const RE2 words(
      R"((?:no request was sent, [^:]*: )?HTTP 429 from the model server: .*)"
      R"(; the server asks to wait (\w+), and the node pauses its requests until)");
  return words;
}

}  // namespace

std::string InBrief(std::string cause) {
  // The words of node/spending/refusal.cc.
  static const RE2 sums(
      R"(over budget: at least [^,]+ needed, [^,]+ left of (its daily budget[^;]*?\)))"
      R"((?:, [^,;]+ estimated for all calls of the question)?)");
  RE2::Replace(&cause, sums, R"(over \1)");
  RE2::Replace(&cause, RateLimitWithWait(),
               R"(its provider limits the requests, and asks to wait \1; paused until)");
  return cause;
}

std::vector<Cause> InBrief(const std::vector<Cause>& causes) {
  std::vector<Cause> brief;
  for (Cause cause : causes) {
    cause.text = InBrief(std::move(cause.text));
    const auto same = std::ranges::find_if(brief, [&](const Cause& one) {
      return one.text == cause.text && one.abstained == cause.abstained;
    });
    if (same == brief.end()) {
      brief.push_back(std::move(cause));
    } else {
      same->members.insert(same->members.end(), cause.members.begin(), cause.members.end());
      std::ranges::sort(same->members);
    }
  }
  return brief;
}

bool IsRateLimit(const Cause& cause) { return RE2::PartialMatch(cause.text, RateLimitWithWait()); }

// The error has only the time of day.
bool PauseLasts(const std::string& error) {
  static const RE2 words(R"(the node pauses its requests until ([\d:]+) UTC)");
  std::string time;
  absl::Time end;
  if (!RE2::PartialMatch(error, words, &time) || !absl::ParseTime("%H:%M:%S", time, &end, nullptr))
    return false;
  constexpr absl::Duration kDay = absl::Hours(24), kMaxPause = absl::Minutes(10);
  return (absl::Now() - end) % kDay > kDay - kMaxPause;
}

}  // namespace decentd
