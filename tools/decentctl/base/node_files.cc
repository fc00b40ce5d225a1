#include "tools/decentctl/base/node_files.h"

#include <iostream>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {

std::string ExpectFolder(const std::string& value) {
  return value.empty() ? "expected a folder" : "";
}

void AddNodeFiles(CLI::App* command, NodeFiles& files) {
  CLI::Option* directory =
      command->add_option("--dir", files.directory,
                          "Folder of the node, which contains node.yaml (default: the current "
                          "folder, or that of the last 'up' or 'join')");
  directory->check(ExpectFolder);
  command->add_option("--config", files.file, "Path of node.yaml, instead of --dir")
      ->excludes(directory);
}

std::string FlagOf(const NodeFiles& files) {
  if (!files.file.empty()) return " --config " + up::ShellWord(files.file);
  return files.directory.empty() ? "" : " --dir " + up::ShellWord(files.directory);
}

std::vector<std::string> NodeFolders(const std::string& directory) {
  const std::string given = directory.empty() ? "." : directory;
  const up::fs::path folder = directory.empty() ? up::LastFolder() : up::fs::path(directory);
  if (up::Exists(up::fs::path(given) / "node.yaml") || folder.empty()) return {given};
  if (up::Exists(folder / "node.yaml")) return {folder.string()};
  const up::Site site{folder / "nodes", folder / "nodes", {}};
  const absl::StatusOr<Roster> roster = LoadRoster(site.RosterFile());
  std::vector<std::string> folders;
  for (size_t i = 0; up::Exists(site.Config(i)); ++i) {
    const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(site.Config(i));
    const bool has_left = roster.ok() && node.ok() && !roster->FindName(node->config.name);
    if (!has_left) folders.push_back(site.Folder(i));
  }
  if (folders.empty()) return {given};
  return folders;
}

absl::StatusOr<std::string> NodeFolder(const NodeFiles& files) {
  const std::vector<std::string> folders = NodeFolders(files.directory);
  const std::string option = "--dir " + up::ShellWord(folders.front());
  if (folders.size() > 1 && !files.first_of_many) {
    return InvalidArgument("the council has ", folders.size(),
                           " nodes on this machine; select one, for example with ", option);
  }
  if (folders.front() != "." && folders.front() != files.directory)
    std::cerr << "decentctl: using " << option << "\n";
  return folders.front();
}

absl::StatusOr<LoadedNodeConfig> LoadNodeSettings(const NodeFiles& files) {
  std::string path = files.file;
  if (path.empty()) {
    const absl::StatusOr<std::string> folder = NodeFolder(files);
    if (!folder.ok()) return folder.status();
    path = RelativeTo(*folder + "/", "node.yaml");
  }
  absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(path);
  if (!absl::IsNotFound(loaded.status())) return loaded;
  if (const up::fs::path key = RelativeTo(path, "identity.key"); up::Exists(key)) {
    const std::string folder = key.parent_path();
    return absl::NotFoundError(
        Concat(MessageOf(loaded.status()), "; to start again from the saved key, run 'decentctl init",
               folder.empty() || folder == "." ? "" : " --dir " + up::ShellWord(folder),
               " --name NAME --model MODEL' with your former name. A witness uses --witness, and a "
               "public node adds its --address"));
  }
  return absl::NotFoundError(
      Concat(MessageOf(loaded.status()),
             "; set --dir or --config, start a council with 'decentctl up', or create a node with "
             "'decentctl init'"));
}

absl::StatusOr<NodeConfig> LoadNode(const NodeFiles& files) {
  absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeSettings(files);
  if (!loaded.ok()) return loaded.status();
  return std::move(loaded->config);
}

absl::StatusOr<OperatorClient> ConnectToNode(const NodeFiles& files) {
  const absl::StatusOr<NodeConfig> config = LoadNode(files);
  if (!config.ok()) return config.status();
  return OperatorClient::For(config->data_directory);
}

ExitCode FailOfNode(const absl::Status& status, const Context& context) {
  switch (status.code()) {
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kDeadlineExceeded:
      return context.Fail(ExitCode::kUnreachable, status);
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kFailedPrecondition:
    case absl::StatusCode::kNotFound:
      return context.Fail(status);
    default:
      return context.Fail(ExitCode::kError, status);
  }
}

}  // namespace decentd
