// Agreement on one bit for one slot: is the slot's payload in the round's set? The algorithm is
// DBFT's binary Byzantine consensus (Crain, Gramoli, Larrea, Raynal 2018). The slot's certificate
// justifies the value 1, and hints are used from the fourth round on (SPEC.md, section 5). No
// I/O; not thread-safe.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "node/core/effect.h"
#include "node/core/ids.h"
#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

class BinaryAgreement {
 public:
  // The roster must outlive this object.
  BinaryAgreement(const Roster& roster, NodeIndex self, Slot slot);

  // Sets this node's input. Only the first call has an effect.
  void Propose(bool value, Effects& out);
  // The node has the slot's certificate, so 1 can be decided.
  void OnCertificate(Effects& out);

  // Votes of all nodes, this one included. Repeated and contradicting votes are ignored.
  void OnEst(NodeIndex from, uint32_t round, bool value, Effects& out);
  void OnAux(NodeIndex from, uint32_t round, ValueMask values, Effects& out);
  void OnHint(NodeIndex from, uint32_t round, bool value, Effects& out);
  void OnDecided(NodeIndex from, bool value, Effects& out);

  // The end of a wait (kHintWait or kAuxWait) in the fourth round or later.
  void OnTimer(TimerType type, uint32_t round, Effects& out);

  // True if an input has no effect any more: the node has one, or others decided without it.
  bool closed_to_input() const { return estimate_.has_value() || decided_.has_value(); }
  const std::optional<bool>& decided() const { return decided_; }
  uint32_t round() const { return round_; }  // 0 before Propose
  int zero_inputs() const;                   // nodes that support 0 in the first round

 private:
  struct BinaryRound {
    std::array<NodeSet, 2> est;
    std::array<bool, 2> est_sent{};
    ValueMask bin = 0;
    bool first_in_bin = false;  // undefined while bin is empty
    std::array<NodeSet, 2> aux;  // nodes whose AUX has the value; possibly both
    bool aux_sent = false;
    std::optional<bool> hint;
    bool hint_sent = false;
    bool hint_wait_set = false, hint_wait_over = false, aux_wait_over = false;
  };

  void Advance(Effects& out);
  void Relay(uint32_t round, BinaryRound& state, Effects& out);
  bool FinishRound(Effects& out);  // true if the round ended and the next one began
  bool SendAux(BinaryRound& state, Effects& out);
  void SendEst(uint32_t round, bool value, Effects& out);
  void Decide(bool value, Effects& out);
  void AddToBin(BinaryRound& state, bool value);
  int EstCount(const BinaryRound& state, bool value) const;
  // The AUX of a node in a round, or the value of its DECIDED. 0 if it sent neither.
  ValueMask AuxOf(const BinaryRound& state, NodeIndex node) const;
  NodeIndex Coordinator(uint32_t round) const;
  uint32_t WaitMs(uint32_t round) const;

  const Roster& roster_;
  const NodeIndex self_;
  const Slot slot_;
  std::optional<bool> estimate_;
  uint32_t round_ = 0;
  std::optional<bool> decided_;
  bool certificate_ = false;
  std::map<uint32_t, BinaryRound> rounds_;
  std::array<NodeSet, 2> decided_by_;
};

}  // namespace decentd
