#include "tools/bench/faulty.h"

#include <map>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace decentd::bench {
namespace {

constexpr double kMaxFactor = 1000;
// The rest of the timeout covers links and differences between calls.
constexpr double kLateShare = 0.8;

}  // namespace

absl::StatusOr<Faulty> ParseFaulty(const std::string& text) {
  static const std::map<std::string, Faulty::Kind> kinds = {{"silent", Faulty::Kind::kSilent},
                                                            {"late", Faulty::Kind::kLate},
                                                            {"flapping", Faulty::Kind::kFlapping}};
  if (const auto kind = kinds.find(text); kind != kinds.end()) return Faulty{kind->second, 1, text};
  absl::string_view factor = text;
  Faulty slow{Faulty::Kind::kSlow, 0, text};
  if (absl::ConsumePrefix(&factor, "slow:") && absl::SimpleAtod(factor, &slow.factor) &&
      slow.factor >= 1 && slow.factor <= kMaxFactor) {
    return slow;
  }
  return absl::InvalidArgumentError(absl::StrCat("invalid behaviour '", text,
                                                 "'; expected silent, slow:9, late or flapping, "
                                                 "with a factor from 1 to ",
                                                 kMaxFactor));
}

bool IsSilent(const Faulty& faulty, int question) {
  return faulty.kind == Faulty::Kind::kSilent ||
         (faulty.kind == Faulty::Kind::kFlapping && question % 2 == 1);
}

bool AllAgree(const Faulty& faulty) { return faulty.kind == Faulty::Kind::kLate; }

int64_t HoldMs(const Faulty& faulty, const UsualTimes& usual) {
  if (faulty.kind != Faulty::Kind::kLate) return 0;
  return static_cast<int64_t>(kLateShare * static_cast<double>(usual.timeout_ms));
}

std::optional<int64_t> CallMs(const Faulty& faulty, int question, const UsualTimes& usual) {
  if (IsSilent(faulty, question)) return std::nullopt;
  return static_cast<int64_t>(faulty.factor * static_cast<double>(usual.call_ms)) +
         HoldMs(faulty, usual);
}

}  // namespace decentd::bench
