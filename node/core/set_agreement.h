// Agreement on the payloads of one phase (SPEC.md, section 6). Each member of the panel has
// one certified broadcast and one binary agreement. The gate and the deadlines end the phase. No
// I/O; not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "node/core/binary_agreement.h"
#include "node/core/broadcast.h"
#include "node/core/effect.h"
#include "node/core/roster.h"
#include "node/core/verdict.h"

namespace decentd {

class SetAgreement {
 public:
  using Validity = std::function<bool(const Propose&)>;

  SetAgreement(const Roster& roster, NodeIndex self, Phase phase, uint32_t soft_ms,
               uint32_t hard_ms);

  // Starts this node's part in the phase. `valid` decides whether a proposal may be echoed. For
  // score sheets, this is known only now, so earlier proposals have waited.
  void Enter(Validity valid, Effects& out);

  void OnPropose(const Verified<Propose>& propose, Effects& out);
  void OnCertificate(const VerifiedCertificate& certificate, Effects& out);
  // Applies the votes that belong to this phase, in order.
  void OnVotes(const Verified<Votes>& votes, Effects& out);
  void OnTimer(const TimerKey& key, Effects& out);
  // Nodes without a link for at least absent_after. Replaces the previous set.
  void OnUnlinked(const NodeSet& unlinked, Effects& out);
  // A message arrived that this node signed in the round.
  void OnHeard(NodeIndex node, Effects& out);

  bool entered() const { return entered_; }
  // True if all slots are decided, and the payload and certificate of each slot with 1 are
  // available.
  bool ended() const { return ended_; }
  bool cancelled() const { return cancelled_; }  // a cancelled slot is in the set
  // Why this node gave input 0, or kNone.
  Closed closed() const { return closed_; }
  // The slots that were decided with 1, ascending. REQUIRES: ended().
  SlotSet agreed() const;
  NodeSet usable() const;  // authors of agreed slots without Abstains
  // From now on, the end of the soft deadline closes the phase (SPEC.md, section 6). True if
  // enough slots are decided with 1 and enough of them are usable. Abstains must not close a phase
  // while a needed payload is still on its way (SPEC section 14, item 5).
  bool GateHolds() const;
  // Whether enough slots have begun for the gate, which may therefore hold at another node.
  bool GateMayHold() const;
  // Whether this node or another one has stopped waiting for missing authors.
  bool closing() const;
  NodeSet Missing() const;  // authors whose slot is undecided and has no input
  // Whether f+1 nodes have stopped waiting for this author, at least one of which is honest.
  bool OthersGaveUp(NodeIndex author) const;

  bool judged_all() const;        // a proposal of each author was checked
  bool certified_judged() const;  // each checked proposal has its certificate

  uint32_t soft_ms() const { return soft_ms_; }
  uint32_t hard_ms() const { return hard_ms_; }

  // Null if the node is not in the panel.
  const Broadcast* broadcast(NodeIndex author) const;
  const NodeSet& panel() const { return roster_.panel(phase_); }

 private:
  struct Member {
    Broadcast broadcast;
    BinaryAgreement agreement;
    bool judged = false;     // the first proposal was checked
    bool certified = false;  // the agreement knows of the certificate
    bool prepared = false;   // payload and certificate are available, and this was reported
  };

  Member* Find(NodeIndex author);
  void Apply(const Vote& vote, const Verified<Votes>& votes, Effects& out);
  void Judge(NodeIndex author, Member& member, Effects& out);
  void Advance(Effects& out);
  void AdvanceMember(NodeIndex author, Member& member, Effects& out);
  void StartDeadlines(Effects& out);
  void MaybeClose(Effects& out);
  bool AllAbsent(const NodeSet& missing, Effects& out);
  void MaybeEnd(Effects& out);

  const Roster& roster_;
  const Phase phase_;
  const uint32_t soft_ms_, hard_ms_;
  std::map<NodeIndex, Member> members_;
  const NodeIndex self_;
  Validity valid_;
  bool entered_ = false;
  NodeSet entered_by_;
  bool deadlines_started_ = false, soft_passed_ = false, hard_passed_ = false;
  NodeSet unlinked_, heard_;
  uint32_t absence_ = 0;         // number of the current silence
  bool absence_timed_ = false;   // its timer is running
  bool absence_passed_ = false;  // its timer has fired, and no missing author was heard since
  Closed closed_ = Closed::kNone;
  bool ended_ = false;
  bool cancelled_ = false;
};

}  // namespace decentd
