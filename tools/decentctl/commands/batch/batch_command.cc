// decentctl batch: asks one question about each row of a table, and writes the table with answers.
#include <memory>
#include <sstream>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/documents/office/office.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/commands/batch/labelling.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::evaluation {
namespace {

// Twice the calls that `up` allows a hosted model, so that its queue stays filled between rounds.
constexpr size_t kBatchConcurrency = 16;
constexpr int kMembersForHigh = 3;

struct BatchOptions : SessionOptions {
  std::string out, schema, min_confidence;
  bool excel = false, details = false;
};

absl::Status ReadBatchFlags(BatchOptions& options) {
  if (options.out == "-") options.out.clear();
  if (options.file.empty() || options.prompt.empty()) {
    return InvalidArgument("the file's name and --prompt must not be empty");
  }
  if (options.json && options.out.empty() && !options.estimate) {
    return InvalidArgument("--json prints the totals, so the rows need --out, such as rows.jsonl");
  }
  const absl::Status out = options.out.empty()
                               ? absl::OkStatus()
                               : CheckOutputFile(options.out, {options.file, options.schema});
  if (!out.ok()) return InvalidArgument("--out: ", MessageOf(out));
  if (!options.schema.empty()) {
    const absl::StatusOr<std::string> text = ReadTextFile(options.schema);
    absl::StatusOr<AnswerForm> form = text.ok() ? AnswerForm::OfSchema(*text) : text.status();
    if (!form.ok()) return InvalidArgument("--schema: ", MessageOf(form.status()));
    options.form = *std::move(form);
  }
  return ReadRequestFlags(options);
}

absl::Status WriteOutput(const Context& context, const std::string& path, const Labelling& job) {
  if (path.empty() && context.screen.terminal) {
    std::ostringstream text;
    const absl::Status written = job.WriteTo(context, text);
    context.out << PrintableText(text.str());
    return written;
  }
  const auto write = [&](std::ostream& out) { return job.WriteTo(context, out); };
  return path.empty() ? write(context.out) : ReplaceFile(path, write);
}

void PrintTotals(const Context& context, const BatchOptions& options, LabelTotals totals,
                 size_t rows, const Bill& spent) {
  // A further column would break the readers of the table.
  for (const std::string& objection : totals.objections) context.Warn(objection);
  using enum ConfidenceLevel;
  Json counts = Json::object();
  for (const ConfidenceLevel level : {kHigh, kMedium, kLow, kRejected}) {
    counts[std::string(ConfidenceName(level))] = totals.levels[level];
  }
  counts["no_level"] = totals.levels[std::nullopt];
  counts["failed"] = totals.failures.size();
  counts["not_asked"] = totals.not_asked;
  if (options.json) {
    const std::optional<double> usd = spent.usd();
    context.out << DumpJson(
        {{"rows", rows},
         {"counts", counts},
         {"withheld", totals.withheld},
         {"incomplete", totals.incomplete},
         {"spent",
          {{"total_tokens", spent.total_tokens()}, {"cost_usd", usd ? Json(*usd) : Json()}}}});
    return;
  }
  std::ostream& out = options.out.empty() ? context.err : context.out;
  out << FormatCount(rows, "row") << (options.out.empty() ? "" : " in ")
      << PrintableLine(options.out) << "\n";
  for (const auto& count : counts.items()) {
    const auto number = count.value().get<size_t>();
    if (number == 0) continue;
    const double percent = 100.0 * static_cast<double>(number) / static_cast<double>(rows);
    out << absl::StrFormat("  %-9s %7d %5.1f %%\n", count.key(), number, percent);
  }
  if (totals.withheld > 0) out << "Empty because of --min-confidence: " << totals.withheld << "\n";
  out << "Cost: " << (spent.usd() || spent.total_tokens() > 0 ? DescribeBill(spent) : "unknown")
      << "\n";
}

ExitCode ReportLabels(const Context& context, const BatchOptions& options, const Labelling& job,
                      size_t rows, const Bill& spent, const std::optional<Stop>& stop) {
  const LabelTotals totals = job.Totals();
  // A run that stops before its first answer must not replace an earlier output.
  if (stop && totals.levels.empty()) return FailOfStop(context, options, *stop);
  if (absl::Status written = WriteOutput(context, options.out, job); !written.ok()) {
    return context.Fail(ExitCode::kError, written);
  }
  PrintTotals(context, options, totals, rows, spent);
  if (totals.incomplete > 0) {
    context.Warn(Concat("a member's answer is missing in ", FormatCount(totals.incomplete, "row"),
                        " (", PrintableLine(totals.absence), "); --retry-failed asks them again"));
  }
  if (stop) return FailOfStop(context, options, *stop);
  if (totals.failures.empty() && totals.not_asked == 0) return ExitCode::kOk;
  if (!totals.failures.empty()) context.Warn(ListOfFile(options.file, totals.failures));
  return context.Fail(
      ExitCode::kRowsFailed,
      Concat("no answer in ", FormatCount(totals.failures.size() + totals.not_asked, "row"),
             "; see the column 'error'. Correct the cause, and repeat the command"));
}

ExitCode FailOfInput(const Context& context, const BatchOptions& options, Texts problems) {
  return context.Fail(
      InvalidArgument(ListOfFile(options.file, std::move(problems)), "\nNo question was asked."));
}

ExitCode LabelRows(const Context& context, const BatchOptions& options, const Roster& roster,
                   const Rows& rows) {
  if (!rows.warnings().empty()) context.Warn(ListOfFile(options.file, rows.warnings()));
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
  absl::StatusOr<TableFormat> format = FormatFor(options.out, rows, options.excel);
  if (!format.ok()) return context.Fail(ExitCode::kUsage, "--out: " + MessageOf(format.status()));
  format->details |= options.details;
  format->label_lists = options.multiple;
  const TableWriter writer(rows, columns, *format);
  Labelling job(rows, writer, options, ParseMinConfidence(options.min_confidence));
  if (Texts bad = job.unreadable(); bad.size() == rows.size()) {
    return FailOfInput(context, options, std::move(bad));
  } else if (!bad.empty() && !options.skip_bad_rows) {
    bad.insert(bad.begin(), Concat("cannot read ", FormatCount(bad.size(), "row"),
                                   "; --skip-bad-rows asks the others"));
    return FailOfInput(context, options, std::move(bad));
  }
  Texts warnings = writer.warnings();
  if (context.screen.terminal && rows.of_spreadsheet() && format->separator != 0 &&
      !options.excel) {
    warnings.emplace_back("to open the result in Excel, add --excel, or use --out FILE.xlsx");
  }
  if (!warnings.empty()) context.Warn(ListOfFile(options.file, warnings));
  Run run(roster, options, job);
  bool asks = false;
  const auto ended = CompleteRun(context, options, roster, run, [&](const Cost&) {
    asks = true;
    return absl::OkStatus();
  });
  if (const auto* code = std::get_if<ExitCode>(&ended)) return *code;
  if (!asks && context.screen.terminal)
    context.err << "All results and costs are of earlier runs.\n";
  return ReportLabels(context, options, job, rows.size(), run.budget().spent(),
                      std::get<std::optional<Stop>>(ended));
}

ExitCode RunBatch(const Context& context, BatchOptions options) {
  if (absl::Status valid = ReadBatchFlags(options); !valid.ok()) {
    return context.Fail(ExitCode::kUsage, valid);
  }
  const auto roster = ChooseCouncil(context, options);
  if (const auto* code = std::get_if<ExitCode>(&roster)) return *code;
  const Roster asked = RosterOf(std::get<Roster>(roster), RoundId{}, options.base);
  if (options.min_confidence == "high" && asked.panel_size(Phase::kAnswer) < kMembersForHigh) {
    return context.Fail(ExitCode::kUsage,
                        Concat("--min-confidence high needs ", kMembersForHigh,
                               " members, so all answers would be empty; ask more, or use medium"));
  }
  absl::StatusOr<std::string> bytes = ReadFileBytes(options.file, kMaxTableBytes);
  if (!bytes.ok()) return context.Fail(bytes.status());
  const absl::StatusOr<Rows> rows = ReadTable(*std::move(bytes), options, [&](const Texts& names) {
    return MissingColumns(options.prompt, names).empty();
  });
  if (!rows.ok()) return FailOfInput(context, options, {MessageOf(rows.status())});
  return LabelRows(context, options, std::get<Roster>(roster), *rows);
}

}  // namespace
}  // namespace decentd::evaluation

void decentd::AddBatchCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<evaluation::BatchOptions>();
  options->concurrency = evaluation::kBatchConcurrency;
  CLI::App* command =
      app.add_subcommand("batch", "Label the rows of a table, or ask one question about each row");
  command->add_option("file", options->file, "The table, as XLSX, CSV or JSON Lines")->required();
  command->add_option(
      "--out", options->out,
      "File for the result, as .xlsx, .csv, .tsv or .jsonl; an existing file is replaced "
      "(default: standard output)");
  command->add_flag("--excel", options->excel,
                    "Write CSV with a byte order mark and the input's separator");
  command->add_flag("--details", options->details,
                    "Add each member's vote, and a judge's reason for judged rows, as in .xlsx");
  auto* schema = command->add_option(
      "--schema", options->schema, "File with a JSON schema for the answers, in place of --labels");
  command
      ->add_option("--min-confidence", options->min_confidence,
                   "Leave answers below this level empty")
      ->check(CLI::IsMember({"low", "medium", "high"}));
  evaluation::AddSessionOptions(command, *options);
  command->get_option("--prompt")->required();
  schema->excludes("--labels");
  SetExamples(command, {"decentctl batch tickets.csv --prompt \"Which team handles this? {text}\" "
                        "--labels billing,bug,other --out labelled.csv",
                        "decentctl batch mails.jsonl --prompt \"Extract the order: {body}\" "
                        "--schema order.json --max-cost-usd 5 --out orders.jsonl"});
  SetAction(command, context,
            [&context, options] { return evaluation::RunBatch(context, *options); });
}
