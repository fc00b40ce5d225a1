#include "tools/decentctl/base/new_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd {

NewFiles::NewFiles(std::string directory)
    : directory_(directory.empty() ? "." : std::move(directory)) {}

NewFiles::~NewFiles() {
  if (kept_) return;
  for (auto path = made_.rbegin(); path != made_.rend(); ++path) {
    std::error_code ignored;  // fails for folders that contain other files
    std::filesystem::remove(*path, ignored);
  }
}

std::string NewFiles::PathOf(const std::string& name) const {
  return RelativeTo(directory_ + "/", name);
}

absl::Status NewFiles::CheckAbsent(std::initializer_list<const char*> names) const {
  for (const char* name : names) {
    struct stat status {};
    if (lstat(PathOf(name).c_str(), &status) == 0) {
      return absl::AlreadyExistsError(Concat(
          PathOf(name), " already exists; choose another folder with --dir, or move the file"));
    }
  }
  return absl::OkStatus();
}

absl::Status NewFiles::MakeDirectory() {
  std::filesystem::path so_far;
  for (const std::filesystem::path& part : std::filesystem::path(directory_)) {
    so_far /= part;
    if (mkdir(so_far.c_str(), 0700) == 0) {
      made_.push_back(so_far.string());
    } else if (errno != EEXIST) {
      const int error = errno;
      std::error_code ignored;  // an existing parent can be read-only
      if (!std::filesystem::is_directory(so_far, ignored)) {
        return absl::ErrnoToStatus(error, "cannot create the folder " + so_far.string());
      }
    }
  }
  return absl::OkStatus();
}

absl::Status NewFiles::Made(const std::string& name, absl::Status status) {
  if (status.ok()) made_.push_back(PathOf(name));
  return status;
}

}  // namespace decentd
