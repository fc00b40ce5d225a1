#include "tools/decentctl/rounds/node_folders.h"

#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"

namespace decentd {

std::vector<std::string> OwnNodeFolders(const OnlineOptions& options) {
  if (options.config.empty())
    return options.nodes.empty() ? NodeFolders("") : std::vector<std::string>();
  const up::fs::path council = up::FolderNamedBy(options.config);
  const up::fs::path beside = up::fs::path(options.config).parent_path();
  return NodeFolders(council.empty() ? (beside / ".").string() : council.string());
}

}  // namespace decentd
