#include "tools/decentctl/up/container_age.h"

#include <unistd.h>

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd::up {
namespace {

constexpr const char* kDotEnv = "/dotenv";  // as in compose.yaml

// The variables include HOSTNAME, which is the container's id.
std::string IdOfContainer() {
  std::set<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) variables.insert(*entry);
  return Sha256(Join(variables, std::string(1, '\0'))).Hex();
}

// Empty if the file is unreadable, as under SELinux or with a remote engine. Comments do not
// count, because `docker compose up` keeps the container after their change.
std::string HashOfDotEnv() {
  const absl::StatusOr<std::string> bytes = ReadFileBytes(kDotEnv, kMaxConfigBytes);
  if (!bytes.ok()) return "";
  std::vector<std::string_view> lines = Split(*bytes, '\n');
  std::erase_if(lines,
                [](std::string_view line) { return IsBlank(line) || Trim(line).starts_with('#'); });
  return Sha256(Join(lines, "\n")).Hex();
}

}  // namespace

absl::StatusOr<bool> IsContainerOutdated(const Site& site) {
  if (!Exists(kDotEnv)) return false;
  // No record is ever removed, because its container can still exist.
  const fs::path record = site.common / "containers" / IdOfContainer();
  const std::string hash = HashOfDotEnv();
  if (Exists(record)) return hash.empty() || ReadTextFile(record).value_or("") != hash;
  absl::Status status = MakeFolders(record.parent_path());
  if (status.ok()) status = ReplaceFile(record, hash, 0400);
  if (!status.ok()) return status;
  return false;
}

}  // namespace decentd::up
