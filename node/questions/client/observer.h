// The side of a front end that follows a question through its rounds, and can stop it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/questions/asking/inquiry.h"
#include "node/questions/client/failure.h"

namespace decentd {

// A signed step. Its references are valid until Observer::EndRound.
struct OpenRound {
  RoundId id;
  const Step& step;
  const std::string& body;  // of the signed query
  const Roster* panels;     // the members that answer and judge; null without a trusted roster
};

// How an observer waits for one round.
struct RoundWatch {
  bool wants_drafts = false;
  bool needs_proof = false;  // of a failure too, so the client waits for slow members
  bool detaches = false;     // only until a node has accepted the question
};

// A round for which the observer has stopped waiting.
struct StoppedRound {
  bool is_confirmed = false;  // a node has the question; otherwise its round can still start
  // As CancelRound returns it. No value after Wish::kLeave.
  std::optional<absl::StatusOr<RoundSummary>> cancellation{};

  bool is_cancelled() const {
    return cancellation && cancellation->ok() && (*cancellation)->cancelled;
  }
};

// The effect of cost limits on a step.
struct CostFit {
  bool is_unpriced = false;  // the nodes know no price, so a limit in money has no effect
  uint32_t committee = 0;    // if the limits have reduced the step to this many members
};

// All calls come on the asking thread. Texts can come from nodes, and are not safe to print. For
// each round, the order is: OnCostFit, BeginRound, OnSent, the progress, OnStopping, OnStopped,
// EndRound.
class Observer {
 public:
  enum class Wish : uint8_t { kWait, kLeave, kCancel };

  virtual ~Observer() = default;

  // The nodes must decide each round by this time.
  virtual absl::Time deadline() const = 0;
  // Polled as in HttpCall.
  virtual Wish wish() const { return Wish::kWait; }

  virtual void OnCostFit(const CostFit& /*fit*/) {}
  virtual RoundWatch BeginRound(const OpenRound& /*round*/) { return {}; }
  // A node has the question, or may have it.
  virtual void OnSent() {}
  // These are the calls of AskProgress.
  virtual void OnEvent(const RoundEvent& /*event*/) {}
  virtual void OnStatus(const NodeStatus& /*status*/) {}
  virtual void OnDrafts(const ShownDrafts& /*drafts*/) {}
  virtual void OnNote(const std::string& /*note*/) {}
  virtual void OnWarning(const std::string& /*warning*/) {}
  virtual void OnRestart() {}
  // The client follows a wish. A cancellation takes time between the two calls.
  virtual void OnStopping() {}
  virtual void OnStopped(const StoppedRound& /*round*/) {}
  virtual void EndRound(const OrFailure<FetchedBundle>& /*end*/) {}
  // A later step has failed, so the result is that of an earlier one.
  virtual void OnSkippedStep(const Failure& /*failure*/) {}
};

}  // namespace decentd
