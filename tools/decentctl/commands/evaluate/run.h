// Drives the inquiry of each question, and grades its result. Proofs come from the ledger, or else
// from the council.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "node/client/ask.h"
#include "node/council/inquiry.h"
#include "tools/decentctl/commands/evaluate/budget.h"
#include "tools/decentctl/commands/evaluate/graded_round.h"
#include "tools/decentctl/commands/evaluate/ledger.h"
#include "tools/decentctl/exit_codes.h"

namespace decentd::evaluation {

struct RunOptions {
  std::string state{};  // the ledger's folder
  size_t concurrency = 4;
  CostLimits limits{};
  bool retry_failed = false;
};

struct Stop {
  ExitCode code = ExitCode::kError;
  std::string reason{};
  bool halts = true;  // otherwise the other questions continue
};

class Run {
 public:
  struct Task {
    const Question* question;
    Inquiry inquiry;
    Query query;                        // of its next round
    Attempt attempt;                    // of this round
    std::optional<double> seconds = 0;  // of its earlier rounds
    bool begun = false;  // a node has its round, so the budget cannot prevent its cost
  };
  // Calls do not overlap. `note` is empty if a question has ended.
  using Progress = std::function<void(const std::string& note)>;

  Run(const Roster& roster, const RunOptions& options, const std::string& grader)
      : roster_(roster), options_(options), grader_(grader), budget_(options.limits) {}

  // Verifies and grades the stored proofs. `questions` must outlive this object and its rounds.
  absl::Status Load(const std::vector<Question>& questions);

  // Asks the remaining questions. After a problem, it only waits for the open ones.
  std::optional<Stop> AskAll(const Asker& asker, const Progress& progress);

  // During AskAll, only `progress` may call these.
  const std::deque<Task>& remaining() const { return tasks_; }
  const std::map<const Question*, GradedRound>& rounds() const { return rounds_; }
  Budget& budget() { return budget_; }
  // About limits that miss a part of the cost. Texts can come from nodes.
  const std::set<std::string>& warnings() const { return warnings_; }

 private:
  bool halted() const { return stop_ && stop_->halts; }
  absl::Status Load(const Question& question);
  absl::StatusOr<bool> Advance(Task& task, CheckedBundle proof, bool stored);
  std::optional<Task> NextTask();
  std::variant<CheckedBundle, Stop> ProofOf(const Task& task, const Asker& asker,
                                            const Progress& progress);
  std::optional<Stop> Finish(Task task, CheckedBundle proof, const Asker& asker);

  const Roster& roster_;
  const RunOptions& options_;
  const std::string& grader_;
  std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  Budget budget_;
  std::deque<Task> tasks_;
  std::map<const Question*, GradedRound> rounds_;
  size_t open_ = 0, failed_in_a_row_ = 0;
  std::optional<Stop> stop_;
  std::set<std::string> warnings_;
};

}  // namespace decentd::evaluation
