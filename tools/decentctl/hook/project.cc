#include "tools/decentctl/hook/project.h"

#include <re2/re2.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd::hook {
namespace {

using Path = std::filesystem::path;

// Names of files and folders, in lower case.
const auto kProtectedName = LazyPattern(
    // Most settings of git, CI, editors, shells and agents are hidden, also those of future tools.
    R"(\..*)"
    // Instructions and settings of agents, and of the council.
    R"(|(claude|agents?|gemini|skill)(\.\w+)?\.md|(hooks|mcp|opencode)\.jsonc?)"
    R"(|(client|node|roster)\.yaml)"
    // Hooks of git. With a file HEAD, a folder can become a repository that has its own settings.
    R"(|head|git[-_]?hooks|lefthook.*|(pre|post|prepare)-[a-z-]+|commit-msg)"
    // CI and deployment.
    R"(|ci|jenkinsfile.*|(.*-pipelines|appveyor|buildspec|cloudbuild|codemagic)\.ya?ml)"
    R"(|vercel\.json|netlify\.toml)"
    // Editors run these when they open the project.
    R"(|.*\.(code-workspace|sublime-project)|(eslint|prettier|stylelint)\.config\..*)"
    R"(|pyrightconfig\.json|build\.rs|conftest\.py|.*-wrapper\.properties)"
    R"(|.*\.(gradle(\.kts)?|sbt|cmake|(cs|fs|vb)proj)|gradle\.properties|pom\.xml|cmakelists\.txt)"
    R"(|mix\.exs|package\.swift|gemfile)"
    // Shells, package managers and interpreters load these without a command that names them.
    R"(|mise(\.\w+)?\.toml|bunfig\.toml|package\.json|node_modules|site-packages|venv)"
    R"(|.*\.nix|devbox\.json|activate(\.(csh|fish|nu|ps1|bat)|_this\.py)?|pyvenv\.cfg)"
    R"(|(site|user)customize\.py|.*\.pth)");

// Agents trim and expand a path in their own ways.
const auto kAmbiguousPath = LazyPattern(R"(^[~\s\pZ]|[\s\pZ]$|[\pC\\$])");

bool IsWithin(const Path& folder, const Path& path) {
  const Path relative = path.lexically_relative(folder);
  return !relative.empty() && *relative.begin() != "..";
}

bool HasProtectedName(std::string_view path) {
  return std::ranges::any_of(Split(path, '/'), [](std::string_view name) {
    return name != "." && re2::RE2::FullMatch(LowerCase(name), *kProtectedName);
  });
}

using PathTest = bool (*)(std::string_view);

// Whether the path is in the project, and its part below the root is not `excepted`.
bool IsOrdinaryPath(const Project& project, const Path& path, PathTest excepted) {
  const auto contains = [&](const Path& folder) { return IsWithin(folder, path); };
  if (!contains(project.root) || std::ranges::any_of(project.private_folders, contains)) {
    return false;
  }
  return !excepted(path.lexically_relative(project.root).native());
}

// No value if the path or its target is not ordinary.
std::optional<LinkTarget> OrdinaryTarget(const Project& project, const Path& path,
                                         PathTest excepted) {
  // After a link, ".." means one folder for the kernel, and another one for the agent.
  if (std::count(path.begin(), path.end(), "..") > 0 ||
      !IsOrdinaryPath(project, path.lexically_normal(), excepted)) {
    return std::nullopt;
  }
  LinkTarget target = project.target_of(path.lexically_normal());
  if (!IsOrdinaryPath(project, target.path, excepted)) return std::nullopt;
  return target;
}

// Empty if the folder cannot be read.
std::vector<std::filesystem::directory_entry> EntriesOfFolder(const Path& folder) {
  std::vector<std::filesystem::directory_entry> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    entries.push_back(*at);
  }
  return entries;
}

}  // namespace

LinkTarget TargetOnDisk(const Path& path) {
  std::error_code error;
  const Path target = std::filesystem::weakly_canonical(path, error);
  if (error) return {};
  // A remaining link has no target yet, and writing would create it.
  for (Path part = target; part.has_relative_path(); part = part.parent_path()) {
    if (std::filesystem::is_symlink(part, error)) return {};
  }
  struct stat status {};
  if (stat(target.c_str(), &status) != 0) return {target, errno == ENOENT};
  return {target, S_ISREG(status.st_mode) && status.st_nlink == 1 && (status.st_mode & 0111) == 0};
}

bool Project::MayRead(const Path& folder, const std::string& file) const {
  return OrdinaryTarget(*this, folder / file, IsSecretFile).has_value();
}

bool Project::MayEdit(const Path& folder, const std::string& file) const {
  if (file.empty() || re2::RE2::PartialMatch(file, *kAmbiguousPath)) return false;
  const std::optional<LinkTarget> target = OrdinaryTarget(*this, folder / file, HasProtectedName);
  return target && target->is_plain && MayRead(folder, file);
}

std::vector<Path> ProtectedLinkTargets(const Path& folder) {
  std::vector<Path> targets;
  std::error_code error;
  const auto add_target = [&](const std::filesystem::directory_entry& entry) {
    if (!entry.is_symlink(error)) return;
    const Path text = std::filesystem::read_symlink(entry.path(), error);
    targets.push_back(std::filesystem::weakly_canonical(entry.path().parent_path() / text, error));
  };
  for (const std::filesystem::directory_entry& entry : EntriesOfFolder(folder)) {
    const std::string name = LowerCase(entry.path().filename().native());
    if (re2::RE2::FullMatch(name, *kProtectedName)) add_target(entry);
    if (name.starts_with('.')) std::ranges::for_each(EntriesOfFolder(entry.path()), add_target);
  }
  return targets;
}

std::optional<Path> GitRootOf(const Path& start, const Path& home) {
  if (!start.is_absolute() || !home.is_absolute()) return std::nullopt;
  std::error_code error;
  const Path real_home = std::filesystem::weakly_canonical(home, error);
  for (Path folder = std::filesystem::canonical(start, error);
       folder.has_relative_path() && !IsWithin(folder, real_home); folder = folder.parent_path()) {
    if (!std::filesystem::exists(folder / ".git", error)) continue;
    // People keep ~/.claude and ~/.config in git, and their files are settings.
    if (folder.filename().native().starts_with('.')) return std::nullopt;
    return folder;
  }
  return std::nullopt;
}

}  // namespace decentd::hook
