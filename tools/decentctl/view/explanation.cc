#include "tools/decentctl/view/explanation.h"

#include <algorithm>
#include <numeric>
#include <vector>

#include "node/core/candidates.h"
#include "node/proof/delivery.h"
#include "node/text/text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kExcerptColumns = 300;

std::string AuthorAt(const CheckedBundle& bundle, size_t position) {
  return AuthorName(bundle.roster, bundle.input->answers[position].author);
}

std::string ExcerptAt(const CheckedBundle& bundle, size_t position) {
  Answer answer = AnswerAt(bundle, position);
  if (!answer.tool_calls.empty()) answer.text.clear();  // a long text would hide the calls
  return Shorten(PrintableLine(TextWithCalls(answer)), kExcerptColumns);
}

int64_t MicroPointsOf(const SheetEntry& entry) {
  return std::accumulate(entry.scores.begin(), entry.scores.end(), int64_t{0}) * 1000 /
         std::ssize(entry.scores);
}

std::string WhyRanked(const CheckedBundle& bundle, size_t position) {
  const size_t winner = bundle.aggregate->ranking.front();
  if (position == winner) return "the winner";
  if (bundle.input->answers[position].result == bundle.input->answers[winner].result) {
    return "equal to the winner";
  }
  if (bundle.verdict.unjudged()) return "lost because more members gave the winning result";
  switch (bundle.aggregate->losses[position]) {
    case Loss::kOutvoted:
      return "lost because more members agree on another step, whatever the scores are";
    case Loss::kUnapproved:
      return "lost because too few judges approved its calls";
    case Loss::kScores:
      return "lost by the judges' scores";
    case Loss::kSupport:
      return "lost to an equally good result that more members gave";
    case Loss::kLot:
      return "lost to an equally good answer by lot";
    case Loss::kNone:
      break;
  }
  return Concat("lost by the rule ", RuleName(bundle.verdict.rule));
}

std::string DescribeDissent(const CheckedBundle& bundle) {
  if (bundle.verdict.unjudged()) return "no judge was asked";
  const size_t winner = bundle.aggregate->ranking.front();
  std::vector<std::string> dissenters;
  for (const AggregateSheet& sheet : bundle.input->sheets) {
    const auto best = std::ranges::max_element(sheet.entries, {}, MicroPointsOf);
    if (MicroPointsOf(*best) == MicroPointsOf(sheet.entries[winner])) continue;
    dissenters.push_back(Concat(AuthorName(bundle.roster, sheet.author), " prefers ",
                                AuthorName(bundle.roster, best->author)));
  }
  return dissenters.empty() ? "none" : Join(dissenters, "; ");
}

}  // namespace

std::string DescribeAssurance(const CheckedBundle& bundle) {
  const std::optional<Assurance> assurance = AssuranceOf(bundle);
  if (!assurance) return "";
  const size_t proposers =
      std::ranges::min(assurance->calls, {}, &Assurance::Call::proposers).proposers;
  std::string text =
      Concat("Assurance  ", LevelName(assurance->level), ": proposed by ",
             FormatCount(proposers, "member"), " (agreed needs ", assurance->min_proposers,
             "), approved by ", FormatCount(assurance->approvals, "other judge"),
             " (reviewed needs ", assurance->min_approvals, ")\n");
  if (assurance->withheld == Withheld::kNo) return text;
  Append(text, "Withheld   ", WhyWithheld(bundle), "\n");
  for (const size_t position : bundle.aggregate->ranking) {
    Append(text, "           proposal of ", AuthorAt(bundle, position), ": ",
           ExcerptAt(bundle, position), "\n");
  }
  return text;
}

std::string DescribeReasons(const CheckedBundle& bundle) {
  const AggregateResult& result = *bundle.aggregate;
  std::vector<std::string> supporters;
  for (const size_t position : result.support[result.ranking.front()]) {
    supporters.push_back(AuthorAt(bundle, position));
  }
  std::string text = Concat("Support    ", supporters.size(), " of ", result.ranking.size(),
                            " answers have the winning result (", Join(supporters, ", "), ")\n",
                            "Dissent    ", DescribeDissent(bundle), "\n");
  size_t rank = 0;
  for (const size_t position : result.ranking) {
    Append(text, "\n", ++rank, ". ", AuthorAt(bundle, position), ", ",
           bundle.verdict.unjudged() ? "not judged"
                                     : FormatMicroPoints(result.shown_scores[position]) + " points",
           ": ", WhyRanked(bundle, position), "\n   > ", ExcerptAt(bundle, position), "\n");
    for (const AggregateSheet& sheet : bundle.input->sheets) {
      const SheetEntry& entry = sheet.entries[position];
      Append(text, "   ", AuthorName(bundle.roster, sheet.author), " gave ",
             FormatMicroPoints(MicroPointsOf(entry)), entry.declined ? " (declined)" : "",
             entry.partial ? " (read only a part)" : "", entry.reason.empty() ? "" : ": ",
             PrintableLine(entry.reason), "\n");
    }
  }
  if (!bundle.roster.Allows(Feature::kSheetNotes)) {
    text += "\nThe judges' reasons need a roster of version 3; see 'decentctl roster upgrade'.\n";
  }
  return text;
}

}  // namespace decentd
