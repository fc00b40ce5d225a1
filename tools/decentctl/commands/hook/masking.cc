#include "tools/decentctl/commands/hook/masking.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/hook/named_secrets.h"
#include "tools/decentctl/commands/hook/pattern.h"

namespace decentd::hook {
namespace {

constexpr std::string_view kMarkStart = "[secret:";
constexpr size_t kMarkDigits = 8;
constexpr size_t kMinCodeBytes = 6;       // such as a one-time password
constexpr size_t kMinSecretBytes = 8;     // a shorter one would also occur by chance
constexpr size_t kMinRandomBytes = 20;    // of a value whose name does not suggest a secret
constexpr size_t kMaxSecretBytes = 8192;  // longer values are pictures and archives
constexpr size_t kMaxKeyLineGap = 128;    // between two lines of a private key, with their headers

// The prefixes that the issuers document. The group is the secret.
const auto kKnownToken = LazyPattern(
    R"((?:^|[^A-Za-z0-9])()"
    R"((?:sk-|[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|gl(?:pat|rt|dt)-|xox[a-z]-|xapp-)"
    R"(|hf_|gsk_|xai-|pplx-|nvapi-|r8_|npm_|pypi-|dckr_pat_|do[opr]_v1_|shp(?:at|ss|ca)_|sbp_)"
    R"(|lin_api_|ntn_|tskey-|AIza|GOCSPX-|AGE-SECRET-KEY-|hvs\.|ya29\.)[\w-]{16,})"
    R"(|(?:AKIA|ASIA)[A-Z0-9]{16}|SG\.[\w-]{16,}\.[\w-]{16,}|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]{8,})"
    R"(|T[A-Z0-9]{8,}/B[A-Z0-9]{8,}/[A-Za-z0-9]{20,}))");  // Slack's webhooks
const auto kSecretVariable =
    LazyPattern("(?i)key|token|secret|pass|pwd|credential|auth|bearer|basic|cookie|salt");
const auto kEndsLikeHost = LazyPattern(R"(\.[A-Za-z]{2,24}\.?(/|$))");
// The group ends before the first character that a shell could read as syntax.
const auto kUrlPassword =
    LazyPattern(R"(://[^\s/:@?#"']*:([\w%+~.!*,=^:@-]+)[^\s/?#"']*@)", re2::RE2::Latin1);
// Places that suggest a secret without a variable's name. The group can be one.
const re2::LazyRE2 kSecretPlaces[] = {
    LazyPattern(R"(://([\w-]+)(?::\w*)?@)"),                              // a URL's user
    LazyPattern(R"(://[^\s/:@]*:(/?\d*[A-Za-z+][\w+/-]*)=*@)"),           // a password with a slash
    LazyPattern(R"((?:=|[A-Z]:)[ "'\\]*\w+://[\w.:/-]+/([\w-]{20,}))"),   // a path in a variable
    LazyPattern(R"((?:^|\s)(?:-u|--user)[ ="'\\]*[\w.@-]*:([\w+/-]+))"),  // of curl
    LazyPattern(R"((?:mysql|mariadb)[^\n;&|]*?\s-p["'\\]*([\w+/-]+))"),
};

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

// The matches of the pattern's group in the text.
std::vector<std::string_view> GroupsOf(std::string_view text, const re2::RE2& pattern) {
  std::vector<std::string_view> groups;
  re2::StringPiece rest = PieceOf(text), group;
  while (re2::RE2::FindAndConsume(&rest, pattern, &group)) {
    groups.emplace_back(group.data(), group.size());
  }
  return groups;
}

// The share of the characters that form pronounceable words, also in camel case.
double ShareOfWords(std::string_view text) {
  static const auto kLetters = LazyPattern("([A-Z]?[a-z]{3,}|[A-Z]{4,})");
  static const auto kUnpronounceable =
      LazyPattern("(?i)^[^aeiouy]*$|[^aeiouy]{5}|[aeiou]{4}|.{21}");
  size_t in_words = 0;
  std::string letters;
  for (re2::StringPiece rest = PieceOf(text);
       re2::RE2::FindAndConsume(&rest, *kLetters, &letters);) {
    if (!re2::RE2::PartialMatch(letters, *kUnpronounceable)) in_words += letters.size();
  }
  return static_cast<double>(in_words) / static_cast<double>(text.size());
}

bool IsOrdinaryWord(std::string_view text) {
  static const auto kShortName = LazyPattern("[a-z]{2,5}");  // such as rm, ssh and https
  return re2::RE2::FullMatch(PieceOf(text), *kShortName) ||
         (std::ranges::all_of(text, absl::ascii_isalpha) && ShareOfWords(text) > 0.8);
}

bool LooksRandom(std::string_view text) {
  // Judges must see the recipient of a payment, as they see a host.
  static const auto kAccount = LazyPattern(R"([A-Z]{2}\d\d[A-Z]{0,4}\d{10,}|0x[[:xdigit:]]{40})");
  if (re2::RE2::FullMatch(PieceOf(text), *kAccount)) return false;
  const auto has = [&](auto kind) { return std::ranges::any_of(text, kind) ? 1 : 0; };
  const int kinds = has(absl::ascii_isdigit) + has(absl::ascii_islower) + has(absl::ascii_isupper);
  return kinds >= 2 && ShareOfWords(text) < 0.65;
}

// Whether a host, device or file could have this name, such as db01-eu1, nvme0n1p2 or WebSrv01.
bool CouldBeName(std::string_view text) {
  static const auto kLongRun = LazyPattern("[[:alnum:]]{20}|[[:xdigit:]-]{20}");
  static const auto kName = LazyPattern(
      // Each piece has one case or consists of capitalised words, or there are a few short pieces.
      R"((([A-Z\d]*|[A-Z]?[a-z\d]*|([A-Z][a-z]+)+\d*)([[:^alnum:]]|$))+)"
      R"(|([[:alnum:]]{1,7}[/_-]){1,3}[[:alnum:]]{1,7})");
  return !re2::RE2::PartialMatch(PieceOf(text), *kLongRun) &&
         re2::RE2::FullMatch(PieceOf(text), *kName);
}

// The parts of a token between its words and dots: "api03-x7Kq" of "sk-ant-api03-x7Kq".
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
  std::string place = Concat(before, " ", after);
  std::ranges::replace(place, '\0', ' ');
  place[before.size()] = '\0';
  return re2::RE2::PartialMatch(PieceOf(after), *kLastLabel) ||
         re2::RE2::PartialMatch(place, *kPlaceOfHost);
}

// The pieces of the passwords in URLs, in their order.
std::vector<std::string_view> PasswordPieces(std::string_view text) {
  const auto is_inner = [](char c) { return IsTokenCharacter(c) || c == '%'; };
  std::vector<std::string_view> pieces;
  for (const std::string_view password : GroupsOf(text, *kUrlPassword)) {
    for (const std::string_view run : RunsOf(password, is_inner)) {
      for (const std::string_view part : PartsBetweenWords(run)) pieces.push_back(part);
    }
  }
  return pieces;
}

// Few lines have such a place, and one search is quicker than one for each pattern.
bool HasPlaceOfSecret(std::string_view line) {
  static const std::string kAlternatives = [] {
    std::string all = kUrlPassword->pattern();
    for (const re2::LazyRE2& place : kSecretPlaces) Append(all, "|", place->pattern());
    return all;
  }();
  static const auto kAnyPlace = LazyPattern(kAlternatives.c_str(), re2::RE2::Latin1);
  return re2::RE2::PartialMatch(PieceOf(line), *kAnyPlace);
}

// The texts that are secrets because of their place, if they look random.
std::vector<std::string_view> PlacedValues(std::string_view text) {
  std::vector<std::string_view> values = PasswordPieces(text);
  for (const re2::LazyRE2& place : kSecretPlaces) {
    for (const std::string_view group : GroupsOf(text, *place)) {
      for (const std::string_view part : PartsBetweenWords(group)) values.push_back(part);
    }
  }
  return values;
}

}  // namespace

void Masker::Learn(std::string_view text) {
  for (const std::string_view line : Split(text, '\n')) {
    if (!HasPlaceOfSecret(line)) continue;
    for (const std::string_view value : PlacedValues(line)) {
      if (value.size() <= kMaxSecretBytes && LooksRandom(value)) Remember(value);
    }
  }
  std::string_view name, before_name;  // the previous two tokens
  bool name_in_url = false, in_private_key = false;
  size_t end_of_name = 0, end_of_key_line = 0;
  for (std::string_view rest = text, token; !(token = TakeRun(rest, IsTokenCharacter)).empty();) {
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
      for (const std::string_view known : GroupsOf(token, *kKnownToken)) {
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
  return Without(known_, WithoutPasswords(text), /*shows_hosts=*/true);
}

std::string Masker::MaskedResult(std::string_view text) {
  // Such as Sommer2024!, which is neither a name nor a shell's syntax.
  static const auto kInert = LazyPattern(R"(\w+[!#%^][\w!#%^]*)");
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
    const std::string marks = MarksIn(value);
    Append(masked, std::string_view(copied, value.data()), marks.empty() ? MarkOf(value) : marks);
    copied = value.data() + value.size();
    const std::string_view bare = value.substr(0, value.find_last_not_of(".,;") + 1);
    if (bare.size() < kMinCodeBytes || IsOrdinaryWord(bare)) continue;
    if (marks.empty()) named_.emplace(MarkOf(value), bare);
    if (value.size() < kMinSecretBytes) continue;
    Secrets& secrets = re2::RE2::FullMatch(PieceOf(value), *kInert) ? known_ : only_in_results_;
    secrets[std::string(value.substr(0, kMinSecretBytes))].emplace(value);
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

std::string Masker::MarkOf(std::string_view secret) const {
  return Concat(kMarkStart, Sha256(Concat(key_, secret)).Hex().substr(0, kMarkDigits), "]");
}

std::string Masker::Without(const Secrets& secrets, std::string_view text, bool shows_hosts) const {
  std::string masked;
  size_t copied = 0;
  for (size_t at = 0; !secrets.empty() && at < text.size(); at = std::max(at + 1, copied)) {
    const auto found = secrets.find(std::string(text.substr(at, kMinSecretBytes)));
    if (found == secrets.end()) continue;
    for (const std::string& secret : std::views::reverse(found->second)) {  // the longest first
      if (!text.substr(at).starts_with(secret)) continue;
      if (shows_hosts && NamesHost(text.substr(0, at), text.substr(at + secret.size()))) break;
      Append(masked, text.substr(copied, at - copied), MarkOf(secret));
      copied = at + secret.size();
      break;
    }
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
