// Adds the hook to an agent's settings, and removes it. Both agents use the same form.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd::hook {

struct Installation {
  std::vector<std::string> command{};  // the program and its arguments
  std::string matcher{};               // a regular expression for the names of tools
  int64_t timeout_seconds = 0;         // after which the agent runs the call without a decision
};

struct SettingsChange {
  bool changed = false;
  bool hooks_disabled = false;  // by another setting of the file
};

struct InstalledHook {
  std::string command{}, matcher{};  // the command is a line for a shell
  bool disabled = false;             // by another setting of the file
  bool custom = false;               // written without `hook install`
};

// The command as the settings have it.
std::string ShellLineOf(const Installation& installation);

// Our entries in the file. INVALID_ARGUMENT if it mentions one, and is not valid.
absl::StatusOr<std::vector<InstalledHook>> InstalledHooks(const std::string& file);

// The entries that start `decentctl hook`, but that the user has written. INVALID_ARGUMENT if the
// file mentions the command, and is not valid.
absl::StatusOr<std::vector<InstalledHook>> CustomHooks(const std::string& file);

// Replaces an earlier installation. No value: only removes it. Keeps all other settings, the file's
// mode and links to it. After an error, the file is unchanged.
absl::StatusOr<SettingsChange> ChangeSettings(const std::string& file,
                                              const std::optional<Installation>& installation);

}  // namespace decentd::hook
