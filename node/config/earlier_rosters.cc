#include "node/config/earlier_rosters.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"

namespace decentd {
namespace {

std::string EarlierFolder(const std::string& file) { return TargetOf(file) + ".earlier"; }

}  // namespace

absl::Status KeepEarlierRoster(const std::string& file, const Roster& roster) {
  const std::string folder = EarlierFolder(file);
  // Clients of other users read it, whatever the daemon's umask is.
  if (mkdir(folder.c_str(), 0755) == 0 ? chmod(folder.c_str(), 0755) != 0 : errno != EEXIST) {
    return absl::ErrnoToStatus(errno, "cannot create " + folder);
  }
  if (absl::Status status = SyncFolderOf(folder); !status.ok()) return status;
  return ReplaceFile(
      Concat(folder, "/", roster.epoch(), "-", roster.cluster_id().Hex().substr(0, 12), ".yaml"),
      RenderRoster(roster));
}

std::vector<std::string> EarlierRosterFiles(const std::string& file) {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(EarlierFolder(file), error), end; entry != end;
       entry.increment(error)) {
    if (entry->path().extension() == ".yaml") paths.push_back(entry->path());
  }
  std::ranges::sort(paths);
  return paths;
}

std::string RosterFileOfHooks(const std::string& file) {
  return std::filesystem::path(TargetOf(file)).replace_extension(".hooks");
}

absl::Status KeepRosterForHooks(const std::string& file, const Roster& roster) {
  const std::string kept = RosterFileOfHooks(file);
  std::error_code ignored;
  if (std::filesystem::exists(kept, ignored)) return absl::OkStatus();
  return ReplaceFile(kept, RenderRoster(roster), 0644);  // for clients of other users
}

absl::Status AdvanceRosterFile(const std::string& file, const Roster& old, const Roster& next) {
  if (absl::Status status = KeepEarlierRoster(file, old); !status.ok()) return status;
  const std::string target = TargetOf(file);
  if (const absl::StatusOr<std::string> text = ReadTextFile(target); text.ok()) {
    const absl::StatusOr<Roster> found = ParseRoster(*text, target);
    if (found.ok() && (found->cluster_id() == next.cluster_id() || found->epoch() > next.epoch())) {
      return absl::OkStatus();
    }
    if (!found.ok() || found->cluster_id() != old.cluster_id()) {
      absl::Status status = ReplaceFile(target + ".replaced", *text);
      if (!status.ok()) return status;
    }
  }
  if (absl::Status status = KeepRosterForHooks(target, old); !status.ok()) return status;
  return ReplaceFile(target, RenderRoster(next));
}

absl::Status WriteAddresses(const std::string& file, const PublicKey& member,
                            const std::vector<std::string>& addresses) {
  const std::string target = TargetOf(file);
  const absl::StatusOr<std::string> text = ReadTextFile(target);
  const absl::StatusOr<Roster> found = text.ok() ? ParseRoster(*text, target) : text.status();
  if (!found.ok()) return found.status();
  const std::optional<NodeIndex> index = found->FindKey(member);
  if (!index || found->node(*index).addresses == addresses) return absl::OkStatus();
  std::vector<RosterNode> nodes = found->nodes();
  nodes[index->value].addresses = addresses;
  const absl::StatusOr<Roster> moved = MakeRoster(found->epoch(), nodes, found->parameters());
  if (!moved.ok()) return moved.status();

  std::string edited = *text;
  if (absl::StrReplaceAll(
          {{RenderRosterNode(found->node(*index)), RenderRosterNode(moved->node(*index))}},
          &edited) != 1) {
    if (absl::Status status = ReplaceFile(target + ".replaced", *text); !status.ok()) return status;
    edited = RenderRoster(*moved);
  }
  return ReplaceFile(target, edited);
}

}  // namespace decentd
