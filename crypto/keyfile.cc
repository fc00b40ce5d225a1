#include "crypto/keyfile.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "crypto/keyfile_format.h"
#include "node/base/process/write_file.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

absl::Status DiskError(absl::string_view what, const std::string& path) {
  return absl::ErrnoToStatus(errno, absl::StrCat("cannot ", what, " ", path));
}

// Adds the file's name to the message and keeps the code.
absl::Status About(const std::string& path, const absl::Status& status) {
  return absl::Status(status.code(), absl::StrCat("the key file ", path, " ", status.message()));
}

absl::StatusOr<keyfile::Parsed> ReadParsed(const std::string& path) {
  // Non-blocking, so that a named pipe at this path cannot delay the start.
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return DiskError("open the key file", path);
  const absl::Cleanup close_it = [fd] { close(fd); };
  struct stat info {};
  if (fstat(fd, &info) != 0) return DiskError("examine the key file", path);
  if (!S_ISREG(info.st_mode)) {
    return absl::InvalidArgumentError(
        absl::StrCat("the key file ", path, " is not a regular file"));
  }
  if ((info.st_mode & 077) != 0) {
    return absl::InvalidArgumentError(
        absl::StrFormat("other users can read or write the key file %s (mode %04o): run "
                        "'chmod 600 %s', and replace the key if somebody may have read it",
                        path, info.st_mode & 07777, path));
  }
  SecretBytes text(keyfile::kMaxBytes + 1);
  size_t size = 0;
  while (size < text.size()) {
    const ssize_t got = read(fd, text.data() + size, text.size() - size);
    if (got == 0) break;
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return DiskError("read the key file", path);
    size += static_cast<size_t>(got);
  }
  // Editors on other systems may add a byte order mark and carriage returns.
  uint8_t* end = text.data() + size;
  end = std::remove(text.data(), end, '\r');
  const bool has_mark = end - text.data() >= 3 && std::memcmp(text.data(), "\xEF\xBB\xBF", 3) == 0;
  const uint8_t* begin = text.data() + (has_mark ? 3 : 0);
  auto parsed = keyfile::Parse(
      absl::string_view(reinterpret_cast<const char*>(begin), static_cast<size_t>(end - begin)));
  if (!parsed.ok()) return About(path, parsed.status());
  return parsed;
}

}  // namespace

absl::Status CreateKeyFile(const std::string& path, const Ed25519Identity& identity,
                           std::string&& passphrase) {
  auto text = keyfile::Format(identity, passphrase);
  WipeString(passphrase);
  if (!text.ok()) return About(path, text.status());
  absl::Status status = CreateFile(path, *text, 0600);
  WipeString(*text);
  if (!absl::IsAlreadyExists(status)) return status;
  return absl::AlreadyExistsError(
      absl::StrCat(path,
                   " already exists, and keys are never overwritten: choose another name, or move "
                   "the old file if its identity is no longer needed"));
}

absl::Status ReplaceKeyFile(const std::string& path, const Ed25519Identity& identity,
                            std::string&& passphrase) {
  auto text = keyfile::Format(identity, passphrase);
  WipeString(passphrase);
  if (!text.ok()) return About(path, text.status());
  absl::Status status = ReplaceFile(path, *text, 0600);
  WipeString(*text);
  return status;
}

absl::StatusOr<KeyFileInfo> ReadKeyFileInfo(const std::string& path) {
  const auto parsed = ReadParsed(path);
  if (!parsed.ok()) return parsed.status();
  return KeyFileInfo{parsed->public_key, parsed->encrypted};
}

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadKeyFile(const std::string& path,
                                                             std::string&& passphrase) {
  const absl::Cleanup wipe = [&passphrase] { WipeString(passphrase); };
  const auto parsed = ReadParsed(path);
  if (!parsed.ok()) return parsed.status();
  auto identity = keyfile::Open(*parsed, passphrase);
  if (!identity.ok()) return About(path, identity.status());
  return identity;
}

absl::Status ChangePassphrase(const std::string& path, std::string&& old_passphrase,
                              std::string&& new_passphrase) {
  const absl::Cleanup wipe = [&new_passphrase] { WipeString(new_passphrase); };
  const auto identity = LoadKeyFile(path, std::move(old_passphrase));
  if (!identity.ok()) return identity.status();
  // Follows symbolic links, so that the file is replaced and the link stays.
  std::error_code error;
  const std::string real = fs::canonical(path, error).string();
  if (error) return absl::NotFoundError(absl::StrCat("cannot find ", path, ": ", error.message()));
  return ReplaceKeyFile(real, **identity, std::move(new_passphrase));
}

}  // namespace decentd
