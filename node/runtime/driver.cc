#include "node/runtime/driver.h"

#include <pthread.h>

#include <algorithm>
#include <chrono>

#include "node/council/error_codes.h"
#include "node/runtime/pace.h"

namespace decentd {
namespace {

constexpr auto kRetryWrite = std::chrono::seconds(1);
// Waiting clients get an error after this time. RocksDB often frees some space before.
constexpr auto kLastingDiskProblem = std::chrono::seconds(3);
constexpr auto kHealthInterval = std::chrono::milliseconds(900);  // so that each tick sends one

// A server's error can quote the question.
ModelErrors ForPeers(ModelErrors errors) {
  constexpr char kHidden[] = "an error in a local round";
  if (errors.answer_is_local) errors.answer = kHidden;
  if (errors.judge_is_local) errors.judge = kHidden;
  return errors;
}

void LogNewProblems(const NodeStatus& before, const NodeStatus& now, const Driver::Log& log) {
  constexpr std::pair<std::string MemberPace::*, const char*> kProblems[] = {
      {&MemberPace::not_voting_because, " does not vote: "},
      {&MemberPace::answer_error, " reports an error of its answer model: "},
      {&MemberPace::judge_error, " reports an error of its judge model: "}};
  for (size_t i = 0; i < before.members.size(); ++i) {
    const MemberPace& member = now.members[i];
    for (const auto& [words, problem] : kProblems) {
      if (i == now.index.value || (member.*words).empty() || !(before.members[i].*words).empty())
        continue;
      log(Driver::Severity::kWarning, {"problem of a member", member.name, "", /*lasting=*/true},
          member.name + problem + member.*words);
    }
  }
}

}  // namespace

Now Driver::Clock() {
  using namespace std::chrono;
  return {duration_cast<milliseconds>(steady_clock::now().time_since_epoch()).count(),
          duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count(),
          /*confirmed_unix_ms=*/0};
}

Driver::Driver(const Verifier& verifier, Store& store, Models& models, std::string version, Log log)
    : verifier_(verifier),
      store_(store),
      models_(models),
      version_(std::move(version)),
      log_(std::move(log)),
      started_unix_ms_(Clock().unix_ms),
      board_(store),
      reader_(verifier, store) {
  answers_->driver = this;
}

Driver::~Driver() {
  Stop();
  std::lock_guard lock(answers_->mutex);
  answers_->driver = nullptr;
}

void Driver::Start(std::unique_ptr<Replica> replica, Output first, Links& links) {
  links_ = &links;
  replica_ = std::move(replica);
  PublishSnapshot();
  for (ModelCall& call : first.model_calls) Call(call);
  held_.push_back(std::move(first));
  held_urgent_ = true;
  latest_turn_ = SteadyClock::now();
  thread_ = std::thread([this] { Run(); });
}

void Driver::Stop() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wakes_.notify_all();
  if (thread_.joinable()) thread_.join();
  FailSubmissions(absl::UnavailableError("the node is shutting down"));
}

void Driver::FailSubmissions(const absl::Status& error) {
  std::map<uint64_t, std::function<void(absl::StatusOr<RoundId>)>> submissions;
  {
    std::lock_guard lock(mutex_);
    submissions.swap(submissions_);
  }
  for (auto& [ticket, done] : submissions) done(error);
}

void Driver::End(std::string reason) {
  {
    std::lock_guard lock(mutex_);
    give_up_ = std::move(reason);
  }
  Stop();
}

void Driver::Halt(std::string reason) {
  Push(std::nullopt, {input::Halt{std::move(reason)}}, 0);
}

void Driver::Run() {
  const bool is_twin = verifier_.roster().only_voter().has_value();
  pthread_setname_np(pthread_self(), is_twin ? "decentd-twin" : "decentd-core");  // for top -H
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const auto now = SteadyClock::now();
    latest_turn_ = now;
    if (held_urgent_ || (!held_.empty() && now >= held_since_ + pace::kLongestHold)) {
      lock.unlock();
      Commit();
      lock.lock();
      continue;
    }
    const auto step_at = StepAt();
    if (now >= step_at) {
      Step(lock);
      continue;
    }
    const bool waits_for_mail = mailbox_.empty();
    const auto wake_at =
        held_.empty() ? step_at : std::min(step_at, held_since_ + pace::kLongestHold);
    wakes_.wait_until(lock, wake_at,
                      [&] { return stopping_ || (waits_for_mail && !mailbox_.empty()); });
  }
  const std::optional<std::string> give_up = give_up_;
  lock.unlock();
  if (give_up) {
    held_.push_back(replica_->Process({input::GiveUp{*give_up}}, Clock()));
    // The models outlive this roster, and would still run the calls of its abandoned rounds.
    for (ModelCall& call : held_.back().model_calls) Call(call);
  }
  Commit();
}

// Without inputs, the next batch is due when the replica has something to do.
Driver::SteadyClock::time_point Driver::StepAt() const {
  if (mailbox_.empty()) {
    return SteadyClock::time_point(std::chrono::milliseconds(replica_->NextWakeMs()));
  }
  return stepped_ + pace::Gather(replica_->open_rounds());
}

void Driver::Step(std::unique_lock<std::mutex>& lock) {
  std::vector<Input> batch;
  const size_t count = std::min(mailbox_.size(), pace::kMaxBatch);
  for (size_t i = 0; i < count; ++i) {
    Queued& queued = mailbox_[i];
    if (queued.from) mailbox_bytes_[*queued.from] -= queued.bytes;
    batch.push_back(std::move(queued.input));
  }
  mailbox_.erase(mailbox_.begin(), mailbox_.begin() + static_cast<std::ptrdiff_t>(count));
  lock.unlock();
  const uint64_t query_bytes = replica_->large_query_bytes();
  Now now = Clock();
  now.confirmed_unix_ms = confirmed_unix_ms_;
  Output output = replica_->Process(std::move(batch), now);
  for (ModelCall& call : output.model_calls) Call(call);
  stepped_ = SteadyClock::now();
  if (!output.writes.empty() || !output.actions.empty()) {
    if (held_.empty()) held_since_ = stepped_;
    held_urgent_ |= pace::IsUrgent(output);
    held_.push_back(std::move(output));
  }
  if (held_.empty()) PublishSnapshot();  // otherwise Commit publishes it
  SendHealth(replica_->OwnHealth(Clock()));
  lock.lock();
  RewardAssembly(replica_->large_query_bytes() - query_bytes);
}

// No action runs before the writes of all held outputs are durable.
void Driver::Commit() {
  WriteBatch writes;
  for (Output& output : held_) writes.Append(std::move(output.writes));
  if (!writes.empty() && !WriteUntilDurable(writes)) return;
  // Before the actions, so that a client that receives an event finds the same state in the
  // snapshot.
  PublishSnapshot();
  for (Output& output : std::exchange(held_, {})) {
    for (Action& action : output.actions) Do(action);
  }
  held_urgent_ = false;
}

void Driver::PublishSnapshot() {
  const Now now = Clock();
  auto made = std::make_shared<Snapshot>();
  replica_->FillStatus(now, &made->status);
  made->open = replica_->OpenSummaries(now);
  for (const auto& [node, kinds] : replica_->faults()) {
    for (const auto& [kind, count] : kinds) {
      made->faults[node][std::string(FaultName(kind))] = count;
    }
  }
  LogNewProblems(snapshot()->status, made->status, log_);
  std::lock_guard lock(snapshot_mutex_);
  snapshot_ = std::move(made);
}

// The report is not signed, so it needs no durable write. A healthy node sends none.
void Driver::SendHealth(Health health) {
  const auto now = SteadyClock::now();
  health.errors = ForPeers(models_.errors());
  const auto latest = snapshot();
  const MemberPace& self = latest->status.members[latest->status.index.value];
  health.over_budget = self.over_budget;
  health.budget_notice = self.budget_notice;
  if (health == sent_health_ && (health == Health{} || now < health_due_)) return;
  links_->Broadcast(std::make_shared<peer::v1::Frame>(HealthFrame(health)));
  sent_health_ = std::move(health);
  health_due_ = now + kHealthInterval;
}

// Returns false if the driver was stopped before the writes were durable.
bool Driver::WriteUntilDurable(const WriteBatch& writes) {
  std::optional<absl::StatusCode> logged;  // the latest problem in the log
  for (;;) {
    const absl::Status status = store_.WriteSynced(writes);
    if (status.ok()) break;
    const bool full = absl::IsResourceExhausted(status);
    const std::string problem = "cannot write to the database: " + std::string(status.message());
    SetDiskProblem(problem);
    if (logged != status.code()) {
      log_(Severity::kWarning, {},
           problem + (full ? "; the node sends no messages until there is space, and loses no data"
                           : "; the node sends no messages until it is restarted"));
    }
    logged = status.code();
    if (!WaitForDisk(/*may_recover=*/full)) return false;
  }
  ++synced_writes_;
  bytes_written_ += writes.bytes();
  if (logged) {
    SetDiskProblem("");
    log_(Severity::kInfo, {}, "the database can be written again; the node resumes");
  }
  return true;
}

void Driver::SetDiskProblem(std::string problem) {
  std::lock_guard lock(mutex_);
  if (disk_problem_.empty()) disk_problem_since_ = SteadyClock::now();
  disk_problem_ = std::move(problem);
}

std::string Driver::LastingDiskProblem() {
  std::lock_guard lock(mutex_);
  return SteadyClock::now() - disk_problem_since_ < kLastingDiskProblem ? "" : disk_problem_;
}

// Returns false if the driver was stopped. Waits for that if the problem cannot recover.
bool Driver::WaitForDisk(bool may_recover) {
  std::unique_lock lock(mutex_);
  do {
    lock.unlock();
    SendHealth({INT64_MAX, "it cannot write to its database"});
    if (const std::string problem = LastingDiskProblem(); !problem.empty()) {
      absl::Status error = absl::UnavailableError(problem);
      error.SetPayload(kRoundCanStillStart, absl::Cord());
      FailSubmissions(error);
    }
    lock.lock();
    latest_turn_ = SteadyClock::now();
    wakes_.wait_for(lock, kRetryWrite, [&] { return stopping_; });
  } while (!stopping_ && !may_recover);
  return !stopping_;
}

}  // namespace decentd
