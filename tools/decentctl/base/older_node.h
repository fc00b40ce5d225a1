// After an upgrade, a node runs the earlier program until its restart.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace decentd::up {

// "runs decentd X, but this decentctl is Y", if a node of this version is older.
std::optional<std::string> OlderThanThisProgram(const std::string& version);

// The commands that restart the nodes of this roster's file.
std::string AdviceToRestart(const std::filesystem::path& roster_file);

}  // namespace decentd::up
