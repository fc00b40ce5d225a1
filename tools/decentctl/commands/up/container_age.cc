#include "tools/decentctl/commands/up/container_age.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/time/clock.h"
#include "crypto/digest.h"
#include "node/config/files.h"
#include "node/text/text.h"

namespace decentd::up {
namespace {

constexpr const char* kDotEnv = "/dotenv";  // as in compose.yaml
// Docker writes this file when it creates a container.
constexpr const char* kMarkOfCreation = "/.dockerenv";
constexpr size_t kMaxRecordLines = 100;

std::string HashOfVariables() {
  std::set<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view name = Split(*entry, '=').front();
    if (name != "HOSTNAME" && name != "TERM") variables.insert(*entry);  // Docker sets these
  }
  return Sha256(Join(variables, std::string(1, '\0'))).Hex();
}

// Empty if the file is unreadable, as under SELinux or with a remote engine.
std::string HashOfDotEnv() {
  const absl::StatusOr<std::string> bytes = ReadFileBytes(kDotEnv, kMaxConfigBytes);
  return bytes.ok() ? Sha256(*bytes).Hex() : "";
}

bool WasCreatedBefore(std::string_view unix_nanos) {
  struct stat mark {};
  int64_t time = 0;
  return ParseNumber(unix_nanos, time) && stat(kMarkOfCreation, &mark) == 0 &&
         absl::TimeFromTimespec(mark.st_mtim) < absl::FromUnixNanos(time);
}

}  // namespace

absl::StatusOr<ContainerAge> AgeOfContainer(const Site& site) {
  if (!Exists(kDotEnv)) return ContainerAge{};
  // The first line is the time of the last change. Each other line has the hashes of a container's
  // variables and of its .env, the newest first.
  const fs::path path = site.common / "applied_settings";
  const std::string record = ReadTextFile(path).value_or("");
  std::vector<std::string_view> lines = Split(record, '\n');
  const std::string variables = HashOfVariables(), file = HashOfDotEnv();
  const std::string own = Concat(variables, " ", file);
  if (lines.size() > 1 && WasCreatedBefore(lines[0])) {
    if (lines[1].starts_with(variables)) return ContainerAge{};
    if (!file.empty() && lines[1].ends_with(file)) return ContainerAge{.superseded = true};
    const bool is_restored = !file.empty() && std::ranges::count(lines, own) > 0;
    if (!is_restored) {
      return absl::FailedPreconditionError(
          "this container of setup is older than the council's settings, and its variables can "
          "differ from .env; run 'docker compose up -d --force-recreate'");
    }
  }
  std::string text = Concat(absl::ToUnixNanos(absl::Now()), "\n", own);
  lines.resize(std::min(lines.size(), kMaxRecordLines));
  for (size_t i = 1; i < lines.size(); ++i) {
    if (lines[i] != own) Append(text, "\n", lines[i]);
  }
  return ContainerAge{.record = FileChange{path, text, /*secret=*/true}};
}

}  // namespace decentd::up
