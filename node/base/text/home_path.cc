#include "node/base/text/home_path.h"

#include <pwd.h>

#include <array>

#include "node/base/text/text.h"

namespace decentd {
namespace {

bool IsAccountName(const std::string& name) {
  passwd account{};
  passwd* found = nullptr;
  std::array<char, 4096> texts{};
  getpwnam_r(name.c_str(), &account, texts.data(), texts.size(), &found);
  return found != nullptr;
}

}  // namespace

std::string HomePathProblem(std::string_view path) {
  if (!path.starts_with('~')) return "";
  const std::string_view start = path.substr(0, path.find('/'));
  if (start != "~" && !IsAccountName(std::string(start.substr(1)))) return "";
  return Concat("the path begins with '", start, "', which means no home folder here; write the ",
                "full path, or './", start, "' for a folder with this name");
}

}  // namespace decentd
