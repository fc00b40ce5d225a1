// The job of `evaluate`: grades each result, and keeps it for the report.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "tools/decentctl/tables/evaluate/graded_round.h"
#include "tools/decentctl/tables/job.h"
#include "tools/decentctl/tables/session.h"

namespace decentd::evaluation {

class GradedJob final : public Job {
 public:
  // `questions` must outlive this object and its rounds.
  GradedJob(const std::vector<Question>& questions, const SessionOptions& options,
            const Roster& present)
      : questions_(questions), options_(options) {
    for (const AskedCouncil& council : options.earlier) {
      if (council.roster.cluster_id() != present.cluster_id()) earlier_.push_back(council.panels());
    }
  }

  Rules rules() const override { return {5, "add --retry-failed", /*timed=*/true}; }
  size_t size() const override { return questions_.size(); }
  // Each winner is graded, also one that a program would not receive.
  Item At(size_t item) const override {
    return {questions_[item].line, questions_[item].query, ConfidenceLevel::kRejected};
  }

  absl::StatusOr<Symptom> Accept(size_t item, const InquiryResult& result,
                                 std::optional<double> seconds) override {
    absl::StatusOr<GradedRound> round = GradeResult(questions_[item], result, options_);
    if (!round.ok()) return round.status();
    round->seconds = seconds;
    for (const Roster& roster : earlier_) {
      if (roster.cluster_id() == result.proof->roster.cluster_id()) round->trial.earlier = &roster;
    }
    const Symptom symptom{round->trial.decided, round->trial.decided ? "" : round->failure};
    const std::lock_guard lock(mutex_);
    // A repetition that fails does not replace a decided round.
    GradedRound& kept = rounds_[item];
    if (round->winner || !kept.winner) kept = *std::move(round);
    return symptom;
  }

  bool NeedsAttempt(size_t item) const override {
    const std::lock_guard lock(mutex_);
    return options_.retry_failed && rounds_.at(item).disturbed();
  }

  // REQUIRES: no run is asking.
  const std::map<size_t, GradedRound>& rounds() const { return rounds_; }

 private:
  const std::vector<Question>& questions_;
  const SessionOptions& options_;
  std::vector<Roster> earlier_;
  mutable std::mutex mutex_;  // guards the rounds
  std::map<size_t, GradedRound> rounds_;
};

}  // namespace decentd::evaluation
