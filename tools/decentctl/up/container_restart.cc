#include "tools/decentctl/up/container_restart.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "absl/time/clock.h"
#include "node/config/files.h"

namespace decentd::up {
namespace {

// As in compose.yaml.
constexpr const char* kStartRecord = "node.yaml.started";
constexpr const char* kRestartPipe = "restart.pipe";

// A node first answers its waiting clients, and Docker delays repeated restarts.
constexpr absl::Duration kMaxRestartTime = absl::Minutes(2);

bool IsOutdated(const Site& site, size_t node) {
  return ReadExactText(site.Folder(node) / kStartRecord) != ReadExactText(site.Config(node));
}

// False if no node listens. A faulty node can have replaced its pipe with a link or a file.
bool RequestRestart(const fs::path& path) {
  const int pipe = open(path.c_str(), O_WRONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
  if (pipe < 0) return false;
  struct stat file {};
  const bool sent = fstat(pipe, &file) == 0 && S_ISFIFO(file.st_mode) && write(pipe, "\n", 1) == 1;
  close(pipe);
  return sent;
}

}  // namespace

void MarkOutdatedNodes(const Site& site, Plan& plan) {
  for (size_t node = 0; node < plan.nodes.size(); ++node) {
    const auto changes_node = [&](const FileChange& change) {
      const fs::path name = change.path.filename();
      // Only decentctl reads these two files.
      return change.path.parent_path() == site.Folder(node) && name != "names" &&
             name != "client.yaml" && ReadExactText(change.path).value_or("") != change.content;
    };
    if (std::ranges::none_of(plan.files, changes_node)) continue;
    // The last secret is written last, so a node that starts during the change is outdated too.
    plan.files.push_back({site.Folder(node) / kStartRecord, "", /*secret=*/true});
  }
}

absl::Status RestartOutdatedNodes(const Site& site, size_t nodes, std::ostream& progress) {
  std::vector<size_t> restarting;
  for (size_t node = 0; node < nodes; ++node) {
    if (!IsOutdated(site, node) || !RequestRestart(site.Folder(node) / kRestartPipe)) continue;
    progress << "Restarting " << NameOfNode(node) << " with its new settings.\n";
    restarting.push_back(node);
  }
  const absl::Time deadline = absl::Now() + kMaxRestartTime;
  for (const size_t node : restarting) {
    while (IsOutdated(site, node)) {
      if (absl::Now() > deadline) {
        return absl::FailedPreconditionError(
            Concat(NameOfNode(node), " has not restarted, and can still use its earlier keys and ",
                   "settings; run 'docker compose down', and then 'docker compose up -d'"));
      }
      absl::SleepFor(absl::Milliseconds(50));
    }
  }
  return absl::OkStatus();
}

}  // namespace decentd::up
