// Exclusive changes of several files, which survive a crash at any write.
#pragma once

#include <filesystem>
#include <memory>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/process/child_process.h"

namespace decentd {

struct FileChange {
  std::filesystem::path path;  // absolute
  std::string content;
  bool secret = false;  // mode 0400
};

// Creates the missing folders of an absolute path durably, with mode 0700.
absl::Status MakeFolders(const std::filesystem::path& path);

// The lock ends with the object or the process. Not thread-safe.
class LockedFolder {
 public:
  // Creates a missing folder. If another process has the lock, writes a line to `progress` and
  // waits.
  static absl::StatusOr<std::unique_ptr<LockedFolder>> Open(const std::filesystem::path& path,
                                                            std::ostream& progress);

  // Atomically stores the changes in a journal. REQUIRES: no changes are pending.
  absl::Status Commit(const std::vector<FileChange>& changes) const;
  bool HasPending() const;
  // Writes the files of the journal in their order, and removes it. A secret is empty while the
  // other files change, so that a reader cannot combine it with settings of another change.
  absl::Status ApplyPending() const;

 private:
  LockedFolder(std::filesystem::path path, Descriptor lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}
  std::string JournalPath() const { return path_ / "decentd.pending"; }

  const std::filesystem::path path_;
  const Descriptor lock_;
};

}  // namespace decentd
