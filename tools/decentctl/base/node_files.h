// Selects a node on this machine by its folder or its configuration file.
#pragma once

#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/status/statusor.h"
#include "node/config/node_config.h"
#include "node/questions/client/operator_client.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

struct NodeFiles {
  std::string directory{};  // see NodeFolders
  std::string file{};       // node.yaml itself; overrides `directory`
  bool first_of_many = false;  // the command only reads, so any node of a council serves
};

// The check of --dir: a script's empty variable must not select the default folder.
std::string ExpectFolder(const std::string& value);

// Adds --dir and --config.
void AddNodeFiles(CLI::App* command, NodeFiles& files);

// For advice: " --dir FOLDER" or " --config FILE" as a shell reads it, or nothing.
std::string FlagOf(const NodeFiles& files);

// The folders of the nodes that --dir means: several for a folder of `up`. Without --dir, this is
// the current folder if it has a node.yaml, or else that of the last `up` or `join`. Never empty.
std::vector<std::string> NodeFolders(const std::string& directory);
// The only one of these. If the user has not typed it, it is named on standard error.
absl::StatusOr<std::string> NodeFolder(const NodeFiles& files);

absl::StatusOr<LoadedNodeConfig> LoadNodeSettings(const NodeFiles& files);
absl::StatusOr<NodeConfig> LoadNode(const NodeFiles& files);
// Does not connect yet, so it succeeds even if the node does not run.
absl::StatusOr<OperatorClient> ConnectToNode(const NodeFiles& files);

// Reports an error of the functions above or of an OperatorClient.
ExitCode FailOfNode(const absl::Status& status, const Context& context);

}  // namespace decentd
