#include "node/config/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/text/encoding.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr size_t kMaxSecretBytes = 4096;
constexpr size_t kMinBuffer = 8192;  // holds a secret without a reallocation, which would copy it

absl::Status DiskError(int error, std::string_view doing, const std::string& path) {
  return absl::ErrnoToStatus(error, Concat("cannot ", doing, " ", path));
}

class FileHandle {
 public:
  explicit FileHandle(int descriptor) : descriptor_(descriptor) {}
  ~FileHandle() {
    if (descriptor_ >= 0) close(descriptor_);
  }
  FileHandle(const FileHandle&) = delete;
  FileHandle& operator=(const FileHandle&) = delete;
  int get() const { return descriptor_; }
  bool ok() const { return descriptor_ >= 0; }

 private:
  int descriptor_;
};

// `expected`: the size of the file, which can change during the read.
absl::StatusOr<std::string> ReadAll(const FileHandle& file, const std::string& path,
                                    size_t expected, size_t limit) {
  // One more byte, to find the end without a reallocation.
  std::string text(std::min(std::max(expected + 1, kMinBuffer), limit + 1), '\0');
  size_t size = 0;
  for (;;) {
    if (size == text.size()) {
      if (size > limit) break;
      text.resize(std::min(2 * size, limit + 1));
    }
    const ssize_t got = read(file.get(), text.data() + size, text.size() - size);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return DiskError(errno, "read", path);
    if (got == 0) break;
    size += static_cast<size_t>(got);
  }
  if (size > limit) {
    return InvalidArgument(path, " is too large (limit ", limit, " bytes); check the path");
  }
  text.resize(size);
  return text;
}

absl::StatusOr<std::string> ReadChecked(const std::string& path, size_t limit, bool secret) {
  FileHandle file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.ok()) return DiskError(errno, "read", path);
  // O_NONBLOCK prevents that open waits for the writer of a named pipe. Reads have to wait for it.
  fcntl(file.get(), F_SETFL, 0);
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return DiskError(errno, "read", path);
  if (S_ISDIR(status.st_mode)) {
    return InvalidArgument(path, " is a directory; expected a file");
  }
  if (secret && S_ISREG(status.st_mode) && (status.st_mode & 077) != 0) {
    return InvalidArgument(path, " contains a secret that other users may read; run: chmod 600 ",
                           path);
  }
  return ReadAll(file, path, static_cast<size_t>(status.st_size), limit);
}

absl::Status WriteAll(const FileHandle& file, const std::string& path, std::string_view content) {
  while (!content.empty()) {
    const ssize_t wrote = write(file.get(), content.data(), content.size());
    if (wrote < 0 && errno == EINTR) continue;
    if (wrote < 0) return DiskError(errno, "write", path);
    content.remove_prefix(static_cast<size_t>(wrote));
  }
  if (fsync(file.get()) != 0) return DiskError(errno, "write", path);
  return absl::OkStatus();
}

std::string FolderOf(const std::string& path) {
  const std::filesystem::path parent = std::filesystem::path(path).parent_path();
  return parent.empty() ? "." : parent.string();
}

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

absl::Status SyncFolder(const std::string& folder) {
  FileHandle handle(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!handle.ok() || fsync(handle.get()) != 0) return DiskError(errno, "write", folder);
  return absl::OkStatus();
}

absl::StatusOr<std::string> Decoded(absl::StatusOr<std::string> bytes, const std::string& path) {
  if (!bytes.ok()) return bytes;
  absl::StatusOr<std::string> text = ToUtf8(*std::move(bytes));
  if (!text.ok()) return InvalidArgument(path, ": ", MessageOf(text.status()));
  return text;
}

void RemoveByteOrderMark(std::string& text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
}

absl::StatusOr<std::string> SecretIn(absl::StatusOr<std::string> text, const std::string& path) {
  if (!text.ok()) return text;
  absl::StripTrailingAsciiWhitespace(&*text);
  RemoveByteOrderMark(*text);
  if (text->empty()) {
    return InvalidArgument(path, " is empty; expected a secret on one line");
  }
  return text;
}

}  // namespace

absl::StatusOr<std::string> ReadFileBytes(const std::string& path, size_t limit) {
  return ReadChecked(path, limit, /*secret=*/false);
}

absl::StatusOr<std::string> ReadExactText(const std::string& path, size_t limit) {
  return Decoded(ReadFileBytes(path, limit), path);
}

absl::StatusOr<std::string> ReadTextFile(const std::string& path, size_t limit) {
  absl::StatusOr<std::string> text = ReadExactText(path, limit);
  if (text.ok()) RemoveByteOrderMark(*text);
  return text;
}

absl::StatusOr<std::string> ReadSecretFile(const std::string& path) {
  return SecretIn(ReadChecked(path, kMaxSecretBytes, /*secret=*/true), path);
}

absl::StatusOr<std::string> ReadApiKeyFile(const std::string& path) {
  return SecretIn(Decoded(ReadChecked(path, kMaxSecretBytes, /*secret=*/true), path), path);
}

absl::Status CreateFile(const std::string& path, std::string_view content, int mode) {
  FileHandle file(
      open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, static_cast<mode_t>(mode)));
  if (!file.ok() && errno == EEXIST) {
    return absl::AlreadyExistsError(
        Concat(path, " already exists; choose another path or remove the file"));
  }
  if (!file.ok()) return DiskError(errno, "create", path);
  absl::Status status = WriteAll(file, path, content);
  if (status.ok()) status = SyncFolder(FolderOf(path));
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
  std::string name = TargetOf(path) + ".XXXXXX";
  const FileHandle file(mkostemp(name.data(), O_CLOEXEC));
  if (!file.ok()) return DiskError(errno, "write", path);
  const int error = write(file.get(), "\n", 1) < 0 ? errno : 0;  // finds a full disk
  unlink(name.c_str());
  return error == 0 ? absl::OkStatus() : DiskError(error, "write", path);
}

absl::Status ReplaceFile(const std::string& path, std::string_view content) {
  if (absl::Status kind = ExpectFileOrNothing(path); !kind.ok()) return kind;
  struct stat status {};
  const mode_t mode = stat(path.c_str(), &status) == 0 ? status.st_mode & 0777 : 0644;
  const std::string target = TargetOf(path);
  std::string name = target + ".XXXXXX";
  FileHandle file(mkostemp(name.data(), O_CLOEXEC));
  if (!file.ok()) return DiskError(errno, "write beside", path);
  absl::Status written = WriteAll(file, name, content);
  if (written.ok() && (fchmod(file.get(), mode) != 0 || rename(name.c_str(), target.c_str()) != 0)) {
    written = DiskError(errno, "replace", path);
  }
  if (!written.ok()) {
    unlink(name.c_str());
    return written;
  }
  return SyncFolder(FolderOf(target));
}

absl::Status SyncFolderOf(const std::string& path) { return SyncFolder(FolderOf(path)); }

std::string RelativeTo(const std::string& file, const std::string& path) {
  if (path.empty()) return path;
  const std::filesystem::path folder = std::filesystem::path(file).parent_path();
  return (folder / path).lexically_normal().string();  // an absolute path is unchanged
}

}  // namespace decentd
