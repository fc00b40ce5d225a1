// A temporary directory.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace decentd {

// Deletes the directory in the destructor, unless `keep` is set. Not thread-safe.
class ScratchDirectory {
 public:
  // Creates a directory with mode 0700 in `parent`, named `prefix` and six random characters. An
  // empty `parent` is the system's directory for temporary files. A missing `parent` is created.
  static absl::StatusOr<std::unique_ptr<ScratchDirectory>> Make(const std::string& parent,
                                                                const std::string& prefix,
                                                                bool keep);
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::string& path() const { return path_; }

 private:
  ScratchDirectory(std::string path, bool keep) : path_(std::move(path)), keep_(keep) {}
  const std::string path_;
  const bool keep_;
};

}  // namespace decentd
