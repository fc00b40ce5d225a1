#include "tools/decentctl/tables/batch/batch_report.h"

#include <algorithm>
#include <cerrno>
#include <sstream>
#include <utility>
#include "absl/strings/str_format.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/tables/batch/spot_check.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd::evaluation {
namespace {

struct SavedTable {
  std::optional<SpotCheck> check{};
  OutputCopy copy{};

  Json CopyAt(CopyPlace place) const { return copy.place == place ? Json(copy.path) : Json(); }
};

absl::Status WriteTable(const Context& context, const Labelling& job, const TableWriter& writer,
                        const std::vector<CheckedRow>& checked, std::ostream& out) {
  const auto warnings = writer.Write(
      out, [&](size_t row) { return job.EndOf(row); }, checked);
  if (!warnings.ok()) return warnings.status();
  for (const std::string& warning : *warnings) context.Warn(warning);
  return out.flush() ? absl::OkStatus() : absl::ErrnoToStatus(errno, "cannot write the output");
}

std::variant<SavedTable, ExitCode> PrintTable(const Context& context, const Labelling& job,
                                              const TableWriter& writer) {
  std::ostringstream for_terminal;
  const absl::Status written =
      WriteTable(context, job, writer, {}, context.screen.terminal ? for_terminal : context.out);
  if (!written.ok()) return context.Fail(ExitCode::kError, written);
  context.out << PrintableText(for_terminal.str());
  return SavedTable();
}

// Reads the decisions only now, because the person can have saved more during the run.
std::variant<SavedTable, ExitCode> SaveTable(const Context& context, const BatchOptions& options,
                                             const Labelling& job, const InputTable& input,
                                             bool finished) {
  const TableWriter& writer = input.shown;
  const OutputStore store(options.state, options.out);
  NextOutput next{options.decisions};
  for (size_t row = 0; row < writer.rows().size(); ++row)
    next.answered.push_back(job.HasAnswer(row));
  CarriedDecisions carried = CarryDecisions(store, input, next);
  if (absl::Status valid = CheckDecisions(options, carried.problems); !valid.ok())
    return context.Fail(valid);
  SavedTable saved;
  if (!carried.rows.empty()) {
    const auto check = CheckRows(job, writer, {options.sample, store.Seed(), finished}, carried);
    if (!check.ok()) return context.Fail(ExitCode::kError, check.status());
    saved.check = *check;
  }
  const auto write = [&](std::ostream& out) {
    return WriteTable(context, job, writer, carried.rows, out);
  };
  const absl::StatusOr<OutputCopy> copy = store.Replace(write, carried.copy);
  if (!copy.ok()) return context.Fail(ExitCode::kError, copy.status());
  saved.copy = *copy;
  if (copy->place == CopyPlace::kBesideOutput) {
    const std::string reason =
        carried.lost_answers > 0
            ? Concat("the new one lacks its answers in ", FormatCount(carried.lost_answers, "row"))
            : "it can have edits that the new one lacks";
    context.Warn(
        PrintableLine(Concat("the earlier output is kept as ", copy->path, ", because ", reason)));
  } else if (copy->place == CopyPlace::kInState && !writer.format().workbook) {
    context.err << "Backup of the earlier output: " << PrintableLine(copy->path) << "\n";
  }
  if (!carried.warnings.empty())
    context.Warn(ListOfFile(copy->path.empty() ? options.out : copy->path, carried.warnings));
  if (absl::Status kept = store.Remember(carried.record); !kept.ok()) context.Warn(MessageOf(kept));
  return saved;
}

// One line, because each later run repeats it.
std::string DescribeObjections(const LabelTotals& totals) {
  constexpr size_t kMaxNamedLines = 20;
  const std::vector<size_t>& lines = totals.objected;
  std::string text = Concat("line ", lines.front(), ": ", totals.objection);
  if (lines.size() == 1) return text;
  Append(text, " | Judges or members also object in ", FormatCount(lines.size() - 1, "other row"),
         " (line ", lines[1]);
  for (size_t i = 2; i < std::min(lines.size(), kMaxNamedLines); ++i) Append(text, ", ", lines[i]);
  return Concat(text, lines.size() > kMaxNamedLines ? ", ..." : "",
                "); see 'decentctl explain' for a row's round");
}

std::string DescribeCostOfRun(const BatchRun& run) {
  const auto describe = [](const Bill& bill) {
    return bill.usd() || bill.total_tokens() > 0 ? DescribeBill(bill) : "unknown";
  };
  Bill own;
  if (run.earlier) {
    own = run.spent;
    for (const auto amount :
         {&Bill::prompt_tokens, &Bill::completion_tokens, &Bill::cost_micro_usd})
      own.*amount -= (*run.earlier).*amount;
  }
  const std::string now = describe(own), all = describe(run.spent);
  return Concat("Cost: ", now, "\n", now == all ? "" : Concat("With earlier runs: ", all, "\n"));
}

void PrintTotals(const Context& context, const BatchOptions& options, LabelTotals totals,
                 const TableWriter& writer, const BatchRun& run, const SavedTable& saved) {
  const size_t rows = writer.rows().size();
  // A further column would break the readers of the table.
  if (!totals.objected.empty()) context.Warn(DescribeObjections(totals));
  using enum ConfidenceLevel;
  Json counts = Json::object();
  for (const ConfidenceLevel level : {kHigh, kMedium, kLow, kRejected}) {
    counts[std::string(ConfidenceName(level))] = totals.levels[level];
  }
  counts["no_level"] = totals.levels[std::nullopt];
  counts["failed"] = totals.failures.size();
  counts["not_asked"] = totals.not_asked;
  if (options.json) {
    const std::optional<double> usd = run.spent.usd();
    context.out << DumpJson(
        {{"rows", rows},
         {"counts", counts},
         {"withheld", totals.withheld},
         {"incomplete", totals.incomplete},
         {"decisions", saved.check ? SpotCheckAsJson(*saved.check) : Json()},
         {"kept_copy", saved.CopyAt(CopyPlace::kBesideOutput)},
         {"backup", saved.CopyAt(CopyPlace::kInState)},
         {"omitted_members", ChoiceAsJson(run.omitted)},
         {"spent",
          {{"total_tokens", run.spent.total_tokens()}, {"cost_usd", usd ? Json(*usd) : Json()}}}});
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
  if (totals.withheld > 0)
    out << "Empty, because the answer is withheld: " << totals.withheld << "\n";
  out << DescribeCostOfRun(run);
  if (!run.omitted.empty()) {
    out << "Not asked since an earlier --members: " << PrintableLine(ListOfModels(run.omitted))
        << "\n";
  }
  if (saved.copy.place == CopyPlace::kInState && writer.format().workbook) {
    out << "Backup of the earlier workbook, with any formats and comments: "
        << PrintableLine(saved.copy.path) << "\n";
  }
  if (saved.check) out << SpotCheckAsText(*saved.check);
}

}  // namespace

absl::Status CheckDecisions(const BatchOptions& options, Texts problems) {
  if (problems.empty()) return absl::OkStatus();
  return InvalidArgument(ListOfFile(options.out, std::move(problems)),
                         "\nThe file is unchanged. Correct it, or name another --out.");
}

ExitCode ReportLabels(const Context& context, const BatchOptions& options, const Labelling& job,
                      const InputTable& input, const BatchRun& run,
                      const std::optional<Stop>& stop) {
  const TableWriter& writer = input.shown;
  const LabelTotals totals = job.Totals();
  // A run that stops before its first answer must not replace an earlier output.
  if (stop && totals.levels.empty()) return FailOfStop(context, options, *stop);
  const bool finished = !stop && totals.not_asked == 0 && options.limit == 0;
  const auto saved = options.out.empty() ? PrintTable(context, job, writer)
                                         : SaveTable(context, options, job, input, finished);
  if (const auto* code = std::get_if<ExitCode>(&saved)) return *code;
  PrintTotals(context, options, totals, writer, run, std::get<SavedTable>(saved));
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

}  // namespace decentd::evaluation
