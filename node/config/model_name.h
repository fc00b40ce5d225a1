// Notices when an operator changes the models behind a name. Clients choose a member by the family
// in the roster, but node.yaml decides who reads their questions. A family can be any label, so the
// file model.names beside the key records what each one means. Thread-safe.
//
// decentctl records the model for which the operator gives a family. The node adds its judge and
// its servers when it first runs under the family, because their addresses can depend on its
// environment. `up` keeps no such file, because it renames a changed model itself.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "node/config/node_config.h"

namespace decentd {

// For people, such as "openai/NAME". Empty without a model.
std::string ModelLabel(const NodeConfig& config);

// Records that `family` means the node's present model. If it does already, its judge and servers
// stay. Does nothing for an empty family.
absl::Status RecordModelName(const NodeConfig& config, const std::string& family);
// The same, but the node will record its judge and servers again.
absl::Status ConfirmModelName(const NodeConfig& config, const std::string& family);
// Adds what the record lacks. Does nothing without the file, or if FindChangedModels finds one.
absl::Status RecordModelsInUse(const NodeConfig& config, const std::string& family);

// The roles in which the node does not have the model and server that its family means.
struct ChangedModels {
  bool answer = false, judge = false;
  std::string warning{};  // with the command that proposes the new name; empty without a change
};

// Capitals, the tag "latest", an omitted provider and a server's port do not count. Without a
// record, only two different names of the form PROVIDER/MODEL are a change.
ChangedModels FindChangedModels(const NodeConfig& config, const std::string& family);

}  // namespace decentd
