#include "tools/decentctl/secrets/literal_keys.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/secrets/generated_values.h"
#include "tools/decentctl/secrets/key_forms.h"
#include "tools/decentctl/secrets/name_model.h"

namespace decentd::key_forms {
namespace {

bool Occurs(const RE2& pattern, std::string_view text) {
  return RE2::PartialMatch({text.data(), text.size()}, pattern);
}

// Such as the digits of base64.
bool IsAlphabet(std::string_view text) {
  size_t steps = 0;
  for (size_t i = 1; i < text.size(); ++i) steps += text[i] == text[i - 1] + 1;
  return 4 * steps >= 3 * text.size();
}

// Such as an algorithm's name of words, acronyms and numbers: PBKDF2WithHmacSHA256.
bool ReadsAsConstant(std::string_view part) {
  constexpr double kBitsWithWords = 3, kBitsAlone = 9;
  static const RE2 hexadecimal("[[:xdigit:]]{10}|^[[:xdigit:]-]+$");
  static const RE2 words("[A-Za-z][a-z]{3}.*[A-Z][a-z]{2}"),
      lone_letter("(^|[^a-z])[a-z]([^a-z]|$)");
  if (IsAlphabet(part)) return true;
  if (Occurs(hexadecimal, part)) return false;
  const bool has_words = Occurs(words, part) && !Occurs(lone_letter, part);
  return BitsForName(part) > (has_words ? kBitsWithWords : kBitsAlone);
}

// Random letters of one case often look pronounceable, so LooksRandom misses them.
bool IsMostlyGibberish(std::string_view value) {
  constexpr double kMaxBits = -2;
  constexpr size_t kMinDistinct = 8;  // a placeholder repeats a few characters
  static const RE2 runs("([[:alnum:]]{16,})");
  return std::ranges::any_of(GroupsOf(value, runs), [&](std::string_view run) {
    return 5 * run.size() >= 3 * value.size() && !IsAlphabet(run) && !run.starts_with("0x") &&
           std::set<char>(run.begin(), run.end()).size() >= kMinDistinct &&
           BitsForName(run) < kMaxBits;
  });
}

Keys RandomParts(std::string_view value) {
  Keys parts = PartsBetweenWords(value);
  std::erase_if(parts, [](std::string_view part) {
    return part.size() < kMinSecretBytes || !LooksRandom(part) || CouldBeName(part);
  });
  return parts;
}

// `value` lies in `text`, after a name that mentions a secret.
bool IsRandomValue(std::string_view text, std::string_view value) {
  // A name can have one odd part among its words: box_curve25519xsalsa20poly1305_PUBLIC_KEY_BYTES.
  const size_t odd_bytes = Join(PartsBetweenWords(value), "").size();
  const Keys parts = RandomParts(value);
  if (parts.empty() || 5 * odd_bytes < 3 * value.size()) return false;
  // A person can have chosen the value of such a name, so words in it prove nothing.
  static const RE2 of_secret(
      R"((?i)(pass(word|wd|phrase)?|pwd|secret|token|bearer|basic|[a-z][_.-]?key))"
      R"((: *[&\w]+ *=)?[^\w(]*b?\W?$)");
  constexpr size_t kNameBytes = 80;
  const std::string_view before(text.data(), value.data());
  return Occurs(of_secret, before.substr(before.size() - std::min(before.size(), kNameBytes))) ||
         !std::ranges::all_of(parts, ReadsAsConstant);
}

// PEM (RFC 7468), OpenSSH, PGP and PuTTY, also within the strings and comments of any language.
void FindPrivateKeys(std::string_view text, bool is_excerpt, Keys& keys) {
  constexpr size_t kMaxGap = 256, kMinLineBytes = 40;  // the gap has headers, or quotation marks
  static const RE2 piece(
      R"(\\[nrt]|(BEGIN [\w ]+-|--- ?END |Private-Lines:|(?:[A-Za-z0-9+/]|\\/){8,}=*))");
  static const RE2 of_secret("(?i)private|secret|static key"), of_key_line("[A-Z].*[a-z].*[A-Z]");
  static const RE2 lone_line(
      R"((?m)^[\s"']*([A-Za-z0-9+/]{64}(?:[A-Za-z0-9+/]{6})?)(?:\\n)?[ "',+]*$)");
  if (is_excerpt && !ContainsAny(text, {"CERTIFICATE-", "PUBLIC KEY-"})) {
    for (const std::string_view line : GroupsOf(text, lone_line)) {
      if (Occurs(of_key_line, line) && LooksRandom(line)) keys.push_back(line);
    }
  }
  if (!ContainsAny(text, {"BEGIN ", "Private-Lines:"})) return;
  const char* latest = nullptr;  // the end of an open key's latest piece
  bool has_lines = false;
  for (const std::string_view found : GroupsOf(text, piece)) {
    if (found.empty()) continue;
    if (ContainsAny(found, {"-"})) {
      latest = Occurs(of_secret, found) ? found.data() : nullptr;
      has_lines = ContainsAny(found, {"Static"});  // OpenVPN's lines are short and hexadecimal
    } else if (latest != nullptr && static_cast<size_t>(found.data() - latest) <= kMaxGap) {
      const bool is_long = found.size() >= kMinLineBytes;
      const bool is_data = found.find_first_of("0123456789+/=") != found.npos || LooksRandom(found);
      const bool begins = is_long && is_data && Occurs(of_key_line, found);
      const bool continues = has_lines && (is_long || is_data);
      if (!begins && !continues) continue;
      keys.push_back(found);
      latest = found.data() + found.size();
      has_lines = true;
    }
  }
}

// A whole key in base64, as in Kubernetes, and the private members of a JSON Web Key (RFC 7518).
void FindWrappedKeys(std::string_view text, Keys& keys) {
  static const RE2 wrapped(R"(\b((?:LS0tLS1CRUdJTi|ewog|eyJ)[A-Za-z0-9+/]{60,}=*))");
  static const RE2 member(R"(\b(?:[dkpq]|d[pq]|qi)[\\"']*: *[\\"']+([\w-]{40,}))");
  for (const std::string_view found : GroupsOf(text, wrapped)) {
    std::string plain;
    absl::Base64Unescape({found.data(), found.size() / 4 * 4}, &plain);
    if (ContainsAny(plain, {"PRIVATE KEY"})) keys.push_back(found);
  }
  if (!ContainsAny(text, {"kty"})) return;
  for (const std::string_view found : GroupsOf(text, member)) keys.push_back(found);
}

void FindNamedKeys(std::string_view text, Keys& keys) {
  // "author" and "keyword" name no secret.
  static const std::string name =
      Concat(kSecretWords, R"((?i:s|word|wd|phrase|orization)?(?:[A-Z\d_.-][\w.-]*)?)");
  static const std::string sign = R"([\\"'\])]*(?:(?:(?:: *[&\w]+)? *:?=>?|:|\()\s*|[, \t]+))";
  static const RE2 quoted(Concat(name, sign, R"(b?\\?["'`](?:\w+[ :])?([\w+/.~-]{8,}=*)\\?["'`])"));
  // Without quotation marks, only the end of the value tells it from an expression.
  static const RE2 bare(Concat("(?m)", name, R"((?: *[=:>] *| +)([\w+/-]{12,}=*)(?:$|[ &"'<]))"));
  static const RE2 password(
      Concat("(?i:pass(?:word|wd|phrase)?|pwd|secret)", sign, R"(["']([\w!#@^*+?.-]{8,})["'])"));
  static const RE2 mixed(R"(\d[A-Za-z].*\d)"), chosen(R"([a-z][!#@]?\d|\d[!#@])");
  static const RE2 identifier(R"(^[a-z\d]+([_.-][a-z\d]+)+$)");
  for (const std::string_view value : GroupsOf(text, quoted)) {
    const bool is_long = value.size() >= kMinRandomBytes;
    const bool is_random = (is_long || Occurs(mixed, value)) && IsRandomValue(text, value);
    if (is_random || IsMostlyGibberish(value)) keys.push_back(value);
  }
  for (const std::string_view value : GroupsOf(text, bare)) {
    const bool is_random = Occurs(mixed, value) && IsRandomValue(text, value);
    if (is_random || IsMostlyGibberish(value)) keys.push_back(value);
  }
  for (const std::string_view value : GroupsOf(text, password)) {
    if (Occurs(chosen, value) && !Occurs(identifier, value)) keys.push_back(value);
  }
}

bool IsRandomToken(std::string_view value) {
  static const RE2 of_aws("^A[KS]IA[A-Z0-9]{16}$");  // too short for statistics
  return !RandomParts(value).empty() || IsMostlyGibberish(value) || Occurs(of_aws, value);
}

void FindTokensAndLogins(std::string_view text, Keys& keys) {
  // Other URLs in source code are links, with the ids of pages and downloads.
  static const RE2 of_service(R"((?i)/v\d+/|hook|rpc|/bot\d|token|secret|key\b)");
  Keys values = IssuedTokens(text);
  for (const std::string_view line : Split(text, '\n')) {
    for (const std::string_view value : LoginValues(line)) values.push_back(value);
    const Keys in_paths = PathValues(line);
    if (!in_paths.empty() && Occurs(of_service, line))
      values.insert(values.end(), in_paths.begin(), in_paths.end());
  }
  std::ranges::copy_if(values, std::back_inserter(keys), IsRandomToken);
}

// A hash or a picture in base64 can contain an issuer's prefix by chance. `token` lies in `text`.
bool IsWithinEncodedData(std::string_view text, std::string_view token) {
  constexpr size_t kMinBytesAround = 32;
  const auto is_encoded = [](char c) {
    return absl::ascii_isalnum(c) || c == '+' || c == '/' || c == '-' || c == '_';
  };
  size_t first = static_cast<size_t>(token.data() - text.data()), end = first + token.size();
  const size_t enough = token.size() + kMinBytesAround;
  while (end - first < enough && first > 0 && is_encoded(text[first - 1])) --first;
  while (end - first < enough && end < text.size() && is_encoded(text[end])) ++end;
  return end - first == enough;
}

}  // namespace

Keys CertainKeys(std::string_view text) {
  // Any test can issue a JSON Web Token. Manuals have examples, and "sk-" also begins other ids.
  static const RE2 doubtful("^eyJ|EXAMPLE|^sk-([[:xdigit:]]{8}-|ecdsa-|ssh-)");
  Keys keys;
  FindPrivateKeys(text, /*is_excerpt=*/false, keys);
  FindWrappedKeys(text, keys);
  std::ranges::copy_if(IssuedTokens(text), std::back_inserter(keys), [&](std::string_view token) {
    return IsRandomToken(token) && !Occurs(doubtful, token) && !IsWithinEncodedData(text, token);
  });
  return keys;
}

Keys TokenKeys(std::string_view text, bool is_excerpt) {
  Keys keys;
  FindPrivateKeys(text, is_excerpt, keys);
  FindWrappedKeys(text, keys);
  FindNamedKeys(text, keys);
  FindTokensAndLogins(text, keys);
  return keys;
}

Keys LiteralKeys(std::string_view text, const TextOrigin& origin) {
  Keys keys = TokenKeys(text, origin.is_excerpt || origin.is_secret_file);
  std::erase_if(keys, IsPathOfWords);
  for (const std::string_view value : GeneratedValues(text, origin.path)) keys.push_back(value);
  if (!origin.is_secret_file) return keys;
  for (const std::string_view value : LoneValues(text, origin.path)) keys.push_back(value);
  return keys;
}

}  // namespace decentd::key_forms
