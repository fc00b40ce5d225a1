#include "tools/decentctl/secrets/generated_values.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/secrets/key_forms.h"
#include "tools/decentctl/secrets/name_model.h"
#include "tools/decentctl/secrets/named_secrets.h"
#include "tools/decentctl/secrets/shell_syntax.h"

namespace decentd::key_forms {
namespace {

constexpr size_t kMaxGeneratedBytes = 256;
// Shorter texts have too few pairs of letters for BitsForName to tell them from names.
constexpr size_t kMinBytesWithSymbols = 12, kMinBytesOfLetters = 16;
constexpr size_t kMinHexDigits = 32;  // 128 bits; ids are often shorter
// Results of BitsForName. Most random texts are below the first, and most passwords of pwgen below
// the second. Above the third, a text is nearly always a name, such as Int32Literal.
constexpr double kBitsOfRandom = -2, kBitsOfPronounceable = 2, kBitsOfName = 10;
constexpr double kBitsOfNameForEachByte = 0.5;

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

// Templates, regular expressions, paths and addresses have many symbols too. Each form is long, or
// covers the whole value, so that a generator hardly ever writes it by chance.
bool HasSyntax(std::string_view value) {
  static const RE2 form(
      // Templates, and marks.
      R"(\{\{.*\}\}|[$#]\{@?([A-Za-z_][a-z_.]{2}|[A-Z_]{3})[\w.]*[(\[:}]|^[$#]\{.*\}$)"
      R"(|(^|[=:/])(\$|%_*)[A-Z][A-Z_]{3}[A-Z\d_]*%?$|\$\{?IFS)"
      R"(|\{[a-z]{2,}[_.][a-z_.]{2,}\}|\{[a-z]{3}\w*\}.*\{[a-z]{3}|(?i:password|secret|token))"
      // Regular expressions.
      R"(|(^|[\^|)]|\\[a-z])\(\?[:=!].*\)|\[[^\]]{0,8}(a-z|A-Z|0-9).*\]|^/(\\A|\^).*(\\z|\$)/)"
      // Code, numbers and digests.
      R"(|</[a-z]+>|\)\.[a-z]\w\w+\(|[a-z]{3}\(\\?["'][A-Za-z]{3}.*["']|^0x[[:xdigit:]]+$)"
      R"(|^sha\d{3}[-:]|^sha1[-:].{20})"
      // Calls, and names with many levels.
      R"(|^[\w.]+\(\)$|^[a-z]+(\.\w{1,16}){3,}$)"
      // Addresses and paths.
      R"(|([a-z][a-z\d]|\})://|@[\w.-]*\w\.((com|org|net)\b|\d+\.\d)|^[^A-Z]*@[^A-Z]*\.[a-z]{2,}\b)"
      R"(|^([~.]{1,2}/[a-z]{3}|\d*/[a-z]{3,}(/[a-z]{3,}/|(/[\w/-]*)?\.\w|/[^A-Z]*$|/.{0,8}$)))"
      R"(|^[\w./-]+\.(com|org|net|txt|json|ya?ml|pem|key)$|\.(com|org)\.)");
  return Matches(value, form);
}

// Placeholders and escapes are short, so they also occur by chance. They prove nothing, unless
// they form most of the value, or the rest lacks the mixture of a password.
bool IsFormat(std::string_view value) {
  static const RE2 field(R"(\{([a-z_.]{3}[A-Za-z_.]*|[A-Z_]{3,})\d*\}|%\([a-z_]+\)[sd])");
  static const RE2 mixture(R"([A-Za-z]\d[A-Za-z]|[a-z][A-Z\d].*\pL\d|[a-z]{2}\d|[a-z][A-Z])");
  static const RE2 piece(
      R"(%([-#\d.]*[a-z]|(0\d)?[A-Z])|\\[xu][[:xdigit:]]+|\\[a-z]|\{[a-z\d_]*,?\d*\}|\$\d|[-_./: ])");
  std::string rest(value);
  if (RE2::GlobalReplace(&rest, field, " ") > 0 && !Matches(rest, mixture)) return true;
  rest = value;
  RE2::GlobalReplace(&rest, piece, "");
  return 3 * rest.size() < value.size();
}

// Such as settings.DB_PASSWORD, tokens[i+1], or md5(x), which is also the start of a longer one.
bool ReadsAsExpression(std::string_view word) {
  static const RE2 form(
      R"(^(([(\[{&*!$@:<.-]|\$[({])*[A-Za-z_]\w*((\.|::|->|[?&!]\.)[$@]?\w+)*[?!]?)"
      R"(([(\[<{].*|[?!.,;:)\]}>]*)|[(\[{].*[,:;)\]}]|[\d.]+\w{0,3}\W*)$)");
  return Matches(word, form);
}

// Passwords of pwgen read as names by their pairs of letters. Unlike names, they have a vowel after
// each consonant, also across a symbol. Only a single digit interrupts these syllables.
bool ConsistsOfSyllables(std::string value) {
  static const std::string consonant = R"((?:[CGPSTcgpst]h|[Nn]g|[Qq]u|[^\dAEIOUaeiou]))";
  static const std::string vowel = "(?:[aeiou]{0,2}(?:[aeiou]|[ao]h))";
  static const std::string run =
      Concat("(?:[AO]h|[AEIOU])?", vowel, "?(?:", consonant, vowel, ")*", consonant, "?");
  static const RE2 runs(Concat("^", run, R"((?:\d)", run, ")*$"));
  // Two letters follow the start or a digit, and one follows a symbol. Device-1 is thus a name.
  static const RE2 too_few_letters(R"((?:^|\d)\pL?\PL|[[:punct:]]\PL)");
  if (Matches(value, too_few_letters)) return false;
  std::erase_if(value, absl::ascii_ispunct);
  return Matches(value, runs);
}

// The evidence that a value's characters give.
struct ValueTraits {
  explicit ValueTraits(std::string_view value) : size(value.size()), bits(BitsForName(value)) {
    static const RE2 symbol(R"([^\w./:-])"), hexadecimal("^[[:xdigit:]-]{16,}$");
    static const RE2 digit_in_word(R"(\d[a-z]|[a-z][A-Z](?:\W|$))");
    static const RE2 words(R"(^\W*(([A-Z]*|[a-z]+)\d*(([A-Z][a-z]+|[A-Z]+[a-z]{3,}|[A-Z]+\d)\d*)*)"
                           R"(([A-Z]{3,})?([\W_]+|$))+$)");
    // The shortest passwords have the form of `words` by chance.
    static const RE2 plain_words(R"(^\$?(([A-Z][a-z]*|[A-Z]+|[a-z]+)?\d*([_./:+-]|\[\]|$))+$)");
    const auto has = [&](auto kind) { return std::ranges::any_of(value, kind); };
    has_both_cases = has(absl::ascii_islower) && has(absl::ascii_isupper);
    has_digits = has(absl::ascii_isdigit) && has(absl::ascii_isalpha);
    has_all_classes = has_both_cases && has_digits && has(absl::ascii_ispunct);
    has_symbols = Matches(value, symbol);
    // The other symbols are frequent in patterns and templates too.
    const auto occurs = [&](char c) { return value.find(c) != value.npos; };
    has_varied_symbols = std::ranges::count_if(std::string_view("!#$%&+=@^~"), occurs) >= 4;
    has_words = !has_varied_symbols && bits >= kBitsOfRandom && Matches(value, words) &&
                (size > kMinSecretBytes || Matches(value, plain_words));
    is_mixed = Matches(value, digit_in_word);
    is_hexadecimal = Matches(value, hexadecimal);
  }

  // Unlike a fixed number of bits, this limit hardly ever lets a long random text pass.
  bool is_far_from_name() const {
    return bits < kBitsOfNameForEachByte * static_cast<double>(size);
  }

  size_t size;
  double bits;
  bool has_both_cases, has_digits, has_all_classes, has_varied_symbols, is_mixed, is_hexadecimal;
  bool has_words;    // as AES/CBC/PKCS5Padding, Ctrl+F12 and amount=100&to=Bob
  bool has_symbols;  // other than the separators of names and paths
};

// A literal after a name such as `password` is a secret, unless it reads as a name.
bool IsSecretLiteral(std::string_view value, const ValueTraits& traits) {
  if (traits.is_hexadecimal) return true;
  const bool is_long_name = traits.size > kMinRandomBytes && !traits.has_symbols &&
                            traits.has_words && !traits.is_far_from_name();
  if (traits.has_all_classes) return !is_long_name;
  if (traits.has_digits && traits.has_symbols) return true;
  if (traits.has_digits && traits.has_both_cases)
    return traits.is_mixed || traits.bits < kBitsOfName;
  static const RE2 jumbled(
      R"([a-z][A-Z]+([a-z]?[^a-z]|$)|[A-Z]{2}[a-z]|^[^-_.]*\d[A-Za-z][^-_.]*$)");
  if (traits.size >= kMinBytesOfLetters && (traits.has_varied_symbols || Matches(value, jumbled)))
    return traits.is_far_from_name();
  if (traits.has_symbols) return traits.bits < kBitsOfPronounceable;
  return !CouldBeName(value) && traits.bits < 0;
}

// The same place without quotation marks, in a text that can be source code.
bool IsSecretWord(std::string_view value, const ValueTraits& traits) {
  const bool has_three_classes = traits.has_digits && traits.has_both_cases;
  if (!ReadsAsExpression(value)) {
    return IsSecretLiteral(value, traits) &&
           (has_three_classes || traits.is_hexadecimal || traits.bits < 0);
  }
  if (has_three_classes)
    return traits.bits < (traits.is_mixed ? kBitsOfName / 2 : kBitsOfPronounceable);
  return traits.size >= kMinRandomBytes && traits.bits < kBitsOfRandom;
}

struct ValuePlace {
  std::string_view name{};
  bool is_certain = false;  // only a secret can stand here
  bool is_literal = true;   // the value cannot be an expression
};

// After a name such as `key`, or elsewhere in a secret's line, the value must prove itself.
bool IsEvidentSecret(std::string_view value, const ValueTraits& traits, const ValuePlace& place) {
  static const RE2 symbols(R"([^\w./:+=&,-].*[^\w./:-]|[^\w./:-].*[^\w./:+=&,-])");
  static const RE2 token(R"(^[\w+/-]+=*$)"), scattered_digits(R"((\d[A-Za-z].*){2})");
  static const RE2 of_password("(?i)pass(wor[dt]|wd|phrase)|secret");
  static const RE2 escape(R"(\\(x[[:xdigit:]]{2}|[uU][[:xdigit:]]{4}))");
  const bool is_random = traits.bits < kBitsOfRandom;
  const bool has_many_symbols = traits.size >= kMinBytesWithSymbols && Matches(value, symbols);
  if (!place.is_literal) return has_many_symbols && is_random && !ReadsAsExpression(value);
  if (Matches(value, escape)) return false;
  if (traits.is_hexadecimal) return traits.size >= kMinHexDigits && !ContainsAny(value, {"-"});
  const bool names_password = Matches(place.name, of_password);
  // Constants such as OPpASSIGN_RC1 have fewer small letters than a generator writes.
  const bool has_small_letters =
      names_password || 8 * std::ranges::count_if(value, absl::ascii_islower) >= std::ssize(value);
  // Short passwords have too few letters for the bits, so two of three signs decide.
  const size_t max_short_bytes = traits.has_symbols ? kMinBytesOfLetters : kMinSecretBytes;
  const std::array signs = {!traits.has_words, traits.size <= max_short_bytes, names_password};
  if (traits.has_all_classes && has_small_letters && std::ranges::count(signs, true) >= 2)
    return true;
  if (traits.size >= kMinBytesOfLetters && Matches(value, token)) {
    // A name can have one odd part among its words.
    const bool is_mostly_odd = 5 * Join(PartsBetweenWords(value), "").size() >= 3 * traits.size;
    return has_small_letters && is_mostly_odd && !traits.has_words && traits.is_far_from_name() &&
           !CouldBeName(value);
  }
  const bool is_long =
      traits.size >= kMinRandomBytes &&
      (names_password || traits.has_varied_symbols || Matches(value, scattered_digits));
  return has_many_symbols && (is_random || (is_long && traits.is_far_from_name()));
}

bool LooksGenerated(std::string_view value, const ValuePlace& place) {
  if (value.size() < kMinSecretBytes || value.size() > kMaxGeneratedBytes) return false;
  if (!std::ranges::all_of(value, absl::ascii_isgraph)) return false;
  static const RE2 escaped(R"(\\([\\"'$]))");
  std::string plain(value);
  RE2::GlobalReplace(&plain, escaped, R"(\1)");
  const ValueTraits traits(plain);
  if (place.is_literal && traits.has_all_classes && ConsistsOfSyllables(plain)) return true;
  if (HasSyntax(value) || IsFormat(value) || IsPathOfWords(value)) return false;
  // A long key of Django has one case, and can lack digits.
  const bool is_long_mixture =
      traits.has_varied_symbols && traits.size >= kMinHexDigits &&
      2 * std::ranges::count_if(value, absl::ascii_isalpha) >= std::ssize(value);
  if (!traits.has_both_cases && !traits.has_digits && !is_long_mixture) return false;
  if (place.is_certain)
    return place.is_literal ? IsSecretLiteral(value, traits) : IsSecretWord(value, traits);
  return IsEvidentSecret(value, traits, place);
}

// The value up to its end in a command, a setting, or a string such as "Pwd=x;Server=y".
// A password of the minimum length keeps a final semicolon.
std::string_view FirstWordOf(std::string_view value, std::string_view line_before) {
  static const RE2 word(R"(^(\S{7};|\S*?)(?:;[A-Za-z][a-z]{2}[\w ]*=|;?(?:\s|$)))", RE2::Latin1);
  static const RE2 in_string(R"(^(\S{7};|\S*?);?\\?["'](?:[\s,;)\]}]|$))", RE2::Latin1);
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

// With their quotation marks, which JSON can have escaped.
std::vector<std::string_view> LiteralsIn(std::string_view line) {
  static const RE2 literal(
      R"re(&'[a-z]+ |)re"  // a lifetime of Rust
      R"re((\\"(?:[^"\\]|\\\\(?:\\.|[^"\\])|\\[^"\\])*\\"|"(?:[^"\\]|\\.|"")*"|"[^"]*"|`[^`]*`)re"
      R"re(|'(?:'\\+''|'\\?"'\\?"'|\\\\'\w|\\['\\]|[^'\s]|'')*'|'[^']*'))re",
      RE2::Latin1);
  std::vector<std::string_view> literals = GroupsOf(line, literal);
  std::erase(literals, "");
  return literals;
}

std::string_view ContentOfLiteral(std::string_view literal) {
  const size_t mark = literal.starts_with('\\') ? 2 : 1;
  return literal.substr(mark, literal.size() - 2 * mark);
}

// SecretPlaces end at an escape such as \n, which can also be a part of a password.
std::string_view ToEndOfLine(std::string_view text, std::string_view part) {
  return {part.data(), part.size() + LineAfter(text, part).size()};
}

// The contents of the strings in the value's expression, as in getenv("KEY", "x").
std::vector<std::string_view> StringsFrom(std::string_view text, std::string_view value) {
  value = value.substr(0, kMaxGeneratedBytes);
  const std::string_view line = ToEndOfLine(text, value);
  std::vector<std::string_view> contents;
  const char* code = line.data();
  int depth = 0;
  for (const std::string_view found : LiteralsIn(line)) {
    if (found.data() >= value.data() + value.size()) break;
    if (!ContinuesExpression({code, found.data()}, depth)) break;
    code = found.data() + found.size();
    contents.push_back(ContentOfLiteral(found));
  }
  return contents;
}

// No list has the syntax of all languages. So each string in the name's line counts, if it is an
// operand or an argument without a name of its own: "x".equals(password), or fetch("KEY") { "x" }.
std::vector<std::string_view> StringsBeside(std::string_view text, std::string_view line) {
  static const RE2 operand(R"((?:[(\[{,|?]|[=!]=|(?i:default)\w* ?[=:]|\bif|\breturn) *[@b]?$)",
                           RE2::Latin1);
  std::vector<std::string_view> contents;
  for (const std::string_view found : LiteralsIn(ToEndOfLine(text, line))) {
    if (found.data() >= line.data() + line.size()) break;
    if (found.starts_with('`') || !Matches({line.data(), found.data()}, operand)) continue;
    contents.push_back(ContentOfLiteral(found));
  }
  return contents;
}

// Whether an unquoted word is the name's value, and no later word of a sentence or a command.
bool IsDirectlyAfter(std::string_view name, std::string_view line_before) {
  static const RE2 sign(
      R"((?:^|\\n|[=:>|-])\s*$|[,;\t]$|(?:^|\\n|":"|ENV | --)\s*[\w-]+ +$|assword (is )?$)",
      RE2::Latin1);
  const bool is_option = ContainsAny(name, {"-", "_"}) && Trim(line_before).ends_with(name) &&
                         line_before.ends_with(' ');
  return is_option || Matches(line_before, sign);
}

bool IsSettingsFile(std::string_view path) {
  static const RE2 name(R"((?i)\.(ya?ml|ini|properties|cfg|co?nf|env)(\.\w{4,})?$)");
  return Matches(path, name);
}

// Reviewers should see a scheme, and the prefixes of Laravel, Sanctum, Azure and Django.
std::string_view WithoutLabel(std::string_view value) {
  static const RE2 label(R"((?i:bearer|basic|token) |base64:|\d+\||\w{3}\dQ~|(?:[a-z]{4,}-){2})",
                         RE2::Latin1);
  re2::StringPiece rest(value.data(), value.size());
  RE2::Consume(&rest, label);
  // A short password can begin like a label.
  const bool is_label = rest.size() >= kMinRandomBytes || ContainsAny(value, {" "});
  return is_label ? std::string_view(rest.data(), rest.size()) : value;
}

std::vector<std::string_view> ValuesInPlaces(std::string_view text, std::string_view path) {
  static const RE2 opens_literal(R"((?:["']|<\w[^<>]*>|(?:-[uU]|--user)[ =]*["'][\w.@-]*:)$)",
                                 RE2::Latin1);
  static const RE2 of_setting(
      R"((?:^|[\s"']|\\n)(?:[A-Z\d_]+|--[\w=-]+|(?:[a-z-]+\.){2,}[a-z-]+)=$| --[\w-]+ $)"
      R"(|"\w[\w ]*=[^"]*;\w+=$)",  // a connection string
      RE2::Latin1);
  static const RE2 only_name(R"(^[\w\s.-]+(?:=|: )\s*$)", RE2::Latin1);
  static const RE2 unclosed(R"(^\w+[(\[{<][^\s)\]}>]*[^\s()\[\]{}>,]$)", RE2::Latin1);
  static const RE2 opens_record(R"(^[({][\w."' ]+[,:=]\s|^\\?["'][\w.-]+\\?["']:\s)", RE2::Latin1);
  // The secret is a variable or a result here: sign(secret, "HmacSHA256"), getToken("OAuth2-Id").
  static const RE2 other_argument(R"((?:\([\w$., ]*\w, *|\b[Gg]et\w+\()\\?["']$)", RE2::Latin1);
  static const RE2 has_string(
      R"(^(?:[A-Za-z@]{0,2}#*|[(\[{]|[\w:.$>-]+!?[(\[{<]+)\\?(?:".*"|'.*'|`.*`))"
      R"((?:[\s,:;.#)\]}>"]|\\|$))",
      RE2::Latin1);
  std::vector<std::string_view> values;
  const bool in_settings = IsSettingsFile(path);
  const SecretPlaces places = FindSecretPlaces(text);
  for (const NamedValue& line : places.lines) {
    for (const std::string_view content : StringsBeside(text, line.value)) {
      const std::string_view value = WithoutLabel(content);
      if (LooksGenerated(value, {line.name})) values.push_back(value);
    }
  }
  for (const NamedValue& named : places.values) {
    const std::string_view name = named.name, whole = named.value;
    const std::string_view before = LineBefore(text, whole);
    if (before.ends_with("[secret:")) continue;  // a mark
    // The items of a table such as `tokens` can be anything.
    const bool is_certain_place = NamesOnlySecrets(name) && !Matches(whole, opens_record) &&
                                  (name.empty() || !Matches(before, other_argument));
    const auto add = [&](std::string_view value, bool is_literal) {
      if (LooksGenerated(value, {name, is_certain_place, is_literal})) values.push_back(value);
    };
    // One line can have many names, and each one's value extends to its end.
    const std::string_view value = WithoutLabel(whole).substr(0, 2 * kMaxGeneratedBytes);
    const std::string_view line = ToEndOfLine(text, value);
    if (Matches(before, opens_literal) || LineAfter(text, whole).starts_with('@')) {
      const bool in_element = before.ends_with('>') && ContainsAny(line, {"</"});
      add(value, /*is_literal=*/true);
      if (in_element) add(line.substr(0, line.find("</")), /*is_literal=*/true);
      continue;
    }
    for (const std::string_view content : StringsFrom(text, value)) {
      add(WithoutLabel(content), /*is_literal=*/true);
    }
    const bool follows_name = name.empty() || IsDirectlyAfter(name, before);
    if (!follows_name || Matches(line, has_string)) continue;
    // In the syntax of a login or of settings, a value cannot be code.
    const bool is_literal =
        in_settings || name.empty() || Matches(before, of_setting) || Matches(value, unclosed);
    const bool is_whole_setting = is_literal && Matches(before, only_name);
    add(FirstWordOf(is_whole_setting ? line : value, before), is_literal);
  }
  return values;
}

// Searches a string of JSON without its escapes, and returns the values with their escapes.
std::vector<std::string_view> ValuesInJsonString(std::string_view content, std::string_view path) {
  constexpr std::string_view kEscaped = "\"\\nrt", kPlain = "\"\\\n\r\t";
  std::string plain;
  std::vector<const char*> sources;  // of each byte, and of the end
  for (std::string_view rest = content; !rest.empty();) {
    const size_t escape = rest.size() > 1 && rest[0] == '\\' ? kEscaped.find(rest[1]) : rest.npos;
    sources.push_back(rest.data());
    plain += escape == rest.npos ? rest[0] : kPlain[escape];
    rest.remove_prefix(escape == rest.npos ? 1 : 2);
  }
  sources.push_back(content.data() + content.size());
  std::vector<std::string_view> values;
  for (const std::string_view value : ValuesInPlaces(plain, path)) {
    const auto start = static_cast<size_t>(value.data() - plain.data());
    values.emplace_back(sources[start], sources[start + value.size()]);
  }
  return values;
}

// The short strings with which the text selects or defines a member, as in claims['x5t#S256'].
// Longer ones can be the tokens in a table of users.
std::set<std::string_view> NamesOfMembers(std::string_view text) {
  static const RE2 subscript(R"([\w)\]]\[["']([^\s"']{8,15})["']\])", RE2::Latin1);
  static const RE2 definition(R"((?m)(?:^|[{,])[ \t]*["']([^\s"']{8,15})["']: )", RE2::Latin1);
  std::set<std::string_view> names;
  for (const RE2* form : {&subscript, &definition}) {
    for (const std::string_view name : GroupsOf(text, *form)) names.insert(name);
  }
  return names;
}

}  // namespace

bool IsPathOfWords(std::string_view value) {
  static const RE2 path(R"(^[\w.-]*(/[\w.-]+){2,}/?$)");
  if (!Matches(value, path)) return false;
  const ValueTraits traits(value);
  return traits.has_words && !traits.is_far_from_name();
}

std::vector<std::string_view> GeneratedValues(std::string_view text, std::string_view path) {
  // An agent's call has its command or its file in such a string.
  static const RE2 member(R"re(":"((?:[^"\\\n]|\\.)*))re", RE2::Latin1);
  std::vector<std::string_view> values;
  std::map<const char*, const char*> decoded;  // the starts of strings, by their ends
  for (const std::string_view content : GroupsOf(text, member)) {
    const std::vector<std::string_view> found = ValuesInJsonString(content, path);
    if (!found.empty()) decoded[content.data() + content.size()] = content.data();
    values.insert(values.end(), found.begin(), found.end());
  }
  for (const std::string_view value : ValuesInPlaces(text, path)) {
    const auto next = decoded.upper_bound(value.data());
    if (next == decoded.end() || value.data() <= next->second) values.push_back(value);
  }
  const std::set<std::string_view> names = NamesOfMembers(text);
  std::erase_if(values, [&](std::string_view value) { return names.contains(value); });
  return values;
}

std::vector<std::string_view> LoneValues(std::string_view text, std::string_view path) {
  // A setting and the item of a list have a name of their own.
  static const RE2 named(R"(^[A-Z][A-Z\d_]+=[^=]|^[A-Z_]+=$|^[\s"'])", RE2::Latin1);
  std::vector<std::string_view> values;
  if (ContainsAny(text, {"CERTIFICATE-", "PUBLIC KEY-"})) return values;
  for (const std::string_view line : Split(text, '\n')) {
    std::string_view rest = Trim(line);
    if (rest.size() > kMaxGeneratedBytes || ContainsAny(rest, {" "}) || Matches(line, named))
      continue;
    // The last field of "host:port:user:password" can have a colon too.
    for (size_t colon = 0; colon != rest.npos; rest.remove_prefix(colon + 1)) {
      if (LooksGenerated(rest, {path})) values.push_back(rest);
      colon = rest.find(':');
    }
  }
  return values;
}

}  // namespace decentd::key_forms
