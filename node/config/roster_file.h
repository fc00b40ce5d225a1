// Reads and writes roster.yaml, which lists the nodes of a cluster and their common parameters
// (SPEC.md, section 1). Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/roster.h"

namespace decentd {

// INVALID_ARGUMENT contains one line "file:line:column: message" for each problem. Only faulty_*
// and drop_* have defaults, so that all versions of decentd read the same roster from a file. Also
// accepts the form of roster_line.h.
absl::StatusOr<Roster> ParseRoster(std::string_view text, std::string_view file);
absl::StatusOr<Roster> LoadRoster(const std::string& path);

// INVALID_ARGUMENT if the values are no roster, if two nodes share an address, or if several nodes
// have no address at all.
absl::StatusOr<Roster> MakeRoster(uint32_t epoch, std::vector<RosterNode> nodes,
                                  RosterParameters parameters);

// Changes parameters or the version. A rule has the form "answer.soft=5m", with a value of YAML.
absl::StatusOr<Roster> WithRules(const Roster& roster, const std::vector<std::string>& rules);

// The file with comments. ParseRoster reads it as the same roster.
std::string RenderRoster(const Roster& roster);
// The lines of one node in this file.
std::string RenderRosterNode(const RosterNode& node);

}  // namespace decentd
