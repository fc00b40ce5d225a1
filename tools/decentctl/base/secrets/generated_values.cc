#include "tools/decentctl/base/secrets/generated_values.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "node/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/base/key_forms.h"
#include "tools/decentctl/base/secrets/name_model.h"
#include "tools/decentctl/base/secrets/named_secrets.h"
#include "tools/decentctl/base/secrets/shell_syntax.h"

namespace decentd::key_forms {
namespace {

constexpr size_t kMaxGeneratedBytes = 256;
// After a name such as `key`, which has other meanings too.
constexpr size_t kMinBytesAfterVagueName = 12;
// Results of BitsForName. Most random texts are below the first, and most passwords of pwgen below
// the second. Above the third, a text is nearly always a name, such as Int32Literal.
constexpr double kBitsOfRandom = -2, kBitsOfPronounceable = 2, kBitsOfName = 10;

bool Matches(std::string_view text, const RE2& pattern) {
  return RE2::PartialMatch({text.data(), text.size()}, pattern);
}

// Whether the name can only mean a secret, unlike `key`, `seed` or `password_hint`.
bool NamesOnlySecrets(std::string_view name) {
  static const RE2 ending(
      R"((?i)(^|pass(wor[dt]|wd|phrase|code)?|pwd?|secret|token|psk|pepper|credential|identified)"
      R"(|authorization|(api|secret|access|private|signing|encryption|master|app|auth|license))"
      R"([_.-]?key([_.-]?base)?)s?[_.-]?\d*$)");
  return Matches(name, ending);
}

// Formats, templates, regular expressions, paths and addresses have many symbols too.
bool HasSyntax(std::string_view value) {
  static const RE2 certain(
      // Placeholders, and marks.
      R"(\{\{.*\}\}|[$#]\{[A-Za-z_@][\w.]{2,}[(\[:}]|\{([a-z_.]{3}|[A-Z_]{3})[\w.]*\}|^\$\{.*\})"
      R"(|%\([a-z_]{2,}\)[sd]|(^|[=:/])(\$|%_*)[A-Z][A-Z_]{3}[A-Z\d_]*%?$|\$\{?IFS)"
      R"(|(?i:password|secret|token))"
      // Regular expressions.
      R"(|\(\?[:=!]|\[[^\]]{0,8}(a-z|A-Z|0-9))"
      // Code, numbers and digests.
      R"(|</[a-z]+>|\)\.[a-z]\w\w+\(|\w\(["'][A-Za-z]{3}|^0x[[:xdigit:]]+$|^sha\d+[-:])"
      // Addresses and paths.
      R"(|://|@[\w.-]*\w\.([a-z]{2,}\b|\d+\.\d)|^([~.]{0,2}|\d+)/[a-z]{3,}(/|\.|$))"
      R"(|^[\w.-]+\.(com|org|net|io|txt|json|ya?ml|pem|key)$|\.(com|org)\.)");
  // Each of these also occurs by chance, but then forms only a small share of the value.
  static const RE2 usual(
      R"(%[-#\d.]*[A-Za-z]|\\[xu][[:xdigit:]]+|\\[a-z]|\{\w*,?\w*\}|\$\d|[-_./: ])");
  std::string rest(value);
  RE2::GlobalReplace(&rest, usual, "");
  return Matches(value, certain) || 3 * rest.size() < value.size();
}

// Such as settings.DB_PASSWORD, tokens[i+1], or md5(x), which is also the start of a longer one.
bool ReadsAsExpression(std::string_view word) {
  static const RE2 form(
      R"(^(([(\[{&*!$@:<.-]|\$[({])*[A-Za-z_]\w*((\.|::|->|[?&!]\.)[$@]?\w+)*[?!]?)"
      R"(([(\[<{].*|[?!.,;:)\]}>]*)|[(\[{].*[,:;)\]}]|[\d.]+\w{0,3}\W*)$)");
  return Matches(word, form);
}

bool LooksGenerated(std::string_view value, bool is_certain_place, bool is_literal) {
  static const RE2 symbol(R"([^\w./:-])"), hexadecimal("^[[:xdigit:]-]{16,}$");
  static const RE2 symbols(R"([^\w./:+=&,-].*[^\w./:-]|[^\w./:-].*[^\w./:+=&,-])");
  static const RE2 digit_in_word(R"(\d[a-z]|[a-z][A-Z](?:\W|$))");
  if (value.size() < kMinSecretBytes || value.size() > kMaxGeneratedBytes) return false;
  if (!std::ranges::all_of(value, absl::ascii_isgraph)) return false;
  const auto has = [&](auto kind) { return std::ranges::any_of(value, kind); };
  const bool has_both_cases = has(absl::ascii_islower) && has(absl::ascii_isupper);
  const bool has_digits = has(absl::ascii_isdigit) && has(absl::ascii_isalpha);
  const bool has_symbols = Matches(value, symbol);
  if ((!has_both_cases && !has_digits) || HasSyntax(value)) return false;
  const double bits = BitsForName(value);
  const bool could_be_code = !is_literal && ReadsAsExpression(value);
  if (!is_certain_place) {
    const bool is_long = value.size() >= kMinBytesAfterVagueName;
    return is_long && Matches(value, symbols) && !could_be_code && bits < kBitsOfRandom;
  }
  if (has_digits && has_both_cases) {
    const bool is_mixed = Matches(value, digit_in_word);
    if (could_be_code) return bits < (is_mixed ? kBitsOfName / 2 : kBitsOfPronounceable);
    const bool could_be_name =
        CouldBeName(value) || std::ranges::all_of(value, absl::ascii_isalnum);
    return has_symbols || is_mixed || !could_be_name || bits < kBitsOfName;
  }
  if (could_be_code) return value.size() >= kMinRandomBytes && bits < kBitsOfRandom;
  if (Matches(value, hexadecimal) || (has_digits && has_symbols && is_literal)) return true;
  if (has_symbols) return bits < (is_literal ? kBitsOfPronounceable : 0);
  return !CouldBeName(value) && bits < 0;
}

// The value up to its end in a command, a setting, or a string such as "Pwd=x;Server=y".
std::string_view FirstWordOf(std::string_view value, std::string_view line_before) {
  static const RE2 word(R"(^(\S*?)(?:;[A-Za-z][a-z]{2}[\w ]*=|;?(?:\s|$)))", RE2::Latin1);
  static const RE2 in_string(R"(^(\S*?);?\\?["'](?:[\s,;)\]}]|$))", RE2::Latin1);
  re2::StringPiece found(value.data(), 0);
  RE2::PartialMatch({value.data(), value.size()}, word, &found);
  if (ContainsAny(line_before, {"\"", "'"})) RE2::PartialMatch(found, in_string, &found);
  return {found.data(), found.size()};
}

// Follows the brackets in the code between two strings. False at the end of the expression.
bool ContinuesExpression(std::string_view code, int& depth) {
  for (const char c : code) {
    if (c == '(' || c == '[' || c == '{') ++depth;
    if (c == ')' || c == ']' || c == '}') --depth;
    if (depth < 0 || (depth == 0 && (c == ',' || c == ';'))) return false;
  }
  return true;
}

// The contents of the strings in the value's expression, as in getenv("KEY", "x"). An escape such
// as \n can have ended the value within a string.
std::vector<std::string_view> StringsFrom(std::string_view text, std::string_view value) {
  static const RE2 literal(
      R"re((\\"(?:[^"\\]|\\\\(?:\\.|[^"\\])|\\[^"\\])*\\"|"(?:[^"\\]|\\.|"")*"|"[^"]*"|`[^`]*`)re"
      R"re(|'(?:\\['\\]|[^'\s]|''|'\\''|'"'"')*'|'[^']*'))re",
      RE2::Latin1);
  value = value.substr(0, kMaxGeneratedBytes);
  const std::string_view line(value.data(), value.size() + LineAfter(text, value).size());
  std::vector<std::string_view> contents;
  const char* code = line.data();
  int depth = 0;
  for (const std::string_view found : GroupsOf(line, literal)) {
    if (found.data() >= value.data() + value.size()) break;
    if (!ContinuesExpression({code, found.data()}, depth)) break;
    code = found.data() + found.size();
    const size_t mark = found.starts_with('\\') ? 2 : 1;
    contents.push_back(found.substr(mark, found.size() - 2 * mark));
  }
  return contents;
}

// Reviewers should see a scheme, and the prefixes of Laravel, Sanctum, Azure and Django.
std::string_view WithoutLabel(std::string_view value) {
  static const RE2 label(R"((?i:bearer|basic|token) |base64:|\d+\||\w{3}\dQ~|(?:[a-z]{4,}-){2,})",
                         RE2::Latin1);
  re2::StringPiece rest(value.data(), value.size());
  RE2::Consume(&rest, label);
  return {rest.data(), rest.size()};
}

}  // namespace

std::vector<std::string_view> GeneratedValues(std::string_view text) {
  static const RE2 opens_literal(R"((?:["']|<\w[^<>]*>)$)", RE2::Latin1);
  static const RE2 sign(R"((?:^|[=:>|-])\s*$|[,;\t]$|(?:^\s*|ENV | --)[\w-]+ +$| password $)",
                        RE2::Latin1);
  static const RE2 of_setting(R"(^[\s-]*(?:export )?(?:[A-Z\d_]+|(?:[a-z-]+\.){2,}[a-z-]+)=$)",
                              RE2::Latin1);
  static const RE2 unclosed(R"(^\w+[(\[{<][^\s)\]}>]*[^\s()\[\]{}>,]$)", RE2::Latin1);
  static const RE2 opens_record(R"(^[({][\w."' ]+[,:=]\s)", RE2::Latin1);
  static const RE2 has_string(
      R"(^(?:[A-Za-z@]{0,2}#*|[\w:.$>-]+!?[(\[{<]+)\\?(?:".*"|'.*'|`.*`)(?:[\s,;.#)\]}>"]|\\|$))",
      RE2::Latin1);
  std::vector<std::string_view> values;
  for (const auto& [name, whole] : NamedValues(text)) {
    const std::string_view before = LineBefore(text, whole);
    if (before.ends_with("[secret:")) continue;  // a mark
    // The items of a table such as `tokens` can be anything.
    const bool is_certain_place = NamesOnlySecrets(name) && !Matches(whole, opens_record);
    const auto add = [&](std::string_view value, bool is_literal) {
      if (LooksGenerated(value, is_certain_place, is_literal)) values.push_back(value);
    };
    // One line can have many names, and each one's value extends to its end.
    const std::string_view value = WithoutLabel(whole).substr(0, 2 * kMaxGeneratedBytes);
    if (Matches(before, opens_literal) || LineAfter(text, whole).starts_with('@')) {
      add(value, /*is_literal=*/true);
      continue;
    }
    for (const std::string_view content : StringsFrom(text, value)) {
      add(WithoutLabel(content), /*is_literal=*/true);
    }
    const bool follows_name = name.empty() || Matches(before, sign);
    const std::string_view line(value.data(), value.size() + LineAfter(text, value).size());
    if (!follows_name || Matches(line, has_string)) continue;
    // In the syntax of a login or of settings, a value cannot be code.
    const bool is_literal = name.empty() || Matches(before, of_setting) || Matches(value, unclosed);
    add(FirstWordOf(value, before), is_literal);
  }
  return values;
}

}  // namespace decentd::key_forms
