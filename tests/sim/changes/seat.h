// One machine's real replica for one roster, with its links and its twin.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/membership/notice_board.h"
#include "tests/sim/changes/site.h"
#include "tests/sim/local_rounds.h"
#include "tests/sim/node.h"

namespace decentd::sim::changes {

class SimSeat final : private Node::Outside {
 public:
  SimSeat(Site& site, int machine, const Roster& roster);

  // `notices`: receives those of the links. Null for a faulty machine.
  void Start(NoticeBoard* notices, std::optional<NodeSet> removed);
  void Crash();
  void End();  // abandons the council's open rounds
  bool up() const { return node_.up(); }

  // Returns the new question's round. `submits` is false if the machine refuses the question.
  RoundId Ask(bool submits);
  void AskLocally();
  // Resumes the local rounds after a restart of the machine, also if the roster is retired.
  void RestartTwin();
  size_t UnfinishedLocalRounds();

  void SendNotice(NodeIndex peer, const std::string& bytes);
  void OnFrame(NodeIndex from, const peer::v1::Frame& frame);
  void OnLink(NodeIndex peer, bool up);

  NodeStatus Status() const;  // REQUIRES: it is up
  const Roster& roster() const { return arena_.cluster.roster(); }
  Arena& arena() { return arena_; }
  Node& node() { return node_; }

 private:
  void OnSend(Node& node, std::optional<NodeIndex> to, const action::FramePtr& frame) override;
  void OnPublish(Node& node, const action::Publish& published) override;
  void OnSubmitted(Node& node, const action::Submitted& submitted) override;
  void OnFaultCounted(Node& node, NodeIndex peer, FaultKind kind) override;
  void Advance(const RoundId& round, Asked::State state);

  Site& site_;
  const int machine_;
  Arena& arena_;
  const NodeIndex self_;
  SeededModels models_;
  Node node_;
  NoticeBoard* notices_ = nullptr;
  std::vector<RoundId> tickets_;
  std::unique_ptr<SimTwin> twin_;  // null before the first local question
  std::vector<Envelope> local_questions_;
};

}  // namespace decentd::sim::changes
