#include "node/transport/roster_report.h"

#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kBeforeEpoch = " (epoch ";

}  // namespace

std::string ReportedRoster::InWords() const {
  return epoch == 0 ? id : Concat(id, kBeforeEpoch, epoch, ")");
}

std::string OtherRosterReply(std::string_view name, const std::vector<ReportedRoster>& served,
                             std::string_view wanted) {
  std::vector<std::string> rosters;
  for (const ReportedRoster& one : served) rosters.push_back(one.InWords());
  return Concat(name, " has roster ", Join(rosters, " and "), ", not ", wanted,
                ": the node that is behind approves the proposal in `decentctl status`, or passes "
                "the other's `decentctl roster line` to `decentctl join`");
}

ReportedRoster NewestRosterIn(std::string_view reply) {
  const size_t mark = reply.rfind(kBeforeEpoch);
  if (mark == reply.npos || mark < kShortRosterIdDigits) return {};
  const std::string_view id = reply.substr(mark - kShortRosterIdDigits, kShortRosterIdDigits);
  const std::string_view rest = reply.substr(mark + kBeforeEpoch.size());
  const size_t end = rest.find(')');
  uint32_t epoch = 0;
  const bool has_epoch = end != rest.npos && ParseNumber(rest.substr(0, end), epoch) && epoch > 0;
  if (!has_epoch || id.find_first_not_of("0123456789abcdef") != id.npos) return {};
  return {std::string(id), epoch};
}

}  // namespace decentd
