#include "tools/decentctl/commands/evaluate/run.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <thread>
#include <utility>

#include "absl/time/clock.h"
#include "node/codec/peer_codec.h"
#include "node/council/unpriced.h"
#include "node/proof/causes.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/asking.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMaxFailedInARow = 5;

enum class Fate { kOpen, kUnsent, kLost, kUnknown };

// Whether a stored query can still lead to a proof. An unreachable node could have one.
Fate FateOf(const CouncilClients& nodes, const Envelope& query) {
  const bool expired = DecodeQuery(query.body)->expiry_unix_ms <= absl::ToUnixMillis(absl::Now());
  Fate fate = Fate::kLost;
  for (const auto& node : nodes) {
    const auto round = node->GetRound({Sha256(query.body)});
    if (round.ok() && round->state != RoundSummary::State::kUndecided) return Fate::kOpen;
    if (round.ok() || fate == Fate::kUnknown) continue;
    if (!expired) fate = Fate::kUnsent;  // sending it again starts no second round
    if (expired && !absl::IsNotFound(round.status())) fate = Fate::kUnknown;
  }
  return fate;
}

// The node's own times, because this process can have been stopped during the round.
std::optional<double> SecondsOf(const CouncilClients& nodes, const RoundId& id) {
  const auto round =
      AskInTurn<RoundSummary>(nodes, [&](const CouncilClient& node) { return node.GetRound(id); });
  if (!round.ok() || round->started_unix_ms <= 0 ||
      round->finished_unix_ms < round->started_unix_ms)
    return std::nullopt;
  return static_cast<double>(round->finished_unix_ms - round->started_unix_ms) / 1000;
}

}  // namespace

absl::Status Run::Load(const std::vector<Question>& questions) {
  for (const Question& question : questions) {
    if (absl::Status loaded = Load(question); !loaded.ok()) return loaded;
  }
  return absl::OkStatus();
}

absl::Status Run::Load(const Question& question) {
  for (Attempt first(options_.state, roster_, question.query);; first = first.Next()) {
    Task task{&question, Inquiry({question.query}, &roster_), {}, first};
    task.query = task.inquiry.First().query;
    absl::StatusOr<bool> open = true;
    for (size_t rounds = 0; open.ok() && *open; ++rounds) {
      absl::StatusOr<CheckedBundle> proof = task.attempt.Proof(roster_);
      if (absl::IsNotFound(proof.status())) {
        const auto kept = rounds_.find(&question);
        if (kept == rounds_.end() || (options_.retry_failed && kept->second.disturbed()) ||
            rounds > 0 || task.attempt.Signed().ok()) {
          tasks_.push_back(std::move(task));
        }
        return absl::OkStatus();
      }
      open = proof.ok() ? Advance(task, *std::move(proof), /*stored=*/true) : proof.status();
    }
    if (!open.ok()) return open.status();
  }
}

// Accepts the proof of the task's round. Returns whether the task needs another one.
absl::StatusOr<bool> Run::Advance(Task& task, CheckedBundle proof, bool stored) {
  const auto shared = std::make_shared<const CheckedBundle>(std::move(proof));
  const std::optional<double> seconds = task.attempt.Seconds();
  task.seconds = task.seconds && seconds ? std::optional(*task.seconds + *seconds) : std::nullopt;
  std::unique_lock lock(mutex_);
  budget_.Add(*shared, stored);
  if (const auto names = UnpricedMembers(*shared); options_.limits.max_cost_usd && !names.empty()) {
    warnings_.insert(UnpricedWarning("--max-cost-usd", names));
  }
  lock.unlock();
  if (std::optional<Step> step = task.inquiry.Next(shared)) {
    task.query = std::move(step->query);
    task.attempt = task.attempt.After(shared->round);
    return true;
  }
  absl::StatusOr<GradedRound> round = GradeResult(*task.question, *task.inquiry.Result(), grader_);
  if (!round.ok()) return round.status();
  round->seconds = task.seconds;
  lock.lock();
  failed_in_a_row_ = stored || round->trial.decided ? 0 : failed_in_a_row_ + 1;
  // A repetition that fails does not replace a decided round.
  GradedRound& kept = rounds_[task.question];
  if (round->winner || !kept.winner) kept = *std::move(round);
  return false;
}

std::optional<Run::Task> Run::NextTask() {
  std::unique_lock lock(mutex_);
  while (!halted() && !tasks_.empty()) {
    const std::string objection = tasks_.front().begun ? "" : budget_.Objection(open_ + 1);
    if (objection.empty()) {
      Task task = std::move(tasks_.front());
      tasks_.pop_front();
      ++open_;
      return task;
    }
    if (open_ > 0) {
      changed_.wait(lock);
    } else {
      stop_ = {ExitCode::kRefused, objection};
    }
  }
  return std::nullopt;
}

std::variant<CheckedBundle, Stop> Run::ProofOf(const Task& task, const Asker& asker,
                                               const Progress& progress) {
  absl::StatusOr<Envelope> query = task.attempt.Signed();
  if (query.ok()) {
    // A finished round needs no submission, which the client's limits could prevent.
    std::set<size_t> distrusted;
    auto earlier = FetchChecked(asker.nodes, 0, {Sha256(query->body)}, &roster_, distrusted,
                                [](const auto&) {});
    if (auto* fetched = std::get_if<FetchedBundle>(&earlier)) return std::move(fetched->bundle);
  }
  const Fate fate = query.ok() ? FateOf(asker.nodes, *query) : Fate::kOpen;
  if (fate == Fate::kUnknown) {
    return Stop{ExitCode::kUnreachable,
                Concat("line ", task.question->line,
                       ": an unreachable node could have its round; to ask again, delete ",
                       task.attempt.Path(".query")),
                /*halts=*/false};
  }
  if (fate == Fate::kLost || absl::IsNotFound(query.status())) {
    query = asker.Sign(task.query);
    if (absl::Status saved = query.ok() ? task.attempt.Save(*query) : query.status(); !saved.ok())
      query = saved;
  }
  if (!query.ok()) return Stop{ExitCode::kError, MessageOf(query.status())};
  const absl::Time deadline = absl::Now() + asker.timeout;
  AskProgress asking;
  asking.on_warning = [&](const std::string& warning) {
    const std::lock_guard lock(mutex_);
    warnings_.insert(warning);
  };
  while (true) {
    auto result = asker.Ask(*query, asking);
    if (auto* fetched = std::get_if<FetchedBundle>(&result)) return std::move(fetched->bundle);
    const FetchFailure& failure = std::get<FetchFailure>(result);
    std::unique_lock lock(mutex_);
    if (!absl::IsResourceExhausted(failure.status) || absl::Now() >= deadline || halted()) {
      const auto [code, reason] = ExplainFailure(failure);
      return Stop{code, Concat("line ", task.question->line, ": ", reason)};
    }
    progress("waiting for a limit of the node: " + MessageOf(failure.status));
    changed_.wait_for(lock, std::chrono::seconds(1));
  }
}

std::optional<Stop> Run::Finish(Task task, CheckedBundle proof, const Asker& asker) {
  const std::string failure = proof.aggregate ? "" : WhyFailed(proof);
  const absl::Status saved = task.attempt.Save(proof, SecondsOf(asker.nodes, proof.round));
  const absl::StatusOr<bool> open = Advance(task, std::move(proof), /*stored=*/false);
  if (!saved.ok() || !open.ok()) {
    return Stop{ExitCode::kError, MessageOf(saved.ok() ? open.status() : saved)};
  }
  const std::lock_guard lock(mutex_);
  task.begun = false;
  if (*open) tasks_.push_front(std::move(task));
  if (failed_in_a_row_ < kMaxFailedInARow) return std::nullopt;
  return Stop{ExitCode::kFailedAsAgreed,
              Concat(failed_in_a_row_, " consecutive rounds failed (", failure,
                     "); correct the cause, and add --retry-failed")};
}

std::optional<Stop> Run::AskAll(const Asker& asker, const Progress& progress) {
  for (Task& task : tasks_) {
    const absl::StatusOr<Envelope> query = task.attempt.Signed();
    task.begun = query.ok() && FateOf(asker.nodes, *query) == Fate::kOpen;
  }
  std::ranges::stable_partition(tasks_, &Task::begun);
  const auto work = [&] {
    while (std::optional<Task> task = NextTask()) {
      auto result = ProofOf(*task, asker, progress);
      auto* proof = std::get_if<CheckedBundle>(&result);
      const std::optional<Stop> stop =
          proof ? Finish(*std::move(task), std::move(*proof), asker) : std::get<Stop>(result);
      const std::lock_guard lock(mutex_);
      if (stop && !halted()) stop_ = stop;
      --open_;
      if (proof != nullptr) progress("");
      changed_.notify_all();
    }
  };
  std::vector<std::thread> threads;
  while (threads.size() < options_.concurrency) threads.emplace_back(work);
  for (std::thread& thread : threads) thread.join();
  return stop_;
}

}  // namespace decentd::evaluation
