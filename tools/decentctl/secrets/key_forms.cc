#include "tools/decentctl/secrets/key_forms.h"

#include <re2/re2.h>

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd::key_forms {
namespace {

// The group ends before the first character that a shell could read as syntax.
constexpr char kUrlPassword[] = R"(://[^\s/:@?#"']*:([\w%+~.!*,=^:@-]+)[^\s/?#"']*@)";

re2::StringPiece PieceOf(std::string_view text) { return {text.data(), text.size()}; }

bool IsTokenCharacter(char c) {
  return absl::ascii_isalnum(c) || c == '_' || c == '-' || c == '+' || c == '/' || c == '.';
}

// Removes the next run of such characters from the text, and returns it. Empty at the end.
template <class Predicate>
std::string_view TakeRun(std::string_view& text, Predicate belongs) {
  size_t begin = 0;
  while (begin < text.size() && !belongs(text[begin])) ++begin;
  size_t end = begin;
  while (end < text.size() && belongs(text[end])) ++end;
  const std::string_view run = text.substr(begin, end - begin);
  text.remove_prefix(end);
  return run;
}

template <class Predicate>
std::vector<std::string_view> RunsOf(std::string_view text, Predicate belongs) {
  std::vector<std::string_view> runs;
  for (std::string_view run; !(run = TakeRun(text, belongs)).empty();) runs.push_back(run);
  return runs;
}

// The share of the characters that form pronounceable words, also in camel case.
double ShareOfWords(std::string_view text) {
  static const re2::RE2 kLetters("([A-Z]?[a-z]{3,}|[A-Z]{4,})");
  static const re2::RE2 kUnpronounceable("(?i)^[^aeiouy]*$|[^aeiouy]{5}|[aeiou]{4}|.{21}");
  size_t in_words = 0;
  std::string letters;
  for (re2::StringPiece rest = PieceOf(text);
       re2::RE2::FindAndConsume(&rest, kLetters, &letters);) {
    if (!re2::RE2::PartialMatch(letters, kUnpronounceable)) in_words += letters.size();
  }
  return static_cast<double>(in_words) / static_cast<double>(text.size());
}

void AddParts(std::string_view token, std::vector<std::string_view>& values) {
  for (const std::string_view part : PartsBetweenWords(token)) values.push_back(part);
}

}  // namespace

std::string_view TakeToken(std::string_view& text) { return TakeRun(text, IsTokenCharacter); }

std::vector<std::string_view> GroupsOf(std::string_view text, const re2::RE2& pattern) {
  std::vector<std::string_view> groups;
  re2::StringPiece rest = PieceOf(text), group;
  while (re2::RE2::FindAndConsume(&rest, pattern, &group)) {
    groups.emplace_back(group.data(), group.size());
  }
  return groups;
}

std::string_view LongestKeyAt(std::string_view text,
                              const std::set<std::string, std::less<>>& keys) {
  for (auto next = keys.upper_bound(text); next != keys.begin(); next = keys.upper_bound(text)) {
    const std::string& key = *std::prev(next);
    text = {text.begin(), std::ranges::mismatch(text, key).in1};
    if (text.size() == key.size()) return text;
  }
  return {};
}

bool IsOrdinaryWord(std::string_view text) {
  static const re2::RE2 kShortName("[a-z]{2,5}");  // such as rm, ssh and https
  return re2::RE2::FullMatch(PieceOf(text), kShortName) ||
         (std::ranges::all_of(text, absl::ascii_isalpha) && ShareOfWords(text) > 0.8);
}

bool LooksRandom(std::string_view text) {
  // Judges must see the recipient of a payment, as they see a host.
  static const re2::RE2 kAccount(R"([A-Z]{2}\d\d[A-Z]{0,4}\d{10,}|0x[[:xdigit:]]{40})");
  if (re2::RE2::FullMatch(PieceOf(text), kAccount)) return false;
  const auto has = [&](auto kind) { return std::ranges::any_of(text, kind) ? 1 : 0; };
  const int kinds = has(absl::ascii_isdigit) + has(absl::ascii_islower) + has(absl::ascii_isupper);
  return kinds >= 2 && ShareOfWords(text) < 0.65;
}

bool CouldBeName(std::string_view text) {
  static const re2::RE2 kLongRun("[[:alnum:]]{20}|[[:xdigit:]-]{20}");
  static const re2::RE2 kName(
      // Each piece has one case or consists of capitalised words, or there are a few short pieces.
      R"((([A-Z\d]*|[A-Z]?[a-z\d]*|([A-Z][a-z]+)+\d*)([[:^alnum:]]|$))+)"
      R"(|([[:alnum:]]{1,7}[/_-]){1,3}[[:alnum:]]{1,7})");
  return !re2::RE2::PartialMatch(PieceOf(text), kLongRun) &&
         re2::RE2::FullMatch(PieceOf(text), kName);
}

std::vector<std::string_view> PartsBetweenWords(std::string_view token) {
  std::vector<std::string_view> parts;
  for (const std::string_view label : Split(token, '.')) {
    bool continues = false;
    for (const std::string_view piece : RunsOf(label, absl::ascii_isalnum)) {
      const bool is_word = IsOrdinaryWord(piece);
      if (!is_word && continues) parts.back() = {parts.back().data(), piece.data() + piece.size()};
      if (!is_word && !continues) parts.push_back(piece);
      continues = !is_word;
    }
  }
  return parts;
}

std::vector<std::string_view> PasswordPieces(std::string_view text) {
  const auto is_inner = [](char c) { return IsTokenCharacter(c) || c == '%'; };
  static const re2::RE2 kPassword(kUrlPassword, re2::RE2::Latin1);
  std::vector<std::string_view> pieces;
  for (const std::string_view password : GroupsOf(text, kPassword)) {
    for (const std::string_view run : RunsOf(password, is_inner)) {
      for (const std::string_view part : PartsBetweenWords(run)) pieces.push_back(part);
    }
  }
  return pieces;
}

std::vector<std::string_view> IssuedTokens(std::string_view text) {
  static const re2::RE2 kKnownToken(
      R"((?:^|[^A-Za-z0-9])()"
      R"((?:sk-|[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|gl(?:pat|rt|dt)-|xox[a-z]-|xapp-)"
      R"(|hf_|gsk_|xai-|pplx-|nvapi-|r8_|npm_|pypi-|dckr_pat_|do[opr]_v1_|shp(?:at|ss|ca)_|sbp_)"
      R"(|lin_api_|ntn_|tskey-|AIza|GOCSPX-|AGE-SECRET-KEY-|hvs\.|ya29\.)[\w-]{16,})"
      R"(|(?:AKIA|ASIA)[A-Z0-9]{16}|SG\.[\w-]{16,}\.[\w-]{16,}|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]{8,})"
      R"(|T[A-Z0-9]{8,}/B[A-Z0-9]{8,}/[A-Za-z0-9]{20,}))");  // Slack's webhooks
  return GroupsOf(text, kKnownToken);
}

std::vector<std::string_view> LoginValues(std::string_view line) {
  if (!ContainsAny(line, {"://", "-u", "-p"})) return {};  // quicker than the patterns
  static const re2::RE2 kPlaces[] = {
      R"(://([\w-]+)(?::\w*)?@)",                              // a URL's user
      R"(://[^\s/:@]*:(/?\d*[A-Za-z+][\w+/-]*)=*@)",           // a password with a slash
      R"((?:^|\s)(?:-u|--user)[ ="'\\]*[\w.@-]*:([\w+/-]+))",  // of curl
      R"((?:mysql|mariadb)[^\n;&|]*?\s-p["'\\]*([\w+/-]+))",
  };
  std::vector<std::string_view> values = PasswordPieces(line);
  for (const re2::RE2& place : kPlaces) {
    for (const std::string_view group : GroupsOf(line, place)) AddParts(group, values);
  }
  return values;
}

std::vector<std::string_view> PathValues(std::string_view line) {
  if (!ContainsAny(line, {"/"})) return {};
  static const re2::RE2 kInVariable(R"((?:=|[A-Z]:)[ "'\\]*\w+://[\w.:/-]+/([\w-]{20,}))");
  // curl needs no scheme.
  static const re2::RE2 kPath(
      R"((?:://[^\s/"']+|(?:^|[\s"'])(?:[\w-]+\.)+[a-z]{2,}(?::\d+)?)(/[\w.:/@%~+=${}-]{32,}))");
  static const re2::RE2 kSegment(R"(([\w-]{32,}))");
  // Judges must see which commit or image a call fetches.
  static const re2::RE2 kBeforeDigest(R"(/(commits?|blob|tree|raw|archive|compare|sha\d+)[/:]$)");
  std::vector<std::string_view> values;
  for (const std::string_view group : GroupsOf(line, kInVariable)) AddParts(group, values);
  for (const std::string_view path : GroupsOf(line, kPath)) {
    for (const std::string_view segment : GroupsOf(path, kSegment)) {
      const std::string_view before(path.data(), segment.data());
      if (!re2::RE2::PartialMatch(PieceOf(before), kBeforeDigest)) AddParts(segment, values);
    }
  }
  return values;
}

}  // namespace decentd::key_forms
