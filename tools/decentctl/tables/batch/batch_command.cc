// decentctl batch: asks one question about each row of a table, and writes the table with answers.
#include <memory>
#include <optional>
#include <utility>

#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/questions/documents/office/office.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/tables/batch/batch_report.h"
#include "tools/decentctl/tables/batch/decisions.h"
#include "tools/decentctl/tables/lines_notice.h"

namespace decentd::evaluation {
namespace {

// Twice the calls that `up` allows a hosted model, so that its queue stays filled between rounds.
constexpr size_t kBatchConcurrency = 16;
constexpr int kMembersForHigh = 3;

absl::Status ReadBatchFlags(BatchOptions& options) {
  if (options.out == "-") options.out.clear();
  if (options.file.empty() || options.prompt.empty()) {
    return InvalidArgument("the file's name and --prompt must not be empty");
  }
  if (options.json && options.out.empty() && !options.estimate) {
    return InvalidArgument("--json prints the totals, so the rows need --out, such as rows.jsonl");
  }
  if (options.decisions && options.out.empty() && !options.estimate) {
    return InvalidArgument("--decisions and --sample need --out, from which the next run reads");
  }
  const absl::Status out =
      options.out.empty()
          ? absl::OkStatus()
          : CheckOutputFile(options.out, {options.file, options.schema, options.labels_file});
  if (!out.ok()) return InvalidArgument("--out: ", MessageOf(out));
  if (!options.schema.empty()) {
    options.has_definitions = true;
    const absl::StatusOr<std::string> text = ReadDefinitions(options.schema, options.encoding);
    absl::StatusOr<AnswerForm> form = text.ok() ? AnswerForm::OfSchema(*text) : text.status();
    if (!form.ok()) return InvalidArgument("--schema: ", MessageOf(form.status()));
    options.form = *std::move(form);
  }
  return ReadRequestFlags(options);
}

ExitCode FailOfInput(const Context& context, const BatchOptions& options, Texts problems) {
  return context.Fail(
      InvalidArgument(ListOfFile(options.file, std::move(problems)), "\nNo question was asked."));
}

ExitCode LabelRows(const Context& context, BatchOptions& options, const TableCouncil& council,
                   Rows& rows) {
  const Texts notices = WithoutRepeatedNotice(rows.warnings(), options.file, options.state);
  if (!notices.empty()) context.Warn(ListOfFile(options.file, notices));
  const Texts columns = rows.ColumnNames();
  if (std::string problem = PromptProblem(options.prompt, rows, columns); !problem.empty()) {
    return FailOfInput(context, options, {problem});
  }
  if (!rows.rival_header().empty()) {
    return FailOfInput(
        context, options,
        {Concat("only line ", rows.late_header_line(), " has the columns of --prompt, but the ",
                "table seems to begin above it, with: ", OneLine(rows.rival_header(), 300),
                ". Correct --prompt, or delete the lines above the header")});
  }
  if (rows.size() == 0) return FailOfInput(context, options, {"the file has no rows"});
  if (options.limit >= rows.size()) options.limit = 0;
  std::optional<Rows> all_rows;
  if (options.limit > 0) {
    all_rows = rows;
    rows.KeepSample(options.limit);
  }
  absl::StatusOr<TableFormat> format = FormatFor(options.out, rows, options.excel);
  if (!format.ok()) return context.Fail(ExitCode::kUsage, "--out: " + MessageOf(format.status()));
  format->details |= options.details;
  options.decisions |= format->workbook;
  const TableWriter writer(rows, columns, *format, options.form);
  const RowPrompt prompt(options.prompt, columns);
  const TableWriter whole(all_rows ? *all_rows : rows, columns, *format, options.form);
  const InputTable input{writer, all_rows ? whole : writer, prompt};
  Labelling job(prompt, writer, options, ParseMinConfidence(options.min_confidence));
  if (Texts bad = job.unreadable(); bad.size() == rows.size()) {
    return FailOfInput(context, options, std::move(bad));
  } else if (!bad.empty() && !options.skip_bad_rows) {
    bad.insert(bad.begin(), Concat("cannot read ", FormatCount(bad.size(), "row"),
                                   "; --skip-bad-rows asks the others"));
    return FailOfInput(context, options, std::move(bad));
  }
  Texts warnings = writer.Warnings(options.decisions);
  warnings.insert(warnings.end(), prompt.warnings().begin(), prompt.warnings().end());
  if (rows.of_spreadsheet() && format->separator != 0 && !options.excel) {
    warnings.emplace_back("to open the result in Excel, add --excel, or use --out FILE.xlsx");
  }
  if (!warnings.empty()) context.Warn(ListOfFile(options.file, warnings));
  Run run(council, council.admission.audience, options, job, context.invocation);
  BatchRun summary{.omitted = council.admission.omitted};
  absl::Status decisions;
  const auto ended = CompleteRun(context, options, council, run, [&](const Cost&) {
    summary.earlier = run.budget().spent();
    // A mistake in the output is better found before a long run.
    if (!options.out.empty()) {
      decisions =
          CheckDecisions(options, CarryDecisions({options.state, options.out}, input, {}).problems);
    }
    return decisions;
  });
  if (!decisions.ok()) return ExitCode::kConfiguration;
  if (const auto* code = std::get_if<ExitCode>(&ended)) return *code;
  summary.spent = run.budget().spent();
  return ReportLabels(context, options, job, input, summary, std::get<std::optional<Stop>>(ended));
}

ExitCode RunBatch(const Context& context, BatchOptions options) {
  if (absl::Status valid = ReadBatchFlags(options); !valid.ok()) {
    return context.Fail(ExitCode::kUsage, valid);
  }
  const CouncilRules rules{.reuse = Reuse::kAlsoWider,
                           .is_trial = options.limit > 0,
                           .states_of_output = StatesOfOutput(options.out, options.file),
                           .receivers_of_output = ReceiversOfOutput(options.out)};
  const auto chosen = ChooseCouncil(context, options, rules);
  if (const auto* code = std::get_if<ExitCode>(&chosen)) return *code;
  const auto& council = std::get<TableCouncil>(chosen);
  const Roster asked = RosterOf(council.roster, RoundId{}, options.base);
  if (options.min_confidence == "high" && asked.panel_size(Phase::kAnswer) < kMembersForHigh) {
    return context.Fail(ExitCode::kUsage,
                        Concat("--min-confidence high needs ", kMembersForHigh,
                               " members, so all answers would be empty; ask more, or use medium"));
  }
  absl::StatusOr<std::string> bytes = ReadFileBytes(options.file, kMaxTableBytes);
  if (!bytes.ok()) return context.Fail(bytes.status());
  absl::StatusOr<Rows> rows = ReadTable(
      *bytes, options, [&](const Texts& names) { return RowPrompt(options.prompt, names).fits(); });
  if (!rows.ok()) return FailOfInput(context, options, {MessageOf(rows.status())});
  return LabelRows(context, options, council, *rows);
}

}  // namespace
}  // namespace decentd::evaluation

void decentd::AddBatchCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<evaluation::BatchOptions>();
  options->concurrency = evaluation::kBatchConcurrency;
  CLI::App* command =
      app.add_subcommand("batch", "Label the rows of a table, or ask one question about each row");
  command->add_option("file", options->file, "The table, as XLSX, CSV or JSON Lines")->required();
  command->add_option("--out", options->out,
                      "File for the result, as .xlsx, .csv, .tsv or .jsonl; an existing file is "
                      "replaced, but keeps its decisions "
                      "(default: standard output)");
  command->add_flag("--excel", options->excel,
                    "Write CSV with a byte order mark and the input's separator");
  command->add_flag("--details", options->details,
                    "Add each member's vote, and a judge's reason for judged rows, as in .xlsx");
  command->add_flag("--decisions", options->decisions,
                    "Add the columns check, decision and final, as in .xlsx");
  auto* sample =
      command
          ->add_option("--sample", options->sample, "Number of rows with high that a person checks")
          ->check(CLI::Range(0, 1'000'000'000))
          ->capture_default_str();
  command->add_option("--limit", options->limit, "Ask and write only this many random rows")
      ->check(CLI::Range(1, 1'000'000'000));
  auto* schema = command->add_option(
      "--schema", options->schema, "File with a JSON schema for the answers, in place of --labels");
  command
      ->add_option("--min-confidence", options->min_confidence,
                   "Leave answers below this level empty. 'rejected' also writes an answer that "
                   "the judges refuse")
      ->check(CLI::IsMember({"rejected", "low", "medium", "high"}));
  evaluation::AddSessionOptions(command, *options);
  command->get_option("--prompt")->required();
  schema->excludes("--labels", "--labels-file");
  SetExamples(command, {"decentctl batch tickets.csv --prompt \"Which team handles this? {text}\" "
                        "--labels billing,bug,other --out labelled.csv",
                        "decentctl batch mails.jsonl --prompt \"Extract the order: {body}\" "
                        "--schema order.json --max-cost-usd 5 --out orders.jsonl"});
  SetAction(command, context, [&context, options, sample] {
    options->decisions |= sample->count() > 0;
    return evaluation::RunBatch(context, *options);
  });
}
