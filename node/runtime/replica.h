// One node without threads, network, disk or clock. It processes a batch of inputs, and returns the
// writes and the actions that follow (SPEC.md, sections 3, 10, 11, 12). The replica runs the
// open rounds, keeps their journals and signs this node's statements. The driver uses it in the
// daemon, and tests/sim in simulated councils. Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "decentd/store/v1/store.pb.h"
#include "node/codec/verifier.h"
#include "node/core/admission.h"
#include "node/core/round.h"
#include "node/base/live_setting.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/evidence_log.h"
#include "node/runtime/database/receivers.h"
#include "node/runtime/finished_round.h"
#include "node/runtime/funding.h"
#include "node/runtime/now.h"
#include "node/runtime/output_builder.h"
#include "node/runtime/round_endings.h"
#include "node/runtime/gossip/forwarding.h"
#include "node/runtime/gossip/reachability.h"
#include "node/runtime/gossip/record_fetch.h"
#include "node/runtime/gossip/record_server.h"
#include "node/runtime/replica_io.h"
#include "node/runtime/gossip/round_exchange.h"
#include "node/runtime/timers.h"
#include "node/runtime/waiting.h"
#include "storage/store.h"

namespace decentd {

class Replica {
 public:
  struct Options {
    NodeIndex self;
    uint64_t boot = 1;               // start counter of the database
    LiveSetting<uint32_t> max_own_rounds = 1024;  // open rounds that clients of this node submitted
    Retention retention;
    Receivers::Options receivers{};
    spending::Spending* spending = nullptr;  // null: model calls are neither counted nor limited
    std::optional<NodeSet> removed{};        // as in input::Switched; set if the roster is closing
  };

  // Restores the replica from the store, and replays the journals of the open rounds. The caller
  // processes `first` before any other output. All references must outlive the replica. Returns
  // DATA_LOSS if the store is damaged.
  static absl::StatusOr<std::unique_ptr<Replica>> Recover(const Roster& roster,
                                                          const Options& options,
                                                          const Signer& signer,
                                                          const Verifier& verifier,
                                                          const Store& store, Now now,
                                                          Output* first);

  // Processes one batch: the inputs in their order, then everything that is due.
  Output Process(std::vector<Input> inputs, Now now);
  // The latest time (monotonic) at which the caller must call Process again.
  int64_t NextWakeMs() const;

  // Memory used for rounds that this node has not joined.
  Admission::Held held() const { return admission_.held(); }
  size_t open_rounds() const { return rounds_.size(); }
  // The size of all large Queries of the rounds that this node has joined or taken over.
  uint64_t large_query_bytes() const { return large_query_bytes_; }
  // Counted since the start, by the faulty node.
  const std::map<NodeIndex, std::map<FaultKind, uint64_t>>& faults() const { return faults_; }

  // Without the errors of the models.
  Health OwnHealth(Now now) const;
  // Fills the fields that the replica knows. The driver adds the others.
  void FillStatus(Now now, NodeStatus* status) const;
  std::optional<RoundSummary> OpenSummary(const RoundId& round, Now now) const;
  std::vector<RoundSummary> OpenSummaries(Now now) const;  // newest first

 private:
  struct OpenRound {
    OpenRound(const Roster& roster, NodeIndex self, Verified<Query> query)
        : round(roster, self, std::move(query)) {}
    Round round;
    std::optional<NodeIndex> sponsor;  // the node whose budget the round uses
    std::optional<Digest> root;        // of the parts of a large Query
    int64_t started_unix_ms = 0;
    Receivers::Allowed allowed;
    uint64_t next_record = 0;            // number in the journal
    store::v1::JournalRecord record;     // of the current batch
    std::vector<RoundEvent> events;      // seq = position + 1
    Disposition disposition = Disposition::kNoAnswer;         // set before the event kCertified
    std::optional<int64_t> flush_by_ms;  // for the collected votes
    // The Query and its Sponsors, until they share a frame with this node's first statement.
    std::vector<std::shared_ptr<const Envelope>> unrelayed;
    bool unsent = false;                 // this node has had no link since it sponsored the round
    bool stranded = false;               // as in RoundSummary
    std::optional<int64_t> blocked_since_ms;
    Obstacle obstacle;                   // after it has lasted
    std::optional<Phase> limited;        // the last phase with action::LimitRetries
    Funding funding;
    std::optional<int64_t> resume_at_ms;  // set while a needed call has not started
    int64_t held_until_ms = 0;  // no model call starts earlier
    bool awaits_sponsor = false;  // it is held until the sponsor's own message arrives
    NodeSet listed_by;          // the peers that have listed the round as open while it was held
    NodeSet relinked;           // the peers whose link came up after the round began

    // When ResumeModels is due.
    int64_t ResumeAtMs() const {
      return std::max(held_until_ms, resume_at_ms.value_or(INT64_MAX));
    }
  };
  using OpenRounds = std::map<RoundId, OpenRound>;
  // A client's question that waits. It is not decoded meanwhile, which halves its memory.
  struct Deferred {
    RoundId id;
    std::shared_ptr<const Envelope> query;
    size_t weight;
    int64_t expiry_unix_ms;
    std::vector<uint64_t> tickets;
  };
  struct Unsigned {
    RoundId round;
    Statement statement;
  };

  Replica(const Roster& roster, const Options& options, const Signer& signer,
          const Verifier& verifier, const Store& store, Archive archive, EvidenceLog evidence,
          Now now);

  // replica.cc: one batch
  void UpdateUnlinked();
  void FireTimers();
  void EndWaits();
  void SendHeartbeat();
  void Maintain();
  Output Finish();

  // replica_inputs.cc: handlers for inputs
  void On(input::Message& in);
  void On(input::Certificate& in);
  void On(input::PeerCancellation& in);
  void On(input::Have& in);
  void On(input::Want& in);
  void On(input::PeerLinks& in) { reachability_.OnReport(in.from, in.linked); }
  void On(input::PeerHealth& in);
  void On(input::Receiving& in);
  void On(input::Record& in);
  void On(input::RecordPart& in);
  void On(input::QueryOffered& in);
  void On(input::LinkUp& in);
  void On(input::LinkDown& in);
  void On(input::Fault& in);
  void On(input::ModelFinished& in);
  void On(input::Halt& in) { Halt(in.reason); }
  void On(input::GiveUp& in);
  void On(input::Switched& in) { funder_.OnSwitch(in.removed); }
  void OnRoundMessage(NodeIndex from, const RoundId& id, NodeIndex author, Event event,
                      size_t bytes);
  void CountFault(NodeIndex peer, FaultKind kind);
  absl::Status MaySubmit(const Verified<Query>& query) const;

  // replica_questions.cc: the questions of this node's clients
  void On(input::Submit& in);
  void On(input::Cancel& in);
  bool MustDefer(size_t weight, bool first) const;  // `first`: no earlier question waits
  void StartDeferred();
  void Reject(const Deferred& question, const absl::Status& why);

  // replica_stalled.cc: rounds that cannot end
  void InspectRounds();  // about once in a second
  void AbandonUnsent();
  void MarkAllSent();
  bool HasBegun(const Round& round) const;  // enough nodes have voted in it
  uint32_t OwnRounds() const;  // those that count against this node's limits
  std::string WhyNoQuorum(Now now) const;

  // replica_rounds.cc: open rounds, from joining to signing
  // `from`: the peer whose message allows the join. `sponsor`: submitted here.
  void TryJoin(const RoundId& id, std::optional<NodeIndex> from = std::nullopt);
  void Join(Admission::Joined joined, bool sponsor, std::optional<NodeIndex> from = std::nullopt);
  // Stores a large Query in parts, and returns those that are new.
  std::vector<std::string> StoreParts(OpenRound& open);
  void RelayQuery(OpenRound& open);
  void EndQueryFetch(const RoundId& id);
  // Passes the event to the round. If the round accepts it, journals it and returns true.
  bool Deliver(OpenRound& open, const Event& event);
  // Does what a step of the round requested.
  void Apply(OpenRound& open, Effects effects);
  void AddEvent(OpenRound& open, const Notice& notice);
  void CallModels(OpenRound& open, const Effects& effects);  // REQUIRES: the round is funded
  CallSchedule ScheduleOf(const OpenRound& open, Phase phase) const;
  JudgeRequest MakeJudgeRequest(const OpenRound& open,
                                const std::vector<NodeIndex>& authors) const;
  void SignStatements();
  void FlushDue(OpenRound& open);
  AnyVerified SignAndJournal(OpenRound& open, const Statement& statement);
  void Halt(const std::string& reason);

  // replica_models.cc: the start of model calls
  // Starts the requested calls, or leaves them to ResumeModels, which can wait or abstain.
  void StartModels(OpenRound& open, const Effects& effects);
  void ResumeModels(OpenRound& open);
  void HoldIfRelayed(OpenRound& open, NodeIndex from);  // `from` has sent the Query
  void AbstainOverBudget(OpenRound& open, Phase phase, const std::string& why);
  spending::RoundCalls CallsOf(const OpenRound& open) const;
  void JournalPayer(OpenRound& open, std::optional<NodeIndex> before);  // if it has changed
  void AddSponsor(OpenRound& open, NodeIndex sponsor);

  // replica_forwarding.cc: for peers without a link to the author; `from` has the data already
  void Receive(OpenRound& open, const Event& event, std::optional<NodeIndex> from);  // delivers it
  void OfferQuery(const OpenRound& open, std::vector<std::string> fresh,
                  std::optional<NodeIndex> from);
  void NameToDependants(const Round& round, const Bundle& bundle);

  // replica_closing.cc: the end of a round
  void CloseFinished();
  void CloseCertified(const RoundId& id);
  void TakeOver(const input::Record& record);
  void On(input::Import& in);
  void On(input::Delete& in);
  void ForgetUnjoined(const RoundId& id);
  LocalFacts StoreMissed(const CheckedBundle& proof);  // REQUIRES: the round is not open
  // `was_away`: the round can have ended long before its proof arrived.
  void CloseWithProof(OpenRounds::iterator it, const CheckedBundle& proof, bool was_away);
  void Close(OpenRounds::iterator it, CertifiedRound round, int64_t finished_unix_ms);
  void QueueLeaf(const OpenRound& open, std::string verdict);
  // Leaves the round undecided, and stores a tombstone. Returns the next round.
  OpenRounds::iterator GiveUp(OpenRounds::iterator it, const std::string& why);
  // Removes the round and its journal. Returns the next round.
  OpenRounds::iterator Remove(OpenRounds::iterator it);

  // replica_recovery.cc: replay of the journals
  absl::Status ReplayAll(const Store& store);
  absl::Status ReplayRound(const Store& store, const RoundId& id,
                           std::vector<store::v1::JournalRecord> records);
  void ReplayOwn(OpenRound& open, const AnyVerified& statement, std::vector<Statement>& expected);
  void AfterReplay();
  void OnListed(OpenRound& open, NodeIndex peer);

  // replica_status.cc: status for people
  std::string NotVotingBecause(Now now) const;  // empty if this node votes
  NodeSet Present(Now now) const;               // the reachable nodes that vote
  void ReportEnd(const OpenRound& open);
  void ReportSilentModel(Phase phase);

  const Roster& roster_;
  const Options options_;
  const NodeIndex self_;
  const Signer& signer_;
  const Verifier& verifier_;

  Archive archive_;
  EvidenceLog evidence_;
  Receivers receivers_;
  Admission admission_;
  Funder funder_{roster_, self_, options_.spending, options_.removed};
  Timers timers_;
  Waiting waiting_;
  Reachability reachability_;
  MemberHealth health_;
  FailureStreak failures_;
  std::array<bool, 2> reported_silent_{};  // by phase
  Forwarding forwarding_;
  RoundExchange exchange_;
  RecordFetch record_fetch_, query_fetch_;
  RecordServer record_server_;

  OpenRounds rounds_;
  std::vector<Deferred> deferred_;  // the oldest first; they count as sponsored
  uint64_t large_query_bytes_ = 0;
  uint64_t awaited_ended_ = 0;  // as in NodeStatus
  std::map<NodeIndex, std::map<FaultKind, uint64_t>> faults_;
  std::map<NodeIndex, int64_t> receiving_until_ms_;  // a large frame of the peer is on its way
  std::optional<NodeSet> unlinked_;  // as the rounds know it; not set after a replay
  std::string halted_;               // why this node stopped voting, or empty
  int64_t next_maintenance_ms_ = 0;
  bool had_quorum_ = false;  // at the end of the previous batch
  bool replaying_ = false;
  // Until then, a missing quorum is no surprise, because links are still coming up.
  static constexpr int64_t kLinkingAfterStartMs = 15'000, kLinkingAfterLinkMs = 3'000;
  int64_t linking_until_ms_ = 0;
  int64_t members_linking_until_ms_ = 0;  // the same for any missing member

  // The current batch.
  Now now_;
  OutputBuilder out_;
  std::set<RoundId> touched_;  // may have votes to flush, or events to journal
  std::vector<Unsigned> unsigned_;
  std::set<RoundId> finished_;
  bool budget_freed_ = false;  // rounds that waited for the budget of a sponsor may begin
};

}  // namespace decentd
