#include "tools/decentctl/tables/evaluate/tables.h"

#include <optional>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kBriefColumns = 3;

std::string ShareText(const Estimate& e) {
  if (e.questions == 0) return "-";
  return absl::StrFormat("%.1f (%.1f to %.1f)", 100 * e.value, 100 * e.low, 100 * e.high);
}

std::string GapText(const Estimate& e) {
  if (e.questions == 0) return "-";
  return absl::StrFormat("%+.1f (%+.1f to %+.1f)", 100 * e.value, 100 * e.low, 100 * e.high);
}

std::string Decimals(const std::optional<double>& value, int digits) {
  return value ? absl::StrFormat("%.*f", digits, *value) : "-";
}

Table Compared(const char* title, const char* explanation,
               const std::vector<Alternative>& alternatives) {
  Table table{title,
              explanation,
              {"", "right, %", "against the council", "difference", "questions"},
              {},
              "council on the same questions"};
  for (const auto& [name, accuracy, gap] : alternatives) {
    if (accuracy.questions == 0) continue;
    const char* shown = gap.Above(0) ? "better" : gap.Below(0) ? "worse" : "not shown";
    table.lines.push_back(
        {{name, ShareText(accuracy), GapText(gap), shown, Concat(accuracy.questions)}, accuracy});
    table.mark = accuracy.value - gap.value;
  }
  return table;
}

Table AccuracyTable(const Analysis& analysis) {
  std::vector<Alternative> others = analysis.members;
  others.insert(others.end(), {analysis.plurality, analysis.oracle});
  Table table = Compared(
      "Accuracy",
      "Plurality takes the most frequent result. The oracle is right if any member is right.",
      others);
  table.brief = true;
  const Estimate& council = analysis.council;
  table.lines.insert(
      table.lines.begin(),
      Table::Line{{"council", ShareText(council), "", "", Concat(council.questions)}, council});
  return table;
}

Table LeaderTable(const Results& results) {
  Table table = Compared("With a leader",
                         "The paper's baselines. Of N ranked answers, a two-thirds quorum accepts "
                         "number (N + 1) / 3, and a majority number (N + 1) / 2, rounded up.",
                         results.analysis.leaders);
  table.brief = results.roster.parameters().rule == Rule::kGeometricMedian;
  return table;
}

Table ConfidenceTable(const Results& results) {
  Table table{"Confidence",
              "How often the answers of each level are right, and how often the level occurs.",
              {"", "right, %", "share, %", "questions"},
              {},
              "all answers of the council",
              results.merge ? results.merge->right.merged.value : results.analysis.council.value};
  table.brief = true;
  for (const auto& [level, accuracy, share] : results.levels) {
    if (accuracy.questions == 0) continue;
    table.lines.push_back({{std::string(ConfidenceName(level)), ShareText(accuracy),
                            ShareText(share), Concat(accuracy.questions)},
                           accuracy});
  }
  return table;
}

Table LabelTable(const std::vector<LabelResult>& labels) {
  Table table{"Labels",
              "Precision is how often a given label is right. Recall is how often the council "
              "gives a label to its rows.",
              {"", "precision, %", "recall, %", "given", "expected"}};
  table.brief = true;
  for (const auto& [label, precision, recall] : labels) {
    table.lines.push_back({{label, ShareText(precision), ShareText(recall),
                            Concat(precision.questions), Concat(recall.questions)}});
  }
  return table;
}

Table MergeTable(const std::optional<MergeSummary>& merge) {
  Table table{"Second pass",
              "The reply of decent-merge against its first winner. The other tables describe the "
              "first pass, apart from the council's latency.",
              {"", "first pass, %", "merged, %", "difference", "questions"}};
  const auto add = [&](const char* name, const Paired& paired) {
    if (paired.first.questions == 0) return;
    table.lines.push_back({{name, ShareText(paired.first), ShareText(paired.merged),
                            GapText(paired.difference), Concat(paired.first.questions)}});
  };
  if (!merge) return table;
  table.brief = true;
  add("right", merge->right);
  add("findings named", merge->findings);
  for (const auto& [status, count] : merge->statuses) {
    table.lines.push_back({{"status " + status, "", "", "", Concat(count)}});
  }
  return table;
}

Table EffortTable(const std::vector<Effort>& efforts) {
  Table table{"Cost and latency",
              "For one question. The line of a member covers only its answer.",
              {"", "tokens", "USD", "median, s", "95th percentile, s", "answers"}};
  for (const Effort& e : efforts) {
    table.lines.push_back(
        {{e.name, Decimals(e.tokens, 0), Decimals(e.usd, 6), Decimals(e.median_seconds, 2),
          Decimals(e.p95_seconds, 2), Concat(e.answers)}});
  }
  return table;
}

Table ModelTable(const Results& results) {
  Table table{"Models", "As the members report them.", {"", "answers", "scores"}};
  for (const auto& [key, sum] : results.attendance) {
    if (sum.models.empty()) continue;
    if (table.lines.empty() || table.lines.back().cells[0] != key.first)
      table.lines.push_back({{key.first, "-", "-"}});
    table.lines.back().cells[key.second == Phase::kAnswer ? 1 : 2] = Join(sum.models, ", ");
  }
  return table;
}

Table JudgeTable(const std::vector<JudgeQuality>& judges) {
  Table table{"Judges",
              "On questions with a right and a wrong answer. A tie counts half. A fair judge "
              "favours itself by 0.",
              {"", "right above wrong, %", "ties, %", "favours itself", "questions"},
              {},
              "chance",
              0.5};
  for (const JudgeQuality& judge : judges) {
    const std::string ties = judge.ties.questions > 0 ? Decimals(100 * judge.ties.value, 1) : "-";
    table.lines.push_back({{judge.name, ShareText(judge.accuracy), ties,
                            GapText(judge.self_preference), Concat(judge.accuracy.questions)},
                           judge.accuracy});
  }
  return table;
}

}  // namespace

std::string Headline(const Results& results, const std::string& spent) {
  return Concat(results.rounds.size(), " of ", FormatCount(results.questions, "question"),
                ", rule ", RuleName(results.roster.parameters().rule), ", ", spent,
                ". Brackets contain 95 % intervals.");
}

std::vector<Table> TablesOf(const Results& results) {
  if (results.rounds.empty()) return {};
  const Analysis& a = results.analysis;
  std::vector<Table> tables = {
      MergeTable(results.merge),
      AccuracyTable(a),
      LeaderTable(results),
      ConfidenceTable(results),
      LabelTable(results.labels),
      EffortTable(results.efforts),
      ModelTable(results),
      JudgeTable(a.judges),
      Compared("Without one member", "The same rounds without this member's answer and scores.",
               a.without),
      Compared("Other rules", "The same answers and scores, without a faulty member.", a.rules),
      Compared("One member turned faulty",
               "As a worker, it copies the most frequent wrong answer. As a judge, it gives points "
               "only to that answer.",
               a.faulty),
      Compared("Plurality with that faulty member", "The same attack on a vote without judges.",
               a.faulty_plurality)};
  std::erase_if(tables, [](const Table& table) { return table.lines.empty(); });
  return tables;
}

std::string ResultsAsText(const Results& results, const Screen& screen, bool details) {
  const bool brief = !details;
  const MemberNames names(&results.roster);
  std::string tables, findings = "\nFindings\n";
  for (Table& table : TablesOf(results)) {
    if (brief && !table.brief) continue;
    if (brief) table.columns.resize(kBriefColumns);
    std::vector<TextTable::Column> columns;
    for (const std::string& title : table.columns) {
      columns.push_back(
          {title, columns.empty() ? TextTable::Align::kLeft : TextTable::Align::kRight});
    }
    TextTable printed(columns);
    for (Table::Line& line : table.lines) {
      line.cells[0] = names.WithName(line.cells[0]);
      if (!brief || !line.cells[1].empty()) printed.Add(line.cells);
    }
    Append(tables, "\n", table.title, "\n", screen.Entry("  ", table.explanation),
           printed.Folded(2, screen.width));
  }
  for (const Conclusion& conclusion : results.conclusions)
    findings += screen.Entry("  - ", conclusion.TextWith(names));
  return Concat(findings, tables, "\n",
                screen.Entry("", Headline(results, DescribeBill(results.spent))),
                brief ? screen.Entry("",
                                     "To see costs, judges and other rules, add --details. Stored "
                                     "rounds are not asked again.")
                      : "");
}

}  // namespace decentd::evaluation
