#include "node/questions/report/review_words.h"

#include <algorithm>

#include "node/base/text/inert_markdown.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

std::string PlaceInWords(const FindingPlace& place) {
  if (place.file.empty()) return Concat("line ", place.line);
  return Concat(place.file, ":", place.line);
}

std::string NumberOfJudges(const std::vector<std::string>& judges) {
  return Concat(judges.size(), judges.size() == 1 ? " judge" : " judges");
}

}  // namespace

std::vector<std::string> PlacesOf(const ListedFinding& finding) {
  std::vector<std::string> places;
  for (const FindingText& text : finding.texts) {
    if (text.place.line == 0) continue;
    const std::string place = PlaceInWords(text.place);
    if (std::ranges::count(places, place) == 0) places.push_back(place);
  }
  return places;
}

std::string CountsOf(const ListedFinding& finding) {
  std::string out = Concat("found by ", finding.found_by.size(), " of ", finding.asked);
  if (std::ssize(finding.found_by) < finding.asked) {
    Append(out, " (", Join(finding.found_by, ", "), ")");
  }
  if (!finding.confirmed_by.empty()) {
    Append(out, ", confirmed by ", NumberOfJudges(finding.confirmed_by));
  }
  if (!finding.refuted_by.empty()) Append(out, ", refuted by ", NumberOfJudges(finding.refuted_by));
  return out;
}

std::string FindingMarkdown(const ListedFinding& finding) {
  std::string out = Concat("- **", SeverityName(finding.severity), "**");
  for (const std::string& place : PlacesOf(finding)) Append(out, " ", InertCode(place));
  Append(out, ", ", InertMarkdown(CountsOf(finding)), ": ", InertMarkdown(finding.text), "\n");
  if (!finding.place.quote.empty()) Append(out, "  > ", InertCode(finding.place.quote), "\n");
  return out;
}

}  // namespace decentd
