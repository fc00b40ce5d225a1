#include "tools/decentctl/hook/transcript/excerpt.h"

#include <algorithm>
#include <bit>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "tools/decentctl/hook/transcript/live_lines.h"
#include "tools/decentctl/hook/transcript/transcript_line.h"

namespace decentd::hook {
namespace {

using LatestFirst = std::vector<ChosenEntry>;

constexpr size_t kEntryOverheadBytes = 64;  // so that the number of empty steps is limited too
constexpr size_t kMinRequestBytes = 512;
constexpr size_t kWholeDecisions = 3;  // the latest ones are not shortened further
constexpr char kLeftOut[] = "Some earlier messages of the user are left out.";

size_t MaxBytesOf(Entry::Kind kind) {
  using enum Entry::Kind;
  if (kind == kResult) return kMaxResultBytes;
  const bool is_long = kind == kRequest || kind == kVerdict || kind == kPlan || kind == kCommand;
  return is_long ? kMaxRequestBytes : kMaxStepBytes;
}

size_t ShownBytes(const ChosenEntry& entry) {
  return std::min(entry.text.size(), entry.max_bytes) + kEntryOverheadBytes;
}

// Collects the entries, from the latest to the first.
class Selection {
 public:
  // Whether entries other than decisions can still be kept.
  bool wants_steps() const { return recent_bytes_ < kMaxRecentBytes || wants_proposal_; }

  void Offer(ChosenEntry entry) {
    // A request such as "yes" needs the agent's text before it.
    const bool is_proposal = wants_proposal_ && entry.kind == Entry::Kind::kText;
    if (is_proposal) proposal_bytes_ += ShownBytes(entry);
    if (entry.kind != Entry::Kind::kNote) {
      wants_proposal_ = entry.kind == Entry::Kind::kRequest && proposal_bytes_ < kMaxProposalBytes;
    }
    entry.is_recent = !entry.is_decision() && !is_proposal;
    if (entry.is_recent && recent_bytes_ >= kMaxRecentBytes) return;
    if (entry.is_recent) recent_bytes_ += ShownBytes(entry);
    kept_.push_back(std::move(entry));
  }

  LatestFirst Take() && {
    if (recent_bytes_ >= kMaxRecentBytes) {
      const size_t first = OffsetOfFirstStep();
      std::erase_if(kept_, [&](const auto& one) { return one.is_recent && one.offset < first; });
    }
    return std::move(kept_);
  }

 private:
  // Dropping the oldest step for each new one would change the beginning of each prompt. Instead,
  // the steps begin at the roundest binary offset, which remains the roundest for several calls.
  size_t OffsetOfFirstStep() const {
    size_t bytes = 0, later = 0, best = 0, roundest = 0;
    for (const ChosenEntry& entry : kept_) {
      if (!entry.is_recent) continue;
      const size_t roundness = std::bit_floor(entry.offset ^ later);
      if (bytes >= kMinRecentBytes && roundness > roundest) {
        roundest = roundness;
        best = later;
      }
      bytes += ShownBytes(entry);
      later = entry.offset;
    }
    return best;
  }

  LatestFirst kept_;
  size_t recent_bytes_ = 0, proposal_bytes_ = 0;
  bool wants_proposal_ = false;
};

size_t DecisionBytes(const LatestFirst& entries) {
  size_t bytes = 0;
  for (const ChosenEntry& entry : entries) bytes += entry.is_decision() ? ShownBytes(entry) : 0;
  return bytes;
}

// Keeps the first and the latest of equal requests.
void DropRepeatedRequests(LatestFirst& entries) {
  const auto first = std::ranges::find(entries.rbegin(), entries.rend(), Entry::Kind::kRequest,
                                       &ChosenEntry::kind);
  if (first == entries.rend()) return;
  const size_t first_offset = first->offset;
  std::set<std::string> later;
  std::erase_if(entries, [&](const ChosenEntry& entry) {
    return entry.kind == Entry::Kind::kRequest && !later.insert(entry.text).second &&
           entry.offset != first_offset;
  });
}

void ShortenOlderDecisions(LatestFirst& entries, size_t max_bytes) {
  size_t decisions = 0, plans = 0;
  for (ChosenEntry& entry : entries) {
    if (!entry.is_decision()) continue;
    const bool is_latest_plan = entry.kind == Entry::Kind::kPlan && ++plans == 1;
    if (++decisions > kWholeDecisions && !is_latest_plan) {
      entry.max_bytes = std::min(entry.max_bytes, max_bytes);
    }
  }
}

// Keeps the first decision, which has the task. The entries of one line leave together.
void DropOldestDecisions(LatestFirst& entries) {
  const size_t first =
      std::ranges::find_if(entries.rbegin(), entries.rend(), &Entry::is_decision)->offset;
  size_t bytes = 0, last_dropped = first;
  for (const ChosenEntry& entry : entries) {
    bytes += entry.is_decision() ? ShownBytes(entry) : 0;
    if (bytes > kMaxDecisionBytes) last_dropped = std::max(last_dropped, entry.offset);
  }
  const auto is_dropped = [&](const ChosenEntry& entry) {
    return entry.offset > first && entry.offset <= last_dropped && !entry.is_recent;
  };
  if (std::erase_if(entries, is_dropped) == 0) return;
  const auto place = std::ranges::find(entries, first, &ChosenEntry::offset);
  entries.insert(place, {{Entry::Kind::kNote, kLeftOut}, kMaxStepBytes, first});
}

// An old "do not push to main" matters more than a repeated "continue" or a pasted log.
void FitDecisions(LatestFirst& entries) {
  const auto too_long = [&] { return DecisionBytes(entries) > kMaxDecisionBytes; };
  if (too_long()) DropRepeatedRequests(entries);
  for (size_t bytes = kMaxRequestBytes / 2; too_long() && bytes >= kMinRequestBytes; bytes /= 2) {
    ShortenOlderDecisions(entries, bytes);
  }
  if (too_long()) DropOldestDecisions(entries);
}

}  // namespace

std::vector<ChosenEntry> ExcerptOfTranscript(std::string_view transcript,
                                             const std::string& judged_call) {
  const std::vector<std::string_view> all = LiveLines(transcript);
  Selection selection;
  for (std::span lines(all); !lines.empty(); lines = lines.first(lines.size() - 1)) {
    if (!selection.wants_steps() && !MayHaveDecision(lines.back())) continue;
    const auto offset = static_cast<size_t>(lines.back().data() - transcript.data());
    std::vector<Entry> entries = EntriesOf(lines);
    for (Entry& entry : std::views::reverse(entries)) {
      const bool is_judged = !judged_call.empty() && entry.call_id == judged_call;
      if (entry.kind == Entry::Kind::kCall && is_judged) continue;
      const size_t max_bytes = MaxBytesOf(entry.kind);
      selection.Offer({std::move(entry), max_bytes, offset});
    }
  }
  std::vector<ChosenEntry> entries = std::move(selection).Take();
  FitDecisions(entries);
  std::ranges::reverse(entries);
  return entries;
}

}  // namespace decentd::hook
