#include "node/config/roster_line.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "crypto/digest.h"
#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/config/pasted_line.h"

namespace decentd {
namespace {

constexpr std::string_view kLineMagic = "decentd-roster";
constexpr std::string_view kLineVersion = "1";
constexpr size_t kLineParts = 5;
constexpr size_t kMaxTextBytes = 512 * 1024;  // 128 nodes with long names need about half of it

absl::Status InvalidLine(std::string_view message) {
  return InvalidArgument("roster line: ", message);
}

absl::StatusOr<std::vector<RosterNode>> WithAddresses(std::vector<RosterNode> nodes,
                                                      std::string_view text) {
  const std::vector<std::string_view> of_nodes = Split(text, ';');
  if (of_nodes.size() != nodes.size()) {
    return InvalidLine(
        Concat("addresses of ", of_nodes.size(), " nodes; expected ", nodes.size()));
  }
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (of_nodes[i].empty()) continue;  // this node only dials out
    for (std::string_view address : Split(of_nodes[i], ',')) {
      const absl::Status status = ParseHostPort(std::string(address)).status();
      if (!status.ok()) return InvalidLine(Concat(nodes[i].name, ": ", MessageOf(status)));
      nodes[i].addresses.emplace_back(address);
    }
  }
  return nodes;
}

absl::StatusOr<Roster> DecodeRosterLine(const std::string& line) {
  const std::vector<std::string_view> parts = Split(line, '/');
  if (parts[1] != kLineVersion) {
    return InvalidLine(Concat("unknown version '", parts[1].substr(0, 20), "'; expected ",
                              kLineVersion, "; update decentd"));
  }
  const std::string_view before_sum(line.data(), line.size() - parts.back().size());
  if (parts.size() != kLineParts || parts.back() != Checksum(before_sum)) {
    return InvalidLine(
        "wrong checksum, because the line was changed or cut; copy the whole line from "
        "'decentctl roster line'");
  }
  std::string canonical;
  const bool decoded = absl::WebSafeBase64Unescape(std::string(parts[2]), &canonical);
  const std::optional<Roster> roster =
      decoded ? Roster::FromCanonicalBytes(canonical) : std::nullopt;
  if (!roster) return InvalidLine("invalid roster; ask its sender for a new line");
  absl::StatusOr<std::vector<RosterNode>> nodes = WithAddresses(roster->nodes(), parts[3]);
  if (!nodes.ok()) return nodes.status();
  return Roster(roster->epoch(), *std::move(nodes), roster->parameters());
}

}  // namespace

std::string EncodeRosterLine(const Roster& roster) {
  std::vector<std::string> addresses;
  for (const RosterNode& node : roster.nodes()) addresses.push_back(Join(node.addresses, ","));
  const std::string before_sum =
      Concat(kLineMagic, "/", kLineVersion, "/", absl::WebSafeBase64Escape(roster.CanonicalBytes()),
             "/", Join(addresses, ";"), "/");
  return Concat(before_sum, Checksum(before_sum));
}

absl::StatusOr<std::vector<Roster>> ParseRosterLines(std::string_view text) {
  if (text.size() > kMaxTextBytes) {
    return InvalidLine(Concat("too long (limit ", kMaxTextBytes, " bytes)"));
  }
  std::string pasted(text);
  std::erase(pasted, '=');  // the line breaks of quoted-printable
  const PastedLines found = FindPastedLines(pasted, {kRosterLineStart, kLineParts - 1});
  if (found.lines.empty()) {
    return InvalidLine(Concat(
        "not found; expected the line from 'decentctl roster line', which begins with ",
        kRosterLineStart));
  }
  std::vector<Roster> rosters;
  std::set<std::string_view> seen;
  for (const std::string& line : found.lines) {
    if (!seen.insert(line).second) continue;
    absl::StatusOr<Roster> roster = DecodeRosterLine(line);
    if (!roster.ok()) return roster.status();
    rosters.push_back(*std::move(roster));
  }
  return rosters;
}

absl::StatusOr<Roster> ParseRosterLine(std::string_view text) {
  const absl::StatusOr<std::vector<Roster>> rosters = ParseRosterLines(text);
  if (!rosters.ok()) return rosters.status();
  // A chat can have a withdrawn proposal before its correction.
  if (rosters->size() > 1) {
    return InvalidLine("found different lines; pass only the one that you want");
  }
  return rosters->front();
}

}  // namespace decentd
