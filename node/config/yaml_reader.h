// Reads a YAML map key by key. Unknown keys are errors. The report lists all problems of a file,
// not only the first one. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/config/yaml_document.h"

namespace decentd {

// An effective value and its origin: "node.yaml:12", "default" or "environment NAME".
struct Setting {
  std::string path;   // "http.max_open_rounds"
  std::string value;  // as written in the file
  std::string origin;
};

// The problems and values of one file.
class ReadReport {
 public:
  explicit ReadReport(std::string file) : file_(std::move(file)) {}

  const std::string& file() const { return file_; }
  void Problem(const YamlValue& at, std::string_view message);
  void Note(std::string path, std::string value, const YamlValue* from);
  // For a default that is not built in. REQUIRES: a value has been noted.
  void SetLastOrigin(std::string origin) { settings_.back().origin = std::move(origin); }

  bool ok() const { return problems_.empty(); }
  // OK, or INVALID_ARGUMENT with one line "file:line:column: message" for each problem, sorted by
  // position.
  absl::Status ToStatus() const;
  const std::vector<Setting>& settings() const { return settings_; }

 private:
  struct Found {
    int line, column;
    std::string message;
  };
  std::string file_;
  std::vector<Found> problems_;
  std::vector<Setting> settings_;
};

enum class Need { kRequired, kOptional };

// Each getter sets `out` if the key has a valid value. An invalid value or a missing required key
// is a problem in the report. A null map is an absent section, which keeps all defaults.
class MapReader {
 public:
  MapReader(const YamlValue* map, std::string path, ReadReport& report);

  bool Has(std::string_view key) const;
  const YamlValue* value() const { return map_; }
  ReadReport& report() const { return report_; }
  // The full name of a key, such as "http.listen".
  std::string PathOf(std::string_view key) const;

  void String(std::string_view key, std::string& out, Need need);
  // A relative path is relative to the folder of the report's file.
  void Path(std::string_view key, std::string& out, Need need);
  // For a path that another method has read. See HomePathProblem.
  void RefuseHomePath(std::string_view key, const std::string& path);
  void Bool(std::string_view key, bool& out, Need need);
  // `min` and `max` are inclusive, here and below.
  template <class Integer>
  void Number(std::string_view key, Integer& out, int64_t min, int64_t max, Need need) {
    const std::optional<int64_t> read = ReadInteger(key, min, max, need);
    if (read) out = static_cast<Integer>(*read);
    Note(key, std::to_string(out));
  }
  // Without the key, `out` stays empty. `unset` describes this case in the settings.
  void OptionalNumber(std::string_view key, std::optional<int64_t>& out, int64_t min,
                      int64_t max, std::string_view unset);
  void OptionalDecimal(std::string_view key, std::optional<double>& out, double min, double max,
                       std::string_view unset);
  // In milliseconds.
  template <class Integer>
  void Duration(std::string_view key, Integer& out, uint64_t min, uint64_t max, Need need) {
    const std::optional<uint64_t> read = ReadDuration(key, min, max, need);
    if (read) out = static_cast<Integer>(*read);
    NoteDuration(key, out);
  }
  // In bytes.
  void Size(std::string_view key, size_t& out, uint64_t min, uint64_t max, Need need);
  // One of `words`, or nothing if the key is absent or its value invalid.
  std::optional<std::string> Word(std::string_view key, const std::vector<std::string_view>& words,
                                  std::string_view shown_default, Need need);
  // A list with at least one text.
  void Strings(std::string_view key, std::vector<std::string>& out, Need need);
  // An optional list, which can be empty. A single text counts as a list.
  void AnyStrings(std::string_view key, std::vector<std::string>& out);
  // The reader of a nested map. Its map is null if the key is absent or its value is not a map.
  MapReader Map(std::string_view key, Need need);
  // A list with at least one value of any type, or null if it is absent or invalid.
  const YamlValue* List(std::string_view key, std::string_view of_what, Need need);

  // The value of a key, for further checks. Null if the key is absent.
  const YamlValue* ValueOf(std::string_view key) const;
  // Reports a problem at the key's value, or at the map if the key is absent.
  void ProblemAt(std::string_view key, std::string_view message);
  // Reports a problem if the key is present. `message` describes the alternative.
  void Refuse(std::string_view key, std::string_view message);
  // Reports all keys that were not read. The last call.
  void Finish();

 private:
  const YamlValue* Take(std::string_view key, Need need, std::string_view expected);
  const YamlValue* TakeScalar(std::string_view key, Need need, std::string_view expected);
  void ReadString(std::string_view key, std::string& out, Need need);
  std::optional<int64_t> ReadInteger(std::string_view key, int64_t min, int64_t max, Need need);
  std::optional<uint64_t> ReadDuration(std::string_view key, uint64_t min, uint64_t max,
                                       Need need);
  void Note(std::string_view key, std::string value);
  void NoteDuration(std::string_view key, uint64_t milliseconds);

  const YamlValue* map_;
  std::string path_;
  ReadReport& report_;
  std::vector<std::string_view> known_;  // string literals
};

}  // namespace decentd
