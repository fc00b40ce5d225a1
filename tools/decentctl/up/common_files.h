// In containers, each node has its own roster file, and replaces it after an approved proposal. The
// common files thus become outdated, and their volume can be lost. The nodes' copies repair both.
// A copy counts only if more nodes have it than can be faulty.
#pragma once

#include <vector>

#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// Keeps them beside the roster's file, where each client of this file finds them.
void AddEarlierRosters(const fs::path& file, const std::vector<Roster>& earlier,
                       std::vector<FileChange>& changes);

// Gives the newest roster that the nodes have switched to, and the earlier ones, to the common
// files and to each member that lacks them. Only reads.
std::vector<FileChange> FollowNodes(const Site& site);

// Gives each node the roster that the plan replaces, because its client verifies earlier proofs.
void PlanReplacedRoster(const Site& site, Plan& plan);

// Gives each node a copy of the record of names.
absl::Status PlanCopiesOfNames(const Site& site, Plan& plan);

}  // namespace decentd::up
