// Follows a question without showing its progress, as MCP and the agent hook do.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/questions/client/observer.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/base/reporter.h"
#include "tools/decentctl/view/round_progress.h"

namespace decentd {

// The caller's part in the wait for a question.
struct Waiting {
  absl::Time deadline;
  // Called for each round, when a node has accepted its question.
  std::function<void(const RoundId&)> on_round = [](const RoundId&) {};
  // Polled. If it returns true, the round is cancelled.
  std::function<bool()> cancels = [] { return false; };
};

// For one question. It reports each warning of the nodes once, when it is destroyed.
class QuietObserver : public Observer {
 public:
  QuietObserver(Reporter reporter, Waiting waiting)
      : reporter_(std::move(reporter)), waiting_(std::move(waiting)) {}
  ~QuietObserver() override;
  QuietObserver(const QuietObserver&) = delete;
  QuietObserver& operator=(const QuietObserver&) = delete;

  absl::Time deadline() const override { return waiting_.deadline; }
  Wish wish() const override;
  void OnCostFit(const CostFit& fit) override;
  RoundWatch BeginRound(const OpenRound& round) override;
  void OnSent() override { waiting_.on_round(round().id); }
  void OnEvent(const RoundEvent& event) override { progress().Apply(event); }
  void OnStatus(const NodeStatus& status) override { progress().Apply(status); }
  void OnWarning(const std::string& warning) override { warnings_.insert(warning); }
  void OnRestart() override { progress().Restart(); }
  void EndRound(const OrFailure<FetchedBundle>& end) override;
  void OnSkippedStep(const Failure& failure) override;

 protected:
  // REQUIRES of both: a round is open.
  const OpenRound& round() const { return round_.value(); }
  RoundProgress& progress() { return progress_.value(); }

 private:
  const Reporter reporter_;
  const Waiting waiting_;
  std::optional<OpenRound> round_;
  std::optional<RoundProgress> progress_;
  std::vector<CancelMark> decided_;
  std::set<std::string> warnings_;
};

}  // namespace decentd
