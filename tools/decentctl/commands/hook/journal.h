// The state of the hook between calls, in ~/.local/state/decentd/hook. Several processes can use
// the folder concurrently. A crash loses at most the line that it has interrupted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/proof/bill.h"
#include "tools/decentctl/commands/hook/transcript/conversation.h"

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
  size_t read_edits = 0;  // the number of the session's skipped edits, if judges have read them
  Bill bill{};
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

  absl::Status Allow(const JudgedCall& call) const;
  // True once after each Allow, within kAllowanceLife.
  bool TakeAllowance(const std::string& fingerprint) const;

  absl::Status AddEdit(const std::string& session, const SkippedEdit& edit) const;
  absl::StatusOr<std::vector<SkippedEdit>> Edits(const std::string& session) const;
  absl::Status MarkEditsRead(const std::string& session, size_t count) const;

  // A project's settings can be from a stranger. These show which commands the user has installed.
  absl::Status AddInstalled(const std::string& command) const;
  bool WasInstalled(const std::string& command) const;

 private:
  // An empty path without a home folder.
  std::filesystem::path FileFor(const char* kind, const std::string& key) const;

  std::filesystem::path folder_;
};

std::string RandomHex(size_t digits);

}  // namespace decentd::hook
