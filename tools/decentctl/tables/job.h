// The questions of a Run, and the receiver of their results. A question is built only when it is
// needed, so that a large table fits into memory.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "node/questions/asking/inquiry.h"

namespace decentd::evaluation {

// Implementations are thread-safe.
class Job {
 public:
  struct Item {
    size_t line;
    Query query;  // differs from those of all other items
    std::optional<ConfidenceLevel> min_confidence{};
  };
  // The meaning of one result for the rest of the run.
  struct Symptom {
    bool works = false;    // the council has answered
    std::string outage{};  // the cause of a failure that can also affect the other questions
    std::string note{};    // for the user
  };
  struct Rules {
    size_t max_failed_in_a_row;
    const char* after_outage;  // advice
    bool timed;                // the ledger stores each round's duration
  };

  virtual ~Job() = default;
  virtual Rules rules() const = 0;
  virtual size_t size() const = 0;
  virtual Item At(size_t item) const = 0;

  // Receives the result of each attempt, the oldest first. An error stops the run.
  virtual absl::StatusOr<Symptom> Accept(size_t item, const InquiryResult& result,
                                         std::optional<double> seconds) = 0;
  // Whether the accepted results call for another attempt in this run.
  virtual bool NeedsAttempt(size_t item) const = 0;
  // An attempt has ended without a proof. Returns whether the run continues.
  virtual bool Excuse(size_t /*item*/, const std::string& /*reason*/) { return false; }
};

}  // namespace decentd::evaluation
