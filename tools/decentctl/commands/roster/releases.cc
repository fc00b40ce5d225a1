#include "tools/decentctl/commands/roster/releases.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/text/text.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

// The first two numbers of a text such as "0.6.0".
std::optional<std::pair<int, int>> ReleaseNumbers(const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, '.');
  std::pair<int, int> numbers;
  if (parts.size() < 2 || !absl::SimpleAtoi(parts[0], &numbers.first) ||
      !absl::SimpleAtoi(parts[1], &numbers.second)) {
    return std::nullopt;
  }
  return numbers;
}

}  // namespace

std::vector<std::string> WarningsOfOldPeers(const Roster& present, const Roster& next,
                                            const std::vector<PeerInfo>& peers) {
  const int version = next.parameters().version;
  if (version <= present.parameters().version) return {};
  const auto reads = [&](const RosterRelease& one) { return one.version <= version; };
  const std::string needed(std::ranges::find_if(kRosterReleases, reads)->release);
  std::vector<std::string> too_old, unknown;
  for (const PeerInfo& peer : peers) {
    if (peer.epoch != present.epoch() || !next.FindName(peer.name)) continue;
    const auto release = ReleaseNumbers(peer.version);
    if (!release) {
      unknown.push_back(peer.name);
    } else if (*release < *ReleaseNumbers(needed)) {
      too_old.push_back(Concat(peer.name, " runs ", PrintableLine(peer.version)));
    }
  }
  const std::string need = Concat("roster version ", version, " needs decentd ", needed);
  std::vector<std::string> warnings;
  if (!too_old.empty()) {
    warnings.push_back(Concat(need, ", but ", Join(too_old, ", "),
                              ". After the change, such a node is cut off until it is upgraded"));
  }
  if (!unknown.empty()) {
    warnings.push_back(Concat(need, ". This node does not know the release of ",
                              Join(unknown, ", "),
                              "; ask each operator to run 'decentd --version'"));
  }
  return warnings;
}

void WarnOfOldPeers(const RosterProposal& proposal, const std::string& roster_file,
                    const OperatorClient& node, const Context& context) {
  const absl::StatusOr<Roster> present = LoadRoster(roster_file);
  const absl::StatusOr<Roster> next = ParseRosterLine(proposal.line);
  const absl::StatusOr<std::vector<PeerInfo>> peers = node.ListPeers();
  if (!present.ok() || !next.ok() || !peers.ok()) return;
  for (const std::string& one : WarningsOfOldPeers(*present, *next, *peers)) context.Warn(one);
}

}  // namespace decentd
