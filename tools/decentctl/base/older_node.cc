#include "tools/decentctl/base/older_node.h"

#include <cstring>

#include "node/base/text/text.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/cluster/background_process.h"

namespace decentd::up {

std::optional<std::string> OlderThanThisProgram(const std::string& version) {
  if (version.empty() || strverscmp(version.c_str(), DECENTD_VERSION) >= 0) return std::nullopt;
  return Concat("runs decentd ", PrintableLine(version), ", but this decentctl is ",
                DECENTD_VERSION);
}

std::string AdviceToRestart(const fs::path& roster_file) {
  const fs::path home = CouncilFolder(roster_file).value_or("").parent_path();
  const bool of_join = BackgroundProcess{home / "run/node1.pid"}.Pid().has_value();
  const fs::path folder = of_join ? home : home.parent_path();
  if (roster_file.empty() || (!of_join && CouncilOfNode(home / "node1").empty())) {
    return "restart each node with the new decentd, for example with 'systemctl restart decentd'";
  }
  return Concat("to restart, run '", CommandFor("down", folder), "' and '",
                CommandFor(of_join ? "join" : "up", folder), "'");
}

}  // namespace decentd::up
