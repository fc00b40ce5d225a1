// The folder in which an agent may work without judges, and the files that are excepted.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace decentd::hook {

struct LinkTarget {
  std::filesystem::path path{};  // without links; empty if unknown
  bool is_plain = true;  // a missing file, or a regular one with one name that is not executable
};

LinkTarget TargetOnDisk(const std::filesystem::path& path);

// Pure, except for `target_of`. A `file` is absolute, or relative to the absolute `folder`.
struct Project {
  std::filesystem::path root{};                          // without links
  std::vector<std::filesystem::path> private_folders{};  // of the hook, agents and links
  std::function<LinkTarget(const std::filesystem::path&)> target_of = TargetOnDisk;

  // Whether the file is in the project, and its name does not suggest secrets.
  bool MayRead(const std::filesystem::path& folder, const std::string& file) const;
  // Whether the file may be read, and neither runs by itself nor steers the agent.
  bool MayEdit(const std::filesystem::path& folder, const std::string& file) const;
};

// The targets of the links with a protected name in the folder, and of all links directly in its
// hidden folders. A target need not exist yet.
std::vector<std::filesystem::path> ProtectedLinkTargets(const std::filesystem::path& folder);

// The nearest folder at or above `start` that has a .git. No value if it is hidden or contains
// `home`.
std::optional<std::filesystem::path> GitRootOf(const std::filesystem::path& start,
                                               const std::filesystem::path& home);

}  // namespace decentd::hook
