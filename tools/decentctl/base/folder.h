// Finds the folder of a council, and names it in advice.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// Sets a missing HOME to the home folder of the user's account.
void RestoreHomeVariable();
// The absolute path for --dir. An empty one selects the default.
absl::StatusOr<fs::path> CouncilFolder(fs::path folder);
// Set for a start that the user has not typed. Later questions must not go to another council.
inline constexpr const char* kKeepDefaultVariable = "DECENTD_KEEP_DEFAULT_COUNCIL";
// The client.yaml in a folder of `up`, `join` or `client init`. It need not exist.
fs::path ClientFileIn(const fs::path& folder);
// The folder of `up` that has this node, or an empty path. `node` is absolute.
fs::path CouncilOfNode(const fs::path& node);
// The folder of the last `up` or `join` that the user's link has followed, or an empty path.
fs::path LastFolder();
// REQUIRES for a meaningful result: `up` or `join` has written this client.yaml.
fs::path FolderOfClient(const fs::path& file);
// The same for any file. Empty if it belongs to no such folder.
fs::path FolderNamedBy(const fs::path& file);

std::string ShellWord(const std::string& text);
// Such as "decentctl down --dir /tmp/council".
std::string CommandFor(std::string_view verb, const fs::path& folder);
// The command that starts the other nodes of this node's council. Empty unless `up` runs them.
std::string CommandToStartPeers(const std::string& node, const Invocation& invocation);
// Adds what to do. If `error` names a node of `up` or `join`, this is the command that starts it.
std::string WithAdviceToStart(const std::string& error, const Invocation& invocation);

}  // namespace decentd::up
