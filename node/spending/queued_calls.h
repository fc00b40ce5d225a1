// With a shared ledger, a fast node admits a table's rows long before a slow node calls its model
// for them. If these calls counted only from their start, the fast node would spend their money on
// further rows, and none of these rows could end. No bound depends on this file.
#pragma once

#include <string>

#include "node/spending/ledger.h"

namespace decentd::spending {

// The admitted calls that have not begun, as notes. Use it within an update of the page.
struct QueuedCalls {
  Ledger& ledger;
  const Page& page;

  void Add(const std::string& round, const std::string& node, const Amount& prompt) const;
  void Remove(const std::string& round, const std::string& node) const;
  // A node that runs no call has no queue, so a dropped call counts only while its node is busy.
  Amount SumOfPrompts(const Rows& rows, int64_t now_unix_ms) const;
};

}  // namespace decentd::spending
