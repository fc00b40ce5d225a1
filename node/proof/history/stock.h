// A stock is an auditor's record of the leaves and proofs that one node had at an audit, with the
// retention that the node stated then (SPEC.md, "History"). Pure.
//
// A later audit uses it to distinguish retention from loss. For example, a node had the proofs of
// leaves 0 to 99, and stated that it keeps 1,000 rounds. If it lacks proof 7 at 200 rounds, it has
// lost this proof. Its present retention is no excuse, because its operator can change it.
//
// An audit fills a stock with AddProof, and writes it with SavedText. The next audit reads it with
// AppendStocks, and its Inventory asks HadProof.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/proof/history/note.h"

namespace decentd::history {

// The section `retention` of node.yaml. 0 means no limit.
struct StatedRetention {
  uint64_t rounds = 0, age_ms = 0, bytes = 0, leaves = 0;

  friend bool operator==(const StatedRetention&, const StatedRetention&) = default;
  std::string Encode() const;
  static std::optional<StatedRetention> Decode(std::string_view bytes);
};

// One log of one node at one audit.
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
