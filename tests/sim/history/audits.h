// Runs the real audit against a site, and compares its report with what the oracle knows.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "node/proof/history/audit.h"
#include "tests/sim/history/site.h"

namespace decentd::sim {

struct AuditPlan {
  size_t term = 0;     // of the auditor's present roster
  NodeSet left_out{};  // at most f members
  bool slow = false;   // the site keeps running between the requests
  history::Book saved{};
  std::vector<history::Stock> stocks{};
};

history::AuditReport CheckAudit(Site& site, const AuditPlan& plan);
// All operators delete a round and rebuild their logs. Only the saved checkpoints can show it.
void CheckRewriteByAll(Site& site, size_t term, const history::Book& saved);

}  // namespace decentd::sim
