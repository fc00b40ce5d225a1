#include "tools/decentctl/up/yaml_edit.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/yaml_document.h"

namespace decentd::up {
namespace {

size_t StartOfLine(const std::string& text, int line) {
  size_t start = 0;
  for (int i = 1; i < line; ++i) start = std::min(text.find('\n', start), text.size() - 1) + 1;
  return start;
}

size_t StartOfValue(const std::string& text, const YamlValue& value) {
  return std::min(StartOfLine(text, value.line) + value.column - 1, text.size());
}

// The parser reports no ends, so the scalar must be written without escapes on one line.
absl::StatusOr<size_t> EndOfScalar(const std::string& text, const std::string& file,
                                   const YamlValue& scalar) {
  const size_t start = StartOfValue(text, scalar);
  for (const char* quote : {"", "\"", "'"}) {
    const std::string written = Concat(quote, scalar.text, quote);
    if (!written.empty() && text.compare(start, written.size(), written) == 0) {
      return start + written.size();
    }
  }
  return InvalidArgument(file, ":", scalar.line, ":", scalar.column,
                         ": cannot change this value; write it on one line, without escapes");
}

void CollectScalars(const YamlValue& value, std::vector<const YamlValue*>& scalars) {
  if (value.type == YamlValue::Type::kScalar) scalars.push_back(&value);
  for (const YamlValue& item : value.items) CollectScalars(item, scalars);
}

const YamlValue* ValueOfKey(const YamlValue& map, const std::string& key) {
  const auto found = std::ranges::find(map.keys, key, &YamlValue::text);
  return found == map.keys.end() ? nullptr : &map.items[found - map.keys.begin()];
}

// Removes an entry with the comma after it, and its line if that has no other text.
std::string WithoutEntry(std::string text, size_t start, size_t end) {
  const auto skip_blanks = [&] { end = std::min(text.find_first_not_of(" \t", end), text.size()); };
  skip_blanks();
  if (text[end] == ',') ++end;
  skip_blanks();
  const size_t line_start = text.rfind('\n', start) + 1;
  const size_t next_line = std::min(text.find('\n', end), text.size() - 1) + 1;
  if (IsBlank(text.substr(line_start, start - line_start) + text.substr(end, next_line - end))) {
    return text.erase(line_start, next_line - line_start);
  }
  return text.erase(start, end - start);
}

}  // namespace

absl::StatusOr<std::string> WithValues(const std::string& text, const std::string& file,
                                       const std::map<std::string, std::string>& replacements) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  std::vector<const YamlValue*> scalars;
  CollectScalars(*document, scalars);
  std::string edited;
  size_t copied = 0;
  for (const YamlValue* scalar : scalars) {
    const auto replacement = replacements.find(scalar->text);
    if (replacement == replacements.end() || replacement->second == scalar->text) continue;
    const absl::StatusOr<size_t> end = EndOfScalar(text, file, *scalar);
    if (!end.ok()) return end.status();
    Append(edited, text.substr(copied, StartOfValue(text, *scalar) - copied),
           YamlScalar(replacement->second));
    copied = *end;
  }
  return edited + text.substr(copied);
}

absl::StatusOr<std::string> WithSetting(const std::string& text, const std::string& file,
                                        const std::vector<std::string>& path,
                                        const std::string& key,
                                        const std::optional<std::string>& value) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  const YamlValue* map = &*document;
  for (const std::string& name : path) {
    map = ValueOfKey(*map, name);
    if (map == nullptr || map->keys.empty()) {
      return InvalidArgument(file, " has no section ", Join(path, "."));
    }
  }
  const YamlValue* old = ValueOfKey(*map, key);
  if (old == nullptr) {
    if (!value) return text;
    const YamlValue& last = map->keys.back();
    const std::string separator =
        text[StartOfValue(text, *map)] == '{' ? ", " : "\n" + std::string(last.column - 1, ' ');
    return std::string(text).insert(StartOfValue(text, last),
                                    Concat(key, ": ", YamlScalar(*value), separator));
  }
  const absl::StatusOr<size_t> end = EndOfScalar(text, file, *old);
  if (!end.ok()) return end.status();
  if (value) {
    return Concat(text.substr(0, StartOfValue(text, *old)), YamlScalar(*value), text.substr(*end));
  }
  return WithoutEntry(text, StartOfValue(text, map->keys[old - map->items.data()]), *end);
}

absl::StatusOr<std::string> WithSection(const std::string& text, const std::string& file,
                                        std::string_view name, std::string_view section) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  const std::vector<YamlValue>& keys = document->keys;
  const std::vector<std::string_view> lines = Split(text, '\n');
  if (std::ranges::any_of(keys, [&](const YamlValue& key) {
        return key.column != 1 || std::cmp_greater(key.line, lines.size());
      })) {
    return InvalidArgument("cannot change ", name, " in ", file,
                           "; begin each of its sections at the start of a line");
  }
  const auto found = std::ranges::find(keys, name, &YamlValue::text);
  if (found == keys.end()) return Concat(text, text.ends_with('\n') ? "" : "\n", section);
  const auto offset = [&](size_t line) {
    return line < lines.size() ? static_cast<size_t>(lines[line].data() - text.data())
                               : text.size();
  };
  size_t end = found + 1 == keys.end() ? lines.size() : found[1].line - 1;
  // These lines introduce the next section.
  while (IsBlank(lines[end - 1]) || lines[end - 1].starts_with('#')) --end;
  return Concat(text.substr(0, offset(found->line - 1)), section, text.substr(offset(end)));
}

absl::StatusOr<std::string> WithSettingOfSection(const std::string& text, const std::string& file,
                                                 const std::string& section, const std::string& key,
                                                 const std::string& value) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  const YamlValue* map = ValueOfKey(*document, section);
  if (map != nullptr && !map->keys.empty()) return WithSetting(text, file, {section}, key, value);
  return WithSection(text, file, section,
                     Concat(section, ":\n  ", key, ": ", YamlScalar(value), "\n"));
}

absl::StatusOr<std::string> WithItems(const std::string& text, const std::string& file,
                                      const std::string& section, const std::string& key,
                                      std::vector<std::string> items) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  const YamlValue* map = ValueOfKey(*document, section);
  if (map == nullptr || map->keys.empty())
    return InvalidArgument(file, " has no section ", section);
  for (std::string& item : items) item = YamlScalar(item);
  const auto with = [&](size_t at, const auto&... parts) {
    return std::string(text).insert(at, Concat(parts...));
  };
  const YamlValue* list = ValueOfKey(*map, key);
  if (list == nullptr) {
    const size_t at = StartOfValue(text, map->keys.back());
    if (text[StartOfValue(text, *map)] == '{')
      return with(at, key, ": [", Join(items, ", "), "], ");
    const std::string line = "\n" + std::string(map->keys.back().column - 1, ' ');
    return with(at, key, ":", line, "  - ", Join(items, line + "  - "), line);
  }
  const size_t start = StartOfValue(text, *list);
  if (text[start] == '[')
    return with(start + 1, Join(items, ", "), list->items.empty() ? "" : ", ");
  if (list->items.empty()) {
    return InvalidArgument("cannot change ", section, ".", key, " in ", file,
                           "; write it as a list");
  }
  const size_t at = StartOfValue(text, list->items.front());
  const size_t line = text.rfind('\n', at);
  const std::string dash = text.substr(line, at - line);
  return with(at, Join(items, dash), dash);
}

}  // namespace decentd::up
