// What the client-facing servers need of the node. Implemented by the runtime, wired by main.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/core/verified.h"

namespace decentd {

// One thing that happened in a round as this node saw it. `seq` starts at 1 for each round, has no
// gaps and is the same after a restart for what was durable.
struct RoundEvent {
  enum class Type : uint8_t {
    kAdmitted = 1,        // the round runs here
    kAnswerReceived = 2,  // node
    kAnswerCertified = 3,
    kSheetReceived = 4,
    kSheetCertified = 5,
    kPhaseStarted = 6,  // phase
    kPhaseClosed = 7,   // phase, closed: why this node stopped waiting (kNone: all arrived)
    kDecided = 8,       // f+1 equal Decisions: final
    kCertified = 9,     // q equal Decisions: the bundle can be fetched
    kFailed = 10,       // f+1 equal Decisions of an agreed failure; detail = reason
    kGivenUp = 11,      // undecided for too long; detail = what was missing
  };
  uint64_t seq = 0;
  int64_t unix_ms = 0;
  Type type = Type::kAdmitted;
  Phase phase = Phase::kAnswer;
  std::optional<NodeIndex> node;  // author of the answer or sheet
  bool abstained = false;
  std::string detail;  // for people: reason of an abstention or of a failure
  Closed closed = Closed::kNone;

  // No event of the round follows: it is over here.
  bool last() const { return type == Type::kCertified || type == Type::kGivenUp; }
};

struct RoundSoFar;  // node/proof/round_so_far.h

// Why a round cannot be decided unless something changes. One node's view, without a proof.
struct Obstacle {
  std::string code{};  // of the API's error; empty: there is none
  std::string message{};
  std::shared_ptr<const RoundSoFar> so_far{};  // only in the node, and only if members have failed
};
inline constexpr char kNoQuorum[] = "no_quorum";

struct RoundSummary {
  enum class State : uint8_t { kRunning = 1, kDecided = 2, kFailed = 3, kUndecided = 4 };
  RoundId id;
  Digest cluster_id;   // of the roster that the round belongs to
  uint32_t epoch = 0;  // its epoch
  State state = State::kRunning;
  int64_t started_unix_ms = 0;
  int64_t finished_unix_ms = 0;  // 0 = not finished
  std::string question;          // last user message, cut for display
  std::string outcome;           // name of the verdict's outcome, or empty
  std::optional<NodeIndex> winner;
  int answers = 0, sheets = 0;  // usable ones
  std::string waiting_for;  // of a running round, in words ("no quorum: 2 of 4 nodes reachable")
  uint64_t bundle_bytes = 0;
  NodeSet workers, evaluators;  // of a running round: who takes part
  std::string confidence{};     // name of the level, or empty; the API adds it from the proof
  // Of a running round:
  PublicKey asker{};       // has signed the query
  bool cancelled = false;  // this node holds the asker's cancellation
  bool expired = false;    // before enough nodes joined, so it may never end
  bool stranded = false;   // expired or cancelled before they joined, so it uses no limit
  bool queued = false;     // this node's call for an answer has not begun; only from GetRound
  bool disputed = false;  // the judges disagree, so the node waits for the missing ones
  Obstacle obstacle{};
  std::string sponsor{};  // the asking member, as this node charges it; empty: unknown
  std::string ending{};  // "review", an EndingName, or empty; the API adds it from the proof
  bool local = false;    // no other node has it
};

// One roster that a node has adopted, as it sees it.
struct RosterStatus {
  Digest cluster_id;
  uint32_t epoch = 0;
  int version = 0;    // of the roster; 0 if the node does not report it
  std::string state;  // "active", "closing", "retired"
  int64_t since_unix_ms = 0;
  // Of one that is served: who else serves it can be linked.
  int n = 0, quorum = 0;
  std::vector<std::string> reached, missing;  // names of nodes; itself among the reached
  uint64_t rounds_open = 0;
};

// How a member's present model has fared in its last compared rounds (SPEC.md, section 8).
// Invariant: outvoted <= compared.
struct RecentComparisons {
  int compared = 0, outvoted = 0;
  bool named = false;          // it was outvoted so often that an operator should look
  std::string latest_round{};  // the id of the last one in which it was outvoted, or empty
};

// The council's last answers, whoever has asked. Invariant: withheld <= answers.
struct RecentAnswers {
  int answers = 0, withheld = 0;
  bool mostly_withheld = false;
};

// How fast a member of the roster delivers its answers and score sheets, since this node started.
struct MemberPace {
  std::string name;
  std::optional<double> answer_ms, sheet_ms;  // usual time; unknown before the first delivery
  // Shares of the recent rounds in which the member's answer or scores do not count, because they
  // were late or because it abstained. Unknown before the first such round.
  std::optional<double> missed_answers, missed_sheets;
  // How long this node would now wait for the member after the others: the longer of both phases.
  double patience_ms = 0;
  // The member's own words, on one line. Empty without such a problem.
  std::string not_voting_because{};
  std::string answer_error{}, judge_error{};  // until the model's next success
  std::string over_budget{};                  // a daily limit that is spent
  std::string budget_notice{};  // how a daily limit has cut, delayed or refused its latest call
  // Of the two errors. A member of an earlier release reports only kOther.
  AbstainCause answer_cause = AbstainCause::kOther, judge_cause = AbstainCause::kOther;
  RecentComparisons recent{};  // from the stored rounds
};

// How messages travel between this node and another reachable member.
struct MemberPath {
  std::string name{};
  std::vector<std::string> through{};  // the peers that forward them; empty for a direct link
};

// What is of one roster is of the present one: of those that take questions the oldest.
struct NodeStatus {
  std::string name;
  NodeIndex index;
  std::string version;
  Digest cluster_id;
  uint32_t epoch = 0;
  int n = 0, f = 0, quorum = 0, reachable = 0;  // reachable: those that vote, also itself
  bool responding = true;  // the core takes a turn every few seconds
  bool voting = true;
  std::string not_voting_because;  // halted, disk full, memory lost; empty when voting
  uint64_t rounds_open = 0, rounds_stored = 0, store_bytes = 0;
  int64_t oldest_open_unix_ms = 0;  // the start of the oldest open round; 0: there is none
  std::string waiting_for;          // of this round, as in RoundSummary
  uint64_t signatures_verified = 0, synced_writes = 0, bytes_written = 0;
  uint64_t evidence = 0;
  uint64_t mailbox_inputs = 0;  // arrived, and not taken in yet
  // The peers' clocks minus this node's. Empty while too few peers have reported theirs.
  std::optional<double> clock_offset_ms;
  int64_t started_unix_ms = 0;
  std::vector<RosterStatus> rosters;  // in the order in which they were adopted
  std::vector<MemberPace> members;    // in the order of the roster
  std::vector<MemberPath> paths{};    // in the order of the roster
  // Each of these members is the only connection between some other reachable members.
  std::vector<std::string> hubs{};
  std::string answer_provider{}, judge_provider{};  // of this node; empty without the model
  std::vector<PublicKey> own_peers{};  // peers.own
  bool shared = true;                  // the roster has a node of another operator
  // Why no new round could end. Empty with a quorum, and while the node's links are coming up.
  std::string no_quorum{};
  bool rejects_questions = false;  // the council has moved on, and Submit has the details
  bool linking = false;  // some members are missing, but their links can still be coming up
  // The rounds for which a closing roster waits: open ones, and those that ended since the start.
  uint64_t awaited_open = 0, awaited_ended = 0;
  int64_t awaited_phases_ms = 0;  // the largest sum of both hard deadlines among the open ones
  // For metrics. The rounds that have failed because of members, since the last decided one.
  uint64_t consecutive_failures = 0;
  // The latest rounds that have continued without a reply of this node's models.
  uint64_t consecutive_missed_answers = 0, consecutive_missed_sheets = 0;
  RecentAnswers recent{};  // from the stored rounds
};

struct StoredEvidence {
  std::string id;  // hex SHA-256 of the stored bytes
  NodeIndex author;
  std::string kind;
  RoundId round;
  int64_t unix_ms = 0;
  std::string bytes;  // for export, node/codec/record_codec.h
  uint64_t listed_size = 0;  // for clients, whose lists lack the bytes
};

// Ends the subscription when destroyed; no callback runs after the destructor returns.
class Subscription {
 public:
  virtual ~Subscription() = default;
};

// Thread-safe. Nothing blocks for longer than a local read of the store.
class Council {
 public:
  virtual ~Council() = default;

  // `done` once the query is durable here and sponsored, or at once with the reason: already
  // known is OK; RESOURCE_EXHAUSTED (budget), DEADLINE_EXCEEDED (expired), FAILED_PRECONDITION
  // (this node does not vote now), INVALID_ARGUMENT.
  virtual void Submit(Verified<Query> query, std::function<void(absl::StatusOr<RoundId>)> done) = 0;

  // `done` once the cancellation is durable here, or if the round has ended. NOT_FOUND,
  // PERMISSION_DENIED (not the asker's signature), UNIMPLEMENTED (the roster is too old).
  virtual void Cancel(const Digest& /*cluster_id*/, const RoundId& /*round*/,
                      const std::string& /*signature*/,
                      const std::function<void(absl::StatusOr<RoundId>)>& done) {
    done(absl::UnimplementedError("this council cannot cancel rounds"));
  }

  // Calls on_event for every event with seq > after_seq, past and future, in order, on any thread.
  // NOT_FOUND for a round this node has not heard of, FAILED_PRECONDITION for one that it gave up:
  // the events of such a round are gone.
  virtual absl::StatusOr<std::unique_ptr<Subscription>> Watch(
      const RoundId& round, uint64_t after_seq,
      std::function<void(const RoundEvent&)> on_event) = 0;

  virtual absl::StatusOr<RoundSummary> GetRound(const RoundId& round) = 0;
  // Keeps a queued call for an answer from beginning for a few seconds, once. A client can then
  // cancel the round before it costs money.
  virtual void HoldCall(const RoundId& /*round*/) {}
  // Newest first; `after` continues behind that round.
  virtual absl::StatusOr<std::vector<RoundSummary>> ListRounds(size_t limit,
                                                               std::optional<RoundId> after) = 0;
  // NOT_FOUND until the round is certified.
  virtual absl::StatusOr<std::string> GetBundle(const RoundId& round) = 0;
  virtual NodeStatus Status() = 0;
  virtual absl::StatusOr<std::vector<StoredEvidence>> ListEvidence() = 0;
  // That of one round, without its bytes.
  virtual absl::StatusOr<std::vector<StoredEvidence>> EvidenceOf(const RoundId& round) = 0;
};

}  // namespace decentd
