// Lets `rounds cancel` stop a question whose named round is already decided. Only the command that
// waits knows the later rounds, so it watches for this file. A node's report would not do, because
// a faulty node could then cancel any question.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

#include "node/core/ids.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {

class CancelMark {
 public:
  explicit CancelMark(const RoundId& round) {
    const std::string state = UserStateFolder();
    if (!state.empty()) path_ = state + "/cancelled/" + round.Hex();
  }

  void Set() const {
    if (!path_.empty() && MakeFolders(path_.parent_path()).ok()) std::ofstream(path_).close();
  }
  bool IsSet() const { return up::Exists(path_); }
  void Clear() const {
    std::error_code ignored;
    std::filesystem::remove(path_, ignored);
  }

 private:
  std::filesystem::path path_;
};

}  // namespace decentd
