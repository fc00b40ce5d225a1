#include "tools/decentctl/up/purge.h"

#include <algorithm>
#include <vector>

#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/stored_keys.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/base/table_states.h"
#include "tools/decentctl/hook/hook.h"
#include "tools/decentctl/hook/install/settings.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/up/autostart.h"
#include "tools/decentctl/up/name_record.h"
#include "tools/decentctl/up/own_files.h"
#include "tools/decentctl/up/processes.h"

namespace decentd::up {
namespace {

constexpr size_t kMaxListedOthers = 20;

Site SiteIn(const fs::path& folder) {
  return {folder / "nodes", folder / "nodes", folder / "nodes/client"};
}

std::string PlaceLine(std::string label, const std::string& place) {
  label.resize(16, ' ');
  return Concat("  ", label, place, "\n");
}

// Empty if the council has none, or if its client's files are damaged.
fs::path ConversationsOf(const fs::path& folder) {
  OnlineOptions options;
  options.config = ClientFileIn(folder);
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  const fs::path conversations = setup.ok() ? FolderOfConversations(*setup) : "";
  return Exists(conversations) ? conversations : "";
}

// The places with text that belong to no single council, or that the user has chosen.
std::string TextElsewhere(const fs::path& folder) {
  std::string text;
  const Site site = SiteIn(folder);
  for (size_t i = 0; Exists(site.Config(i)); ++i) {
    const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(site.Config(i));
    std::error_code missing;
    const fs::path data = node.ok() ? fs::canonical(node->config.data_directory, missing) : "";
    if (!data.empty() && data != site.Folder(i) / "data") {
      text += PlaceLine("moved database", ShellWord(data));
    }
  }
  if (const hook::Journal journal; Exists(journal.folder())) {
    text += PlaceLine("the hook's log", ShellWord(journal.folder()));
  }
  const fs::path state = UserStateFolder();
  if (!state.empty() && Exists(state / "reviews")) {
    text += PlaceLine("reviews' notes", ShellWord(state / "reviews"));
  }
  for (const std::string& table : NotedTableStates()) {
    text += PlaceLine("copy of a table", ShellWord(table));
  }
  return text + PlaceLine("other tables", "each folder FILE.evaluation or --state has a copy") +
         PlaceLine("chats", "in your browser: delete them, or the dashboard's site data");
}

// The other members count on the node's key, which has no replacement. The user therefore deletes
// it.
std::string HowToLeave(const fs::path& folder) {
  return Concat(
      "The other members keep their copies of the council's rounds, but only this "
      "node has your local rounds. To leave the council:\n",
      "  1. Agree on your removal with 'decentctl roster propose --remove NAME'.\n", "  2. Run ",
      CommandFor("down", folder), "\n",
      "  3. Delete the node's files, and the places that 'down' lists.");
}

std::string RemainingHooks() {
  std::string text;
  for (const char* agent : {hook::kClaudeCodeName, hook::kCodexName}) {
    for (const bool project : {false, true}) {
      hook::HookOptions place;
      place.agent = agent;
      place.project = project;
      const auto installed = hook::InstalledHooks(hook::SettingsFile(place).value_or(""));
      if (installed.ok() && installed->empty()) continue;
      text += PlaceLine(
          "hook", Concat("decentctl hook uninstall --agent ", agent, project ? " --project" : ""));
    }
  }
  if (!Exists(hook::Journal().folder() / "installed")) return text;
  return text + PlaceLine("other hooks", "in each project: decentctl hook uninstall --project") +
         PlaceLine("", "A hook without its council holds each judged call.");
}

// Hooks, chats and clients outlive the council. Without these files, their names of members would
// select other servers in the next council of this folder.
bool ReservesNames(const Site& site, const fs::path& file) {
  return file == NamesFile(site) || file == site.common / kRosterOfOldHooks;
}

// A council of an earlier release has no such files before its next `up`.
absl::Status ReserveNames(Site site) {
  const absl::StatusOr<Roster> roster = LoadRoster(site.RosterFile());
  if (Exists(NamesFile(site)) || !roster.ok()) return absl::OkStatus();
  site.port_base = StoredPortBase(site);
  const absl::StatusOr<NameRecord> record = LoadNameRecord(site, roster->nodes());
  if (!record.ok()) return record.status();
  const absl::Status kept = KeepRosterForHooks(site.RosterFile(), *roster);
  return kept.ok() ? ReplaceFile(NamesFile(site), record->Text()) : kept;
}

std::string DescribeRest(const fs::path& folder, const std::vector<fs::path>& others) {
  std::string text =
      PlaceLine("members' names", ShellWord(SiteIn(folder).common)) +
      PlaceLine("", "They keep old hooks and chats from a later council's servers.") +
      RemainingHooks();
  for (const std::string& owner : StoredKeyOwners(ProcessEnvironment())) {
    text += PlaceLine("stored key", "decentctl keys remove " + ShellWord(owner));
  }
  for (size_t i = 0; i < std::min(others.size(), kMaxListedOthers); ++i) {
    text += PlaceLine("other file", ShellWord(others[i]));
  }
  if (others.size() > kMaxListedOthers) {
    text += PlaceLine("", Concat("and ", others.size() - kMaxListedOthers, " more"));
  }
  return text + TextElsewhere(folder);
}

absl::Status DeleteWhole(const fs::path& path) {
  std::error_code error;
  if (!path.empty()) fs::remove_all(path, error);
  return absl::ErrnoToStatus(error.value(), "cannot delete " + ShellWord(path));
}

// Only the client's files lead to the conversations, and only CompleteFile marks the folder as a
// council. They therefore stay until the files before them are gone.
absl::Status DeleteCouncil(const fs::path& folder) {
  absl::Status status = RemoveConversations(ConversationsOf(folder));
  if (status.ok() && LastFolder() == folder) {
    status = DeleteWhole(LocalClientLink(ProcessEnvironment()));
  }
  if (!status.ok()) return status;
  const fs::path mark = SiteIn(folder).CompleteFile();
  const FilesOfCouncil files = ListFilesOfCouncil(folder);
  for (const fs::path& file : files.own) {
    if (file != mark && !ReservesNames(SiteIn(folder), file)) status.Update(DeleteWhole(file));
  }
  if (status.ok()) status = DeleteWhole(mark);
  std::error_code not_empty;
  for (const fs::path& own : files.folders) fs::remove(own, not_empty);
  return status;
}

}  // namespace

std::string DescribeStoredText(const fs::path& folder) {
  if (!Exists(ClientFileIn(folder))) return "";
  const absl::StatusOr<LoadedNodeConfig> joined = LoadNodeConfig(folder / "node.yaml");
  const std::string rounds = joined.ok() ? joined->config.data_directory : folder.string();
  std::string text = "Your text remains here:\n" + PlaceLine("rounds", ShellWord(rounds));
  if (joined.ok()) text += PlaceLine("", "and at each other member");
  if (const fs::path conversations = ConversationsOf(folder); !conversations.empty()) {
    text += PlaceLine("conversations", ShellWord(conversations));
  }
  text += TextElsewhere(folder);
  if (!Exists(SiteIn(folder).CompleteFile())) return text;
  return Concat(text, "To delete the council, run ", CommandFor("down --purge", folder), "\n");
}

ExitCode Purge(const fs::path& folder, bool confirmed, const Context& context) {
  if (!Exists(SiteIn(folder).CompleteFile())) {
    if (Exists(folder / "node.yaml")) {
      return context.Fail(InvalidArgument("--purge deletes no member of a shared council.\n  ",
                                          HowToLeave(folder)));
    }
    return context.Fail(InvalidArgument("--purge deletes only a council of 'up', and ",
                                        ShellWord(folder), " has none; set --dir as for 'up'"));
  }
  const Autostart service(folder);
  const FilesOfCouncil files = ListFilesOfCouncil(folder);
  context.out << "This deletes permanently:\n"
              << PlaceLine("council", "all rounds, logs, settings and the nodes' keys, in")
              << PlaceLine("", ShellWord(folder));
  if (const fs::path conversations = ConversationsOf(folder); !conversations.empty()) {
    context.out << PlaceLine("conversations", ShellWord(conversations));
  }
  if (service.installed()) context.out << PlaceLine("service", ShellWord(service.unit()));
  context.out << "These remain:\n" << DescribeRest(folder, files.others) << std::flush;
  if (!confirmed && !context.Confirms("Delete the council?").value_or(false)) {
    return context.Fail(ExitCode::kError,
                        "the council is unchanged; to delete it without a question, add --yes");
  }
  // The service can itself wait for the lock.
  absl::Status status = service.Remove();
  const auto lock = status.ok() ? LockedFolder::Open(folder, context.err) : status;
  status = lock.ok() ? StopProcesses(Processes{folder}.All()) : lock.status();
  if (status.ok()) status = ReserveNames(SiteIn(folder));
  if (status.ok()) status = DeleteCouncil(folder);
  if (!status.ok()) return context.Fail(ExitCode::kError, status);
  context.out << "Deleted the council.\n";
  return ExitCode::kOk;
}

}  // namespace decentd::up
