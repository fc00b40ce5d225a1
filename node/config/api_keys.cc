// Reads the digests of API keys. The keys themselves are never stored.
#include <algorithm>
#include <set>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/str_split.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/http_config.h"
#include "node/config/key_file.h"
#include "node/config/key_limits.h"
#include "node/config/node_config.h"
#include "node/config/units.h"
#include "node/stored/settings.h"

namespace decentd {
namespace {

// Errors do not quote the text, because it may contain a key.
class ApiKeyReader {
 public:
  ApiKeyReader(const ClientLimits& limits, std::vector<std::string>& warnings)
      : limits_(limits), warnings_(warnings) {}

  // Returns the problem of the line, or an empty text.
  std::string ReadLine(const std::string& line) {
    on_this_line_ = nullptr;
    list_ = nullptr;
    for (const auto& part : absl::StrSplit(line, ',')) {
      bool after_comma = true;
      for (const auto& word : absl::StrSplit(part, absl::ByAnyChar(" \t\r"), absl::SkipEmpty())) {
        std::string problem = ReadWord(std::string(word), std::exchange(after_comma, false));
        if (!problem.empty()) return problem;
      }
    }
    return "";
  }

  ApiKeys keys;

 private:
  std::string ReadWord(const std::string& word, bool after_comma) {
    const std::optional<Digest> digest = Digest::FromHex(LowerCase(word));
    if (list_ != nullptr && after_comma && !digest && word.find('=') == std::string::npos) {
      return ReadListEntry(word);
    }
    list_ = nullptr;
    // sha256sum and openssl print these names of their standard input.
    if (word == "-" || word == "*-" || word.ends_with("(stdin)=")) return "";
    return digest ? ReadKey(*digest) : ReadLimit(word);
  }

  std::string ReadListEntry(const std::string& entry) {
    list_->push_back(entry);
    return MessageOf(CheckWrittenPolicy(on_this_line_->tool_policy));
  }

  std::string ReadKey(const Digest& digest) {
    if (!keys.emplace(digest, limits_).second) return "this key is listed twice";
    on_this_line_ = &keys.at(digest);
    given_.clear();
    return "";
  }

  // For a setting that each key has at most once.
  std::string Give(const std::string& name) {
    if (on_this_line_ == nullptr) return Concat(name, " must follow its key on the same line");
    return given_.insert(name).second ? "" : Concat(name, " is given twice");
  }

  std::string ReadName(const std::string& name) {
    if (const absl::Status valid = CheckKeyName(name); !valid.ok()) return MessageOf(valid);
    on_this_line_->name = name;
    return names_.insert(name).second ? "" : "another key has this name";
  }

  std::string ReadScope(const std::string& scope) {
    const auto* found = std::find(std::begin(kKeyScopeNames), std::end(kKeyScopeNames), scope);
    if (found == std::end(kKeyScopeNames)) return "scope must be one of " + Join(kKeyScopeNames, ", ");
    on_this_line_->scope = static_cast<KeyScope>(found - kKeyScopeNames);
    return "";
  }

  std::string ReadMembers(const std::string& text) {
    if (std::string problem = Give("members"); !problem.empty()) return problem;
    on_this_line_->members = ParseKeyMembers(text);
    if (on_this_line_->members) return "";
    return "members must have each name with its model in the roster, as in "
           "members=alice:openai/gpt-5;bob:ollama/llama3.2";
  }

  // "max_requests_per_minute=6"
  std::string ReadLimit(const std::string& word) {
    const size_t equals = std::min(word.find('='), word.size());
    const std::string name = TranslateKeySetting(word.substr(0, equals), warnings_);
    const std::string text = word.substr(std::min(equals + 1, word.size()));
    for (const auto& [list_name, list] : kToolPolicyLists) {
      if (name != list_name) continue;
      if (on_this_line_ == nullptr) return Concat(name, " must follow its key on the same line");
      list_ = &(on_this_line_->tool_policy.*list);
      return ReadListEntry(text);
    }
    if (name == "name" || name == "scope" || name == "expires") {
      if (std::string problem = Give(name); !problem.empty()) return problem;
      if (name == "name") return ReadName(text);
      if (name == "scope") return ReadScope(text);
      on_this_line_->expires_unix_ms = ParseExpiry(text);
      return ParseExpiry(text) ? "" : "expires must be such as 2030-01-31 or 2030-01-31T18:00:00Z";
    }
    if (name == "members") return ReadMembers(text);
    if (name == "on_withheld") {
      if (std::string problem = Give(name); !problem.empty()) return problem;
      on_this_line_->on_withheld = ParseOnWithheld(text).value_or(OnWithheld::kDefault);
      return ParseOnWithheld(text) ? "" : Concat(name, " must be ask or error");
    }
    if (name == "min_confidence") {
      if (std::string problem = Give(name); !problem.empty()) return problem;
      const std::optional<ConfidenceLevel> minimum = ParseMinConfidence(text);
      on_this_line_->min_confidence = std::max(minimum, limits_.min_confidence);
      return minimum ? "" : Concat(name, " must be rejected, low, medium or high");
    }
    if (name == "guard_allows_missing_judges" || name == "cancel_on_disconnect") {
      if (std::string problem = Give(name); !problem.empty()) return problem;
      (name == "cancel_on_disconnect" ? on_this_line_->cancel_on_disconnect
                                      : on_this_line_->guard_allows_missing_judges) = text == "true";
      return text == "true" || text == "false" ? "" : Concat(name, " must be true or false");
    }
    for (const NamedLimit& limit : kClientLimits) {
      if (name != limit.name) continue;
      if (std::string problem = Give(name); !problem.empty()) return problem;
      const bool valid = std::visit(
          [&](auto value) { return Read(text, limit, on_this_line_->*value); }, limit.value);
      if (valid) return "";
      return Concat(name, " must be a number from ", limit.min, " to ", limit.max);
    }
    return "expected the SHA-256 of an API key as 64 hexadecimal digits (from sha256sum), or a limit "
           "after a key, such as max_requests_per_minute=6";
  }

  static bool Read(const std::string& text, const NamedLimit& limit, auto& value) {
    using Value = std::decay_t<decltype(value)>;
    std::optional<double> read;
    if constexpr (std::is_same_v<Value, double>) {
      read = ParseDecimal(text);
    } else {
      read = ParseWholeNumber(text);
    }
    if (!read || *read < limit.min || *read > limit.max) return false;
    value = static_cast<Value>(*read);
    return true;
  }

  const ClientLimits limits_;
  std::vector<std::string>& warnings_;
  std::vector<std::string>* list_ = nullptr;  // of the last word; a comma continues it
  ClientLimits* on_this_line_ = nullptr;  // of the last key
  std::set<std::string> given_;           // its limits
  std::set<std::string> names_;           // of all keys
};

// `where`: the file or the variable, for errors.
absl::Status ParseKeys(const std::string& text, const std::string& where, ApiKeyReader& reader) {
  int number = 0;
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  for (const std::string& line : lines) {
    ++number;
    const std::string problem = reader.ReadLine(line.substr(0, line.find('#')));
    if (!problem.empty()) {
      return absl::InvalidArgumentError(Concat(where, ":", number, ": ", problem));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<ApiKeys> LoadKeys(const HttpOptions& http, const Environment& environment,
                                 std::vector<std::string>& warnings) {
  ApiKeyReader reader(http.limits, warnings);
  absl::Status status;
  if (!http.api_keys_env.empty()) {
    const std::optional<std::string> text = environment(http.api_keys_env);
    if (!text) {
      return absl::FailedPreconditionError(
          Concat("the environment variable ", http.api_keys_env,
                 " is not set; set it to the SHA-256 of each API key, or use http.api_keys"));
    }
    status = ParseKeys(*text, Concat("environment ", http.api_keys_env), reader);
  }
  for (const std::string& file : KeyFilesOf(http)) {
    const absl::StatusOr<std::string> text = ReadTextFile(file);
    status.Update(text.ok() ? ParseKeys(*text, file, reader) : text.status());
  }
  if (!status.ok()) return status;
  return std::move(reader.keys);
}

}  // namespace

absl::StatusOr<ApiKeys> ParseApiKeys(const std::string& text, const std::string& file) {
  std::vector<std::string> ignored;
  ApiKeyReader reader({}, ignored);
  if (absl::Status status = ParseKeys(text, file, reader); !status.ok()) return status;
  return std::move(reader.keys);
}

absl::StatusOr<ApiKeys> ReadApiKeys(const HttpOptions& http, const Environment& environment) {
  std::vector<std::string> ignored;
  return LoadKeys(http, environment, ignored);
}

void WarnOfOldNames(const LoadedNodeConfig& loaded, const Environment& environment,
                    std::vector<std::string>& warnings) {
  warnings.insert(warnings.end(), loaded.warnings.begin(), loaded.warnings.end());
  LoadKeys(loaded.config.http, environment, warnings).IgnoreError();
}

}  // namespace decentd
