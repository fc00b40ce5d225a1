#include "storage/directory_lock.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "node/base/process/file_lock.h"

namespace decentd {
namespace {

std::string HolderOf(int fd) {
  std::array<char, 128> text{};
  const ssize_t size = pread(fd, text.data(), text.size(), 0);
  std::string holder(text.data(), size > 0 ? static_cast<size_t>(size) : 0);
  absl::StripAsciiWhitespace(&holder);
  // Empty if the disk was full when the holder wrote its name.
  return holder.empty() ? "another process" : holder;
}

}  // namespace

absl::StatusOr<DirectoryLock> DirectoryLock::Acquire(const std::string& directory,
                                                     const std::string& program) {
  // RocksDB would wait for a pipe, or read a device, indefinitely.
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator(directory, ignored)) {
    if (file.is_other(ignored) && !file.is_socket(ignored)) {
      return absl::FailedPreconditionError(absl::StrCat(
          file.path().string(), " is a pipe or a device; remove it from the database's directory"));
    }
  }
  const std::string path = absl::StrCat(directory, "/", kDirectoryLockName);
  const int fd = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return absl::ErrnoToStatus(errno, absl::StrCat("cannot open ", path));
  DirectoryLock lock(fd);
  if (!LockFile(fd, kNoLockWait)) {
    if (errno != EWOULDBLOCK) return absl::ErrnoToStatus(errno, absl::StrCat("cannot lock ", path));
    return absl::FailedPreconditionError(
        absl::StrCat("the database ", directory, " is in use by ", HolderOf(fd),
                     ": stop that process, or use another directory"));
  }
  const std::string holder = absl::StrCat("process ", getpid(), " (", program, ")\n");
  // Only the text of a later error needs this line, so a failure is ignored.
  if (ftruncate(fd, 0) == 0) {
    [[maybe_unused]] const ssize_t written = pwrite(fd, holder.data(), holder.size(), 0);
  }
  return lock;
}

DirectoryLock::~DirectoryLock() {
  if (fd_ >= 0) close(fd_);
}

DirectoryLock::DirectoryLock(DirectoryLock&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}

DirectoryLock& DirectoryLock::operator=(DirectoryLock&& other) noexcept {
  std::swap(fd_, other.fd_);
  return *this;
}

}  // namespace decentd
