// Creates several files, or none if one of them fails.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace decentd {

// Removes the created files and folders, unless Keep is called. Not thread-safe.
class NewFiles {
 public:
  explicit NewFiles(std::string directory);
  ~NewFiles();
  NewFiles(const NewFiles&) = delete;
  NewFiles& operator=(const NewFiles&) = delete;

  std::string PathOf(const std::string& name) const;
  // ALREADY_EXISTS names the first existing file.
  absl::Status CheckAbsent(std::initializer_list<const char*> names) const;
  // Creates the folder and its parents with mode 0700, if necessary.
  absl::Status MakeDirectory();
  // Returns `status`, the result of creating the file `name`.
  absl::Status Made(const std::string& name, absl::Status status);
  void Keep() { kept_ = true; }

 private:
  std::string directory_;
  std::vector<std::string> made_;  // files and folders, in the order of creation
  bool kept_ = false;
};

}  // namespace decentd
