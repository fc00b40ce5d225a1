// Grades the answers in a proof, and keeps the parts that the report needs. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/bill.h"
#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/tables/evaluate/questions.h"
#include "tools/decentctl/tables/grading/trial.h"

namespace decentd::evaluation {

// An answer or a score sheet that the round expected from a member.
struct Contribution {
  NodeIndex member;
  Phase phase;
  std::string model{};
  std::string absence{};  // why it is missing, or empty
  bool failed = false;    // a repetition could supply it
};

// The reply of decent-merge.
struct GradedMerge {
  std::string status{};  // as in MergeReport
  std::string text{};
  Grade grade{};
  Bill bill{};  // of the second pass
};

// Of decent-merge, all members but `merge`, `level`, `veto` and `seconds` describe the first round.
struct GradedRound {
  const Question* question = nullptr;
  Trial trial{};
  std::vector<Answer> answers{};  // in the order of the trial
  std::optional<size_t> winner{};
  std::string failure{};  // why the client receives no answer, or empty
  Bill bill{};
  std::optional<double> seconds{};
  std::vector<Contribution> contributions{};
  bool judges_share_model = false;
  std::optional<GradedMerge> merge{};
  std::optional<ConfidenceLevel> level{};
  Veto veto = Veto::kNone;  // the reply counts, although a program would not receive it

  bool disturbed() const;  // the round failed, or a member failed in it
  Grade delivered() const { return failure.empty() ? trial.grades[*winner] : Grade{}; }
  bool right() const { return delivered().right; }
  bool right_in_the_end() const { return merge ? merge->grade.right : right(); }
};

// Runs the user's shell command for one answer. The texts reach it only on its standard input.
absl::StatusOr<Grade> RunGrader(const std::string& command, const Question& question,
                                const Answer& answer);

// Errors are those of the options' grader.
absl::StatusOr<GradedRound> GradeResult(const Question& question, const InquiryResult& result,
                                        const QuestionOptions& options);

}  // namespace decentd::evaluation
