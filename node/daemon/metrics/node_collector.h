// Metrics that are read from the node at each scrape: its status and its peers.
#pragma once

#include <functional>
#include <mutex>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/spending/spending.h"
#include "prometheus/collectable.h"

namespace decentd {

// Thread-safe.
class NodeCollector final : public prometheus::Collectable {
 public:
  void Watch(std::function<NodeStatus()> status, PeerInfoProvider peers);
  void Watch(const spending::Spending& spending);
  void WatchProposals(std::function<size_t()> waiting);
  std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  mutable std::mutex mutex_;
  std::function<NodeStatus()> status_;
  PeerInfoProvider peers_;
  std::function<size_t()> waiting_proposals_;
  const spending::Spending* spending_ = nullptr;
};

}  // namespace decentd
