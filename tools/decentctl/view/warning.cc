#include "tools/decentctl/view/warning.h"

#include <cmath>

#include "node/report/summary.h"
#include "node/text/text.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {

std::vector<std::string> ObjectionLines(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> lines;
  lines.reserve(report.confidence.objections.size());
  for (const auto& [judge, points, reason] : report.confidence.objections) {
    lines.push_back(Concat(names(judge), " gave it ", std::floor(points), " of 20",
                           reason.empty() ? "" : ": ", PrintableLine(reason)));
  }
  const std::string fields = DifferingFieldsInWords(report.confidence.fields);
  if (!fields.empty()) lines.push_back(PrintableLine(fields));
  return lines;
}

}  // namespace decentd
