// Remembers which server has received DECENTD_API_KEY and each DECENTD_API_KEY_N. These names
// belong to no provider, so a variable can still contain the key for an earlier list of models.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tools/decentctl/commands/up/plan.h"

namespace decentd::up {

class KeyServers {
 public:
  // Reads the stored council.
  explicit KeyServers(const Site& site);

  // Describes the keys that the plan sends to another server than before. Can be empty.
  std::string Moves(const Plan& plan) const;
  // Must be part of each change, because node.yaml can lose the variable.
  FileChange Record() const;

 private:
  const fs::path file_;
  std::map<std::string, std::set<std::string>> servers_;  // by variable
};

}  // namespace decentd::up
