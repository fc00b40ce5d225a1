// decentctl evaluate: asks questions with known answers, and reports whether the council helps.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/tables/earlier_rosters.h"
#include "tools/decentctl/tables/evaluate/built_in.h"
#include "tools/decentctl/tables/evaluate/choice_notation.h"
#include "tools/decentctl/tables/evaluate/graded_job.h"
#include "tools/decentctl/tables/evaluate/sample.h"
#include "tools/decentctl/tables/evaluate/summary.h"
#include "tools/decentctl/tables/lines_notice.h"
#include "tools/decentctl/tables/session.h"

namespace decentd::evaluation {
namespace {

struct EvaluateOptions : SessionOptions {
  std::string html;
  size_t limit = 0;
  bool check = false, sample = false, print_sample = false, details = false;

  std::string source() const { return file.empty() ? std::string(kBuiltInName) : file; }
};

absl::StatusOr<std::vector<Question>> LoadQuestions(const Context& context,
                                                    const EvaluateOptions& options,
                                                    const StoredTest& is_stored) {
  absl::StatusOr<std::string> text = options.file.empty()
                                         ? std::string(BuiltInQuestions())
                                         : ReadFileBytes(options.file, kMaxTableBytes);
  if (!text.ok()) return text.status();
  Questions read = ReadQuestions(*text, options);
  read.warnings = WithoutRepeatedNotice(std::move(read.warnings), options.file, options.state);
  if (!read.warnings.empty()) context.Warn(ListOfFile(options.source(), read.warnings));
  if (!read.problems.empty())
    return InvalidArgument(ListOfFile(options.source(), read.problems), "\nNo question was asked.");
  if (!options.instruction && options.prompt.empty() && !options.form.fixed()) {
    for (Question& question : read.list) KeepStoredInstruction(question, is_stored);
  }
  if (!options.check || options.limit > 0) DrawSample(read.list, options.limit, is_stored);
  if (!options.grader.empty()) {
    const auto grade =
        RunGrader(options.grader, read.list[0], {Expected(read.list[0].reference), "", "", {}});
    if (!grade.ok()) return grade.status();
  }
  return std::move(read.list);
}

ExitCode PrintQuestions(const Context& context, const EvaluateOptions& options) {
  const auto questions = LoadQuestions(context, options, [](const Query&) { return false; });
  if (!questions.ok()) return context.Fail(questions.status());
  Json list = Json::array();
  for (const Question& question : *questions) {
    std::string grading = "program";
    for (const auto& [name, value] : GradingsByName()) {
      if (options.grader.empty() && value == question.reference.grading) grading = name;
    }
    const std::string &prompt = question.query.messages.back().content,
                      expected = Expected(question.reference);
    list.push_back({{"line", question.line},
                    {"prompt", prompt},
                    {"grading", grading},
                    {"expected", expected}});
    if (!options.json)
      context.out << PrintableText(Concat(prompt, "\n  -> ", grading, ": ", expected, "\n\n"));
  }
  context.out << (options.json ? DumpJson(list) : FormatCount(list.size(), "question") + "\n");
  return ExitCode::kOk;
}

// The command without arguments must not spend money without consent.
bool MaySpend(const Context& context, const EvaluateOptions& options, const Cost& each) {
  if (!options.file.empty() || options.sample || options.limits.any() || each.usd == 0) return true;
  return context.Confirms(Concat("Ask the questions of ", kBuiltInName, "?")).value_or(false);
}

// The analysis identifies a member by its position.
bool KeepsPositions(const Roster& earlier, const Roster& present) {
  bool keeps = true;
  (earlier.panel(Phase::kAnswer) | earlier.panel(Phase::kSheet)).ForEach([&](NodeIndex member) {
    keeps &= present.FindName(earlier.node(member).name) == member;
  });
  return keeps;
}

// The report must not name a rule that has decided none of its rounds.
const Roster& LatestRosterOf(const GradedJob& job, const Roster& present) {
  const Roster* latest = nullptr;
  for (const auto& [item, round] : job.rounds()) {
    if (round.trial.earlier == nullptr) return present;
    if (latest == nullptr || latest->epoch() < round.trial.earlier->epoch())
      latest = round.trial.earlier;
  }
  return latest == nullptr ? present : *latest;
}

absl::Status PrintResults(const Context& context, const EvaluateOptions& options,
                          const TableCouncil& council, const GradedJob& job, const Bill& spent) {
  const Roster roster = council.panels();
  Results results{LatestRosterOf(job, roster),
                  std::filesystem::path(options.source()).filename(),
                  job.size(),
                  {},
                  spent};
  for (const auto& [item, round] : job.rounds()) results.rounds.push_back(&round);
  std::ranges::stable_sort(results.rounds, {},
                           [](const GradedRound* round) { return round->question->line; });
  if (options.grader.empty()) results.labels = ResultsByLabel(options.form, results.rounds);
  Summarise(results);
  for (const WantedMember& member : council.admission.left_out) {
    if (!options.json && council.admission.lasting.HasDeclined({member})) continue;
    results.conclusions.push_back(
        {"left_out", member.name,
         Concat(PrintableLine(ListOfModels({member})), " is left out, because these questions ",
                "have not gone there before. --members can add it.")});
  }
  if (options.file.empty()) {
    results.conclusions.insert(results.conclusions.begin(),
                               {"built_in_sample", "", std::string(kBuiltInCaveat)});
  }
  context.out << (options.json ? DumpJson(ResultsAsJson(results))
                               : ResultsAsText(results, context.screen, options.details));
  return options.html.empty() ? absl::OkStatus()
                              : ReplaceFile(options.html, ResultsAsPage(results));
}

ExitCode RunEvaluation(const Context& context, const EvaluateOptions& options,
                       const TableCouncil& council) {
  const auto questions = LoadQuestions(context, options, [&](const Query& query) {
    const auto has_it = [&](const AskedCouncil& one) {
      return WasBegun(options.state, one, query);
    };
    return has_it(council) || std::ranges::any_of(options.earlier, has_it);
  });
  if (!questions.ok()) return context.Fail(questions.status());
  const absl::Status page = options.html.empty()
                                ? absl::OkStatus()
                                : CheckOutputFile(options.html, {options.labels_file});
  if (!page.ok()) return context.Fail(ExitCode::kUsage, "--html: " + MessageOf(page));
  GradedJob job(*questions, options, council.roster);
  Run run(council, council.admission.audience, options, job, context.invocation);
  const auto ended = CompleteRun(context, options, council, run, [&](const Cost& each) {
    if (MaySpend(context, options, each)) return absl::OkStatus();
    return InvalidArgument(
        "no question was asked, because the models can cost money; use --sample "
        "or --max-cost-usd for the built-in questions, or name a file");
  });
  if (const auto* code = std::get_if<ExitCode>(&ended)) return *code;
  const absl::Status printed = PrintResults(context, options, council, job, run.budget().spent());
  const ExitCode code = printed.ok() ? ExitCode::kOk : context.Fail(ExitCode::kError, printed);
  const auto& stop = std::get<std::optional<Stop>>(ended);
  return stop ? FailOfStop(context, options, *stop) : code;
}

ExitCode Evaluate(const Context& context, EvaluateOptions options) {
  if (options.print_sample) {
    context.out << BuiltInQuestions();
    return ExitCode::kOk;
  }
  if (absl::Status valid = ReadRequestFlags(options); !valid.ok())
    return context.Fail(ExitCode::kUsage, valid);
  if (absl::Status valid = CheckToolPolicy(options.tool_policy); !valid.ok())
    return context.Fail(ExitCode::kUsage, valid);
  if (std::error_code error; std::filesystem::equivalent(options.file, options.html, error)) {
    return context.Fail(ExitCode::kUsage, "--html would replace the questions; name another file");
  }
  if (options.check) return PrintQuestions(context, options);
  if (options.state.empty() && options.file.empty()) options.state = BuiltInState();
  const CouncilRules rules{.is_public = options.file.empty(), .is_trial = options.limit > 0};
  const auto chosen = ChooseCouncil(context, options, rules);
  if (const auto* code = std::get_if<ExitCode>(&chosen)) return *code;
  const auto& council = std::get<TableCouncil>(chosen);
  std::erase_if(options.earlier, [&](const AskedCouncil& earlier) {
    return !KeepsPositions(earlier.panels(), council.roster);
  });
  return RunEvaluation(context, options, council);
}

void AddQuestionOptions(CLI::App* command, EvaluateOptions& options) {
  auto* file =
      command
          ->add_option(
              "file", options.file,
              "Questions and right answers, as XLSX, CSV or JSON Lines (default: a small sample)")
          ->check([](const std::string& path) { return path.empty() ? "expected a path" : ""; });
  command->add_flag("--sample", options.sample, "Ask the built-in questions without confirmation")
      ->excludes(file);
  command
      ->add_flag("--print-sample", options.print_sample, "Print them as a template, and do not ask")
      ->excludes(file);
  command->add_option("--question-column", options.question_column, "Column with the questions");
  command->add_option("--answer-column", options.answer_column, "Column with the right answers");
  const auto add_names = [&](const char* flag, std::vector<std::string>& names, const char* help) {
    command->add_option(flag, names, help)->delimiter(',')->allow_extra_args(false);
  };
  add_names("--option-columns", options.option_columns,
            "Columns with the options, or one with their list");
  add_names("--context-columns", options.context_columns, "Columns with text before the question");
  add_names("--ignore-columns", options.ignored_columns, "Columns to leave out");
  command
      ->add_option("--answer-notation", options.answer_notation,
                   "How answers name options (default: follows from the file)")
      ->check(CLI::IsMember(NotationsByName()));
  command
      ->add_option("--answer-lists", options.answer_lists,
                   "Whether a right answer needs any or all parts of a list")
      ->check(CLI::IsMember({"any", "all"}));
  auto* grade = command
                    ->add_option("--grade", options.grade,
                                 "How answers are compared (default: follows from each row)")
                    ->check(CLI::IsMember(GradingsByName()));
  command
      ->add_option("--grader", options.grader,
                   "Shell command that reads a row and an answer as JSON, and prints true or false")
      ->excludes(grade);
  command
      ->add_option("--prose-arguments", options.tool_policy.prose_arguments,
                   "TOOL.ARGUMENT in which equal calls may differ; repeatable")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_option("--limit", options.limit, "Size of a random sample of the questions")
      ->check(CLI::Range(1, 1'000'000'000));
  command->add_option_function<std::string>(
      "--instruction", [&options](const std::string& text) { options.instruction = text; },
      "Text after each question (default: the form of a choice, number or formula)");
  command->add_flag("--judges-optional", options.base.judges_optional,
                    "Let enough equal answers decide without judges");
}

void AddReportOptions(CLI::App* command, EvaluateOptions& options) {
  command->add_flag("--check", options.check, "Print how the rows are read, and do not ask")
      ->excludes("--estimate", "--offline");
  command->add_option("--html", options.html,
                      "File for a page with charts and all answers; an existing file is replaced");
  command->add_flag("--details", options.details, "Print all tables");
}

}  // namespace
}  // namespace decentd::evaluation

void decentd::AddEvaluateCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<evaluation::EvaluateOptions>();
  CLI::App* command = app.add_subcommand(
      "evaluate", "Ask questions with known answers, and compare the council with its members");
  evaluation::AddQuestionOptions(command, *options);
  evaluation::AddSessionOptions(command, *options);
  evaluation::AddReportOptions(command, *options);
  command->get_option("--prompt")
      ->excludes("--question-column", "--option-columns", "--context-columns");
  command->get_option("--labels")->excludes("--grade");
  command->get_option("--labels-file")->excludes("--grade", "--instruction");
  SetExamples(
      command,
      {"decentctl evaluate --sample --html report.html", "decentctl evaluate questions.csv --check",
       "decentctl evaluate gsm8k.jsonl --limit 200 --max-cost-usd 5 --html report.html",
       "decentctl evaluate tasks.jsonl --grader \"python3 grade.py\" --json"});
  SetAction(command, context,
            [&context, options] { return evaluation::Evaluate(context, *options); });
}
