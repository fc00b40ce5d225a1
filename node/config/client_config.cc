#include "node/config/client_config.h"

#include <filesystem>
#include <utility>

#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/stored/settings.h"
#include "node/base/text/text.h"
#include "node/config/yaml_document.h"

namespace decentd {
namespace {

constexpr std::string_view kFileName = "client.yaml";
constexpr const char* kVariable = "DECENTD_CLIENT_CONFIG";

bool IsThere(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

}  // namespace

absl::StatusOr<LoadedClientConfig> ParseClientConfig(std::string_view text,
                                                     const std::string& file) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  ReadReport report(file);
  MapReader reader(&*document, "", report);
  ClientConfig config;
  reader.Strings("nodes", config.nodes, Need::kRequired);
  reader.Path("roster", config.roster, Need::kOptional);
  reader.AnyStrings("earlier_rosters", config.earlier_rosters);
  for (std::string& path : config.earlier_rosters) {
    reader.RefuseHomePath("earlier_rosters", path);
    path = RelativeTo(file, path);
  }
  reader.Path("key", config.key, Need::kRequired);
  reader.Path("passphrase_file", config.passphrase_file, Need::kOptional);
  reader.Path("api_key_file", config.api_key_file, Need::kOptional);
  std::vector<std::string> warnings;
  TranslateClientTls(reader, config.nodes, warnings);
  reader.Path("tls_authority", config.tls_authority, Need::kOptional);
  reader.Finish();
  const absl::Status status = report.ToStatus();
  if (!status.ok()) return status;
  return LoadedClientConfig{std::move(config), report.settings(), std::move(warnings)};
}

absl::StatusOr<LoadedClientConfig> LoadClientConfig(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return text.status();
  absl::StatusOr<LoadedClientConfig> loaded = ParseClientConfig(*text, path);
  if (!loaded.ok() || loaded->config.roster.empty()) return loaded;
  for (std::string& earlier : EarlierRosterFiles(loaded->config.roster)) {
    loaded->config.earlier_rosters.push_back(std::move(earlier));
  }
  return loaded;
}

std::string RenderClientConfig(const ClientConfig& config) {
  std::string nodes;
  for (const std::string& node : config.nodes) Append(nodes, "  - ", YamlScalar(node), "\n");
  std::string earlier = config.earlier_rosters.empty() ? "" : "earlier_rosters:\n";
  for (const auto& path : config.earlier_rosters) Append(earlier, "  - ", YamlScalar(path), "\n");
  const auto line = [](std::string_view key, const std::string& value) {
    return value.empty() ? "" : Concat(key, ": ", YamlScalar(value), "\n");
  };
  return Concat(
      "# Settings of decentctl. Paths are relative to this file.\n"
      "# The nodes to ask (http.listen in their node.yaml), tried in this order.\n"
      "nodes:\n",
      nodes, "key: ", YamlScalar(config.key), "\n",
      "# Proofs are checked against the roster. Get its file from an operator that you trust.\n",
      config.roster.empty() ? "# roster: roster.yaml\n" : line("roster", config.roster), earlier,
      line("passphrase_file", config.passphrase_file), line("api_key_file", config.api_key_file),
      line("tls_authority", config.tls_authority));
}

std::string UserDirectory(const Environment& environment, const std::string& variable,
                          std::string_view below_home) {
  const std::optional<std::string> configured = environment(variable);
  if (configured && configured->starts_with("/")) return *configured + "/decentd";
  const std::optional<std::string> home = environment("HOME");
  if (home && !home->empty()) return Concat(*home, "/", below_home, "/decentd");
  return "";
}

std::string UserConfigDirectory(const Environment& environment) {
  return UserDirectory(environment, "XDG_CONFIG_HOME", ".config");
}

std::string LocalClientLink(const Environment& environment) {
  const std::string directory = UserConfigDirectory(environment);
  return directory.empty() ? "" : directory + "/local-council";
}

std::string LinkPreferenceMark(const Environment& environment) {
  const std::string directory = UserConfigDirectory(environment);
  return directory.empty() ? "" : directory + "/prefer-local-council";
}

absl::StatusOr<std::string> FindClientConfig(const std::string& flag,
                                             const Environment& environment) {
  if (!flag.empty()) return flag;
  const std::optional<std::string> variable = environment(kVariable);
  if (variable && !variable->empty()) return *variable;
  const std::string directory = UserConfigDirectory(environment);
  const std::string path = Concat(directory, "/", kFileName);
  const bool prefers_link =
      IsThere(LinkPreferenceMark(environment)) && IsThere(LocalClientLink(environment));
  if (!directory.empty() && IsThere(path) && !prefers_link) return path;
  return absl::NotFoundError(Concat("found no ", directory.empty() ? "home folder" : path,
                                    "; run 'decentctl up' to start a council. For an existing one, "
                                    "run 'decentctl join' or 'decentctl client init', or set "
                                    "--dir, --config or $",
                                    kVariable));
}

}  // namespace decentd
