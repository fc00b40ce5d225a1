#include "node/config/node_config.h"

#include <filesystem>
#include <limits>
#include <utility>

#include "node/config/files.h"
#include "node/config/http_config.h"
#include "node/config/key_file.h"
#include "node/config/model_config.h"
#include "node/config/spending_config.h"
#include "node/base/text/host_port.h"
#include "node/stored/settings.h"
#include "node/base/text/text.h"
#include "node/config/units.h"
#include "node/config/yaml_document.h"

namespace decentd {
namespace {

constexpr int64_t kMaxRounds = 1'000'000'000;
constexpr uint64_t kMaxAgeMs = 100ull * 365 * 24 * 60 * 60 * 1'000;

void ReadLimits(MapReader reader, LimitsConfig& limits) {
  reader.Number("max_open_rounds", limits.max_open_rounds, 1, 1'000'000, Need::kOptional);
  reader.Number("max_waiting_model_calls", limits.max_waiting_model_calls, 1, 1'000'000,
                Need::kOptional);
  reader.Finish();
}

void ReadRetention(MapReader reader, RetentionConfig& retention) {
  reader.Number("rounds", retention.rounds, 0, kMaxRounds, Need::kOptional);
  reader.Duration("age", retention.age_ms, 0, kMaxAgeMs, Need::kOptional);
  reader.Size("bytes", retention.bytes, 0, uint64_t{1} << 50, Need::kOptional);
  reader.Number("leaves", retention.leaves, 0, kMaxRounds, Need::kOptional);
  reader.Finish();
}

void ReadLog(MapReader reader, LogConfig& log) {
  const auto level =
      reader.Word("level", {"debug", "info", "warn", "error"}, "info", Need::kOptional);
  if (level == "debug") log.level = LogLevel::kDebug;
  if (level == "warn") log.level = LogLevel::kWarn;
  if (level == "error") log.level = LogLevel::kError;
  const auto format = reader.Word("format", {"text", "json"}, "text", Need::kOptional);
  if (format == "json") log.format = LogFormat::kJson;
  reader.Finish();
}

// The error does not repeat the value, which could contain a password.
void ReadPeers(MapReader reader, NodeConfig& config) {
  ReadListen(reader, config.peers_listen, reader.Has("proxy") ? Need::kOptional : Need::kRequired);
  std::string url;
  reader.String("proxy", url, Need::kOptional);
  if (!url.empty()) {
    std::string_view address = url;
    if (address.ends_with('/')) address.remove_suffix(1);
    constexpr std::string_view kScheme = "http://";
    if (address.starts_with(kScheme) && ParseHostPort(address.substr(kScheme.size())).ok()) {
      config.peers_proxy = address.substr(kScheme.size());
    } else {
      reader.ProblemAt("proxy", "expected http://HOST:PORT, without a user, password or path");
    }
  }
  std::vector<std::string> own;
  reader.AnyStrings("own", own);
  for (const std::string& text : own) {
    if (const std::optional<PublicKey> key = PublicKey::FromHex(text)) {
      config.own_peers.push_back(*key);
    } else {
      reader.ProblemAt("own", "expected public keys of 64 hexadecimal digits, as in the roster");
      break;
    }
  }
  reader.Finish();
}

NodeConfig ReadNode(MapReader& reader) {
  NodeConfig config;
  reader.String("name", config.name, Need::kRequired);
  if (const absl::Status name = CheckNodeName(config.name); !config.name.empty() && !name.ok()) {
    reader.ProblemAt("name", MessageOf(name));
  }
  reader.Path("identity_key", config.identity_key, Need::kRequired);
  reader.Path("passphrase_file", config.passphrase_file, Need::kOptional);
  reader.Path("data_directory", config.data_directory, Need::kRequired);
  reader.Path("roster", config.roster, Need::kRequired);
  ReadPeers(reader.Map("peers", Need::kOptional), config);
  ReadHttp(reader.Map("http", Need::kOptional), config.http);
  // A broken link counts too, because the node would otherwise admit clients without a key.
  std::error_code missing;
  if (std::filesystem::exists(std::filesystem::symlink_status(AccessFileOf(config), missing))) {
    config.http.access_file = AccessFileOf(config);
  }
  ReadModels(reader.Map("models", Need::kOptional), config);
  ReadLimits(reader.Map("limits", Need::kOptional), config.limits);
  ReadSpending(reader.Map("spending", Need::kOptional), config.spending);
  ReadRetention(reader.Map("retention", Need::kOptional), config.retention);
  ReadLog(reader.Map("log", Need::kOptional), config.log);
  reader.Finish();
  return config;
}

}  // namespace

absl::StatusOr<LoadedNodeConfig> ParseNodeConfig(std::string_view text, const std::string& file) {
  absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  ReadReport report(file);
  MapReader reader(&*document, "", report);
  SettingsTranslation translation = TranslateNodeSettings(*document, report);
  NodeConfig config = ReadNode(reader);
  config.http.always_needs_key = translation.needs_key;
  const absl::Status status = report.ToStatus();
  if (!status.ok()) return status;
  return LoadedNodeConfig{std::move(config), report.settings(), std::move(translation.warnings)};
}

absl::StatusOr<LoadedNodeConfig> LoadNodeConfig(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return text.status();
  return ParseNodeConfig(*text, path);
}

}  // namespace decentd
