#include "tools/decentctl/rounds/explain_command.h"

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/report/merge_report.h"
#include "tools/decentctl/asking/result_status.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/call_report.h"
#include "tools/decentctl/rounds/fetch_round.h"
#include "tools/decentctl/rounds/known_checks.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/short_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

// `wanted`: a rank, a member or a model. As with `ask`, standard output has only the answer.
ExitCode ShowOneAnswer(const Context& context, const RoundReport& report,
                       const std::string& wanted) {
  if (report.proof.query.review || report.answers.empty()) {
    return context.Fail(ExitCode::kNotFound,
                        Concat("this round has no answers to show; '",
                               ExplainCommand(report, context.invocation), "' describes it"));
  }
  const MemberNames names(report);
  std::vector<const ReportedAnswer*> exact, by_model;  // a model's name is only its member's claim
  std::vector<std::string> known;
  for (const ReportedAnswer& one : report.answers) {
    if ((one.rank > 0 && wanted == Concat(one.rank)) || wanted == one.name) exact.push_back(&one);
    if (wanted == names.ModelOf(one.name) || wanted == one.answer->model) by_model.push_back(&one);
    known.push_back(names.WithName(one.name));
  }
  const auto& found = exact.empty() ? by_model : exact;
  if (found.size() != 1) {
    return context.Fail(ExitCode::kUsage,
                        Concat("--answer '", PrintableLine(wanted), "' matches ", found.size(),
                               " answers; use a rank, or a name from: ", Join(known, ", ")));
  }
  const ReportedAnswer& one = *found.front();
  context.err << "The answer of " << names(one.name)
              << (one.rank > 0 ? Concat(", rank ", one.rank, " of ", known.size()) : ", not judged")
              << ":\n";
  context.out << AnswerAndCalls(*one.answer, context.screen);
  return ExitCodeOf(report.proof);
}

// A terminal keeps the end in view, so the decision comes last.
std::string Explanation(const RoundReport& report, const Screen& screen, bool details,
                        const Invocation& invocation, const OnlineSetup& setup) {
  const std::string command = ExplainCommand(report, invocation);
  const std::string answers =
      report.winner ? DescribeReasons(report, screen, invocation, details ? "" : command)
                    : UnjudgedAnswers(report, screen);
  const std::string checked = IsCheck(report.proof.query) ? DescribeAnswers(report, screen) : "";
  std::string text =
      Concat(WarningAbove(report, screen), DescribeQuestion(report.proof.query, screen),
             DescribeKnownChecks(report, setup, screen), checked, answers);
  const std::string decision = DescribeDecision(report, screen);
  if (details) return Concat(text, decision, "\n", DescribeRound(report, screen));
  if (const auto merge = MergeOf(report)) text += screen.Entry("Merge      ", merge->text);
  if (report.winner) text += DescribeAssurance(report, screen);
  Append(text, "Details    ", command, " --details\n");
  if (decision.empty()) {
    return Concat(text, DescribeVeto(report, screen), "\n", ReportFooter(report, screen));
  }
  return Concat(text, WarningsOfRound(report, screen), "\n", decision);
}

}  // namespace

ExitCode ExplainRound(const Context& context, const ExplainOptions& options,
                      const OnlineSetup& setup) {
  const auto fetched = FetchRound(context, options, setup, options.id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const RoundReport report = ReportOf(std::get<Answered>(fetched));
  const Screen& screen = context.screen;
  if (!options.answer.empty()) return ShowOneAnswer(context, report, options.answer);
  if (options.json) {
    nlohmann::ordered_json json = RoundAsJson(report);
    json["criteria"] = CriteriaAsJson(report);
    json["proof_from"] = std::get<Answered>(fetched).from;
    context.out << DumpJson(json);
  } else if (const std::optional<std::string> call = hook::DescribeJudgedCall(report, screen)) {
    context.out << *call << (options.details ? "\n" + DescribeRound(report, screen) : "");
  } else {
    context.out << Explanation(report, screen, options.details, context.invocation, setup);
  }
  return ExitCodeOf(report.proof);
}

void AddExplainCommand(CLI::App& app, Context& context) {
  const auto [explain, options] = AddOnlineCommand<ExplainOptions>(
      app, context, "explain", "Show why the winner of a round won, with the judges' reasons",
      ExplainRound);
  explain->add_option(
      "id", options->id,
      "Id of the round, at least its first 4 digits, or 'last' for the newest round (default)");
  AddJsonFlag(explain, options->json);
  explain->add_flag("--details", options->details, "Also show all texts, and how the round ran");
  explain
      ->add_option("--answer", options->answer,
                   "Show one whole answer, by its rank, model or member")
      ->type_name("RANK|NAME")
      ->excludes("--json", "--details");
  SetExamples(explain, {"decentctl explain", "decentctl explain 1f3a9c --answer 2"});
}

}  // namespace decentd
