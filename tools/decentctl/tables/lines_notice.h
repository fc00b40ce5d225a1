// A row of CSV can have several lines. The user reads of such rows once for each version of the
// file.
#pragma once

#include <sys/stat.h>

#include <string>
#include <tuple>
#include <vector>

namespace decentd::evaluation {

inline constexpr char kLinesNotice[] = " are one row";  // follows "lines 7 to 9"

// Removes the notice if a run has written to `state` since the last change of `file`.
inline std::vector<std::string> WithoutRepeatedNotice(std::vector<std::string> warnings,
                                                      const std::string& file,
                                                      const std::string& state) {
  struct stat table {};
  struct stat folder {};
  // A copied or moved file can keep its old st_mtim.
  if (stat(file.c_str(), &table) == 0 && stat(state.c_str(), &folder) == 0 &&
      std::tie(table.st_ctim.tv_sec, table.st_ctim.tv_nsec) <
          std::tie(folder.st_mtim.tv_sec, folder.st_mtim.tv_nsec)) {
    std::erase_if(warnings, [](const std::string& one) {
      return one.starts_with("lines ") && one.find(kLinesNotice) != std::string::npos;
    });
  }
  return warnings;
}

}  // namespace decentd::evaluation
