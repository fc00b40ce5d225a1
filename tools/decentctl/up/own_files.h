// Separates the files that decentd has created in the folder of `up` from the user's.
#pragma once

#include <vector>

#include "tools/decentctl/base/site.h"

namespace decentd::up {

struct FilesOfCouncil {
  std::vector<fs::path> own{};      // without folders
  std::vector<fs::path> folders{};  // of decentd, each after those that it contains
  std::vector<fs::path> others{};
};

// Follows no links.
FilesOfCouncil ListFilesOfCouncil(const fs::path& folder);

}  // namespace decentd::up
