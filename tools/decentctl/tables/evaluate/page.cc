#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/embedded_file.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/tables/evaluate/tables.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd {
const std::vector<EmbeddedFile>& EvaluationPage();  // page.html, by cmake/Embed.cmake
}  // namespace decentd

namespace decentd::evaluation {
namespace {

// All texts enter the page through this function. `attributes` must not come from outside.
std::string Element(const char* tag, std::string_view text, const char* attributes = "") {
  const std::string escaped =
      absl::StrReplaceAll(PrintableText(text), {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
  return Concat("<", tag, attributes, ">", escaped, "</", tag, ">");
}

std::string Bar(const Estimate& share, double mark) {
  if (share.questions == 0) return "";
  return absl::StrFormat(
      R"(<svg aria-hidden="true"><rect class="bar" y="4" height="16" width="%1$.1f%%"/>)"
      R"(<line y1="12" y2="12" x1="%2$.1f%%" x2="%3$.1f%%"/>)"
      R"(<line class="mark" y2="24" x1="%4$.1f%%" x2="%4$.1f%%"/></svg>)",
      100 * share.value, 100 * share.low, 100 * share.high, 100 * mark);
}

// The name of a row, with the model if the row is that of a member.
std::string RowHead(const Roster& roster, const std::string& name) {
  const std::optional<NodeIndex> member = roster.FindName(name);
  const std::string model = member ? roster.node(*member).model_family : "";
  return Concat(R"(<th scope="row">)", Element("span", name),
                model.empty() ? "" : Element("small", model), "</th>");
}

// On a narrow screen, each cell shows the name of its column. These names are constants.
std::string TableHtml(const Roster& roster, const Table& table) {
  const bool chart = !table.mark_name.empty();
  std::string html =
      Concat("<section>", Element("h2", table.title), Element("p", table.explanation),
             R"(<div class="wide" tabindex="0"><table><thead><tr><td></td>)");
  if (chart) html += Element("th", "0 to 100 %; dashed: " + table.mark_name, R"( class="chart")");
  for (size_t i = 1; i < table.columns.size(); ++i) html += Element("th", table.columns[i]);
  html += "</tr></thead><tbody>\n";
  for (const Table::Line& line : table.lines) {
    Append(html, "<tr>", RowHead(roster, line.cells[0]));
    if (chart) Append(html, R"(<td class="chart">)", Bar(line.bar, table.mark), "</td>");
    for (size_t i = 1; i < line.cells.size(); ++i) {
      html +=
          Element("td", line.cells[i], Concat(" data-column=\"", table.columns[i], "\"").c_str());
    }
    html += "</tr>\n";
  }
  return html + "</tbody></table></div></section>\n";
}

std::string Badge(bool right) {
  return right ? R"(<b class="right">right</b> )" : R"(<b class="wrong">wrong</b> )";
}

std::string RoundHtml(const Roster& roster, const GradedRound& round) {
  const Reference& reference = round.question->reference;
  const std::string title =
      Concat("Line ", round.question->line, ": ", Shorten(PrintableLine(reference.question), 110));
  std::string html =
      Concat("<details><summary>", Badge(round.merge ? round.merge->grade.right : round.right()),
             Element("span", title), "</summary>", Element("pre", reference.question),
             Element("p", "Expected: " + Expected(reference)));
  if (round.level) html += Element("p", Concat("Confidence: ", ConfidenceName(*round.level)));
  if (!round.failure.empty()) html += Element("p", "No answer: " + round.failure);
  for (size_t i = 0; i < round.answers.size(); ++i) {
    const Grade& grade = round.trial.grades[i];
    const std::string author = Concat(
        roster.node(round.trial.input.answers[i].author).name, round.winner == i ? " (winner)" : "",
        ", read as: ", grade.result.empty() ? "no result" : OneLine(grade.result, 80));
    Append(html, "<h3>", Badge(grade.right), Element("span", author), "</h3>",
           Element("pre", TextWithCalls(round.answers[i]), R"( class="answer")"));
  }
  if (const auto& merge = round.merge; merge && merge->status == "replaced") {
    Append(html, "<h3>", Badge(merge->grade.right), Element("span", "second pass"), "</h3>",
           Element("pre", merge->text, R"( class="answer")"));
  }
  return Concat(html, Element("p", "decentctl explain " + round.trial.input.round.Hex()),
                "</details>\n");
}

}  // namespace

std::string ResultsAsPage(const Results& results) {
  std::string findings, tables, rounds;
  for (const Conclusion& conclusion : results.conclusions)
    findings += Element("li", conclusion.TextWith(MemberNames(&results.roster)));
  for (const Table& table : TablesOf(results)) tables += TableHtml(results.roster, table);
  for (const GradedRound* round : results.rounds) rounds += RoundHtml(results.roster, *round);
  const std::string heading = Element("h1", "Evaluation of " + results.file) +
                              Element("p", Headline(results, DescribeBill(results.spent)));
  return absl::StrReplaceAll(std::string(EvaluationPage()[0].content), {{"{{heading}}", heading},
                                                                        {"{{findings}}", findings},
                                                                        {"{{tables}}", tables},
                                                                        {"{{rounds}}", rounds}});
}

}  // namespace decentd::evaluation
