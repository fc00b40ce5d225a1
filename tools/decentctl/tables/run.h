// Drives the inquiry of each question of a job. Proofs come from the ledger, or else from the
// council.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/questions/asking/inquiry.h"
#include "node/questions/client/ask.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/exit_codes.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/tables/budget.h"
#include "tools/decentctl/tables/earlier_rosters.h"
#include "tools/decentctl/tables/job.h"
#include "tools/decentctl/tables/ledger.h"

namespace decentd::evaluation {

struct RunOptions {
  std::string state{};  // the ledger's folder
  size_t concurrency = 4;
  CostLimits limits{};
  std::vector<AskedCouncil> earlier{};  // of ReusableCouncils
};

struct Stop {
  ExitCode code = ExitCode::kError;
  std::string reason{};
  bool halts = true;  // otherwise the other questions continue
};

class Run {
 public:
  // Calls do not overlap. `note` is empty if a question has ended.
  using Progress = std::function<void(const std::string& note)>;

  Run(const AskedCouncil& council, Audience receivers, const RunOptions& options, Job& job,
      const Invocation& invocation)
      : council_(council),
        receivers_(std::move(receivers)),
        options_(options),
        job_(job),
        invocation_(invocation),
        budget_(options.limits) {}

  // Each LedgerKey under which Load searches.
  std::set<std::string> Keys() const;

  // Verifies the stored proofs, and passes their results to the job.
  absl::Status Load();

  // Asks the remaining questions. After a problem, it only waits for the open ones.
  std::optional<Stop> AskAll(const Asker& asker, const Progress& progress);

  size_t total() const { return job_.size(); }
  // These describe the state after Load. A question that is asked again also counts as stored.
  size_t stored() const { return stored_; }
  size_t stored_of_wider() const { return stored_of_wider_; }  // as in AskedCouncil
  size_t remaining_bytes() const { return remaining_bytes_; }
  // During AskAll, only `progress` may call these.
  size_t remaining() const { return queue_.size(); }
  Budget& budget() { return budget_; }
  // About limits that miss a part of the cost. Texts can come from nodes.
  const std::set<std::string>& warnings() const { return warnings_; }

 private:
  struct Task {
    size_t line;
    const AskedCouncil* council;  // of an earlier one, a run only collects a begun round
    Inquiry inquiry;
    NewQuery query;                     // of its next round
    Attempt attempt;                    // of this round
    std::optional<double> seconds = 0;  // of its earlier rounds
    bool has_files = false;             // an earlier run has begun it
  };
  struct Turn {
    size_t item;
    int attempt;
    std::unique_ptr<Task> task{};  // null while the attempt has no files, to save memory
    bool begun = false;            // a node has its round, so the budget cannot prevent its cost
  };

  bool halted() const { return stop_ && stop_->halts; }
  bool failing() const { return failed_in_a_row_ >= job_.rules().max_failed_in_a_row; }
  std::unique_ptr<Task> FirstTask(const Turn& turn, const AskedCouncil& council) const;
  absl::StatusOr<Turn> Replay(size_t item, const AskedCouncil& council);
  absl::Status Load(size_t item);
  bool Advance(Task& task, CheckedBundle proof, bool stored);
  std::optional<Turn> NextTurn();
  std::variant<CheckedBundle, Stop> ProofOf(const Task& task, const Asker& asker,
                                            const Progress& progress);
  std::optional<Stop> Take(Turn turn, const Asker& asker, const Progress& progress);
  void CountCancelled(const Task& task, const CheckedBundle& proof);
  void CountFailure(ExitCode code, const std::string& cause);
  void WatchCouncil(const CouncilClients& nodes);

  const AskedCouncil& council_;
  const Audience receivers_;
  const RunOptions& options_;
  Job& job_;
  const Invocation invocation_;
  std::string mark_;  // in the nonce of each question, so that lists can group the rounds
  size_t stored_ = 0, stored_of_wider_ = 0, remaining_bytes_ = 0;
  std::atomic<bool> council_lost_ = false;
  std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  Budget budget_;
  std::deque<Turn> queue_;
  size_t open_ = 0, workers_ = 0, failed_in_a_row_ = 0;
  Stop outage_;  // if the failures continue
  std::optional<Stop> stop_;
  std::set<std::string> warnings_, interruption_notes_;
};

}  // namespace decentd::evaluation
