// Directories for tests of databases.
#pragma once

#include <stdlib.h>

#include <cstdio>
#include <filesystem>
#include <map>
#include <string>

namespace decentd {

// The destructor removes the directory.
class TempDirectory {
 public:
  TempDirectory() {
    path_ = (std::filesystem::temp_directory_path() / "decentd-store-XXXXXX").string();
    if (mkdtemp(path_.data()) == nullptr) std::perror("mkdtemp");
  }
  ~TempDirectory() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
  }
  TempDirectory(const TempDirectory&) = delete;
  TempDirectory& operator=(const TempDirectory&) = delete;

  std::string operator/(const std::string& name) const { return path_ + "/" + name; }
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

// Copies the files of an open database as a crash would leave them. RocksDB writes and deletes
// files in the background, so the copy is repeated until the folder has not changed meanwhile.
inline void CopyAsAfterCrash(const std::string& from, const std::string& to) {
  namespace fs = std::filesystem;
  const auto listing = [&from] {
    std::map<fs::path, uintmax_t> sizes;
    std::error_code deleted;
    for (const auto& file : fs::directory_iterator(from)) sizes[file] = file.file_size(deleted);
    return sizes;
  };
  for (bool whole = false; !whole;) {
    const auto before = listing();
    fs::remove_all(to);
    std::error_code error;
    fs::copy(from, to, fs::copy_options::recursive, error);
    whole = listing() == before && error != std::errc::no_such_file_or_directory;
    if (whole && error) throw fs::filesystem_error("cannot copy", from, to, error);
  }
}

}  // namespace decentd
