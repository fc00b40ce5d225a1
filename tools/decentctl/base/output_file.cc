#include "tools/decentctl/base/output_file.h"

#include <filesystem>

#include "crypto/keyfile.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"

namespace decentd {

absl::Status CheckOutputFile(const std::string& path, const std::vector<std::string>& inputs) {
  if (path == "-") return InvalidArgument("'-' is not standard output here; name a file");
  // First, because reading a pipe would block.
  if (absl::Status status = CheckReplaceable(path); !status.ok()) return status;
  if (std::error_code error; !std::filesystem::exists(path, error)) return absl::OkStatus();
  const char* content = nullptr;
  if (ReadKeyFileInfo(path).ok()) content = "a secret key";
  if (LoadRoster(path).ok()) content = "a roster";
  const std::filesystem::path name = std::filesystem::path(TargetOf(path)).filename();
  if (name == "identity.binding" || name == "node.yaml" || name == "client.yaml")
    content = "a file of a node or client";
  for (const std::string& input : inputs) {
    if (std::error_code error; std::filesystem::equivalent(input, path, error))
      content = "an input of this command";
  }
  return content == nullptr ? absl::OkStatus()
                            : InvalidArgument(path, " is ", content, "; name another file");
}

}  // namespace decentd
