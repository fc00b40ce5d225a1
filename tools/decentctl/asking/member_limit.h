// Limits of the members in decentctl: the flag that sets one, and the limits that apply to a run.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/questions/asking/new_query.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// Adds --members. `text`: what the limit covers, such as "the key's questions".
void AddLimitOption(CLI::App* command, std::vector<std::string>& members, const char* text);
// OwnNodes::CheckNames for each listed node. It calls them only if a name also fits a model.
absl::Status CheckNamesAtNodes(const OnlineOptions& options, const Roster& roster,
                               const Choice& choice);
// The flag's members with their present models. `roster`: the trusted one, or null.
absl::StatusOr<MemberList> ResolveLimit(const OnlineOptions& options,
                                        const std::vector<std::string>& members,
                                        const Roster* roster);

// Applies the limit of the options, and asks a node for that of the API key. If no node replies,
// the key's limit stays unknown, and the node rejects a wider query later.
void ApplyLimits(const OnlineOptions& options, const OnlineSetup& setup, NewQuery& query);

}  // namespace decentd
