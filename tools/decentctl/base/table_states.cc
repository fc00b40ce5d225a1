#include "tools/decentctl/base/table_states.h"

#include <filesystem>

#include "crypto/digest.h"
#include "node/config/files.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

// It has one file for each state, so concurrent runs need no lock. Empty without a home folder.
std::filesystem::path FolderOfTableNotes() {
  const std::filesystem::path state = UserStateFolder();
  return state.empty() ? state : state / "tables";
}

}  // namespace

void NoteTableState(const std::string& folder) {
  std::error_code error;
  const std::string path = std::filesystem::canonical(folder, error);
  const std::filesystem::path notes = FolderOfTableNotes();
  if (error || notes.empty() || !MakeFolders(notes).ok()) return;
  ReplaceFile(notes / Sha256(path).Hex(), path).IgnoreError();
}

std::set<std::string> NotedTableStates() {
  std::set<std::string> folders;
  std::error_code ignored;
  for (const auto& note : std::filesystem::directory_iterator(FolderOfTableNotes(), ignored)) {
    const std::string path = ReadFileBytes(note.path(), kMaxConfigBytes).value_or("");
    if (std::filesystem::is_directory(path, ignored)) folders.insert(path);
  }
  return folders;
}

}  // namespace decentd
