// One question at one node, from its Query to its certified decision (SPEC.md, sections 3 to
// 9). The nodes first agree on the answers, then on the score sheets. Then each node computes the
// verdict and signs it. No I/O, clock, threads or randomness; not thread-safe.
//
// The runtime signs the statements in Effects::say and returns them through Step. They count only
// then. Votes are collected until Flush, which the runtime calls after MaxHoldMs, or after a
// multiple of it (SPEC.md, section 6).
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "node/core/conclusion.h"
#include "node/core/effect.h"
#include "node/core/event.h"
#include "node/core/roster.h"
#include "node/core/set_agreement.h"
#include "node/core/verdict.h"
#include "node/core/verified.h"

namespace decentd {

class Round {
 public:
  // The votes of one author by seq. If there are several bodies for a seq, the first one.
  using VotesBySeq = std::map<uint64_t, Verified<Votes>>;

  Round(const Roster& roster, NodeIndex self, Verified<Query> query);
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;

  // Starts the round. Must be called once, before all other functions. `sponsor`: this node
  // accepted the client's query.
  [[nodiscard]] Effects Start(bool sponsor);
  // This node accepts the query from a client after it has joined. Idempotent.
  [[nodiscard]] Effects SponsorToo();
  [[nodiscard]] Effects Step(const Event& event);
  // Returns the votes since the last call, in one or more Votes.
  [[nodiscard]] Effects Flush();
  bool has_votes() const { return !pending_.empty(); }
  // How long the collected votes may wait for further ones.
  int64_t MaxHoldMs() const;

  // Stops all statements of this node in this round, and drops the collected votes. Used if the
  // node has halted, or if newer software disagrees with the journal.
  void Silence() {
    silent_ = true;
    pending_.clear();
  }

  const RoundId& id() const { return id_; }
  // With the panels of this round, which a committee can reduce.
  const Roster& roster() const { return roster_; }
  const Verified<Query>& query() const { return query_; }
  bool finished() const { return finished_; }
  bool silent() const { return silent_; }
  // The asker's, if this node knows it. The round is still decided if no cancelled slot is agreed.
  const std::optional<Cancellation>& cancellation() const { return cancellation_; }
  bool IsOfAsker(const Cancellation& one) const { return one.client_key == query_->client_key; }

  // The messages that this node has, for other nodes and for the bundle.
  const std::map<NodeIndex, Verified<Sponsor>>& sponsors() const { return sponsors_; }
  const std::map<NodeIndex, VotesBySeq>& votes() const { return votes_; }
  const std::map<NodeIndex, Verified<Decision>>& decisions() const { return decisions_; }
  const SetAgreement& set(Phase phase) const {
    return phase == Phase::kAnswer ? answers_ : sheets_;
  }
  uint64_t ContiguousVotes(NodeIndex author) const;  // consecutive seqs from 0

  // The input of the judges. REQUIRES: the answer phase has ended.
  const SlotSet& agreed_answers() const { return agreed_answers_; }
  const Digest& answers_digest() const { return answers_digest_; }
  // A usable answer of the set: a member's, or a candidate of the query.
  const Answer& AnswerOf(NodeIndex author) const;
  // The verdict that this node computed. Empty until both phases have ended.
  const std::optional<Verdict>& verdict() const { return verdict_; }
  // The ranking behind this verdict. REQUIRES: verdict() has a value.
  const Conclusion& conclusion() const { return conclusion_; }
  // The verdict of f+1 equal Decisions, which is final.
  const std::optional<Verdict>& outcome() const { return outcome_; }
  // The Decisions with the same verdict as the outcome.
  std::vector<Verified<Decision>> EqualDecisions() const;
  // True if this node still has to call its model for an answer or a score sheet.
  bool NeedsAnswer() const;
  bool NeedsSheet() const;
  // Authors of agreed answers that are not Abstains. REQUIRES: the answer phase has ended.
  const std::vector<NodeIndex>& usable_answers() const { return usable_answers_; }
  // The agreed answers, and the sheets whose slots are decided so far. REQUIRES: the same.
  AggregateInput MakeInput() const;
  // A description for users who wait.
  std::string WaitingFor() const;

 private:
  void On(const event::SponsorReceived& e, Effects& out);
  void On(const event::ProposeReceived& e, Effects& out);
  void On(const event::VotesReceived& e, Effects& out);
  void On(const event::DecisionReceived& e, Effects& out);
  void On(const event::CertificateReceived& e, Effects& out);
  void On(const event::ModelFinished& e, Effects& out);
  void On(const event::TimerFired& e, Effects& out);
  void On(const event::UnlinkedChanged& e, Effects& out);
  void On(const event::CancellationReceived& e, Effects& out) { Cancel(*e.cancellation, out); }

  void Cancel(const Cancellation& cancellation, Effects& out);
  void CancelOwnSlot(Effects& out);
  bool ValidCancellation(const Propose& propose) const;  // also true without one

  SetAgreement& set(Phase phase) { return phase == Phase::kAnswer ? answers_ : sheets_; }
  void Heard(NodeIndex author, Effects& out);
  void Advance(Effects& out);
  void EndAnswers(Effects& out);
  void SayDecision(Conclusion conclusion, Effects& out);
  void CountDecisions(Effects& out);
  bool ValidSheet(const Propose& propose) const;
  AgreedSets Sets() const;  // without sheets until their phase has ended
  // Adds new votes of both phases to pending_. Drops all statements if the round is silent.
  void Collect(Effects& out);

  const Verified<Query> query_;
  const RoundId id_;
  const Roster roster_;
  const NodeIndex self_;
  SetAgreement answers_, sheets_;
  bool silent_ = false;
  std::optional<Cancellation> cancellation_;

  std::map<NodeIndex, Verified<Sponsor>> sponsors_;
  std::map<NodeIndex, VotesBySeq> votes_;
  std::map<NodeIndex, Verified<Decision>> decisions_;
  std::map<NodeIndex, size_t> votes_bytes_;
  std::map<NodeIndex, uint64_t> votes_run_;  // consecutive seqs from 0
  NodeSet blamed_for_votes_;
  std::map<NodeIndex, size_t> evidence_;  // number of pieces by author
  bool sponsored_ = false;                // by this node, according to its database
  uint64_t next_seq_ = 0;
  std::vector<Vote> pending_;
  bool proposed_[2] = {false, false};
  bool decision_said_ = false;

  bool answers_done_ = false;
  SlotSet agreed_answers_;
  std::vector<NodeIndex> usable_answers_;
  Digest answers_digest_;
  std::optional<Verdict> verdict_;
  Conclusion conclusion_;
  std::optional<Verdict> outcome_;
  bool finished_ = false;
};

}  // namespace decentd
