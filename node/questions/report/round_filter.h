// A request for a list of rounds, and its result (GET /v1/rounds).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/council/council.h"

namespace decentd {

struct RoundFilter {
  size_t limit = 20;
  std::optional<RoundId> after{};
  std::string search{}, id_prefix{}, run{};
  int64_t since_unix_ms = 0;
  bool fold = false;                        // one round for each FoldedRun
  std::optional<std::set<RoundId>> only{};  // the rounds that the client may read; no value: all
  bool without_local = false;

  bool NeedsIndex() const { return fold || !search.empty() || !run.empty(); }
  bool IsPlain() const {
    return !NeedsIndex() && id_prefix.empty() && since_unix_ms == 0 && !only && !without_local;
  }
};

inline constexpr char kConversationKind[] = "conversation";

// The rounds of one `batch` or `evaluate`, or of the hook, that ended on one day and match the
// filter. Or all rounds of a conversation, of which one matches.
struct FoldedRun {
  std::string id{}, kind{};  // kind: "table", "hook" or kConversationKind
  uint64_t rounds = 0;
  // Only of a conversation:
  std::string question{};  // its first one
  uint32_t turns = 0;
  uint64_t micro_usd = 0;
  bool cost_unknown = false;  // the sum lacks a call
};

struct FoundRounds {
  std::vector<RoundSummary> rounds{};
  std::map<RoundId, FoldedRun> runs{};  // by the round that stands for the run
  bool complete = true;                 // false: the index still lacks some rounds
};

using RoundFinder = std::function<absl::StatusOr<FoundRounds>(const RoundFilter&)>;

}  // namespace decentd
