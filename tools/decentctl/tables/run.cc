#include "tools/decentctl/tables/run.h"

#include <algorithm>
#include <chrono>
#include <random>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/check.h"
#include "node/core/nonce_marks.h"
#include "node/questions/asking/stopped_role.h"
#include "node/questions/asking/unpriced.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/reporter.h"
#include "tools/decentctl/tables/row_interruption.h"

namespace decentd::evaluation {
namespace {

// A restart of the nodes is shorter than all checks together.
constexpr auto kCouncilCheckInterval = std::chrono::seconds(2);
constexpr int kMaxFailedCouncilChecks = 5;

enum class Fate { kOpen, kUnsent, kLost, kUnknown };

// Whether a stored query can still lead to a proof. An unreachable node could have one.
Fate FateOf(const Asker& asker, const Envelope& query) {
  const CouncilClients nodes = asker.NodesFor({Sha256(query.body)});
  const bool expired = DecodeQuery(query.body)->expiry_unix_ms <= absl::ToUnixMillis(absl::Now());
  Fate fate = Fate::kLost;
  for (const auto& node : nodes) {
    const auto round = node->GetRound({Sha256(query.body)});
    if (round.ok() && round->cancelled) return Fate::kLost;
    if (round.ok() && round->state != RoundSummary::State::kUndecided) return Fate::kOpen;
    if (round.ok() || fate == Fate::kUnknown) continue;
    if (!expired) fate = Fate::kUnsent;  // sending it again starts no second round
    if (expired && !absl::IsNotFound(round.status())) fate = Fate::kUnknown;
  }
  return fate;
}

std::optional<CheckedBundle> EarlierProof(const Asker& asker, const Envelope& query,
                                          const Roster& roster) {
  const CouncilClients nodes = asker.NodesFor({Sha256(query.body)});
  std::set<size_t> distrusted;
  auto earlier =
      FetchChecked(nodes, 0, {Sha256(query.body)}, &roster, distrusted, [](const auto&) {});
  if (auto* fetched = std::get_if<FetchedBundle>(&earlier)) return std::move(fetched->bundle);
  return std::nullopt;
}

// The node's own times, because this process can have been stopped during the round.
std::optional<double> SecondsOf(const CouncilClients& nodes, const RoundId& id) {
  const auto round =
      AskInTurn<RoundSummary>(nodes, [&](const CouncilClient& node) { return node.GetRound(id); });
  if (!round.ok() || round->started_unix_ms <= 0 ||
      round->finished_unix_ms <= round->started_unix_ms)
    return std::nullopt;
  return static_cast<double>(round->finished_unix_ms - round->started_unix_ms) / 1000;
}

// Empty if a node can end rounds.
std::string WhyNoRoundEnds(const CouncilClients& nodes, const Roster& panels,
                           const Invocation& invocation) {
  std::string cause;
  std::vector<std::pair<std::string, absl::Status>> silent;
  for (const auto& node : nodes) {
    const absl::StatusOr<NodeStatus> status = node->GetStatus();
    if (IsUnreachable(status.status())) {
      silent.emplace_back(node->url(), status.status());
      continue;
    }
    if (!status.ok()) return "";
    const std::optional<NodeIndex> only = OnlyMember(panels, {});
    if (status->shared && only && panels.node(*only).name == status->name) return "";  // local
    const int needed = status->n - status->f;
    if (status->reachable >= needed) {
      cause = StoppedRoles(*status, panels);
      if (cause.empty()) return "";
      continue;
    }
    cause = Concat("only ", status->reachable, " of ", status->n, " nodes vote, and a round needs ",
                   needed, "; see 'decentctl status'");
  }
  if (!cause.empty()) return cause;
  return up::WithAdviceToStart("no node is reachable: " + JoinReasons(silent), invocation);
}

}  // namespace

std::unique_ptr<Run::Task> Run::FirstTask(const Turn& turn, const AskedCouncil& council) const {
  const Roster& roster = council.roster;
  Job::Item item = job_.At(turn.item);
  FitToCouncil(council, item.query);
  const Attempt attempt(options_.state, roster, item.query, turn.attempt);
  const MemberList chosen = KeptChoice(roster, item.query);
  Transcript row = Transcript::Stored(std::move(item.query.messages), receivers_);
  InquiryRequest request{{std::move(item.query), std::move(row)}};
  request.min_confidence = item.min_confidence;
  const absl::Status valid =
      request.Choose(&roster, chosen.empty() ? Choice::All() : Choice::Of(chosen));
  Require(valid.ok(), "a council has its own members");
  Inquiry inquiry(std::move(request), &roster);
  NewQuery query = inquiry.First().query;
  return std::make_unique<Task>(
      Task{item.line, &council, std::move(inquiry), std::move(query), attempt});
}

std::set<std::string> Run::Keys() const {
  std::set<std::string> keys;
  const auto add = [&](const AskedCouncil& council, Query query) {
    FitToCouncil(council, query);
    keys.insert(LedgerKey(council.roster, query));
  };
  for (size_t item = 0; item < job_.size(); ++item) {
    const Job::Item question = job_.At(item);
    // Another state's answer of fewer models would displace this one.
    const auto has_wider_answer = [&](const AskedCouncil& council) {
      if (!council.wider) return false;
      Query query = question.query;
      FitToCouncil(council, query);
      return Attempt(options_.state, council.roster, query).Proof(council.roster).ok();
    };
    if (std::ranges::any_of(options_.earlier, has_wider_answer)) continue;
    add(council_, question.query);
    for (const AskedCouncil& council : options_.earlier) add(council, question.query);
  }
  return keys;
}

absl::Status Run::Load() {
  for (size_t item = 0; item < job_.size(); ++item) {
    if (absl::Status loaded = Load(item); !loaded.ok()) return loaded;
  }
  return absl::OkStatus();
}

// Passes the item's finished attempts of this council to the job. Returns the next attempt.
absl::StatusOr<Run::Turn> Run::Replay(size_t item, const AskedCouncil& council) {
  const Roster& roster = council.roster;
  for (Turn turn{item, 1};; ++turn.attempt) {
    turn.task = FirstTask(turn, council);
    Task& task = *turn.task;
    task.has_files = !absl::IsNotFound(task.attempt.Signed().status());
    for (bool continues = true; continues;) {
      for (const auto& paid : task.attempt.Cancelled(roster)) budget_.Add(paid, /*stored=*/true);
      absl::StatusOr<CheckedBundle> proof = task.attempt.Proof(roster);
      if (absl::IsNotFound(proof.status())) return turn;
      if (!proof.ok()) return proof.status();
      continues = Advance(task, *std::move(proof), /*stored=*/true);
    }
    const auto accepted = job_.Accept(item, *task.inquiry.Result(), task.seconds);
    if (!accepted.ok()) return accepted.status();
  }
}

absl::Status Run::Load(size_t item) {
  const AskedCouncil* answered = nullptr;  // the last one with a result
  std::optional<Turn> unfinished;          // of the last earlier council that was asked
  for (const AskedCouncil& council : options_.earlier) {
    if (!WasBegun(options_.state, council, job_.At(item).query)) continue;
    absl::StatusOr<Turn> next = Replay(item, council);
    if (!next.ok()) return next.status();
    if (next->attempt > 1) answered = &council;
    unfinished.reset();
    if (next->task->has_files) unfinished = *std::move(next);
  }
  absl::StatusOr<Turn> next = Replay(item, council_);
  if (!next.ok()) return next.status();
  if (next->attempt > 1) answered = &council_;
  const bool has_result = answered != nullptr;
  if (unfinished && next->attempt == 1 && !next->task->has_files) next = *std::move(unfinished);
  stored_ += has_result;
  if (has_result && !next->task->has_files && !job_.NeedsAttempt(item)) {
    stored_of_wider_ += answered->wider;
    return absl::OkStatus();
  }
  remaining_bytes_ += EncodeBody(next->task->query).size();
  if (!next->task->has_files) next->task.reset();
  queue_.push_back(*std::move(next));
  return absl::OkStatus();
}

// Accepts the proof of the task's round. Returns whether the task needs another one.
bool Run::Advance(Task& task, CheckedBundle proof, bool stored) {
  const auto shared = std::make_shared<const CheckedBundle>(std::move(proof));
  const std::optional<double> seconds = task.attempt.Seconds();
  task.seconds = task.seconds && seconds ? std::optional(*task.seconds + *seconds) : std::nullopt;
  std::optional<Step> step = task.inquiry.Next(shared);
  std::unique_lock lock(mutex_);
  budget_.Add(*shared, stored, /*ends_question=*/!step);
  if (const auto names = UnpricedMembers(*shared); options_.limits.max_cost_usd && !names.empty()) {
    warnings_.insert(UnpricedWarning("--max-cost-usd", names));
  }
  lock.unlock();
  if (!step) return false;
  task.query = std::move(step->query);
  task.attempt = task.attempt.After(shared->round);
  return true;
}

// Failures end sooner than answers, so a series of them only pauses the run until the open
// questions have ended. One answer among these shows that the council works.
std::optional<Run::Turn> Run::NextTurn() {
  std::unique_lock lock(mutex_);
  while (!halted() && !queue_.empty() && Interruption::Count() == 0) {
    const std::string objection = queue_.front().begun ? "" : budget_.Objection(open_ + 1);
    if (objection.empty() && !failing()) {
      Turn turn = std::move(queue_.front());
      queue_.pop_front();
      ++open_;
      return turn;
    }
    if (open_ > 0) {
      changed_.wait(lock);
    } else {
      stop_ = failing() ? outage_ : Stop{ExitCode::kRefused, objection};
    }
  }
  --workers_;
  changed_.notify_all();
  return std::nullopt;
}

void Run::CountCancelled(const Task& task, const CheckedBundle& proof) {
  const std::vector<CheckedBundle> counted = task.attempt.Cancelled(task.council->roster);
  if (!counted.empty() && counted.back().round == proof.round) return;
  const absl::Status saved = task.attempt.SaveCancelled(proof, counted.size());
  const std::lock_guard lock(mutex_);
  if (!saved.ok()) stop_ = Stop{ExitCode::kError, MessageOf(saved)};
  budget_.Add(proof, /*stored=*/false);
}

std::variant<CheckedBundle, Stop> Run::ProofOf(const Task& task, const Asker& asker,
                                               const Progress& progress) {
  absl::StatusOr<Envelope> query = task.attempt.Signed();
  if (query.ok()) {
    // A finished round needs no submission, which the client's limits could prevent.
    if (auto proof = EarlierProof(asker, *query, task.council->roster)) {
      if (proof->verdict.outcome != Outcome::kCancelled) return *std::move(proof);
      CountCancelled(task, *proof);
    }
  }
  const bool collects = task.council != &council_;
  const Fate fate = query.ok() && !collects ? FateOf(asker, *query) : Fate::kOpen;
  if (fate == Fate::kUnknown) {
    return Stop{ExitCode::kUnreachable,
                Concat("an unreachable node could have its round; to ask again, delete ",
                       task.attempt.Path(".query")),
                /*halts=*/false};
  }
  if (fate == Fate::kLost || absl::IsNotFound(query.status())) {
    NewQuery row = task.query;
    row.nonce = NonceOfTableRow(DemandOf(row)) + mark_;
    query = asker.Sign(row);
    if (IsUnreachable(query.status())) {
      const FetchFailure silent{FetchFailure::Kind::kUnreachable, query.status()};
      return Stop{ExitCode::kUnreachable, ExplainFailure(FailureOf(silent), invocation_).message};
    }
    if (absl::Status saved = query.ok() ? task.attempt.Save(*query) : query.status(); !saved.ok())
      query = saved;
  }
  if (!query.ok()) return Stop{ExitCode::kError, MessageOf(query.status())};
  const absl::Time deadline = absl::Now() + asker.timeout;
  AskProgress asking;
  asking.needs_quorum = true;
  asking.wait_for_quorum =
      absl::ZeroDuration();  // the loop below waits, until WatchCouncil ends it
  const RoundId round{Sha256(query->body)};
  RowInterruption interruption(asker, round, [&](const std::string& note) {
    const std::lock_guard lock(mutex_);
    if (interruption_notes_.insert(note).second) progress(note);
  });
  bool submitted = collects;
  asking.on_submitted = [&](bool) { submitted = true; };
  asking.cancelled = [&] { return (submitted && interruption.Leaves()) || council_lost_; };
  asking.on_warning = [&](const std::string& warning) {
    const std::lock_guard lock(mutex_);
    warnings_.insert(warning);
  };
  const bool may_resend = collects && !DecodeQuery(query->body).value().local;
  const AskedWith collected{*query, /*taken=*/true, may_resend};
  while (true) {
    if (Interruption::Count() > 0) return Stop{ExitCode::kError, "interrupted"};
    auto result = collects ? WatchToProof(asker.NodesFor(round), round, collected,
                                          &task.council->roster, deadline, asking)
                           : asker.Ask(*query, asking);
    if (auto* fetched = std::get_if<FetchedBundle>(&result)) {
      if (fetched->bundle.verdict.outcome != Outcome::kCancelled) return std::move(fetched->bundle);
      CountCancelled(task, fetched->bundle);
      return Stop{ExitCode::kFailedAsAgreed, "its round was cancelled", /*halts=*/false};
    }
    const FetchFailure& failure = std::get<FetchFailure>(result);
    std::unique_lock lock(mutex_);
    if (failure.kind == FetchFailure::Kind::kRefused && absl::IsAborted(failure.status)) {
      if (!halted() && absl::Now() < deadline) continue;
      return Stop{ExitCode::kUnreachable, ExplainFailure(FailureOf(failure), invocation_).message};
    }
    if (!absl::IsResourceExhausted(failure.status) || absl::Now() >= deadline || halted()) {
      const auto [code, reason] = ExplainFailure(FailureOf(failure), invocation_);
      if (failure.kind != FetchFailure::Kind::kRefused) budget_.AddUnproved();
      return Stop{code, reason};
    }
    progress(Concat("waiting for a limit of the node: ", MessageOf(failure.status),
                    ". For a council of 'up', 'decentctl up --upgrade' lifts the default limits"));
    changed_.wait_for(lock, std::chrono::seconds(1));
  }
}

// REQUIRES: the mutex is locked.
void Run::CountFailure(ExitCode code, const std::string& cause) {
  outage_ = {code, Concat(++failed_in_a_row_, " consecutive rounds failed (", cause,
                          "); correct the cause, and ", job_.rules().after_outage)};
}

// Asks one round.
std::optional<Stop> Run::Take(Turn turn, const Asker& asker, const Progress& progress) {
  // An earlier council gets no new round.
  if (turn.task && turn.task->council != &council_ && !turn.begun) turn = {turn.item, 1};
  if (!turn.task) turn.task = FirstTask(turn, council_);
  Task& task = *turn.task;
  Asker of_task = asker;
  of_task.trusted = &task.council->roster;
  auto result = ProofOf(task, of_task, progress);
  if (Stop* stop = std::get_if<Stop>(&result)) {
    if (stop->code == ExitCode::kError) return *stop;
    const bool of_question = !stop->halts || stop->code == ExitCode::kTimedOut ||
                             stop->code == ExitCode::kFailedAsAgreed ||
                             stop->code == ExitCode::kGivenUp || stop->code == ExitCode::kRefused;
    const std::lock_guard lock(mutex_);
    if (halted() || !of_question || !job_.Excuse(turn.item, stop->reason)) {
      return Stop{stop->code, Concat("line ", task.line, ": ", stop->reason), stop->halts};
    }
    if (stop->halts) CountFailure(stop->code, stop->reason);
    progress("");
    return std::nullopt;
  }
  CheckedBundle& proof = std::get<CheckedBundle>(result);
  const absl::Status saved = task.attempt.Save(
      proof,
      job_.rules().timed ? SecondsOf(asker.NodesFor(proof.round), proof.round) : std::nullopt);
  const bool continues = Advance(task, std::move(proof), /*stored=*/false);
  absl::StatusOr<Job::Symptom> symptom = Job::Symptom();
  if (!continues) symptom = job_.Accept(turn.item, *task.inquiry.Result(), task.seconds);
  if (!saved.ok() || !symptom.ok()) {
    return Stop{ExitCode::kError, MessageOf(saved.ok() ? symptom.status() : saved)};
  }
  const std::lock_guard lock(mutex_);
  if (continues) {
    queue_.push_front({turn.item, turn.attempt, std::move(turn.task)});
    return std::nullopt;
  }
  if (symptom->works) failed_in_a_row_ = 0;
  if (!symptom->outage.empty()) CountFailure(ExitCode::kFailedAsAgreed, symptom->outage);
  if (!symptom->note.empty()) progress(symptom->note);
  progress("");
  return std::nullopt;
}

// Without this check, open questions would wait silently for their timeout while the nodes are
// down.
void Run::WatchCouncil(const CouncilClients& nodes) {
  std::unique_lock lock(mutex_);
  int failed_checks = 0;
  while (!changed_.wait_for(lock, kCouncilCheckInterval, [&] { return workers_ == 0; })) {
    lock.unlock();
    const std::string cause = WhyNoRoundEnds(nodes, council_.panels(), invocation_);
    lock.lock();
    failed_checks = cause.empty() ? 0 : failed_checks + 1;
    // After Ctrl-C, the user does not wait for a restart. The next run collects the paid rows.
    const bool interrupted = Interruption::Count() > 0;
    if (failed_checks < (interrupted ? 1 : kMaxFailedCouncilChecks)) continue;
    if (!halted() || interrupted) stop_ = {ExitCode::kUnreachable, cause};
    council_lost_ = true;
  }
}

std::optional<Stop> Run::AskAll(const Asker& asker, const Progress& progress) {
  constexpr size_t kMarkBytes = 3;  // as RunOfTableRow reads them
  for (std::random_device random; mark_.size() < kMarkBytes;) mark_ += static_cast<char>(random());
  for (Turn& turn : queue_) {
    if (!turn.task) continue;
    const absl::StatusOr<Envelope> query = turn.task->attempt.Signed();
    const Fate fate = query.ok() ? FateOf(asker, *query) : Fate::kUnsent;
    turn.begun = fate == Fate::kOpen;
    // The budget needs these costs before it admits the first row.
    const auto proof = fate == Fate::kLost ? EarlierProof(asker, *query, turn.task->council->roster)
                                           : std::nullopt;
    if (proof && proof->verdict.outcome == Outcome::kCancelled) {
      CountCancelled(*turn.task, *proof);
    }
  }
  // Questions that have failed come last, so that they cannot block the others in each run.
  std::ranges::stable_sort(queue_, {},
                           [](const Turn& turn) { return std::pair(!turn.begun, turn.attempt); });
  const auto work = [&] {
    while (std::optional<Turn> turn = NextTurn()) {
      const std::optional<Stop> stop = Take(*std::move(turn), asker, progress);
      const std::lock_guard lock(mutex_);
      if (stop && !halted()) stop_ = stop;
      --open_;
      changed_.notify_all();
    }
  };
  const Interruption interruption(Interruption::Delays::kTwoOfPerson);
  workers_ = options_.concurrency;
  std::vector<std::thread> threads;
  while (threads.size() < options_.concurrency) threads.emplace_back(work);
  WatchCouncil(asker.nodes);
  for (std::thread& thread : threads) thread.join();
  if (Interruption::Count() > 0) {
    if (council_lost_ && stop_) progress("The open rows cannot finish: " + stop_->reason);
    progress("Stopped. The next run continues from " + options_.state);
  }
  if (!halted() && failing()) stop_ = outage_;
  return stop_;
}

}  // namespace decentd::evaluation
