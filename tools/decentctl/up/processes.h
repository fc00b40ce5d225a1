// The daemons and local model servers of a council on this machine.
#pragma once

#include <cstddef>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/decentctl/cluster/background_process.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// The names of the variables with the node's keys, logins and addresses.
std::set<std::string> VariablesOf(const NodeConfig& config);
// The positions in kLocalModels that the nodes use.
std::set<size_t> LocalModelsOf(const Plan& plan, const Site& site);
// The list of models if the user gives none.
std::vector<std::string> DefaultModels();
// A line for each running node that does not vote.
std::vector<std::string> NodesWithoutVote(const Plan& plan);
// Downloads the missing local models and their server.
absl::Status InstallLocalModels(const std::set<size_t>& models, std::ostream& progress);

// The caller holds the lock of the folder.
struct Processes {
  fs::path folder;  // contains run/ and logs/

  BackgroundProcess Node(size_t node) const;
  BackgroundProcess Model(size_t model) const;
  std::vector<BackgroundProcess> All() const;

  // Whether this version of decentctl has started the node, and the node still runs.
  bool RunsThisVersion(size_t node) const;
  // Whether the node runs with other API keys than it would receive now.
  bool HasOtherKeys(size_t node, const NodeConfig& config) const;
  // The other variables that the running node would now receive with another value.
  std::set<std::string> ChangedVariables(size_t node, const Plan& plan) const;
  bool AnyHasCrashed() const;
  // FAILED_PRECONDITION if a process outside the council uses a port of the plan.
  absl::Status CheckPorts(const Plan& plan, const Site& site) const;
  // Starts the missing processes, and waits until all nodes reach each other under the plan's
  // roster.
  absl::Status Start(const Plan& plan, const Site& site, const std::string& daemon) const;
};

}  // namespace decentd::up
