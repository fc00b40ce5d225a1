// A twin that runs local rounds, and a liar that offers them to the council (SPEC.md, section 3).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/adversaries.h"
#include "tests/sim/checkers.h"
#include "tests/sim/models.h"
#include "tests/sim/node.h"

namespace decentd::sim {

class SimTwin final : private Node::Outside {
 public:
  // REQUIRES: the member is a worker, and the roster has the newest version.
  SimTwin(const Plan& plan, NodeIndex member, Scheduler& scheduler, Random random)
      : SimTwin(Cluster(plan, member), plan, scheduler, random) {}
  // `twin`: has the roster of a twin. Only the plan's models and disks count.
  SimTwin(Cluster twin, const Plan& plan, Scheduler& scheduler, Random random);

  // Submits a new question, and returns its signed query. `judged`: the member scores its answer.
  Envelope Ask(bool judged);
  void Submit(const Envelope& query);
  void CrashAndStart();
  Node& node() { return node_; }
  const Cluster& cluster() const { return cluster_; }

  std::function<void(const action::FramePtr&)> on_frame = [](const action::FramePtr&) {};

 private:
  void OnSend(Node&, std::optional<NodeIndex>, const action::FramePtr& frame) override {
    on_frame(frame);
  }

  const Cluster cluster_;
  SeededModels models_;
  Node node_;
  uint64_t questions_ = 0;
};

inline constexpr char kLocalStrategy[] = "offers local rounds";
std::unique_ptr<Adversary> MakeLocalOfferer(AdversaryHandle handle);
void AddLocalCheckers(const World& world, std::vector<Violation>* violations, Checkers* out);

}  // namespace decentd::sim
