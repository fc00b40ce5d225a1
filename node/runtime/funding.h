// The state of one open round at the gate before the node's model calls (replica_models.cc).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "node/core/ids.h"

namespace decentd {
namespace spending {
class RoundBudget;
class Spending;
}  // namespace spending

struct Funding {
  std::vector<NodeIndex> sponsors;  // verified, in the order in which they are charged
  std::optional<NodeIndex> payer;   // the chosen one; it is in the journal
  bool granted = false;             // calls may start; false again after a restart
  std::shared_ptr<spending::RoundBudget> reservation;
  std::optional<int64_t> resume_at_ms;   // set while a needed call has not started
  std::optional<int64_t> wait_until_ms;  // for further Sponsors; a round waits only once

  bool HasWaited(int64_t now_ms) const { return wait_until_ms && *wait_until_ms <= now_ms; }
  // The round's sponsor in reports.
  std::optional<NodeIndex> named() const {
    if (payer || sponsors.empty()) return payer;
    return sponsors.front();
  }
};

}  // namespace decentd
