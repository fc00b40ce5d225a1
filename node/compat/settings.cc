#include "node/compat/settings.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "node/config/http_config.h"
#include "node/text/text.h"

namespace decentd {
namespace {

struct Renaming {
  std::string_view section, old_name, name;
};

constexpr auto kRenamings = std::to_array<Renaming>({
    {"http", "requests_per_minute", "max_requests_per_minute"},
    {"http", "rounds_in_flight", "max_open_rounds"},
    {"http", "body_bytes", "max_body_bytes"},
    {"http", "requests_at_once", "max_concurrent_requests"},
    {"http", "longest_wait", "request_timeout"},
    {"http", "connections", "max_connections"},
    {"clients", "requests_per_minute", "max_requests_per_minute"},
    {"clients", "rounds_in_flight", "max_open_rounds"},
    {"limits", "rounds_open", "max_open_rounds"},
    {"limits", "model_calls_waiting", "max_waiting_model_calls"},
});

struct MapEntry {
  YamlValue key, value;
};

// `map` may be null, here and below.
YamlValue* FindEntry(YamlValue* map, std::string_view key) {
  if (map == nullptr) return nullptr;
  const auto found = std::ranges::find(map->keys, key, &YamlValue::text);
  return found == map->keys.end() ? nullptr : &map->items[found - map->keys.begin()];
}

std::optional<MapEntry> TakeEntry(YamlValue* map, std::string_view key) {
  const YamlValue* value = FindEntry(map, key);
  if (value == nullptr) return std::nullopt;
  const auto index = value - map->items.data();
  MapEntry entry{map->keys[index], *value};
  map->keys.erase(map->keys.begin() + index);
  map->items.erase(map->items.begin() + index);
  return entry;
}

// An existing entry stays unchanged.
YamlValue& AddEntry(YamlValue& map, const YamlValue& key, const YamlValue& value) {
  if (YamlValue* existing = FindEntry(&map, key.text)) return *existing;
  if (map.type == YamlValue::Type::kNull) map.type = YamlValue::Type::kMap;
  map.keys.push_back(key);
  return map.items.emplace_back(value);
}

YamlValue WithText(YamlValue scalar, std::string_view text) {
  scalar.text = text;
  return scalar;
}

class Translator {
 public:
  Translator(YamlValue& document, ReadReport& report) : document_(document), report_(report) {}

  OldSettings Run() {
    MoveGateway();
    for (const Renaming& renaming : kRenamings) Rename(renaming);
    for (const std::string_view model : {"answer", "judge"}) DropRetries(model);
    TakeMetrics();
    TakeClients();
    old_.settings = report_.TakeSettings();
    return std::move(old_);
  }

 private:
  void Warn(const YamlValue& at, std::string_view message) {
    old_.warnings.push_back(
        Concat(report_.file(), ":", at.line, ": ", message, " (see COMPATIBILITY.md)"));
  }

  std::optional<MapEntry> TakeSection(std::string_view name, std::string_view warning) {
    const bool is_map =
        MapReader(&document_, "", report_).Map(name, Need::kOptional).value() != nullptr;
    std::optional<MapEntry> section = TakeEntry(&document_, name);
    if (!section || !is_map) return std::nullopt;
    Warn(section->key, warning);
    return section;
  }

  // With `unique`, a key in both sections is a problem. Otherwise the value in `http` wins.
  YamlValue& MergeIntoHttp(const MapEntry& section, bool unique) {
    YamlValue& http = AddEntry(document_, WithText(section.key, "http"), {});
    for (size_t i = 0; i < section.value.keys.size(); ++i) {
      const YamlValue& key = section.value.keys[i];
      if (unique && FindEntry(&http, key.text) != nullptr) {
        report_.Problem(key, Concat("http.", OneLine(key.text, 60), " is set too; remove one"));
      }
      AddEntry(http, key, section.value.items[i]);
    }
    return http;
  }

  void MoveGateway() {
    const auto gateway = TakeSection("gateway", "gateway is now called http");
    if (!gateway) return;
    AddEntry(MergeIntoHttp(*gateway, /*unique=*/true), WithText(gateway->key, "listen"),
             WithText(gateway->key, "127.0.0.1:8480"));
  }

  void Rename(const Renaming& renaming) {
    YamlValue* section = FindEntry(&document_, renaming.section);
    const std::optional<MapEntry> entry = TakeEntry(section, renaming.old_name);
    if (!entry) return;
    const std::string message = Concat(renaming.old_name, " is now called ", renaming.name);
    if (FindEntry(section, renaming.name) != nullptr) {
      report_.Problem(entry->key, Concat(message, ", which is set too; remove one"));
    }
    Warn(entry->key, message);
    AddEntry(*section, WithText(entry->key, renaming.name), entry->value);
  }

  void DropRetries(std::string_view model) {
    const std::string path = Concat("models.", model, ".retries");
    const auto entry = TakeEntry(FindEntry(FindEntry(&document_, "models"), model), "retries");
    report_.Note(path, entry ? entry->value.text : "1", entry ? &entry->value : nullptr);
    if (!entry) return;
    Warn(entry->key, Concat(path, " is ignored; the node retries until the roster's deadline"));
  }

  void TakeMetrics() {
    const auto metrics =
        TakeSection("metrics", "metrics is deprecated; http.listen also serves GET /metrics");
    MapReader reader(metrics ? &metrics->value : nullptr, "metrics", report_);
    ReadListen(reader, old_.metrics_listen, Need::kOptional);
    reader.Finish();
  }

  void TakeClients() {
    auto clients = TakeSection(
        "clients", "clients is replaced by http; its address accepts gRPC without an API key");
    MapReader reader(clients ? &clients->value : nullptr, "clients", report_);
    HttpOptions options;
    ReadListener(reader, options);
    ReadAllowedKeys(reader);
    reader.Number("max_requests_per_minute", options.limits.max_requests_per_minute, 0, 1'000'000,
                  Need::kOptional);
    reader.Number("max_open_rounds", options.limits.max_open_rounds, 0, 1'000'000, Need::kOptional);
    reader.Finish();
    if (!clients || !report_.ok()) return;
    const YamlValue* listen = FindEntry(FindEntry(&document_, "http"), "listen");
    old_.clients_are_http =
        listen == nullptr || (listen->text == options.listen && !options.listen.ends_with(":0"));
    old_.clients = std::move(options);
    TakeEntry(&clients->value, "allowed_keys");
    if (old_.clients_are_http) MergeIntoHttp(*clients, /*unique=*/false);
  }

  void ReadAllowedKeys(MapReader& reader) {
    const YamlValue* list = reader.List("allowed_keys", "client keys", Need::kOptional);
    for (size_t i = 0; list != nullptr && i < list->items.size(); ++i) {
      if (const std::optional<PublicKey> key = PublicKey::FromHex(list->items[i].text)) {
        old_.allowed_keys.insert(*key);
      } else {
        report_.Problem(list->items[i], "clients.allowed_keys: expected 64 hexadecimal digits");
      }
    }
    report_.Note("clients.allowed_keys",
                 list == nullptr ? "every client" : Concat(old_.allowed_keys.size(), " keys"),
                 list);
  }

  YamlValue& document_;
  ReadReport& report_;
  OldSettings old_;
};

std::string OldPath(std::string path) {
  for (const std::string_view key : {"listen", "api_keys", "api_keys_env", "insecure"}) {
    if (path == Concat("http.", key)) return Concat("gateway.", key);
  }
  for (const auto& [section, old_name, name] : kRenamings) {
    if (path != Concat(section, ".", name)) continue;
    return Concat(section == "http" ? "gateway" : section, ".", old_name);
  }
  return path;
}

}  // namespace

OldSettings TranslateNodeSettings(YamlValue& document, ReadReport& report) {
  return Translator(document, report).Run();
}

std::string TranslateKeySetting(const std::string& name, std::vector<std::string>& warnings) {
  for (const Renaming& renaming : kRenamings) {
    if (renaming.section != "http" || renaming.old_name != name) continue;
    const std::string warning = Concat("API keys: ", name, " is now called ", renaming.name);
    if (std::ranges::count(warnings, warning) == 0) warnings.push_back(warning);
    return std::string(renaming.name);
  }
  return name;
}

std::vector<Setting> SettingsByOldNames(const std::vector<Setting>& present,
                                        const OldSettings& old) {
  std::vector<Setting> settings;
  for (const Setting& setting : present) {
    if (OldPath(setting.path) != setting.path) settings.push_back(setting);
  }
  for (Setting setting : old.settings) {
    if (!old.clients && setting.path.starts_with("clients.")) {
      // Clients connect to `http`.
      const std::string path = "http" + setting.path.substr(setting.path.find('.'));
      const auto found = std::ranges::find(present, path, &Setting::path);
      if (found != present.end()) setting = {setting.path, found->value, found->origin};
    }
    settings.push_back(std::move(setting));
  }
  for (Setting& setting : settings) setting.path = OldPath(setting.path);
  return settings;
}

std::string ReadOldScheme(MapReader& reader, std::vector<std::string>& warnings) {
  if (!reader.Has("tls")) return "";
  bool tls = false;
  reader.Bool("tls", tls, Need::kOptional);
  std::string scheme = tls ? "https://" : "http://";
  warnings.push_back(Concat(reader.report().file(), ":", reader.ValueOf("tls")->line,
                            ": tls is deprecated; write ", scheme, " before each address instead"));
  return scheme;
}

}  // namespace decentd
