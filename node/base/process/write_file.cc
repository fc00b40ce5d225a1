#include "node/base/process/write_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <streambuf>

#include "node/base/process/child_process.h"
#include "node/base/process/file_error.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Sets errno on failure.
bool WriteAll(const Descriptor& file, std::string_view content) {
  while (!content.empty()) {
    const ssize_t wrote = write(file.get(), content.data(), content.size());
    if (wrote < 0 && errno == EINTR) continue;
    if (wrote < 0) return false;
    content.remove_prefix(static_cast<size_t>(wrote));
  }
  return true;
}

// Keeps no copy of a secret.
class DescriptorBuffer : public std::streambuf {
 public:
  explicit DescriptorBuffer(const Descriptor& file) : file_(file) {}

 private:
  std::streamsize xsputn(const char* data, std::streamsize size) override {
    return WriteAll(file_, {data, static_cast<size_t>(size)}) ? size : 0;
  }
  int overflow(int c) override {
    return WriteAll(file_, std::string(1, static_cast<char>(c))) ? c : EOF;
  }

  const Descriptor& file_;
};

// A rename would fail on a directory, and would delete a device such as /dev/null.
absl::Status ExpectFileOrNothing(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0) return absl::OkStatus();
  if (!S_ISREG(status.st_mode))
    return InvalidArgument(path, " is a directory, a pipe or a device; expected a file");
  // /dev/stdout can be a link to a log.
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    struct stat own {};
    if (fstat(stream, &own) == 0 && own.st_dev == status.st_dev && own.st_ino == status.st_ino)
      return InvalidArgument(path, " receives this program's output; name another file");
  }
  return absl::OkStatus();
}

// The name is fixed, so that the next attempt removes what a crash has left, such as a secret.
std::string DraftNameOf(const std::filesystem::path& target) {
  return target.parent_path() / Concat(".", target.filename().native(), ".next");
}

// Concurrent writers take turns: a draft belongs to the holder of its lock. Sets errno on failure.
Descriptor CreateDraft(const std::string& name, mode_t mode) {
  for (;;) {
    Descriptor file(open(name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
    const bool is_own = file.open();
    if (!is_own && errno != EEXIST) return file;
    if (!is_own)
      file = Descriptor(open(name.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    if (!file.open() && errno == ENOENT) continue;
    if (struct stat locked{}, named{}; file.open()) {
      LockFile(file.get());  // some file systems have no locks
      if (fstat(file.get(), &locked) != 0) return Descriptor();
      if (lstat(name.c_str(), &named) != 0 || named.st_ino != locked.st_ino) continue;
    }
    if (is_own) return file;
    if (std::remove(name.c_str()) != 0) return Descriptor();
  }
}

}  // namespace

absl::Status CreateFile(const std::string& path, std::string_view content, int mode) {
  Descriptor file(
      open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, static_cast<mode_t>(mode)));
  if (!file.open() && errno == EEXIST) {
    return absl::AlreadyExistsError(
        Concat(path, " already exists; choose another path or remove the file"));
  }
  if (!file.open()) return FileError(errno, "create", path);
  const bool has_mode = (mode & 077) != 0 || fchmod(file.get(), static_cast<mode_t>(mode)) == 0;
  const bool written = has_mode && WriteAll(file, content) && fsync(file.get()) == 0;
  absl::Status status = written ? SyncFolderOf(path) : FileError(errno, "write", path);
  if (!status.ok()) unlink(path.c_str());
  return status;
}

std::string TargetOf(const std::string& path) {
  constexpr int kMaxLinks = 40;
  // The kernel can refuse to follow a stranger's link in a shared folder.
  if (access(path.c_str(), F_OK) != 0 && errno == EACCES) return path;
  std::filesystem::path target = path;
  std::error_code error;
  for (int i = 0; i < kMaxLinks && std::filesystem::is_symlink(target, error); ++i)
    target = target.parent_path() / std::filesystem::read_symlink(target, error);
  return target.string();
}

absl::Status CheckReplaceable(const std::string& path) {
  if (absl::Status kind = ExpectFileOrNothing(path); !kind.ok()) return kind;
  const std::string draft = DraftNameOf(TargetOf(path));
  const Descriptor file = CreateDraft(draft, 0600);
  if (!file.open()) return FileError(errno, "write", path);
  const int error = write(file.get(), "\n", 1) < 0 ? errno : 0;  // finds a full disk
  unlink(draft.c_str());
  return error == 0 ? absl::OkStatus() : FileError(error, "write", path);
}

absl::Status ReplaceFile(const std::string& path,
                         const std::function<absl::Status(std::ostream&)>& write,
                         std::optional<int> secret_mode) {
  if (absl::Status kind = ExpectFileOrNothing(path); !kind.ok()) return kind;
  int mode = secret_mode.value_or(-1);  // without one, the umask applies
  if (struct stat old{}; mode < 0 && stat(path.c_str(), &old) == 0) mode = old.st_mode & 0777;
  const std::string target = secret_mode ? path : TargetOf(path), draft = DraftNameOf(target);
  const Descriptor file = CreateDraft(draft, mode < 0 ? 0644 : 0600);
  if (!file.open()) return FileError(errno, "write beside", path);
  DescriptorBuffer buffer(file);
  std::ostream out(&buffer);
  absl::Status status = write(out);
  if (status.ok() && (!out || (mode >= 0 && fchmod(file.get(), static_cast<mode_t>(mode)) != 0) ||
                      fsync(file.get()) != 0 || rename(draft.c_str(), target.c_str()) != 0)) {
    status = FileError(errno, "write", path);
  }
  if (status.ok()) return SyncFolderOf(target);
  unlink(draft.c_str());
  return status;
}

absl::Status ReplaceFile(const std::string& path, std::string_view content,
                         std::optional<int> secret_mode) {
  const auto write = [&](std::ostream& out) {
    out << content;
    return absl::OkStatus();
  };
  return ReplaceFile(path, write, secret_mode);
}

absl::Status SyncFolder(const std::string& folder) {
  const std::string path = folder.empty() ? "." : folder;
  const Descriptor handle(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!handle.open() || fsync(handle.get()) != 0) return FileError(errno, "write", path);
  return absl::OkStatus();
}

absl::Status SyncFolderOf(const std::string& path) {
  return SyncFolder(std::filesystem::path(path).parent_path());
}

}  // namespace decentd
