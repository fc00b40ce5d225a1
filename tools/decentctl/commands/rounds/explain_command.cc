#include "tools/decentctl/commands/rounds/explain_command.h"

#include "node/text/text.h"
#include "tools/decentctl/asking/stored_round.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/commands/hook/call_report.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/warning.h"

namespace decentd {
namespace {

struct ExplainOptions : OnlineOptions {
  std::string id = kLastRound;
};

ExitCode Explain(const Context& context, const ExplainOptions& options, const OnlineSetup& setup) {
  const auto fetched = FetchRound(context, options, setup, options.id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const RoundReport report = ReportOf(std::get<Answered>(fetched));
  const Screen& screen = context.screen;
  if (options.json) {
    nlohmann::ordered_json json = RoundAsJson(report);
    json["proof_from"] = std::get<Answered>(fetched).from;
    context.out << DumpJson(json);
  } else if (const std::optional<std::string> call = hook::DescribeJudgedCall(report, screen)) {
    context.out << *call;
  } else {
    context.out << WarningAbove(report, screen) << DescribeQuestion(report.proof.query, screen)
                << DescribeRound(report, screen)
                << (report.winner ? DescribeReasons(report, screen)
                                  : UnjudgedAnswers(report, screen));
  }
  return ExitCodeOf(report.proof);
}

}  // namespace

void AddExplainCommand(CLI::App& app, Context& context) {
  const auto [explain, options] = AddOnlineCommand<ExplainOptions>(
      app, context, "explain", "Show why the winner of a round won, with the judges' reasons",
      Explain);
  explain->add_option(
      "id", options->id,
      "Id of the round, at least its first 4 digits, or 'last' for the newest round (default)");
  AddJsonFlag(explain, options->json);
  SetExamples(explain, {"decentctl explain", "decentctl explain 1f3a9c"});
}

}  // namespace decentd
