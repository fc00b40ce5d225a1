#include "node/runtime/database/texts.h"

#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/proof/causes.h"

namespace decentd {
namespace {

std::vector<Cause> KnownCauses(const Round& round, Phase phase) {
  const SetAgreement& set = round.set(phase);
  NodeSet authors = set.panel();
  if (set.ended()) {
    authors = {};
    for (const auto& [author, digest] : set.agreed()) authors.Add(author);
  }
  std::vector<std::pair<NodeIndex, Propose>> slots;
  authors.ForEach([&](NodeIndex author) {
    const Verified<Propose>* propose = set.broadcast(author)->payload();
    if (propose != nullptr) slots.emplace_back(author, **propose);
  });
  return CausesOf(round.roster(), phase, slots);
}

}  // namespace

std::string TimeText(int64_t unix_ms) {
  return absl::FormatTime(absl::RFC3339_sec, absl::FromUnixMillis(unix_ms), absl::UTCTimeZone());
}

std::string ShortName(const RoundId& round) { return "round " + round.Hex().substr(0, 12); }

std::string QuestionForLists(const Query& query) {
  constexpr size_t kMaxBytes = 240;
  if (query.messages.empty()) return "";
  const ChatMessage& last = AskedMessages(query).back();
  const std::string& text = last.content;
  if (text.empty() && !last.images.empty()) return "(picture)";
  if (text.size() <= kMaxBytes) return text;
  return Concat(Utf8Prefix(text, kMaxBytes), "…");
}

std::string CausesOfFailure(const Round& round) {
  if (!round.outcome() || round.outcome()->outcome == Outcome::kDecided) return "";
  if (round.outcome()->outcome == Outcome::kCancelled) return "";
  const Phase phase = FailedPhase(round.outcome()->outcome);
  return DescribeCauses(KnownCauses(round, phase), round.roster(), phase);
}

std::string WhyUndecided(const Round& round) {
  const Phase phase = round.set(Phase::kAnswer).ended() ? Phase::kSheet : Phase::kAnswer;
  std::vector<Cause> causes = KnownCauses(round, phase);
  // WaitingFor names the other causes.
  std::erase_if(causes, [](const Cause& cause) { return !cause.abstained; });
  const std::string abstained = DescribeCauses(causes, round.roster(), phase);
  return round.WaitingFor() + (abstained.empty() ? "" : "; " + abstained);
}

}  // namespace decentd
