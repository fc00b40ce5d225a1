// The few lines below an answer:
//
//   ── low confidence · no other model agrees · grok-4.7 · $0.05
//   !  qwen3, 14/20: A comment wrongly says never to return the connection, which …
//   ≠  qwen3, 11/20: release the client, and raise the pool to 50
//   The other 3 judges do not object. 2 more results were rejected.
//   More: decentctl explain 5272d4e1 · Revise: decentctl ask --merge-from 5272d4e1
//
// The first three columns belong to decentctl, so a member's words cannot imitate another line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tools/decentctl/base/screen.h"

namespace decentd {

// One finding of a summary, such as a judge's reason.
struct SummaryEntry {
  // A note has words of decentctl, and no mark.
  enum class Kind : uint8_t { kObjection, kOtherResult, kRemark, kNote };

  Kind kind;
  std::string words;  // untrusted, after a beginning that is not
};

// A command that the reader can run next.
struct NextStep {
  std::string title, command;
};

// The content of the lines, in their order.
struct Summary {
  std::vector<std::string> facts{};  // printable
  bool is_calm = false;              // the facts need no attention
  std::vector<SummaryEntry> entries{};
  std::string list{};  // printable rows that are never cut, and do not count
  std::vector<NextStep> steps{};
};

inline constexpr size_t kMaxSummaryRows = 8;

// Cuts the entries until the summary has kMaxSummaryRows at 80 columns, or one row for each entry.
// Objections come first, and get equal room. Each screen gets the same words.
std::string SummaryText(Summary summary, const Screen& screen);

// An entry with room for the longest reason.
std::string WholeEntry(const SummaryEntry& entry, const Screen& screen);

}  // namespace decentd
