#include "tools/decentctl/commands/up/folder.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/config/client_config.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::up {

absl::StatusOr<fs::path> CouncilFolder(fs::path folder) {
  if (folder.empty()) {
    folder = UserDirectory(ProcessEnvironment(), "XDG_DATA_HOME", ".local/share");
    if (folder.empty()) return InvalidArgument("found no home folder; set --dir");
    folder /= "quickstart";
  }
  std::error_code error;
  fs::path whole = fs::absolute(folder, error);
  if (!error) whole = fs::weakly_canonical(whole, error);
  if (error) return InvalidArgument("cannot use ", folder.string(), ": ", error.message());
  return (whole / "").parent_path();
}

std::string ShellWord(const std::string& text) {
  const bool plain = std::ranges::all_of(text, [](char c) {
    return absl::ascii_isalnum(c) || c == '/' || c == '.' || c == '-' || c == '_';
  });
  return plain ? text
               : Concat("'", PrintableText(absl::StrReplaceAll(text, {{"'", "'\\''"}})), "'");
}

fs::path LastFolder() {
  std::error_code missing;
  const fs::path client = fs::canonical(LocalClientLink(ProcessEnvironment()), missing);
  return client.parent_path().parent_path().parent_path();  // nodes/client/client.yaml
}

std::string CommandFor(std::string_view verb, const fs::path& folder) {
  return Concat("decentctl ", verb,
                CouncilFolder({}).value_or("") == folder ? "" : " --dir " + ShellWord(folder));
}

std::string WithAdviceToStart(const std::string& error) {
  const auto client = LoadClientConfig(LocalClientLink(ProcessEnvironment()));
  const auto is_named = [&](const std::string& node) { return ContainsAny(error, {node}); };
  if (!client.ok() || std::ranges::none_of(client->config.nodes, is_named)) return error;
  return Concat(error, "\n  To start the council, run ", CommandFor("up", LastFolder()));
}

}  // namespace decentd::up
