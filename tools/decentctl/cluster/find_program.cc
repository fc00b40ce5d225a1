#include "tools/decentctl/cluster/find_program.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/base/process/own_program.h"

namespace decentd {

absl::StatusOr<std::string> FindProgram(const std::string& name, const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> bases;
  if (!directory.empty()) {
    bases.push_back(directory);
  } else {
    const absl::StatusOr<fs::path> own = OwnProgram();
    if (!own.ok()) return own.status();
    const fs::path here = own->parent_path();
    bases = {here, here / "..", here / "../.."};
  }
  for (const fs::path& base : bases) {
    for (const char* place : {".", "bin", "libexec/decentd", "node", "tools/drill"}) {
      const fs::path program = base / place / name;
      if (fs::is_regular_file(program, error) && access(program.c_str(), X_OK) == 0) {
        return fs::canonical(program, error).string();
      }
    }
  }
  return absl::NotFoundError(absl::StrCat(
      "found no program ", name, " in or near ", bases.front().string(),
      "; build or install it, or set --bin to its folder"));
}

absl::StatusOr<std::string> FindSharedFile(const std::string& name) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> bases;
  if (const char* given = std::getenv("DECENTD_SHARE_DIR"); given && *given) {
    bases = {given};
  } else {
    const absl::StatusOr<fs::path> own = OwnProgram();
    if (!own.ok()) return own.status();
    bases = {own->parent_path() / "../share/decentd", own->parent_path() / "../../share/decentd"};
  }
  for (const fs::path& base : bases) {
    const fs::path file = fs::canonical(base / name, error);
    if (!error) return file.string();
  }
  return absl::NotFoundError(
      absl::StrCat("found no ", name, " in ", bases.front().lexically_normal().string(),
                   "; install decentd again, or set DECENTD_SHARE_DIR to its share/decentd"));
}

}  // namespace decentd
