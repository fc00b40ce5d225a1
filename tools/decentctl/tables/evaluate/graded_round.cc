#include "tools/decentctl/tables/evaluate/graded_round.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "node/base/json/reader.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"
#include "node/core/equal_answers.h"
#include "node/proof/facts.h"
#include "node/questions/report/decent_json.h"
#include "node/questions/report/merge_report.h"
#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

constexpr std::chrono::minutes kMaxGraderTime{5};
constexpr size_t kMaxGraderOutput = 1 << 20;

absl::StatusOr<std::string> OutputOf(const std::string& command, std::string input) {
  const absl::StatusOr<ProgramResult> run =
      RunProgram({"/bin/sh", "-c", command}, std::move(input), {kMaxGraderTime, kMaxGraderOutput});
  if (!run.ok()) return InvalidArgument(run.status().message());
  if (run->failure.empty()) return run->output;
  return InvalidArgument(run->failure, ": ", LastOneLine(run->errors, 300));
}

Contribution ContributionOf(const CheckedBundle& bundle, const ReportedPart& part, Phase phase) {
  Contribution out{part.member, phase};
  const Propose* propose = part.propose;
  if (propose == nullptr) {
    out.absence = "late or unreachable";
    out.failed = bundle.query.wait_for_all && !bundle.verdict.unjudged();
  } else if (const auto* answer = std::get_if<Answer>(&propose->payload)) {
    out.model = answer->model;
  } else if (const auto* sheet = std::get_if<Sheet>(&propose->payload)) {
    out.model = sheet->scorer.substr(0, sheet->scorer.rfind(' '));  // "MODEL PROMPT"
  } else {
    out.absence = part.abstain->detail.empty() ? "abstained" : part.abstain->detail;
    out.failed = part.abstain->reason != AbstainReason::kNotConfigured;
  }
  return out;
}

// For a grader that names no result.
Grade WithOwnVote(bool right, const Reference& reference, const Answer& answer) {
  const std::string identity = ResultOf(answer.text, answer.tool_calls).Hex().substr(0, 16);
  if (!answer.tool_calls.empty()) return {right, identity};
  const std::string vote = reference.options.empty() ? MarkedVote(answer.text)
                                                     : FinalChoice(answer.text, reference.options);
  return {right, vote.empty() ? identity : vote, /*comparable=*/!vote.empty()};
}

// An answer with a label is graded and shown as this label.
Answer AsLabel(Answer answer, const AnswerForm& form) {
  const absl::StatusOr<Json> label = form.ValueOf(answer.text);
  if (form.fixed() && label.ok()) answer.text = PlainValue(*label);
  return answer;
}

absl::StatusOr<GradedRound> GradeRound(const Question& question, const CheckedBundle& bundle,
                                       const QuestionOptions& options) {
  const std::string& grader = options.grader;
  const RoundReport report(bundle);
  GradedRound out{.question = &question, .bill = report.bill};
  Trial& trial = out.trial;
  for (const ReportedAnswer& one : report.answers) {
    out.answers.push_back(AsLabel(*one.answer, options.form));
    trial.input.answers.push_back({one.member, {}, {}});
    if (grader.empty()) continue;
    const absl::StatusOr<Grade> grade = RunGrader(grader, question, out.answers.back());
    if (!grade.ok()) return grade.status();
    trial.grades.push_back(*grade);
  }
  if (grader.empty())
    trial.grades = GradeAnswers(question.reference, out.answers, question.query.offer);
  trial.decided = bundle.aggregate.has_value();
  if (trial.decided) {
    trial.input = *bundle.input;
    out.winner = WinnerIn(*bundle.aggregate);
  }
  trial.input.round = bundle.round;
  trial.committee = bundle.query.committee;
  if (!trial.decided) out.failure = WhyFailed(bundle);
  if (report.delivery.assurance) out.failure = report.delivery.cause;  // each text is graded
  for (const ReportedPhase& phase : report.phases) {
    for (const ReportedPart& part : phase.parts) {
      out.contributions.push_back(ContributionOf(bundle, part, phase.phase));
    }
  }
  out.judges_share_model = report.independent_judges == false;
  return out;
}

}  // namespace

bool GradedRound::disturbed() const {
  return !trial.decided || std::ranges::any_of(contributions, &Contribution::failed) ||
         (merge && merge->status == "failed");
}

absl::StatusOr<Grade> RunGrader(const std::string& command, const Question& question,
                                const Answer& answer) {
  const Json input = {{"row", question.row},
                      {"answer", answer.text},
                      {"tool_calls", ProposedCallsJson(answer.tool_calls)}};
  const absl::StatusOr<std::string> output = OutputOf(command, Dump(input) + "\n");
  const std::string where = Concat("--grader failed for line ", question.line, ": ");
  if (!output.ok()) return InvalidArgument(where, output.status().message());
  Json reply = ParseJson<Json>(*output);
  if (!reply.is_object()) reply = {{"right", ParseJson<Json>(LowerCase(*output))}};
  const Json right = reply["right"], result = reply["result"];
  if (!right.is_boolean() && !(right == 0) && !(right == 1)) {
    return InvalidArgument(where,
                           R"(expected true, false or {"right": true, "result": "..."}, found ')",
                           OneLine(*output, 100), "'");
  }
  const bool is_right = right == true || right == 1;
  if (result.is_null()) return WithOwnVote(is_right, question.reference, answer);
  return Grade{is_right, result.is_string() ? result.get<std::string>() : Dump(result)};
}

absl::StatusOr<GradedRound> GradeResult(const Question& question, const InquiryResult& result,
                                        const QuestionOptions& options) {
  const std::string& grader = options.grader;
  const bool replaced = result.proof->query.parent.has_value();
  absl::StatusOr<GradedRound> out =
      GradeRound(question, replaced ? *result.earlier : *result.proof, options);
  if (!out.ok()) return out;
  out->level = result.confidence.level;
  out->veto = VetoOf(*result.proof);
  const RoundReport report = ReportOf(result);
  const std::optional<MergeReport> merge = MergeOf(report);
  if (!merge || !merge->second_round) out->bill = result.bill;
  if (!merge) return out;
  const Answer reply = AsLabel(report.delivery.shown(), options.form);
  absl::StatusOr<Grade> grade = out->delivered();
  if (replaced) {
    grade = grader.empty() ? GradeAnswers(question.reference, {reply}, question.query.offer)[0]
                           : RunGrader(grader, question, reply);
  }
  if (!grade.ok()) return grade.status();
  const CheckedBundle* second = replaced ? result.proof.get() : result.later.get();
  out->merge = GradedMerge{merge->status, reply.text, *grade,
                           second != nullptr && merge->second_round ? BillOf(*second) : Bill{}};
  return out;
}

}  // namespace decentd::evaluation
