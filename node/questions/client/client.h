// A council as a front end uses it:
//
//   options -> InquiryRequest -> Client::Ask, with an Observer -> Answered, or a Failure
//
// The library prints nothing, and knows no command line. Not thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "node/questions/asking/inquiry.h"
#include "node/questions/client/failure.h"
#include "node/questions/client/observer.h"

namespace decentd {

// A result whose proofs the client has verified.
struct Answered : InquiryResult {
  std::string from{};  // the node that has sent the last proof
};

// For the asked members, and then for each committee of them.
using CostEstimates = std::vector<CostEstimate>;

class Client {
 public:
  using OnWarning = std::function<void(const std::string&)>;

  virtual ~Client() = default;

  // Drives the inquiry to its end.
  virtual OrFailure<Answered> Ask(InquiryRequest request, Observer& observer) = 0;
  // The result as its asker received it. For a second pass, that can be the first round's answer.
  virtual OrFailure<Answered> Fetch(const RoundId& round, const OnWarning& warn) = 0;
  // The step with which Ask would begin. It sends no text.
  virtual OrFailure<Step> FirstStep(InquiryRequest request) = 0;
  // `further`: the bytes of other questions that count towards the same estimate.
  virtual OrFailure<CostEstimates> Estimate(const Query& query,
                                            std::span<const size_t> further) = 0;
};

// Reduces the step's committee until it meets the step's limits. `roster`: null if it is unknown.
OrFailure<CostFit> FitToLimits(const CostEstimates& estimates, const Roster* roster, Step& step);

}  // namespace decentd
