#include "node/daemon/backup_files.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <variant>
#include <vector>

#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/stored_keys.h"
#include "node/council/operator_actions.h"
#include "node/questions/report/json.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxBackedUpFileBytes = 64 << 20;

fs::path FullPathOf(const fs::path& path) {
  std::error_code ignored;
  return fs::absolute(path, ignored).lexically_normal();
}

// All that a configuration refers to. It lists no folder as a whole, because an operator can keep
// other secrets there.
struct NodeBelongings {
  std::set<std::string> files, secret_files, secret_variables, programs;

  void AddFile(const fs::path& path) {
    if (!path.empty()) files.insert(FullPathOf(path));
  }
  void AddIfPresent(const fs::path& path) {
    std::error_code ignored;
    if (fs::exists(path, ignored)) AddFile(path);
  }
  void AddSecret(const fs::path& path) {
    if (!path.empty()) secret_files.insert(FullPathOf(path));
  }
  void AddVariable(const std::string& name) {
    if (!ProcessEnvironment()(name).value_or("").empty()) secret_variables.insert(name);
  }

  // Also through a link, or because the file has a private key beside its certificates.
  bool IsSecret(const std::string& file, const std::string& content) const {
    const auto is_same = [&](const std::string& secret) {
      std::error_code ignored;
      return fs::equivalent(file, secret, ignored);
    };
    return ContainsAny(content, {"PRIVATE KEY-----"}) || std::ranges::any_of(secret_files, is_same);
  }

  void AddListener(const HttpOptions& http) {
    AddFile(http.tls_certificate);
    AddSecret(http.tls_key);
    AddFile(http.api_keys_file);  // both files have only hashes
    AddFile(http.access_file);
    AddVariable(http.api_keys_env);
  }

  void AddModel(const ModelBackend& model) {
    if (const auto* scripted = std::get_if<ScriptedBackend>(&model)) AddFile(scripted->file);
    if (const auto* exec = std::get_if<ExecBackend>(&model); exec && !exec->command.empty()) {
      programs.insert(exec->command.front());
    }
    const auto* server = std::get_if<OpenAiBackend>(&model);
    if (server == nullptr) return;
    AddFile(server->tls_authority);
    AddSecret(server->api_key_file);
    AddVariable(server->api_key_env);
    for (const ModelHeader& header : server->headers) AddVariable(header.variable);
    if (server->api_key_env.empty() || secret_variables.contains(server->api_key_env)) return;
    const Environment environment = ProcessEnvironment();
    const std::string owner = KeyOwnerOf(*server, environment);
    if (HasStoredKey(owner, environment)) AddSecret(StoredKeyFile(owner, environment));
  }

  void AddPrompts(const fs::path& folder) {
    std::error_code error;
    for (fs::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
      if (entry->path().extension() == ".txt") AddFile(entry->path());
    }
  }

  void AddNode(const NodeConfig& config) {
    AddSecret(config.identity_key);
    AddSecret(config.passphrase_file);
    AddFile(BindingFile(config));
    // Without them, the restored node would not notice a changed model.
    AddIfPresent(RelativeTo(config.identity_key, "model.names"));
    AddIfPresent(RelativeTo(config.identity_key, "node.card"));
    AddFile(config.roster);
    for (const std::string& file : EarlierRosterFiles(config.roster)) AddFile(file);
    AddIfPresent(RosterFileOfHooks(config.roster));
    AddListener(config.http);
    if (config.answer_model) AddModel(*config.answer_model);
    if (!config.judge_model) return;
    AddModel(config.judge_model->backend);
    AddPrompts(config.judge_model->prompt_directory);
  }

  void AddClient(const fs::path& file) {
    AddIfPresent(file);
    const absl::StatusOr<LoadedClientConfig> client = LoadClientConfig(file);
    if (!client.ok()) return;
    AddFile(client->config.roster);
    for (const std::string& roster : client->config.earlier_rosters) AddFile(roster);
    AddFile(client->config.tls_authority);
    AddSecret(client->config.key);
    AddSecret(client->config.passphrase_file);
    AddSecret(client->config.api_key_file);
  }
};

fs::path PlaceInBackup(const fs::path& file, const fs::path& node_folder) {
  const fs::path relative = file.lexically_relative(node_folder);
  const bool inside = !relative.empty() && *relative.begin() != "..";
  return inside ? "files" / relative : "outside" / file.relative_path();
}

absl::Status CreateFoldersDurably(const fs::path& folder) {
  std::error_code error;
  if (fs::exists(folder, error)) return absl::OkStatus();
  if (absl::Status parent = CreateFoldersDurably(folder.parent_path()); !parent.ok()) return parent;
  fs::create_directory(folder, error);
  if (error) return absl::ErrnoToStatus(error.value(), "cannot create " + folder.string());
  return SyncFolderOf(folder);
}

}  // namespace

std::string BindingFile(const NodeConfig& config) {
  return fs::path(config.identity_key).parent_path() / "identity.binding";
}

absl::Status BackUpNodeFiles(const std::string& config_file, const NodeConfig& running,
                             const std::string& directory) {
  const fs::path folder = FullPathOf(config_file).parent_path();
  const fs::path backup = FullPathOf(directory);
  NodeBelongings node;
  node.AddFile(config_file);
  // The file can have changed since the start, and a restored node reads the file.
  const absl::StatusOr<LoadedNodeConfig> written = LoadNodeConfig(config_file);
  node.AddNode(written.ok() ? written->config : running);
  node.AddClient(folder / "client.yaml");

  Json copied = Json::object();
  std::vector<std::string> unreadable;
  for (const std::string& file : node.files) {
    if (node.secret_files.contains(file)) continue;
    std::error_code ignored;
    const fs::file_status found = fs::status(file, ignored);
    const auto content = fs::is_regular_file(found) ? ReadFileBytes(file, kMaxBackedUpFileBytes)
                                                    : absl::NotFoundError(file);
    if (!content.ok()) {
      unreadable.push_back(file);
      continue;
    }
    if (node.IsSecret(file, *content)) {
      node.AddSecret(file);
      continue;
    }
    const fs::path place = PlaceInBackup(file, folder);
    const auto mode = static_cast<int>(found.permissions() & fs::perms::all);
    absl::Status status = CreateFoldersDurably((backup / place).parent_path());
    if (status.ok()) status = CreateFile(backup / place, *content, mode);
    if (!status.ok()) return status;
    copied[place.string()] = file;
  }
  const Json manifest = {{"node_folder", folder.string()},
                         {"data_directory", FullPathOf(running.data_directory).string()},
                         {"files", copied},
                         {"secret_files", node.secret_files},
                         {"secret_variables", node.secret_variables},
                         {"programs", node.programs},
                         {"unreadable_files", unreadable}};
  return CreateFile(backup / kBackupManifest,
                    manifest.dump(2, ' ', false, Json::error_handler_t::replace) + "\n");
}

}  // namespace decentd
