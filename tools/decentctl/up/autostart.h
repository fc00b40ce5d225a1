// The user's service of systemd that runs `up` after a reboot or a crash. Each council has its own.
#pragma once

#include <string>

#include "tools/decentctl/base/context.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {

class Autostart {
 public:
  explicit Autostart(fs::path folder);

  const fs::path& unit() const { return unit_; }
  // Stops and deletes the service, if it exists.
  absl::Status Remove() const;
  bool installed() const { return Exists(unit_); }
  // FAILED_PRECONDITION unless the user's systemd runs.
  static absl::Status CheckManager();
  // The unit has no secrets. FAILED_PRECONDITION if a node could not start without them. Warns of
  // other variables that it leaves out.
  static absl::Status CheckVariables(const Plan& plan, const Context& context);
  // Writes, enables and starts the unit. `bin`: the value of --bin.
  absl::Status Install(const Plan& plan, const std::string& bin) const;
  // When the service runs, and the command that removes it.
  std::string Describe() const;

 private:
  fs::path folder_, unit_;
};

}  // namespace decentd::up
