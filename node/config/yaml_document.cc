#include "node/config/yaml_document.h"

#include <algorithm>
#include <exception>
#include <map>
#include <optional>
#include <sstream>

#include "node/base/text/text.h"
#include "yaml-cpp/eventhandler.h"
#include "yaml-cpp/exceptions.h"
#include "yaml-cpp/mark.h"
#include "yaml-cpp/parser.h"

namespace decentd {
namespace {

constexpr size_t kMaxDepth = 32;  // configuration files need five levels
constexpr std::string_view kNoBreakSpace = "\u00A0";  // in text that was copied from a web page
constexpr const char* kWrongSpace =
    "this line has a tab or a no-break space; YAML requires ordinary spaces";

// Thrown to stop yaml-cpp's parser, and caught in ParseYaml.
struct Stop {
  int line, column;
  std::string message;
};

[[noreturn]] void StopAt(const YAML::Mark& mark, std::string message) {
  throw Stop{mark.line + 1, mark.column + 1, std::move(message)};
}

class TreeBuilder : public YAML::EventHandler {
 public:
  explicit TreeBuilder(YamlAliases aliases) : aliases_(aliases) {}

  std::optional<YamlValue> root;

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    CheckProperties(mark, anchor, "");
    Place(At(mark, YamlValue::Type::kNull));
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    if (aliases_ == YamlAliases::kSkip) return Place(At(mark, YamlValue::Type::kNull));
    StopAt(mark, "aliases (*name) are not supported; repeat the value instead");
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    CheckProperties(mark, anchor, tag);
    YamlValue scalar = At(mark, YamlValue::Type::kScalar);
    scalar.text = value;
    scalar.quoted = tag == "!";
    Place(std::move(scalar));
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    Open(mark, tag, anchor, YamlValue::Type::kList);
  }
  void OnSequenceEnd() override { Close(); }

  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    Open(mark, tag, anchor, YamlValue::Type::kMap);
    levels_.back().in_braces = style == YAML::EmitterStyle::Flow;
  }
  void OnMapEnd() override { Close(); }

 private:
  // An incomplete list or map. `key` is the key whose value follows.
  struct Level {
    YamlValue value;
    std::optional<YamlValue> key;
    std::map<std::string, int> lines{};  // of the map's keys
    bool in_braces = false;
  };

  static YamlValue At(const YAML::Mark& mark, YamlValue::Type type) {
    YamlValue value;
    value.type = type;
    value.line = mark.line + 1;
    value.column = mark.column + 1;
    return value;
  }

  void CheckProperties(const YAML::Mark& mark, YAML::anchor_t anchor,
                       const std::string& tag) const {
    if (aliases_ == YamlAliases::kSkip) return;
    if (anchor != 0) StopAt(mark, "anchors (&name) are not supported; repeat the value instead");
    // yaml-cpp reports "?" for a plain value and "!" for a quoted one.
    if (tag != "?" && tag != "!" && !tag.empty()) {
      StopAt(mark, Concat("the tag ", tag, " is not supported; remove it"));
    }
  }

  // YAML reads {a: 0,5} as a: 0, and the key 5 without a value.
  static void CheckSplitNumber(const YamlValue& before, const YamlValue& key) {
    const auto comma = before.column + std::ssize(before.text);
    if (before.line != key.line || comma + 1 != key.column) return;
    const std::string number = Concat(before.text, ",", key.text), advice = CommaAdvice(number);
    if (advice.empty()) return;
    throw Stop{before.line, before.column, Concat("the comma splits '", number, "'; ", advice)};
  }

  void Open(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
            YamlValue::Type type) {
    CheckProperties(mark, anchor, tag);
    if (levels_.size() == kMaxDepth) {
      StopAt(mark, Concat("more than ", kMaxDepth, " nested levels; expected fewer"));
    }
    levels_.push_back({At(mark, type), std::nullopt});
  }

  void Close() {
    YamlValue value = std::move(levels_.back().value);
    levels_.pop_back();
    Place(std::move(value));
  }

  void Place(YamlValue value) {
    if (levels_.empty()) {
      root = std::move(value);
      return;
    }
    Level& level = levels_.back();
    if (level.value.type == YamlValue::Type::kList) {
      level.value.items.push_back(std::move(value));
    } else if (!level.key) {
      SetKey(level, std::move(value));
    } else {
      if (value.type == YamlValue::Type::kNull && !level.value.items.empty()) {
        CheckSplitNumber(level.value.items.back(), *level.key);
      }
      // YAML reads {a:1} and {a=1} as a key without a value.
      if (const YamlValue& key = *level.key; value.type == YamlValue::Type::kNull &&
                                             level.in_braces && ContainsAny(key.text, {":", "="})) {
        throw Stop{key.line, key.column, "this key has no value; write a colon and a space after it"};
      }
      level.value.keys.push_back(std::move(*level.key));
      level.value.items.push_back(std::move(value));
      level.key.reset();
    }
  }

  static void SetKey(Level& level, YamlValue key) {
    if (key.type != YamlValue::Type::kScalar) {
      throw Stop{key.line, key.column, "invalid key; expected a plain word"};
    }
    if (key.text.starts_with(kNoBreakSpace)) throw Stop{key.line, key.column, kWrongSpace};
    if (const auto [earlier, added] = level.lines.emplace(key.text, key.line); !added) {
      throw Stop{key.line, key.column,
                 Concat("duplicate key '", key.text, "', also in line ", earlier->second,
                        "; remove one of them")};
    }
    level.key = std::move(key);
  }

  YamlAliases aliases_;
  std::vector<Level> levels_;
};

absl::Status ErrorAt(std::string_view file, int line, int column, std::string_view message) {
  return InvalidArgument(file, ":", line, ":", column, ": ", message);
}

// Names the causes that yaml-cpp does not. It can notice them one line late.
absl::Status SyntaxError(std::string_view text, std::string_view file,
                         const YAML::Exception& error) {
  const std::vector<std::string_view> lines = Split(text, '\n');
  for (const int index : {error.mark.line, error.mark.line - 1}) {
    if (index < 0 || index >= std::ssize(lines)) continue;
    std::string_view line = lines[index];
    while (line.starts_with(' ')) line.remove_prefix(1);
    if (line.starts_with('\t') || ContainsAny(line.substr(0, line.find('#')), {kNoBreakSpace})) {
      return ErrorAt(file, index + 1, 1, kWrongSpace);
    }
    if (line.starts_with("```")) return ErrorAt(file, index + 1, 1, "remove this Markdown fence");
  }
  return ErrorAt(file, error.mark.line + 1, error.mark.column + 1,
                 Concat("invalid YAML: ", error.msg));
}

}  // namespace

std::string CommaAdvice(std::string_view text) {
  const size_t comma = text.find_first_not_of("+-.0123456789");
  if (comma == 0 || comma == text.npos || text[comma] != ',' ||
      text.find_first_of("0123456789", comma) != comma + 1) {
    return "";
  }
  return "write a decimal comma as a point, and omit separators of thousands";
}

absl::StatusOr<YamlValue> ParseYaml(std::string_view text, std::string_view file,
                                    YamlAliases aliases) {
  std::string lines(text);
  // YAML allows a single CR as a line end, but yaml-cpp does not.
  if (lines.find('\n') == std::string::npos) std::ranges::replace(lines, '\r', '\n');
  TreeBuilder builder(aliases), second(aliases);
  try {
    std::istringstream stream{lines};
    YAML::Parser parser(stream);
    parser.HandleNextDocument(builder);
    if (builder.root && parser.HandleNextDocument(second) && second.root) {
      return ErrorAt(file, second.root->line, second.root->column,
                     "a second document starts here; expected only one (remove '---')");
    }
  } catch (const Stop& stop) {
    return ErrorAt(file, stop.line, stop.column, stop.message);
  } catch (const YAML::Exception& error) {
    return SyntaxError(lines, file, error);
  } catch (const std::exception& error) {
    return ErrorAt(file, 1, 1, Concat("invalid YAML: ", error.what()));
  }
  if (!builder.root || builder.root->type == YamlValue::Type::kNull) {
    return ErrorAt(file, 1, 1, "the file is empty; expected 'key: value' lines");
  }
  if (builder.root->type != YamlValue::Type::kMap) {
    return ErrorAt(file, builder.root->line, builder.root->column, "expected 'key: value' lines");
  }
  return *std::move(builder.root);
}

std::string YamlScalar(std::string_view text) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-' || c == '.' || c == '/';
  };
  // YAML does not read these words as text.
  const bool is_word = text == "null" || text == "Null" || text == "NULL" || text == "true" ||
                       text == "false" || text == "yes" || text == "no";
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain) && text[0] != '-' &&
      text[0] != '.' && !is_word) {
    return std::string(text);
  }
  std::string quoted = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

}  // namespace decentd
