// What a node had at an audit, and by which retention it may delete it (SPEC.md, "History"). An
// operator can change the retention at any time, so only a saved one explains a loss. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/history/note.h"

namespace decentd::history {

// The section `retention` of node.yaml. 0 means no limit.
struct StatedRetention {
  uint64_t rounds = 0, age_ms = 0, bytes = 0, leaves = 0;

  friend bool operator==(const StatedRetention&, const StatedRetention&) = default;
  std::string Encode() const;
  static std::optional<StatedRetention> Decode(std::string_view bytes);
};

struct Stock {
  Origin origin{};
  uint64_t size = 0, skipped = 0;  // as in AuditedLog
  StatedRetention retention{};
  std::map<uint64_t, uint64_t> proved{};  // ranges [first, end) of the leaves that had a proof

  bool HadProof(uint64_t leaf) const;
  void AddProof(uint64_t leaf);  // in ascending order
};

// The file of `audit --save`. A stock has the form of an unknown signature, which other readers of
// signed notes ignore.
std::string SavedText(const Book& book, std::vector<Stock> stocks);
// Returns false if a stock is damaged.
bool AppendStocks(std::string_view saved_text, std::vector<Stock>& stocks);

}  // namespace decentd::history
