// The models and the roster of a council on Kubernetes. deploy/kubernetes/up copies these files
// between the cluster and a private folder:
//
//   models/POD.yaml     the section `models` of the pod's node.yaml; empty for a witness
//   models/POD.key      the API key of this model
//   models/POD.family   the model's name in the roster
//   models/POD.name     the member's name in the roster; at first that of the pod
//   models/names        the NameRecord
//   models/key_receivers  the record of ContainerKeyServers
//   roster/roster.yaml  and roster/earlier-EPOCH.yaml, which earlier proofs need
//   cards/POD           of each pod that the roster lacks; private keys never leave their pods
//   reports/POD         the PodReport of each pod that has started
//   new, removed        results: the pods that need a card, and those that a proposal has removed
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// The operator's options.
struct PodChanges {
  std::vector<std::string> models{};  // if empty, the stored ones remain
  std::vector<std::string> evaluators{};
  std::optional<Rule> rule{};           // no value: it stays
  std::vector<std::string> new_keys{};  // the pods whose present keys enter the roster
  bool test = true;                     // new hosted models
  bool reuse_keys = false;              // for other servers than before
  bool same_image = false;              // the pods can thus have an older release
};

// Gives the models to the pods that have a file POD.yaml. Then adapts the roster, unless a card is
// missing.
absl::Status SetUpPods(const fs::path& folder, const PodChanges& changes, const Context& context);

}  // namespace decentd::up
