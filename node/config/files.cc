#include "node/config/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/process/child_process.h"
#include "node/base/process/file_error.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr size_t kMaxSecretBytes = 4096;
constexpr size_t kMinBuffer = 8192;  // holds a secret without a reallocation, which would copy it

absl::Status DiskError(int error, const std::string& path) {
  return FileError(error, "read", path);
}

// `expected`: the size of the file, which can change during the read.
absl::StatusOr<std::string> ReadAll(const Descriptor& file, const std::string& path,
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
    if (got < 0) return DiskError(errno, path);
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
  Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.open()) return DiskError(errno, path);
  // O_NONBLOCK prevents that open waits for the writer of a named pipe. Reads have to wait for it.
  fcntl(file.get(), F_SETFL, 0);
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return DiskError(errno, path);
  if (S_ISDIR(status.st_mode)) {
    return InvalidArgument(path, " is a directory; expected a file");
  }
  if (secret && S_ISREG(status.st_mode) && (status.st_mode & 077) != 0) {
    return InvalidArgument(path, " contains a secret that other users may read; run: chmod 600 ",
                           path);
  }
  return ReadAll(file, path, static_cast<size_t>(status.st_size), limit);
}

absl::StatusOr<std::string> Decoded(absl::StatusOr<std::string> bytes, const std::string& path) {
  if (!bytes.ok()) return bytes;
  absl::StatusOr<std::string> text = ToUtf8(*std::move(bytes));
  if (!text.ok()) return InvalidArgument(path, " ", MessageOf(text.status()));
  return text;
}

void RemoveByteOrderMark(std::string& text) {
  if (text.starts_with(kUtf8Mark)) text.erase(0, kUtf8Mark.size());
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

std::string RelativeTo(const std::string& file, const std::string& path) {
  if (path.empty()) return path;
  const std::filesystem::path folder = std::filesystem::path(file).parent_path();
  return (folder / path).lexically_normal().string();  // an absolute path is unchanged
}

}  // namespace decentd
