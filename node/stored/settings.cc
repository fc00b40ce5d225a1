#include "node/stored/settings.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "node/base/text/text.h"

namespace decentd {
namespace {

struct Renaming {
  std::string_view section, old_name, name;
};

// Those of `http` also apply to `gateway`, `clients` and the file of API keys.
constexpr auto kRenamings = std::to_array<Renaming>({
    {"http", "requests_per_minute", "max_requests_per_minute"},
    {"http", "rounds_in_flight", "max_open_rounds"},
    {"http", "body_bytes", "max_body_bytes"},
    {"http", "requests_at_once", "max_concurrent_requests"},
    {"http", "longest_wait", "request_timeout"},
    {"http", "connections", "max_connections"},
    {"limits", "rounds_open", "max_open_rounds"},
    {"limits", "model_calls_waiting", "max_waiting_model_calls"},
});

// A limit of both `clients` and `gateway`, with its default in each.
struct CommonLimit {
  std::string_view name, fallback;
};
constexpr auto kCommonLimits =
    std::to_array<CommonLimit>({{"max_requests_per_minute", "60"}, {"max_open_rounds", "8"}});

constexpr char kClientsAddress[] = "127.0.0.1:8400", kGatewayAddress[] = "127.0.0.1:8480";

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

std::string_view TextOfEntry(YamlValue* map, std::string_view key, std::string_view fallback) {
  const YamlValue* value = FindEntry(map, key);
  return value == nullptr ? fallback : value->text;
}

// Orders the limits from the strictest one. A text that is no number comes first, so that the
// reader of `http` reports it.
uint64_t LenienceOf(std::string_view limit) {
  uint32_t number = 0;
  if (!ParseNumber(limit, number)) return 0;
  return number == 0 ? UINT64_MAX : number;
}

class Translator {
 public:
  Translator(YamlValue& document, ReadReport& report) : document_(document), report_(report) {}

  SettingsTranslation Run() && {
    for (const Renaming& renaming : kRenamings) {
      Rename(renaming.section, renaming);
      if (renaming.section != "http") continue;
      Rename(kMergedHttpSection, renaming);
      Rename("clients", renaming);
    }
    MergeListeners();
    for (const std::string_view model : {"answer", "judge"}) DropRetries(model);
    if (const auto metrics = TakeSection("metrics")) {
      Warn(metrics->key, "metrics is ignored; http.listen serves GET /metrics");
    }
    return std::move(result_);
  }

 private:
  void Warn(const YamlValue& at, std::string_view message) {
    result_.warnings.push_back(Concat(report_.file(), ":", at.line, ": ", message,
                                      " (see \"Older settings\" in CONFIGURATION.md)"));
  }

  std::optional<MapEntry> TakeSection(std::string_view name) {
    const bool is_map =
        MapReader(&document_, "", report_).Map(name, Need::kOptional).value() != nullptr;
    std::optional<MapEntry> section = TakeEntry(&document_, name);
    return is_map ? section : std::nullopt;
  }

  void Rename(std::string_view section_name, const Renaming& renaming) {
    YamlValue* section = FindEntry(&document_, section_name);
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
    const auto entry = TakeEntry(FindEntry(FindEntry(&document_, "models"), model), "retries");
    if (!entry) return;
    Warn(entry->key, Concat("models.", model,
                            ".retries is ignored; the node retries until the roster's deadline"));
  }

  // The node has one listener. Its address is that of `http`, or else of `clients`, which
  // client.yaml names, or else of `gateway`.
  void MergeListeners() {
    std::optional<MapEntry> clients = TakeSection("clients");
    std::optional<MapEntry> gateway = TakeSection(kMergedHttpSection);
    if (clients && !HasAddressOfHttp(*clients)) {
      Warn(clients->key, "clients is ignored; point its clients to the address in http.listen");
      clients.reset();
    }
    if (gateway && clients) {
      KeepLowerLimits(*gateway, *clients);
      for (const char* key : {"listen", "tls_certificate", "tls_key", "insecure"}) {
        TakeEntry(&gateway->value, key);
      }
      Warn(gateway->key,
           "gateway's address is no longer served; its API keys and limits apply to all clients, "
           "at the address of clients.listen");
      MergeGateway(*gateway);
    } else if (gateway) {
      Warn(gateway->key, "gateway is now called http");
      AddEntry(MergeGateway(*gateway), WithText(gateway->key, "listen"),
               WithText(gateway->key, kGatewayAddress));
    }
    if (clients) MergeClients(*clients);
  }

  bool HasAddressOfHttp(MapEntry& clients) {
    const std::string_view own = TextOfEntry(&clients.value, "listen", kClientsAddress);
    return TextOfEntry(FindEntry(&document_, "http"), "listen", own) == own;
  }

  // Leaves the lower value of each limit in `clients`, and none in `gateway`.
  void KeepLowerLimits(MapEntry& gateway, MapEntry& clients) {
    for (const auto& [name, fallback] : kCommonLimits) {
      if (FindEntry(FindEntry(&document_, "http"), name) != nullptr) continue;
      const auto take = [key = name, unset = fallback](MapEntry& section) {
        return TakeEntry(&section.value, key)
            .value_or(MapEntry{WithText(section.key, key), WithText(section.key, unset)});
      };
      MapEntry lower = take(gateway), higher = take(clients);
      if (LenienceOf(higher.value.text) < LenienceOf(lower.value.text)) std::swap(lower, higher);
      if (lower.value.text != higher.value.text) {
        Warn(higher.key,
             Concat(name, " differs in clients and gateway, so the lower limit applies"));
      }
      AddEntry(clients.value, lower.key, lower.value);
    }
  }

  // Returns the section `http`. Its values have priority.
  YamlValue& MergeIntoHttp(const MapEntry& section) {
    YamlValue& http = AddEntry(document_, WithText(section.key, "http"), {});
    for (size_t i = 0; i < section.value.keys.size(); ++i) {
      AddEntry(http, section.value.keys[i], section.value.items[i]);
    }
    return http;
  }

  YamlValue& MergeGateway(const MapEntry& gateway) {
    for (const YamlValue& key : gateway.value.keys) {
      if (FindEntry(FindEntry(&document_, "http"), key.text) == nullptr) continue;
      report_.Problem(key, Concat("http.", OneLine(key.text, 60), " is set too; remove one"));
    }
    return MergeIntoHttp(gateway);
  }

  // With TLS or `insecure`, the listener was for other machines, and accepted only signed
  // questions.
  void MergeClients(MapEntry& clients) {
    const bool has_list = TakeEntry(&clients.value, "allowed_keys").has_value();
    bool insecure = false;
    ReadReport unused(report_.file());  // the reader of `http` reports a wrong value
    MapReader(&clients.value, "clients", unused).Bool("insecure", insecure, Need::kOptional);
    result_.needs_key = has_list || insecure || FindEntry(&clients.value, "tls_key") != nullptr;
    Warn(clients.key, "clients is now called http, and serves no gRPC");
    if (result_.needs_key) {
      Warn(clients.key, Concat(has_list ? "clients.allowed_keys is replaced by API keys"
                                        : "clients.listen is for other machines",
                               ", so each client needs a key from 'decentctl access add'"));
    }
    MergeIntoHttp(clients);
  }

  YamlValue& document_;
  ReadReport& report_;
  SettingsTranslation result_;
};

}  // namespace

SettingsTranslation TranslateNodeSettings(YamlValue& document, ReadReport& report) {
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

void TranslateClientTls(MapReader& reader, std::vector<std::string>& nodes,
                        std::vector<std::string>& warnings) {
  if (!reader.Has("tls")) return;
  bool tls = false;
  reader.Bool("tls", tls, Need::kOptional);
  const std::string scheme = tls ? "https://" : "http://";
  warnings.push_back(Concat(reader.report().file(), ":", reader.ValueOf("tls")->line,
                            ": tls is deprecated; write ", scheme, " before each address instead"));
  for (std::string& node : nodes) {
    if (node.find("://") == std::string::npos) node.insert(0, scheme);
  }
}

}  // namespace decentd
