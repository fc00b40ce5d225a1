#include "tools/decentctl/up/own_files.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/config/files.h"

namespace decentd::up {
namespace {

// Regular expressions for a folder below the council's, and for the names of its files.
struct OwnNames {
  const char *folder, *files;
};
constexpr OwnNames kOwnNames[] = {
    {R"(\.)", R"(decentd\.pending)"},
    {"ledger", ".*"},
    {"run", R"((node\d+|model(-.*)?)\.pid|round)"},
    {"logs", R"((node\d+|model(-.*)?|build|download|drill|setup|verify)\.log(\.1)?)"},
    {"rounds", R"([0-9a-f]+\.bundle)"},
    {"nodes", R"(complete|names|key_servers|roster\.(yaml(\.replaced)?|applied|hooks))"},
    {"nodes/client", R"(client\.(yaml|key)|roster\.yaml)"},
    {R"(nodes/client/rosters|nodes/(node\d+/)?roster\.yaml\.earlier)", R"([0-9a-f-]+\.yaml)"},
    {R"(nodes/node\d+)", R"(node\.(yaml(\.\d+)?|card)|identity\.(key|binding)|access\.keys|)"
                         R"(models\.applied|(scripted|roster)\.yaml)"},
    {R"(nodes/node\d+/data(/.*)?)", ".*"},
};

const OwnNames* NamesInFolder(const std::string& relative) {
  const auto* found = std::ranges::find_if(
      kOwnNames, [&](const OwnNames& names) { return RE2::FullMatch(relative, names.folder); });
  return found == std::end(kOwnNames) ? nullptr : found;
}

// deploy/quickstart uses two common names, so their content decides.
bool IsOfQuickstart(const fs::path& file) {
  if (file.filename() == "lock") return ReadTextFile(file).value_or("?").empty();
  return file.filename() == "settings" &&
         RE2::PartialMatch(ReadTextFile(file).value_or(""), "(?m)^(given_bin|bin_dir)=");
}

void ListFolder(const fs::path& top, const fs::path& folder, const OwnNames& names,
                FilesOfCouncil& files) {
  // An interrupted write leaves ".NAME.next".
  const RE2 own(Concat(names.files, R"(|\.?()", names.files, R"()\.next)"));
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
    const fs::path& path = entry.path();
    const fs::file_status status = entry.symlink_status(ignored);
    const OwnNames* inner = NamesInFolder(path.lexically_relative(top));
    if (is_directory(status) && inner != nullptr) {
      ListFolder(top, path, *inner, files);
      continue;
    }
    const bool is_file = is_regular_file(status) || is_socket(status);
    const bool is_own = is_file && (RE2::FullMatch(path.filename().string(), own) ||
                                    (folder == top && IsOfQuickstart(path)));
    (is_own ? files.own : files.others).push_back(path);
  }
  files.folders.push_back(folder);
}

}  // namespace

FilesOfCouncil ListFilesOfCouncil(const fs::path& folder) {
  FilesOfCouncil files;
  ListFolder(folder, folder, kOwnNames[0], files);
  std::ranges::sort(files.others);
  return files;
}

}  // namespace decentd::up
