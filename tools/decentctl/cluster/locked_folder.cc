#include "tools/decentctl/cluster/locked_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>

#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd {
namespace {

// The journal has three fields for each file, each followed by a zero byte.
constexpr size_t kJournalFields = 3;
constexpr size_t kMaxJournalBytes = 64 << 20;

absl::Status WriteWhole(const FileChange& change) {
  if (absl::Status status = MakeFolders(change.path.parent_path()); !status.ok()) return status;
  return change.secret ? ReplaceFile(change.path, change.content, 0400)
                       : ReplaceFile(change.path, change.content);
}

}  // namespace

absl::Status MakeFolders(const std::filesystem::path& path) {
  if (access(path.c_str(), F_OK) == 0 || !path.has_relative_path()) return absl::OkStatus();
  if (absl::Status status = MakeFolders(path.parent_path()); !status.ok()) return status;
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) {
    return absl::ErrnoToStatus(errno, "cannot create " + path.string());
  }
  return SyncFolderOf(path);
}

absl::StatusOr<std::unique_ptr<LockedFolder>> LockedFolder::Open(const std::filesystem::path& path,
                                                                 std::ostream& progress) {
  if (absl::Status status = MakeFolders(path); !status.ok()) return status;
  Descriptor lock = LockFolder(path, kNoLockWait);
  if (!lock.open() && errno == EWOULDBLOCK) {
    progress << "Waiting for another command that uses " << path.string() << " ..." << std::endl;
    lock = LockFolder(path);
  }
  if (!lock.open()) return absl::ErrnoToStatus(errno, "cannot lock " + path.string());
  return std::unique_ptr<LockedFolder>(new LockedFolder(path, std::move(lock)));
}

absl::Status LockedFolder::Commit(const std::vector<FileChange>& changes) const {
  if (changes.empty()) return absl::OkStatus();
  std::string journal;
  for (const FileChange& change : changes) {
    for (const std::string& field : {change.path.lexically_relative(path_).string(), change.content,
                                     std::string(change.secret ? "secret" : "")}) {
      if (field.find('\0') != field.npos) {
        return InvalidArgument(change.path.string(), " contains a zero byte; expected text");
      }
      journal.append(field).push_back('\0');
    }
  }
  return WriteWhole({JournalPath(), journal, /*secret=*/true});
}

bool LockedFolder::HasPending() const { return access(JournalPath().c_str(), F_OK) == 0; }

absl::Status LockedFolder::ApplyPending() const {
  if (!HasPending()) return absl::OkStatus();
  const absl::StatusOr<std::string> journal = ReadFileBytes(JournalPath(), kMaxJournalBytes);
  if (!journal.ok()) return journal.status();
  const std::vector<std::string_view> fields = Split(*journal, '\0');
  if (fields.size() % kJournalFields != 1 || !fields.back().empty()) {
    return absl::DataLossError(JournalPath() + " is damaged; remove it, and repeat the command");
  }
  std::vector<FileChange> first, plain, last;
  for (size_t i = 0; i + 1 < fields.size(); i += kJournalFields) {
    const FileChange change{(path_ / fields[i]).lexically_normal(), std::string(fields[i + 1]),
                            !fields[i + 2].empty()};
    if (change.secret) first.push_back({change.path, "", true});
    (change.secret ? last : plain).push_back(change);
  }
  for (const auto* changes : {&first, &plain, &last}) {
    for (const FileChange& change : *changes) {
      if (absl::Status status = WriteWhole(change); !status.ok()) return status;
    }
  }
  if (unlink(JournalPath().c_str()) != 0) {
    return absl::ErrnoToStatus(errno, "cannot remove " + JournalPath());
  }
  return SyncFolderOf(JournalPath());
}

}  // namespace decentd
