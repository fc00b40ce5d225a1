#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "node/spending/ledger.h"
#include "node/spending/reply_history.h"

namespace decentd::spending {

// The lengths of a node's recent answers, as notes in its ledger. Without them, the first long
// thought after each restart would be cut and paid again. No bound depends on them.
struct StoredReplies {
  Ledger& ledger;
  const std::string& node;

  void Add(const Page& page, const Account& payer, bool is_label, int64_t reply_tokens) const;
  std::map<Account, ReplyHistory> Read(const Page& today) const;  // of the last week
};

}  // namespace decentd::spending
