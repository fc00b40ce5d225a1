// Release 0.4 has stored the hook's skipped edits by session, and not by project.
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tools/decentctl/hook/journal.h"

namespace decentd::hook {

absl::Status Journal::AdoptEdits(const std::string& project, const std::string& session) const {
  const std::filesystem::path file = FileFor("edits", session);
  absl::StatusOr<std::vector<SkippedEdit>> old = ReadEdits(file);
  if (!old.ok() || old->empty()) return old.status();
  absl::Status moved = ChangeEdits(project, [&](std::vector<SkippedEdit>& edits) {
    for (SkippedEdit& edit : *old) {
      edit.session = session;
      if (!edit.was_read) AppendEdit(edits, edit);
    }
    return absl::OkStatus();
  });
  if (moved.ok()) unlink(file.c_str());
  return moved;
}

}  // namespace decentd::hook
