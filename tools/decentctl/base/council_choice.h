// Chooses the council of a command. The current folder can be a stranger's repository, so its files
// never choose a server, a key or a program.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/site.h"

namespace decentd {

// The source of a command's addresses and rosters. At most one of the paths is set.
struct CouncilChoice {
  up::fs::path client{};  // a client.yaml, which need not exist
  up::fs::path node{};    // the folder of a node, whose socket replaces a client

  // The value of --dir for this council.
  up::fs::path Folder() const;
};

// The first of `flag` (--config), $DECENTD_CLIENT_CONFIG, and the user's default. Empty if there is
// none. It never looks at the current folder.
std::string SelectedClientFile(const std::string& flag);

// Whether these two files client.yaml name the same council.
bool AreClientsOfOneCouncil(const std::string& one, const std::string& other);

// `nodes`: the values of --node. FAILED_PRECONDITION if only the default applies, and the current
// folder belongs to another council.
absl::StatusOr<CouncilChoice> ChooseCouncil(const std::string& flag,
                                            const std::vector<std::string>& nodes);
// For commands that only read. They prefer the node in the current folder to the default.
absl::StatusOr<CouncilChoice> ChooseCouncilToRead(const std::string& flag,
                                                  const std::vector<std::string>& nodes);

// For commands that call a node's models or start the node. FAILED_PRECONDITION if `files` means
// ./node.yaml only by default, and this file can be from a repository.
absl::Status CheckOwnNode(const NodeFiles& files);

}  // namespace decentd
