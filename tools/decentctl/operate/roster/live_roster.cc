#include "tools/decentctl/operate/roster/live_roster.h"

#include <filesystem>
#include <string_view>
#include <system_error>

#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/config/node_config.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {
namespace {

std::string RosterOfClientFile(const std::string& client_file) {
  const absl::StatusOr<LoadedClientConfig> client = LoadClientConfig(client_file);
  return client.ok() ? client->config.roster : "";
}

}  // namespace

std::string DefaultClientsRoster() { return RosterOfClientFile(SelectedClientFile("")); }

absl::Status CheckRosterNotInUse(const std::string& file, const OtherStep& step) {
  using Path = std::filesystem::path;
  std::error_code ignored;
  const auto is_file = [&](const Path& other) { return equivalent(other, file, ignored); };
  const auto in_use = [&](std::string_view user, const std::string& advice) {
    return absl::FailedPreconditionError(
        Concat(user, " uses ", file, ", so nothing was changed. ", advice,
               "\nTo write the next roster into another file, add --out next.yaml"));
  };
  bool of_client = is_file(DefaultClientsRoster());
  for (const Path& folder : {std::filesystem::canonical(file, ignored).parent_path(),
                             std::filesystem::absolute(file, ignored).parent_path(),
                             std::filesystem::current_path(ignored)}) {
    const up::Site site{folder, folder, folder};
    if (up::Exists(site.CompleteFile()) && is_file(site.RosterFile())) {
      return in_use("the council of 'up'",
                    Concat("To change it, run:\n  ", up::CommandFor("up", folder.parent_path()),
                           " ", step.up));
    }
    const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(folder / "node.yaml");
    const bool has_client = is_file(RosterOfClientFile(site.ClientFile()));
    // Before its first start, a node has no council to leave.
    if (node.ok() && is_file(node->config.roster) &&
        (has_client || up::Exists(Path(node->config.data_directory) / "CURRENT"))) {
      return in_use(
          "the node " + node->config.name,
          Concat("To propose the change to all members, run:\n  ",
                 up::CommandFor("roster propose", folder.lexically_normal()), " ", step.proposal));
    }
    of_client = of_client || has_client;
  }
  if (!of_client) return absl::OkStatus();
  return in_use("a client", Concat("The operator of a node proposes the change with:\n  "
                                   "decentctl roster propose ",
                                   step.proposal));
}

}  // namespace decentd
