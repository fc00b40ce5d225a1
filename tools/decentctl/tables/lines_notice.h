// If a table is no regular export, a cell of several lines can be the rows between two stray
// quotation marks. The user reads of such cells once for each version of the file.
#pragma once

#include <sys/stat.h>

#include <string>
#include <tuple>
#include <vector>

namespace decentd::evaluation {

inline constexpr char kLinesNotice[] =
    "begins a cell of several lines; if they are rows, use --no-quotes";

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
    std::erase_if(warnings, [](const std::string& one) { return one.ends_with(kLinesNotice); });
  }
  return warnings;
}

}  // namespace decentd::evaluation
