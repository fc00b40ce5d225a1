#include "tools/decentctl/up/pod_report.h"

#include "node/config/card.h"
#include "node/config/roster_line.h"

namespace decentd::up {
namespace {

constexpr std::string_view kAdoptedMark = "adopted ";

}  // namespace

std::string RenderPodRosters(const NodeRosters& rosters) {
  std::string text;
  for (const Roster& one : rosters.switched) Append(text, EncodeRosterLine(one), "\n");
  for (const Roster& one : rosters.adopted) Append(text, kAdoptedMark, EncodeRosterLine(one), "\n");
  return text;
}

PodReport ParsePodReport(std::string_view text) {
  PodReport report;
  for (const std::string_view line : Split(text, '\n')) {
    if (const absl::StatusOr<RosterNode> card = ParseCard(line); card.ok()) {
      report.card = *card;
    } else if (const absl::StatusOr<Roster> roster = ParseRosterLine(line); roster.ok()) {
      NodeRosters& rosters = report.rosters;
      (line.starts_with(kAdoptedMark) ? rosters.adopted : rosters.switched).push_back(*roster);
    }
  }
  return report;
}

}  // namespace decentd::up
