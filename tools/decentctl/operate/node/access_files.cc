#include "tools/decentctl/operate/node/access_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/key_file.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd {
namespace {

constexpr char kAccessFileHead[] =
    "# The SHA-256 of each key of 'decentctl access'. While this file exists, clients need a "
    "key.\n";

// After `sudo`, the node's user must still be able to read the file.
absl::Status ReplaceKeepingOwner(const std::string& path, const std::string& text) {
  struct stat owner {};
  const bool known =
      stat(path.c_str(), &owner) == 0 || stat(RelativeTo(path, ".").c_str(), &owner) == 0;
  if (absl::Status status = ReplaceFile(path, text); !status.ok()) return status;
  if (known && chown(path.c_str(), owner.st_uid, owner.st_gid) != 0 && geteuid() == 0) {
    return absl::ErrnoToStatus(errno, "cannot set the owner of " + path);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<KeyFileText> FileForNewKey(const NodeConfig& config) {
  const std::string path = AccessFileOf(config);
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok() && !absl::IsNotFound(text.status())) return text.status();
  return KeyFileText{path, text.value_or(kAccessFileHead)};
}

absl::StatusOr<KeyFileText> FileWithKey(const HttpOptions& http, const Digest& key) {
  for (const std::string& path : KeyFilesOf(http)) {
    const absl::StatusOr<std::string> text = ReadTextFile(path);
    if (!text.ok()) return text.status();
    if (ParseApiKeys(*text, path).value_or(ApiKeys()).contains(key))
      return KeyFileText{path, *text};
  }
  return absl::FailedPreconditionError(Concat("this key is in the environment variable ",
                                              http.api_keys_env,
                                              "; edit it, and restart the node"));
}

absl::Status WriteKeyFiles(const std::vector<KeyFileText>& files) {
  for (const auto& [path, text] : files) {
    if (text.size() <= kMaxConfigBytes) continue;
    return InvalidArgument(path, " would have ", text.size(), " bytes (limit ", kMaxConfigBytes,
                           "); remove unused keys with 'decentctl access rm'");
  }
  absl::Status status;
  for (const auto& [path, text] : files) {
    const absl::StatusOr<ApiKeys> valid = ParseApiKeys(text, path);
    status.Update(valid.ok() ? ReplaceKeepingOwner(path, text) : valid.status());
  }
  return status;
}

absl::Status RequireAccessFile(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  // Without a folder, the paths stay as they are written.
  const auto loaded = text.ok() ? ParseNodeConfig(*text, "node.yaml") : text.status();
  if (!loaded.ok()) return loaded.status();
  const HttpOptions& http = loaded->config.http;
  if (!http.api_keys_file.empty() || !http.api_keys_env.empty()) return absl::OkStatus();
  const absl::StatusOr<std::string> edited =
      up::WithSettingOfSection(*text, path, "http", "api_keys", AccessFileOf(loaded->config));
  const auto checked = edited.ok() ? ParseNodeConfig(*edited, path) : edited.status();
  return checked.ok() ? ReplaceKeepingOwner(path, *edited) : checked.status();
}

}  // namespace decentd
