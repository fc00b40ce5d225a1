#include "tools/decentctl/hook/install/settings.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/process/child_process.h"
#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd::hook {
namespace {

using Settings = nlohmann::ordered_json;

// The agents run the call after each failure of a hook, except status 2 with a message. This end of
// the command also marks the entry as ours, so it must never change. Codex uses the user's shell.
constexpr std::string_view kOrBlock =
    " || /bin/sh -c 'echo decentctl hook failed, so the call is blocked >&2; exit 2'";

bool IsInstalledCommand(const std::string& command) { return command.ends_with(kOrBlock); }

// For a command, or for JSON that contains one.
bool StartsHook(const std::string& text) {
  // A further word would be a subcommand, such as `hook pause`.
  static const re2::RE2 kStartsHook(R"(\bdecentctl[\\'"]*\s+hook\b\s*($|[^a-z\s]))");
  return re2::RE2::PartialMatch(text, kStartsHook);
}

bool IsCustomCommand(const std::string& command) {
  return StartsHook(command) && !IsInstalledCommand(command);
}

Settings GroupOf(const Installation& installation) {
  const Settings handler = {{"type", "command"},
                            {"command", ShellLineOf(installation)},
                            {"timeout", installation.timeout_seconds}};
  return {{"matcher", installation.matcher}, {"hooks", Settings::array({handler})}};
}

// Returns whether the list had our entry. A group that this leaves empty is removed too.
bool RemoveOwnEntries(Settings& groups) {
  const auto is_own = [](const Settings& handler) {
    return IsInstalledCommand(TextAt(handler, {"command"}));
  };
  bool found = false;
  for (auto group = groups.begin(); group != groups.end();) {
    const Settings& handlers = ItemsAt(*group, {"hooks"});
    const bool has_own = std::any_of(handlers.begin(), handlers.end(), is_own);
    if (has_own) std::erase_if((*group)["hooks"].get_ref<Settings::array_t&>(), is_own);
    found |= has_own;
    group = has_own && handlers.empty() ? groups.erase(group) : group + 1;
  }
  return found;
}

// With the indentation of the former text, so that a comparison shows only the hook.
std::string InStyleOf(std::string_view former, const Settings& settings) {
  const size_t second_line = former.find('\n') + 1;
  const size_t width = former.find_first_not_of(" \t", second_line) - second_line;
  if (second_line == 0 || width == 0 || width > 8) return settings.dump(2) + "\n";
  return settings.dump(static_cast<int>(width), former[second_line]) +
         (former.ends_with('\n') ? "\n" : "");
}

absl::StatusOr<Settings> ParseSettings(const std::string& text) {
  Settings settings = Settings::object();
  if (IsBlank(text)) return settings;
  if (absl::Status read = ReadJson(text, settings, {.unique_names = true}); !read.ok()) return read;
  const Settings* hooks = MemberAt(settings, {"hooks"});
  const Settings* groups = MemberAt(settings, {"hooks", "PreToolUse"});
  if (!settings.is_object() || (hooks != nullptr && !hooks->is_object()) ||
      (groups != nullptr && !groups->is_array())) {
    return InvalidArgument("expected an object in which hooks.PreToolUse is a list or is absent");
  }
  return settings;
}

std::vector<InstalledHook> HooksIn(const Settings& settings, bool (*wanted)(const std::string&)) {
  std::vector<InstalledHook> hooks;
  for (const Settings& group : ItemsAt(settings, {"hooks", "PreToolUse"})) {
    for (const Settings& handler : ItemsAt(group, {"hooks"})) {
      const std::string command = TextAt(handler, {"command"});
      if (!wanted(command)) continue;
      hooks.push_back({.command = command,
                       .matcher = TextAt(group, {"matcher"}),
                       .disabled = ValueAt(settings, {"disableAllHooks"}) == true,
                       .custom = !IsInstalledCommand(command)});
    }
  }
  return hooks;
}

}  // namespace

std::string ShellLineOf(const Installation& installation) {
  std::vector<std::string> words;
  for (const std::string& word : installation.command) words.push_back(QuotedForShell(word));
  return Concat(Join(words, " "), kOrBlock);
}

absl::StatusOr<std::vector<InstalledHook>> InstalledHooks(const std::string& file) {
  const std::string text = ReadTextFile(file).value_or("");
  if (!ContainsAny(text, {"decentctl hook failed"})) return std::vector<InstalledHook>();
  const absl::StatusOr<Settings> settings = ParseSettings(text);
  if (!settings.ok()) return settings.status();
  return HooksIn(*settings, IsInstalledCommand);
}

absl::StatusOr<std::vector<InstalledHook>> CustomHooks(const std::string& file) {
  const std::string text = ReadTextFile(file).value_or("");
  const absl::StatusOr<Settings> settings = ParseSettings(text);
  if (settings.ok()) return HooksIn(*settings, IsCustomCommand);
  if (StartsHook(text)) return settings.status();
  return std::vector<InstalledHook>();
}

absl::StatusOr<SettingsChange> ChangeSettings(const std::string& file,
                                              const std::optional<Installation>& installation) {
  const std::filesystem::path target = TargetOf(file);
  const absl::StatusOr<std::string> read = ReadTextFile(target);
  if (!read.ok() && !absl::IsNotFound(read.status())) return read.status();
  const std::string former = read.value_or("");
  const absl::StatusOr<Settings> before = ParseSettings(former);
  if (!before.ok()) {
    return InvalidArgument(file, ": ", MessageOf(before.status()), "; the file is unchanged");
  }
  Settings settings = *before;
  SettingsChange change{.hooks_disabled = ValueAt(settings, {"disableAllHooks"}) == true};
  Settings& groups = settings["hooks"]["PreToolUse"];
  if (!RemoveOwnEntries(groups) && !installation) return change;
  if (installation) groups.push_back(GroupOf(*installation));
  if (groups.empty()) settings["hooks"].erase("PreToolUse");
  if (settings["hooks"].empty()) settings.erase("hooks");
  if (settings == *before) return change;

  if (read.ok() && access(target.c_str(), W_OK) != 0) {
    return absl::PermissionDeniedError(file + " is read-only");
  }
  std::error_code reported_by_writing;
  std::filesystem::create_directories(target.parent_path(), reported_by_writing);
  if (absl::Status written = ReplaceFile(target, InStyleOf(former, settings)); !written.ok()) {
    return written;
  }
  change.changed = true;
  return change;
}

}  // namespace decentd::hook
