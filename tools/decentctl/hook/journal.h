// The state of the hook between calls, in ~/.local/state/decentd/hook. Several processes can use
// the folder concurrently. A crash loses at most the line that it has interrupted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/proof/bill.h"
#include "tools/decentctl/hook/transcript/conversation.h"

namespace decentd::hook {

inline constexpr size_t kIdLength = 12;
inline constexpr absl::Duration kAllowanceLife = absl::Hours(1);
inline constexpr size_t kMaxLogBytes = 8 << 20;  // of the current file, and of the previous one

struct JudgedCall {
  std::string id{};  // the beginning of `round`, or random
  int64_t unix_ms = 0;
  std::string decision{};  // see DecisionName
  std::string reason{};
  std::string call{};         // masked and shortened
  std::string fingerprint{};  // empty for a broken event
  std::string folder{}, session{};
  std::string round{};    // empty without one
  std::string project{};  // its root; empty without one
  std::string command{};  // identifies a shell's command that the user may allow always
  Bill bill{};
  std::string left_out{};  // the council's judges that the hook has not asked
};

class Journal {
 public:
  // Of the user. Without a home folder, it is empty, and each change fails.
  Journal();
  const std::filesystem::path& folder() const { return folder_; }

  // For Masker. If the key cannot be stored, each call returns another one.
  std::string MaskKey() const;

  absl::Status Add(const JudgedCall& call) const;
  // The oldest first. `id`: only calls whose id begins so.
  absl::StatusOr<std::vector<JudgedCall>> Calls(const std::string& id = "") const;

  // `last_edit`: the number of the latest unread edit, or 0.
  absl::Status Allow(const JudgedCall& call, size_t last_edit) const;
  // True once after each Allow, within kAllowanceLife. A later edit can have changed what the call
  // does, and ends the allowance.
  bool TakeAllowance(const std::string& fingerprint, size_t last_edit) const;
  absl::Status SetAlwaysAllowed(const std::string& command, bool allowed) const;
  bool IsAlwaysAllowed(const std::string& command) const;

  absl::Status PauseUntil(absl::Time end) const;
  bool IsPaused() const;

  // Gives the edit its number. Fails if the unread edits would exceed kMaxUnreadEditBytes.
  absl::Status AddEdit(const std::string& project, SkippedEdit edit) const;
  // Moves the edits that are stored by session to the project (stored/hook_edits.cc).
  absl::Status AdoptEdits(const std::string& project, const std::string& session) const;
  // All unread edits and the latest other ones, the oldest first.
  absl::StatusOr<std::vector<SkippedEdit>> Edits(const std::string& project) const;
  absl::Status MarkEditsRead(const std::string& project, size_t last_edit) const;

  // A project's settings can be from a stranger. These show which commands the user has installed.
  absl::Status AddInstalled(const std::string& command) const;
  bool WasInstalled(const std::string& command) const;

 private:
  static absl::StatusOr<std::vector<SkippedEdit>> ReadEdits(const std::filesystem::path& file);
  static void AppendEdit(std::vector<SkippedEdit>& edits, SkippedEdit edit);
  absl::Status ChangeEdits(
      const std::string& project,
      const std::function<absl::Status(std::vector<SkippedEdit>&)>& change) const;
  // An empty path without a home folder.
  std::filesystem::path FileFor(const char* kind, const std::string& key) const;

  std::filesystem::path folder_;
};

// Its number, or 0 if all edits were read.
size_t LastUnreadEdit(const std::vector<SkippedEdit>& edits);

std::string RandomHex(size_t digits);

}  // namespace decentd::hook
