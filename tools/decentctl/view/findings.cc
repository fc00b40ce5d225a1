#include "tools/decentctl/view/findings.h"

#include <algorithm>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/report/review_words.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// As a compiler prints an error: the place and the message on one line, and then the source.
std::string FindingWithQuote(ListedFinding one, const std::string& label, const MemberNames& names,
                             const Screen& screen) {
  for (std::string& member : one.found_by) member = names(member);
  std::vector<std::string> others = PlacesOf(one);
  if (!others.empty()) others.erase(others.begin());
  const std::string severity = Concat(SeverityName(one.severity), ":");
  const std::string line =
      Concat(one.place.file.empty() ? "-" : one.place.file, ":", one.place.line, ": ", severity,
             " ", one.text, " [", CountsOf(one), others.empty() ? "" : "; also at ",
             Join(others, ", "), label, "]");
  std::string out = screen.Indented(PrintableLine(line)).substr(2);
  if (const size_t at = out.find(severity); at != std::string::npos) {
    out.replace(at, severity.size(),
                one.unfolded ? screen.Striking(severity) : screen.Faint(severity));
  }
  if (one.place.quote.empty()) return out;
  return out + screen.Faint(screen.Indented(Concat(one.place.line, " | ", one.place.quote), 4));
}

std::string TextsOfFinders(const ListedFinding& one, bool with_reasons, const MemberNames& names,
                           const Screen& screen) {
  std::string out;
  for (const FindingText& text : one.texts) {
    if (!with_reasons && text.text == one.text) continue;
    out += screen.Entry("  - ", Concat(names(text.member), ", ", SeverityName(text.severity), ": ",
                                       PrintableLine(text.text)));
    for (size_t j = 0; with_reasons && j < text.scores.size(); ++j) {
      const FindingScore& score = text.scores[j];
      out += screen.Entry("    - ",
                          Concat("judge ", names(one.judges[j]), ", ", score.points, " of 20",
                                 score.reason.empty() ? "" : ": ", PrintableLine(score.reason)));
    }
  }
  return out;
}

}  // namespace

std::string DescribeFindings(const FindingList& list, ShownFindings shown, const MemberNames& names,
                             const Screen& screen) {
  std::string out;
  for (const ListedFinding& one : list.findings)
    out += DescribeFinding(one, "", shown, names, screen);
  return out;
}

std::string DescribeFinding(const ListedFinding& finding, const std::string& label,
                            ShownFindings shown, const MemberNames& names, const Screen& screen) {
  if (!finding.unfolded && shown == ShownFindings::kUnfolded) return "";
  const std::string end = label.empty() ? "" : "; " + label;
  std::string out = FindingWithQuote(finding, end, names, screen);
  if (shown != ShownFindings::kUnfolded) {
    out += TextsOfFinders(finding, shown == ShownFindings::kWithReasons, names, screen);
  }
  return out + "\n";
}

std::string FoldedInWords(const FindingList& list) {
  const auto& all = list.findings;
  const auto folded = std::ranges::count(all, false, &ListedFinding::unfolded);
  const auto refuted = std::ranges::count(all, ConfidenceLevel::kRejected, &ListedFinding::level);
  const char* lone = folded < std::ssize(all) ? "further finding" : "unconfirmed finding";
  std::vector<std::string> parts;
  if (folded > refuted) parts.push_back(FormatCount(folded - refuted, lone) + " of one member");
  if (refuted > 0) parts.push_back(FormatCount(refuted, "finding") + " that the judges refute");
  return Join(parts, ", and ");
}

}  // namespace decentd
