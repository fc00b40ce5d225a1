#include "tools/decentctl/base/folder.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/process/child_process.h"
#include "node/config/client_config.h"
#include "node/questions/client/http_call.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd::up {

void RestoreHomeVariable() {
  const passwd* account = getenv("HOME") == nullptr ? getpwuid(getuid()) : nullptr;
  if (account != nullptr) setenv("HOME", account->pw_dir, /*replace=*/0);
}

absl::StatusOr<fs::path> CouncilFolder(fs::path folder) {
  if (folder.empty()) {
    folder = UserDirectory(ProcessEnvironment(), "XDG_DATA_HOME", ".local/share");
    if (folder.empty()) return InvalidArgument("found no home folder; set --dir");
    folder /= "quickstart";
  }
  std::error_code error;
  fs::path whole = fs::absolute(folder, error);
  if (!error) whole = fs::weakly_canonical(whole, error);
  if (error) return InvalidArgument("cannot use ", folder.string(), ": ", error.message());
  return (whole / "").parent_path();
}

std::string ShellWord(const std::string& text) { return PrintableText(QuotedForShell(text)); }

fs::path ClientFileIn(const fs::path& folder) {
  const fs::path of_up = folder / "nodes/client/client.yaml";
  return Exists(of_up) ? of_up : folder / "client.yaml";
}

fs::path CouncilOfNode(const fs::path& node) {
  const fs::path council = node.parent_path().parent_path();
  const bool of_up = node.parent_path().filename() == "nodes" && Exists(council / "run") &&
                     Exists(council / "nodes/client/client.yaml");
  return of_up ? council : fs::path();
}

fs::path LastFolder() { return FolderOfClient(LocalClientLink(ProcessEnvironment())); }

fs::path FolderOfClient(const fs::path& file) {
  std::error_code missing;
  const fs::path client = fs::canonical(file, missing);
  if (Exists(client.parent_path() / "node.yaml")) return client.parent_path();  // of `join`
  return client.parent_path().parent_path().parent_path();  // nodes/client/client.yaml
}

fs::path FolderNamedBy(const fs::path& file) {
  const fs::path folder = FolderOfClient(file);
  std::error_code missing;
  return fs::equivalent(ClientFileIn(folder), file, missing) ? folder : fs::path();
}

std::string CommandFor(std::string_view verb, const fs::path& folder) {
  return Concat("decentctl ", verb,
                CouncilFolder({}).value_or("") == folder ? "" : " --dir " + ShellWord(folder));
}

namespace {

// Two councils that never run together can have equal addresses.
fs::path MeantFolder(const Invocation& invocation) {
  const std::string typed = invocation.NamedFolder();
  const fs::path named = FolderNamedBy(typed.empty() ? fs::path() : ClientFileIn(typed));
  return named.empty() ? LastFolder() : named;
}

std::vector<std::string> NodesOfFolder(const fs::path& folder) {
  const auto client = LoadClientConfig(ClientFileIn(folder));
  return folder.empty() || !client.ok() ? std::vector<std::string>() : client->config.nodes;
}

// The command that starts the node of `up` or `join` that `text` names, or nothing.
std::string CommandToStart(const std::string& text, const Invocation& invocation) {
  const fs::path folder = MeantFolder(invocation);
  const auto is_named = [&](const std::string& node) { return ContainsAny(text, {node}); };
  if (std::ranges::none_of(NodesOfFolder(folder), is_named)) return "";
  return CommandFor(Exists(folder / "node.yaml") ? "join" : "up", folder);
}

}  // namespace

std::string CommandToStartPeers(const std::string& node, const Invocation& invocation) {
  return Exists(MeantFolder(invocation) / "node.yaml") ? "" : CommandToStart(node, invocation);
}

std::string WithAdviceToStart(const std::string& error, const Invocation& invocation) {
  if (ContainsAny(error, {kTlsFailure})) return error;
  const std::string command = CommandToStart(error, invocation);
  if (command.empty()) {
    return error + "\n  Check that the node runs, and its address in --node or client.yaml";
  }
  // The nodes of one machine stop together, and each has a long error of its own.
  const std::vector<std::string> nodes = NodesOfFolder(MeantFolder(invocation));
  const auto is_named = [&](const std::string& node) { return ContainsAny(error, {node}); };
  const bool brief = nodes.size() > 1 && std::ranges::all_of(nodes, is_named);
  return Concat(brief ? "no node of the council is reachable" : error,
                "\n  To start the council, run ", command);
}

}  // namespace decentd::up
