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
  // Their prompts as the forecast of a row without a node. A node that runs no call has no queue,
  // so a call that was dropped counts only while that node is busy.
  Row AsForecast(const Rows& rows, int64_t now_unix_ms) const;
};

}  // namespace decentd::spending
