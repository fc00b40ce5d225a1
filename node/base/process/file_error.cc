#include "node/base/process/file_error.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "node/base/text/text.h"

namespace decentd {
namespace {

std::string NameOfUid(uid_t user) { return user == 0 ? "root" : Concat("user ", user); }

// Examines the file or, if it is missing or hidden, the nearest folder above it.
std::string RemedyForDenial(const std::string& path) {
  std::error_code ignored;
  std::filesystem::path found = std::filesystem::absolute(path, ignored);
  struct stat info {};
  while (stat(found.c_str(), &info) != 0 && found.has_relative_path()) found = found.parent_path();
  if (info.st_uid == geteuid()) {
    return Concat("check the permissions of ", found.string(), " and of its folder");
  }
  return Concat(found.string(), " belongs to ", NameOfUid(info.st_uid),
                ", but this program runs as ", NameOfUid(geteuid()),
                ", so run it as the owner, or change the owner with chown");
}

// The errors of open(2), read(2), write(2), fsync(2) and rename(2) that a user can remove. A
// missing file has no remedy here, because only the caller knows its purpose.
std::string RemedyForErrno(int error, const std::string& path) {
  switch (error) {
    case EACCES:
    case EPERM:
      return RemedyForDenial(path);
    case EBUSY:
    case EXDEV:
      return "a file that is mounted by itself cannot be replaced, so mount its folder instead";
    case EROFS:
      return "mount it with write access, or use another folder";
    case ENOSPC:
      return "free some space or inodes (df -h, df -i)";
    case EDQUOT:
      return "delete files of this user, or raise the quota";
    case EFBIG:
      return "raise the limit of a file's size (ulimit -f)";
    case EMFILE:
      return "raise the limit of open files (ulimit -n, or LimitNOFILE= of a systemd unit)";
    case ENFILE:
      return "raise the system's limit of open files (sysctl fs.file-max)";
    case ELOOP:
      return "check the symbolic links in this path";
    case ESTALE:
      return "mount the network file system again";
    case EIO:
      return "check the disk (dmesg)";
    default:
      return "";
  }
}

}  // namespace

absl::Status FileError(int error, std::string_view doing, const std::string& path) {
  absl::Status status = absl::ErrnoToStatus(error, Concat("cannot ", doing, " ", path));
  const std::string remedy = RemedyForErrno(error, path);
  if (remedy.empty()) return status;
  return {status.code(), Concat(status.message(), "; ", remedy)};
}

}  // namespace decentd
