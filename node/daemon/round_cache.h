// What a node derives from each stored proof, for sums and searches over all rounds. The list of
// finished rounds alone decides which entries count. Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/ids.h"
#include "storage/store.h"

namespace decentd::round_cache {

// A node derives entries of another version again.
inline constexpr std::string_view kVersion = "2";

// The facts by which lists fold rounds, and by which a deletion finds a conversation.
struct Origin {
  std::string run{};        // "hook", "table-RUN", or empty
  Digest opening{};         // of OpeningOf; zeros for a damaged proof
  uint32_t turn = 0;        // of CountTurns
  bool follows = false;     // the query has an earlier reply, or is a second pass
  bool has_result = false;  // a conversation can continue from it
  uint64_t micro_usd = 0;   // as far as it is known
  bool cost_unknown = false;

  std::string Encode() const;  // begins with kVersion
  static Origin Decode(std::string_view bytes);
};

// One write stores all values of a round. They are empty if the store has none.
struct Entry {
  std::string position;  // a key of keys::kByTime without its prefix
  std::string tally{};
  std::string origin{};  // of Origin::Encode
  std::string words{};   // of SearchWords; ReadPage omits them

  bool indexed() const { return origin.starts_with(kVersion); }
};

int64_t TimeAt(std::string_view position);
RoundId RoundAt(std::string_view position);

struct Page {
  std::vector<Entry> rounds;
  std::vector<std::string> orphans;  // the positions of values without a round
  std::string next;                  // the first position after this page
  bool last = true;
};

inline constexpr std::string_view kEnd = "\xff";  // follows all positions

// The first rounds in [from, to).
absl::StatusOr<Page> ReadPage(const Store& store, std::string_view from, std::string_view to = kEnd,
                              bool with_tallies = true);

// Sets the values from the proof. A damaged proof has values too, so that it is read only once.
// False if the round was discarded meanwhile. Subtracts the used time from `patience`.
absl::StatusOr<bool> Derive(const Store& store, Entry& entry,
                            std::chrono::nanoseconds* patience = nullptr);

}  // namespace decentd::round_cache
