#include "node/config/key_file.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/files.h"
#include "node/stored/settings.h"

namespace decentd {
namespace {

constexpr size_t kMaxKeyNameBytes = 64;

struct KeyFileWord {
  size_t begin = 0, end = 0;
};

// The key's digest and its settings, which end at the next key, a comment or the line's end. Empty
// if the text lacks the key.
std::vector<KeyFileWord> WordsOfKey(const std::string& text, const Digest& key) {
  std::vector<KeyFileWord> words;
  for (size_t at = 0; (at = text.find_first_not_of(" \t\r,", at)) != std::string::npos;) {
    if (text[at] == '#' || text[at] == '\n') {
      if (!words.empty()) break;
      at = std::min(text.find('\n', at), text.size()) + 1;
      continue;
    }
    const size_t end = std::min(text.find_first_of(" \t\r,#\n", at), text.size());
    const std::optional<Digest> digest = Digest::FromHex(LowerCase(text.substr(at, end - at)));
    if (digest && !words.empty()) break;
    if (digest == key || !words.empty()) words.push_back({at, end});
    at = end;
  }
  return words;
}

void SetKeySetting(std::string& text, const Digest& key, const std::string& name,
                   const std::string& value) {
  const std::vector<KeyFileWord> words = WordsOfKey(text, key);
  KeyFileWord replaced{words.back().end, words.back().end};
  for (size_t i = 1; i < words.size(); ++i) {
    const std::string word = text.substr(words[i].begin, words[i].end - words[i].begin);
    const size_t equals = word.find('=');
    std::vector<std::string> ignored;
    if (equals != std::string::npos &&
        TranslateKeySetting(word.substr(0, equals), ignored) == name) {
      replaced = {words[i - 1].end, words[i].end};
    }
  }
  text.replace(replaced.begin, replaced.end - replaced.begin,
               value.empty() ? "" : Concat(" ", name, "=", value));
}

std::string EscapedModel(std::string_view model) {
  const auto is_plain = [](char c) {
    return absl::ascii_isgraph(c) && std::string_view("%#,;=").find(c) == std::string_view::npos;
  };
  return PercentEncoded(model, is_plain, HexCase::kLower);
}

std::optional<std::string> UnescapedModel(std::string_view text) {
  std::string model = PercentDecoded(text);
  // Each complete escape is two bytes longer than its result.
  const bool is_complete =
      std::ssize(text) - std::ssize(model) == 2 * std::ranges::count(text, '%');
  return is_complete ? std::optional(std::move(model)) : std::nullopt;
}

}  // namespace

std::string AccessFileOf(const NodeConfig& config) {
  return RelativeTo(config.identity_key, "access.keys");
}

std::vector<std::string> KeyFilesOf(const HttpOptions& http) {
  std::error_code missing;
  if (std::filesystem::equivalent(http.api_keys_file, http.access_file, missing)) {
    return {http.api_keys_file};
  }
  std::vector<std::string> files = {http.api_keys_file, http.access_file};
  std::erase(files, "");
  return files;
}

absl::Status CheckKeyName(std::string_view name) {
  const auto allowed = [](char c) {
    return absl::ascii_isalnum(c) || std::string_view("-_.@").find(c) != std::string_view::npos;
  };
  if (!name.empty() && name.size() <= kMaxKeyNameBytes && std::ranges::all_of(name, allowed)) {
    return absl::OkStatus();
  }
  return InvalidArgument("a key's name has 1 to ", kMaxKeyNameBytes,
                         " characters of A-Z, a-z, 0-9, '-', '_', '.' and '@'");
}

std::optional<int64_t> ParseExpiry(const std::string& text) {
  for (const char* format : {"%E4Y-%m-%d%ET%H:%M:%E*S%Ez", "%E4Y-%m-%d"}) {
    absl::Time time;
    if (absl::ParseTime(format, text, &time, nullptr) && absl::ascii_isdigit(text.front())) {
      return absl::ToUnixMillis(time);
    }
  }
  return std::nullopt;
}

std::string FormatExpiry(int64_t unix_ms) {
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%SZ", absl::FromUnixMillis(unix_ms),
                          absl::UTCTimeZone());
}

std::optional<MemberList> ParseKeyMembers(std::string_view text) {
  MemberList members;
  for (const std::string_view entry : Split(text, ';')) {
    const size_t colon = entry.find(':');
    if (colon == 0 || colon == std::string_view::npos) return std::nullopt;
    const std::optional<std::string> model = UnescapedModel(entry.substr(colon + 1));
    if (!model || !IsValidUtf8(Concat(entry, *model))) return std::nullopt;
    members.push_back({std::string(entry.substr(0, colon)), model});
  }
  return members;
}

std::string FormatKeyMembers(const MemberList& members) {
  std::vector<std::string> entries;
  for (const auto& [name, model] : members) {
    entries.push_back(Concat(name, ":", EscapedModel(model.value_or(""))));
  }
  return Join(entries, ";");
}

std::string WithKey(std::string text, const Digest& key, const KeySettings& settings) {
  if (WordsOfKey(text, key).empty()) {
    if (!text.empty() && !text.ends_with('\n')) text += '\n';
    Append(text, key.Hex(), "\n");
  }
  for (const auto& [name, value] : settings) SetKeySetting(text, key, name, value);
  return text;
}

std::string WithoutKey(std::string text, const Digest& key) {
  const std::vector<KeyFileWord> words = WordsOfKey(text, key);
  if (words.empty()) return text;
  const size_t begin = words.front().begin;
  text.erase(begin, words.back().end - begin);
  const bool line_is_empty = (begin == 0 || text[begin - 1] == '\n') && text[begin] == '\n';
  if (line_is_empty) text.erase(begin, 1);
  return text;
}

}  // namespace decentd
