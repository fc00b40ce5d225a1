// The Council interface of the driver, for clients.
#include <algorithm>

#include "node/council/error_codes.h"
#include "node/runtime/driver.h"
#include "node/runtime/database/records.h"

namespace decentd {
namespace {

// A heartbeat wakes the core thread every second. After this time without a turn, the thread does
// not respond.
constexpr std::chrono::seconds kMaxTurn{5};

}  // namespace

uint64_t Driver::TicketFor(std::function<void(absl::StatusOr<RoundId>)> done) {
  uint64_t ticket = 0;
  std::string problem;
  {
    std::lock_guard lock(mutex_);
    problem = stopping_ ? "the node is shutting down" : disk_problem_;
    if (problem.empty()) {
      ticket = next_ticket_++;
      submissions_.emplace(ticket, std::move(done));
    }
  }
  if (!problem.empty()) done(absl::UnavailableError(problem));
  return ticket;
}

void Driver::Submit(Verified<Query> query, std::function<void(absl::StatusOr<RoundId>)> done) {
  const uint64_t ticket = TicketFor(std::move(done));
  if (ticket != 0) Push(std::nullopt, {input::Submit{std::move(query), ticket}}, 0);
}

void Driver::Import(std::vector<CheckedBundle> proofs,
                    const std::function<void(const absl::Status&)>& done) {
  const uint64_t ticket = TicketFor([done](const auto& result) { done(result.status()); });
  const auto shared = std::make_shared<const std::vector<CheckedBundle>>(std::move(proofs));
  if (ticket != 0) Push(std::nullopt, {input::Import{shared, ticket}}, 0);
}

void Driver::Delete(const std::map<RoundId, int64_t>& expiries,
                    const std::function<void(const absl::Status&)>& done) {
  const uint64_t ticket = TicketFor([this, expiries, done](const auto& result) {
    for (const auto& [round, expiry] : expiries) {
      if (result.ok()) board_.Forget(round);
    }
    done(result.status());
  });
  if (ticket != 0) Push(std::nullopt, {input::Delete{expiries, ticket}}, 0);
}

void Driver::Cancel(const Digest& /*cluster_id*/, const RoundId& round, const std::string& signature,
                    const std::function<void(absl::StatusOr<RoundId>)>& done) {
  const uint64_t ticket = TicketFor(done);
  if (ticket != 0) Push(std::nullopt, {input::Cancel{round, signature, ticket}}, 0);
}

absl::StatusOr<std::unique_ptr<Subscription>> Driver::Watch(
    const RoundId& round, uint64_t after_seq, std::function<void(const RoundEvent&)> on_event) {
  return board_.Watch(round, after_seq, std::move(on_event));
}

std::shared_ptr<const Snapshot> Driver::snapshot() const {
  std::lock_guard lock(snapshot_mutex_);
  return snapshot_;
}

absl::StatusOr<RoundSummary> Driver::GetRound(const RoundId& round) {
  const records::Source source{&store_, &verifier_.roster()};
  absl::StatusOr<RoundSummary> over = records::Get(source, round);
  if (!absl::IsNotFound(over.status())) return over;
  const auto now = snapshot();
  const auto open = std::ranges::find(now->open, round, &RoundSummary::id);
  if (open != now->open.end()) {
    RoundSummary summary = *open;
    summary.queued = models_.IsQueued(round);
    if (const std::string problem = LastingDiskProblem(); !problem.empty()) {
      summary.obstacle = {kNodeUnavailable, problem + "; the round stays open"};
    }
    return summary;
  }
  return records::Get(source, round);  // the round may have ended between the two reads
}

void Driver::HoldCall(const RoundId& round) { models_.Hold(round); }

absl::StatusOr<std::vector<RoundSummary>> Driver::ListRounds(size_t limit,
                                                             std::optional<RoundId> after) {
  return records::List(snapshot()->open, {{&store_, &verifier_.roster()}}, limit, after);
}

absl::StatusOr<std::string> Driver::GetBundle(const RoundId& round) {
  return records::Bundle(store_, round);
}

NodeStatus Driver::Status() {
  NodeStatus status = snapshot()->status;
  status.version = version_;
  status.started_unix_ms = started_unix_ms_;
  status.store_bytes = store_.ApproximateBytes();
  status.synced_writes = synced_writes_;
  status.bytes_written = bytes_written_;
  status.responding = SteadyClock::now() - latest_turn_.load() <= kMaxTurn;
  if (status.index.value < status.members.size()) {
    ModelErrors errors = models_.errors();
    MemberPace& own = status.members[status.index.value];
    own.answer_error = std::move(errors.answer);
    own.judge_error = std::move(errors.judge);
    own.answer_cause = errors.answer_cause;
    own.judge_cause = errors.judge_cause;
  }
  std::lock_guard lock(mutex_);
  status.mailbox_inputs = mailbox_.size();
  if (!disk_problem_.empty()) {
    status.voting = false;
    status.not_voting_because = disk_problem_;
  } else if (!status.responding) {
    status.voting = false;
    status.not_voting_because = "the core thread does not respond";
  }
  return status;
}

absl::StatusOr<std::vector<StoredEvidence>> Driver::ListEvidence() {
  return records::Evidence(store_);
}

absl::StatusOr<std::vector<StoredEvidence>> Driver::EvidenceOf(const RoundId& round) {
  return records::EvidenceOf(store_, round);
}

}  // namespace decentd
