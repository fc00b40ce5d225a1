// The metrics of a node for Prometheus, with its naming conventions and base units. Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/llm/models.h"
#include "node/proof/disposition.h"
#include "storage/store.h"

namespace decentd {
namespace spending {
class Spending;
}

// openai, exec, scripted or none.
struct BackendNames {
  std::string answer = "none", judge = "none";
};

using ModelAbstained = std::function<void(const std::string& model, const Abstain& why)>;

class Metrics {
 public:
  Metrics();
  ~Metrics();

  // Wrappers that measure each call. `inner` must outlive them; this object need not.
  // `abstained`: called for each call without a result, on any thread.
  std::unique_ptr<Models> Timed(Models& inner, const BackendNames& backends,
                                ModelAbstained abstained);
  std::unique_ptr<Store> Timed(Store& inner);

  // `node`: the name of the event's node, or empty.
  void OnEvent(const RoundId& round, const RoundEvent& event, const std::string& node);
  void OnDisposition(Disposition disposition);

  // `route`: the pattern of the route; empty if there is none.
  void OnHttpReply(const std::string& route, int status);

  // Both are called by Text. They must not block, and must outlive the last call of Text.
  void Watch(std::function<NodeStatus()> status, PeerInfoProvider peers);
  void Watch(const spending::Spending& spending);
  void WatchProposals(std::function<size_t()> waiting);

  // All metrics in Prometheus' text format.
  std::string Text() const;

 private:
  struct Impl;
  const std::shared_ptr<Impl> impl_;
};

}  // namespace decentd
