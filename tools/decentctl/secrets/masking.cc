#include "tools/decentctl/secrets/masking.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "tools/decentctl/secrets/generated_values.h"
#include "tools/decentctl/secrets/key_forms.h"
#include "tools/decentctl/secrets/literal_keys.h"
#include "tools/decentctl/secrets/named_secrets.h"
#include "tools/decentctl/secrets/shell_syntax.h"

namespace decentd::hook {
namespace {

using namespace key_forms;

constexpr std::string_view kMarkStart = "[secret:";
constexpr size_t kMarkDigits = 8;
constexpr size_t kMinCodeBytes = 6;     // such as a one-time password
constexpr size_t kMaxKeyLineGap = 128;  // between two lines of a private key, with their headers

const auto kSecretVariable = LazyPattern(kSecretWords);
// Such as Sommer2024!, which is neither a name nor a shell's syntax.
const auto kInert = LazyPattern(R"(\w+[!#%^][\w!#%^]*)");
const auto kEndsLikeHost = LazyPattern(R"(\.[A-Za-z]{2,24}\.?(/|$))");

re2::StringPiece PieceOf(std::string_view text) { return {text.data(), text.size()}; }

// The minimum length of a secret in this place, or npos. `gap`: between the name and the value.
size_t MinBytesOfValue(std::string_view name, std::string_view gap, bool in_url) {
  std::string sign(gap);
  std::erase_if(sign,
                [](char c) { return std::string_view(" \t\"'`\\]").find(c) != std::string::npos; });
  const bool assigns = sign == "=" || sign == ":=" || sign == "=>";
  if (!assigns && sign != ":" && !sign.empty()) return sign.npos;
  if (re2::RE2::PartialMatch(PieceOf(name), *kSecretVariable)) {
    return sign.empty() ? kMinRandomBytes : kMinSecretBytes;
  }
  // Options, parameters of URLs and members of JSON have many harmless ids.
  // But -Dname and -Pname define variables of Java, CMake and Gradle.
  const bool is_option =
      name.starts_with('-') && !name.starts_with("-D") && !name.starts_with("-P");
  const bool is_variable = assigns ? !in_url && !is_option
                                   : sign == ":" && std::ranges::none_of(name, absl::ascii_islower);
  return is_variable ? kMinRandomBytes : sign.npos;
}

// Whether the token after `gap` is a secret's second part, as in Laravel's APP_KEY=base64:x7Kq.
bool ContinuesSecret(std::string_view variable, std::string_view gap) {
  return (gap == ":" || gap == "|" || gap == "~") &&
         re2::RE2::PartialMatch(PieceOf(variable), *kSecretVariable);
}

// Whether a secret between these texts is a registered domain, or stands in the place of a host.
bool NamesHost(std::string_view before, std::string_view after) {
  static const auto kLastLabel =
      LazyPattern(R"(^[\w-]*\.((com?|org|net)\.)?[A-Za-z]{2,24}\.?([^\w.-]|$))", re2::RE2::Latin1);
  // The zero byte stands for the secret.
  static const auto kPlaceOfHost = LazyPattern(
      R"((://|\w@|(\s-h|(?i:host(name)?)["'\\]*[ =:])[ "'\\]*)"
      R"(|\b((ssh|sftp|mosh|telnet|nc|ncat|ping)( +-\w+( +[^\s\\-]\S*)?)*|(curl|wget)( +-[fkLOqsSv]+)*))"
      R"( +["'\\]*)\x00(:\d+)?([/\s"'\\;&|)]|$))"
      R"(|\b(scp|rsync) [^;&|\n]*[ @"']\x00:)",
      re2::RE2::Latin1);
  constexpr size_t kMargin = 128;
  after = after.substr(0, kMargin);
  before.remove_prefix(before.size() - std::min(before.size(), kMargin));
  // In a URL's path, ".json" is no domain.
  static const auto kInPath = LazyPattern(R"(://[\w.:\[\]-]+/([\w.-]+/)*$)", re2::RE2::Latin1);
  if (re2::RE2::PartialMatch(PieceOf(before), *kInPath)) return false;
  std::string place = Concat(before, " ", after);
  std::ranges::replace(place, '\0', ' ');
  place[before.size()] = '\0';
  return re2::RE2::PartialMatch(PieceOf(after), *kLastLabel) ||
         re2::RE2::PartialMatch(place, *kPlaceOfHost);
}

// A password such as Ohng-ie4 could also name a host or a file. It stays visible where the text
// can use it so: as a host, as a plain argument, or through one of the `expanded` variables.
bool CanServeAsName(std::string_view text, std::string_view value,
                    const std::set<std::string_view>& expanded) {
  static const auto kAssigned = LazyPattern(R"((?:\\[nt])?(\w+)=["'\\]*$)", re2::RE2::Latin1);
  static const auto kArgument =
      LazyPattern(R"(\w (-\S+ )*[a-z./~][\w./-]* +["'\\]*$)", re2::RE2::Latin1);
  const std::string_view before = LineBefore(text, value);
  const auto is_expanded = [&](std::string_view name) { return expanded.contains(name); };
  return NamesHost(before, LineAfter(text, value)) ||
         re2::RE2::PartialMatch(PieceOf(before), *kArgument) ||
         std::ranges::any_of(GroupsOf(before, *kAssigned), is_expanded);
}

// Whether a name or a path could consist of the key's characters.
bool HasAlphabetOfName(std::string_view key) {
  static const auto kName = LazyPattern(R"(([\w.-]+|[\w+.~-]*/[\w+/.~-]*)=*)");
  return re2::RE2::FullMatch(PieceOf(key), *kName);
}

}  // namespace

void Masker::Learn(std::string_view text) {
  for (const std::string_view line : Split(text, '\n')) {
    for (const auto& values : {LoginValues(line), PathValues(line)}) {
      for (const std::string_view value : values) {
        if (value.size() <= kMaxSecretBytes && LooksRandom(value)) Remember(value);
      }
    }
  }
  std::string_view name, before_name;  // the previous two tokens
  bool name_in_url = false, in_private_key = false;
  size_t end_of_name = 0, end_of_key_line = 0;
  for (std::string_view rest = text, token; !(token = TakeToken(rest)).empty();) {
    size_t start = static_cast<size_t>(token.data() - text.data());
    const char before = start == 0 ? ' ' : text[start - 1];
    if (before == '\\' && (token[0] == 'n' || token[0] == 'r' || token[0] == 't')) {
      token.remove_prefix(1);
      ++start;
    }
    if (name == "PRIVATE" && token.starts_with("KEY")) {
      in_private_key = true;
      end_of_key_line = start;
    }
    in_private_key &= start - end_of_key_line < kMaxKeyLineGap && token != "-----END";

    const bool is_mark = token.size() == kMarkDigits && text.substr(0, start).ends_with(kMarkStart);
    if (!is_mark && token.size() >= kMinSecretBytes && token.size() <= kMaxSecretBytes) {
      for (const std::string_view known : IssuedTokens(token)) {
        for (const std::string_view part : PartsBetweenWords(known)) Remember(part);
      }
      const bool is_key_line = in_private_key && token.find_first_of("._-") == token.npos;
      if (is_key_line) end_of_key_line = start + token.size();
      const std::string_view gap = text.substr(end_of_name, start - end_of_name);
      const bool is_value = token.size() >= MinBytesOfValue(name, gap, name_in_url) ||
                            (token.size() >= kMinRandomBytes && ContinuesSecret(before_name, gap));
      if (is_key_line || (is_value && !re2::RE2::PartialMatch(PieceOf(token), *kEndsLikeHost))) {
        for (const std::string_view part : PartsBetweenWords(token)) {
          if (LooksRandom(part) || (is_key_line && part.size() > 40)) Remember(part);
        }
      }
    }
    before_name = name;
    name = token;
    name_in_url = before == '?' || before == '&';
    end_of_name = start + token.size();
  }
}

std::string Masker::Masked(std::string_view text) {
  Learn(text);
  const std::string masked = WithoutPasswords(WithoutLiteralKeys(text));
  return Without(known_, masked, /*shows_hosts=*/true);
}

// A key that could be a name is only remembered, unless its place shows that it is a password.
std::string Masker::WithoutLiteralKeys(std::string_view text) {
  static const auto kToken = LazyPattern(R"([\w+/.~-]+=*)");
  static const auto kEditedFile = LazyPattern(R"re("file_path":"([^"]+)")re");
  static const auto kExpansion = LazyPattern(R"(\$\{?(\w+))");
  const std::vector<std::string_view> variables = GroupsOf(text, *kExpansion);
  const std::set<std::string_view> expanded(variables.begin(), variables.end());
  std::string path;
  re2::RE2::PartialMatch(PieceOf(text), *kEditedFile, &path);
  Keys keys;
  const auto add = [&](std::string_view key, bool can_serve_as_name) {
    if (!can_serve_as_name || !HasAlphabetOfName(key)) keys.push_back(key);
    if (!re2::RE2::FullMatch(PieceOf(key), *kToken)) return;
    for (const std::string_view part : PartsBetweenWords(key)) Remember(part);
  };
  for (const std::string_view key : TokenKeys(text)) {
    if (!IsPathOfWords(key)) add(key, /*can_serve_as_name=*/true);
  }
  for (const std::string_view key : GeneratedValues(text, path))
    add(key, CanServeAsName(text, key, expanded));
  std::ranges::sort(keys, {}, [](std::string_view key) {
    return std::pair(key.data(), -std::ssize(key));  // the longest first
  });
  std::string masked;
  const char* copied = text.data();
  for (const std::string_view key : keys) {
    if (key.data() < copied) continue;
    for (const std::string_view part : InertParts(text, key)) {
      Append(masked, std::string_view(copied, part.data()), MarksFor(part));
      copied = part.data() + part.size();
      RememberValue(part);
    }
  }
  return masked.append(copied, text.data() + text.size());
}

std::string Masker::MaskedResult(std::string_view text) {
  // No list has all issuers, but their tokens share this form. An id of this form only gets a mark.
  static const auto kAfterPrefix = LazyPattern(R"([A-Za-z]\w_([[:alnum:]]{32}[\w-]*))");
  Learn(text);
  for (const std::string_view token : GroupsOf(text, *kAfterPrefix)) {
    for (const std::string_view part : PartsBetweenWords(token)) {
      if (part.size() <= kMaxSecretBytes && LooksRandom(part)) Remember(part);
    }
  }
  std::string masked;
  const char* copied = text.data();
  for (const std::string_view value : NamedSecrets(text)) {
    const std::string marks = MarksFor(value);
    Append(masked, std::string_view(copied, value.data()), marks);
    copied = value.data() + value.size();
    const std::string_view bare = value.substr(0, value.find_last_not_of(".,;") + 1);
    if (bare.size() < kMinCodeBytes || IsOrdinaryWord(bare)) continue;
    if (MarksIn(value).empty()) named_.emplace(marks, bare);
    RememberValue(value);
  }
  masked.append(copied, text.data() + text.size());
  return Without(only_in_results_, Without(known_, masked, /*shows_hosts=*/false), false);
}

std::string Masker::MarksShownBy(std::string_view call) const {
  std::string marks;
  for (const auto& [mark, value] : named_) marks += ContainsAny(call, {value}) ? mark : "";
  return marks;
}

std::string Masker::MarksIn(std::string_view text) const {
  static const auto kMark = LazyPattern(R"((\[secret:[[:xdigit:]]{8}\]))");
  return Join(GroupsOf(Without(known_, text, /*shows_hosts=*/false), *kMark), "");
}

// The agent can put any text after a secret's name or prefix, so the text's own form decides.
void Masker::Remember(std::string_view secret) {
  if (secret.size() < kMinSecretBytes || CouldBeName(secret)) return;
  known_[std::string(secret.substr(0, kMinSecretBytes))].emplace(secret);
}

void Masker::RememberValue(std::string_view value) {
  if (value.size() < kMinSecretBytes) return;
  Secrets& secrets = re2::RE2::FullMatch(PieceOf(value), *kInert) ? known_ : only_in_results_;
  secrets[std::string(value.substr(0, kMinSecretBytes))].emplace(value);
}

std::string Masker::MarksFor(std::string_view value) const {
  const std::string marks = MarksIn(value);
  return marks.empty() ? MarkOf(value) : marks;
}

std::string Masker::MarkOf(std::string_view secret) const {
  return Concat(kMarkStart, Sha256(Concat(key_, secret)).Hex().substr(0, kMarkDigits), "]");
}

std::string Masker::Without(const Secrets& secrets, std::string_view text, bool shows_hosts) const {
  std::string masked;
  size_t copied = 0;
  for (size_t at = 0; !secrets.empty() && at < text.size(); at = std::max(at + 1, copied)) {
    const auto found = secrets.find(std::string(text.substr(at, kMinSecretBytes)));
    if (found == secrets.end()) continue;
    const std::string_view secret = LongestKeyAt(text.substr(at), found->second);
    if (secret.empty()) continue;
    if (shows_hosts && NamesHost(text.substr(0, at), text.substr(at + secret.size()))) continue;
    Append(masked, text.substr(copied, at - copied), MarkOf(secret));
    copied = at + secret.size();
  }
  return masked.append(text.substr(copied));
}

// A password is masked in its URL even if it is too short or too regular to be masked elsewhere.
std::string Masker::WithoutPasswords(std::string_view text) const {
  std::string masked;
  const char* copied = text.data();
  for (const std::string_view piece : PasswordPieces(text)) {
    Append(masked, std::string_view(copied, piece.data()), MarkOf(piece));
    copied = piece.data() + piece.size();
  }
  return masked.append(copied, text.data() + text.size());
}

}  // namespace decentd::hook
