#include "tools/decentctl/secrets/named_secrets.h"

#include <algorithm>
#include <span>
#include <string>

#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "tools/decentctl/secrets/secret_files.h"
#include "tools/decentctl/secrets/shell_syntax.h"

namespace decentd::key_forms {
namespace {

using View = std::string_view;

// These keep the time linear.
constexpr size_t kMaxValueBytes = 8192, kMaxValueLines = 128, kMaxLeadBytes = 64;
constexpr size_t kMaxStatementBytes = 400, kMaxBlocksOfLine = 16;
constexpr size_t kMaxLinesOfPair = 5;  // from "name: DB_PASSWORD" to "value: ..."

constexpr re2::LazyRE2 BytePattern(const char* pattern) {
  return LazyPattern(pattern, re2::RE2::Latin1);
}

// A name with a word for a secret, or one that can belong to such a name.
const auto kCandidateName = BytePattern(
    R"(([\w.-]*(?i:pass(?:wor[dt]|wd|phrase|code)?|pwd?|secret|token|key|cred(?:ential)?|psk|salt)"
    R"(|auth(?:orization|tok)?|bearer|cookie|pepper|mnemonic|community|identified|webhook)"
    R"(|(?:\b|_)(?:pin|pat|sig|seed)|value|default|string|data)s?(?:[A-Z\d_.-][\w.-]*)?)\b)");
const auto kValueName = BytePattern(R"((?i)^(?:parameter)?(?:value|default|string)$)");
const auto kPartnerWord = BytePattern("(?i)value|default|string|data");
// Such as TOKEN_URL and secretName.
const auto kAboutSecret =
    BytePattern(R"((?i)(?:file|path|dir|(?:token|auth).?ur[il]|name|ref|type|bypass)$)");
// A call that signs or encrypts has its key as an argument, often without a name.
const auto kKeyedCall = BytePattern(R"((?i)((?:jwt\.|hmac|\.sign|cipher|fernet)[\w.]{0,16})\()");
// Up to the quotation mark of the argument after the user's name.
const auto kLoginCall =
    BytePattern(R"((?i)(?:(?:connect(?:ion)?|pdo|mysqli)\((?:[^,\n]*,){2})"
                R"(|(?:auth|login|credentials?)[ =]*\([^,()\n]*,)[ \\]*?(\\?["']))");
// Syntax that introduces a password without a name.
const re2::LazyRE2 kPasswordPlaces[] = {
    BytePattern(R"(://[^\s/:@]*:([^\s"']+)@)"),
    BytePattern(R"(\w:(\S+)@(?:tcp|unix)\()"),          // Go's MySQL driver
    BytePattern(R"((?:thin:|sqlplus .*?)\w+/(\S+)@)"),  // Oracle
    BytePattern(R"(\s(?:-[uU]|--user)[ ="']*[\w.@-]*[:%,](?:\\?["'])?([^\s"']*[^\s"'\\]))"),
    BytePattern(R"(\s(?:-[uU]|--user)[ =]*'[\w.@-]*:((?:'"'"'|'\\''|[^\s'])+)')"),
    BytePattern(R"re(\s(?:-[uU]|--user)[ =]*"[\w.@-]*:((?:\\.|[^\s"\\])+)")re"),
    // In one pattern, a program without its option would be read to the line's end for each match.
    BytePattern(R"((?:mysql|maria|mongo|sshpass|login|sqlcmd)(?:[^;&\n]|[;&]\w)*? -(?:p|P ))"
                R"( ?('[^'\n]*'|"[^"\n]*"|\S+))"),
    BytePattern(R"(redis-cli.*? -a ?('[^'\n]*'|"[^"\n]*"|\S+))"),
    BytePattern(R"(ldap.*? -w ?('[^'\n]*'|"[^"\n]*"|\S+))"),
    BytePattern(R"((?:hooks?\w*/[\w/@-]*/|/bot\d+:)([\w-]{20,}))"),
    BytePattern(R"(user \S+ on .*?>(\S+))"),                           // Redis
    BytePattern(R"((?:ConvertTo-SecureString|createUser \S+) (.+))"),  // PowerShell, SNMP
    BytePattern(R"(\w:(\S+) *\| *(?:sudo )?chpasswd)"),
    BytePattern(
        R"((?i)\$\{[\w.-]*(?:password|secret|token|key):[-=]?([\w+/][\w+/=-]*)\})"),  // a default
    BytePattern(R"(echo (?:-n )?(\S+) *\|[^|;&\n]*(?:-stdin|sudo -S)\b)"),
    BytePattern(R"((?i)(?:passw|secret|token)[^()\n]*\)\s*VALUES\s*(.+))"),
    BytePattern(R"((\$\w{1,8}\$[\w$./+=,]{20,}))"),  // a hash of crypt(3)
};

bool HasMatch(View text, const re2::LazyRE2& pattern) {
  return re2::RE2::PartialMatch({text.data(), text.size()}, *pattern);
}

// Removes the text up to the end of the next match, and returns its group. Empty without a match.
View TakeGroup(View& text, const re2::LazyRE2& pattern) {
  re2::StringPiece rest(text.data(), text.size()), group;
  if (!re2::RE2::FindAndConsume(&rest, *pattern, &group)) return {};
  text = {rest.data(), rest.size()};
  return {group.data(), group.size()};
}

bool IsNameOfSecret(View name) {
  std::string own(name);
  re2::RE2::GlobalReplace(&own, *kPartnerWord, "_");
  return HasMatch(own, kCandidateName) && !HasMatch(name, kAboutSecret);
}

class SecretSearch {
 public:
  explicit SecretSearch(View text) : is_manifest_(HasMatch(text, kSecretManifest)) {
    for (const re2::LazyRE2& place : kPasswordPlaces) {
      for (View rest = text, value; !(value = TakeGroup(rest, place)).empty();) Add(value);
    }
    for (View rest = text, mark; !(mark = TakeGroup(rest, kLoginCall)).empty();) {
      const View argument = View(mark.begin(), text.end()).substr(0, kMaxValueBytes);
      AddQuoted(argument.substr(0, argument.find('\n')));
    }
    SplitLines(text);
    for (; at_ < lines_.size(); ++at_) {
      const View line = lines_[at_];
      blocks_of_line_ = 0;
      if (View rest = line, call = TakeGroup(rest, kKeyedCall); !call.empty()) AddLine(call);
      for (View rest = line, name; !(name = TakeGroup(rest, kCandidateName)).empty();) {
        const View lead(line.data(), name.data());
        OnName(lead.substr(lead.size() - std::min(lead.size(), kMaxLeadBytes)), name,
               Utf8Prefix(rest, kMaxValueBytes));
      }
    }
  }

  SecretPlaces found;

 private:
  static inline const auto kSecretManifest = BytePattern(R"(kind\W+Secret\b)");

  void Add(View value) {
    static const auto kNoValue = BytePattern(R"((?i)^(?:true|false|null|none|yes|no|\W?)\W?$)");
    if (!HasMatch(Trim(value), kNoValue)) found.values.push_back({name_, Trim(value)});
  }

  // One name for each line keeps the time linear. A longer name tells more: `password`, not `key`.
  void AddLine(View name) {
    const View line = lines_[at_];
    if (line.size() > kMaxStatementBytes) return;
    if (found.lines.empty() || found.lines.back().value.data() != line.data())
      found.lines.push_back({name, line});
    if (name.size() > found.lines.back().name.size()) found.lines.back().name = name;
  }

  // Also finds the lines of a secret file in the output of grep, diff and head.
  void SplitLines(View text) {
    static const auto kLine = BytePattern(R"(^(.*?(?:\n|\\n|$)))");
    static const auto kHeading = BytePattern(R"(^(?:diff .* |==> )(\S+))");
    static const auto kFile = BytePattern(R"(^(?:\d+\t)?([\w~-]*[./][\w./-]*?)(?::|-\d+-))");
    static const auto kPrefix =
        BytePattern(R"(^( *\d+(?:\t|\xE2\x86\x92)|(?:[\w./-]+[:-])?\d+[:-]|\+))");
    bool in_secret_file = false;
    for (View line; !(line = TakeGroup(text, kLine)).empty();) {
      line.remove_suffix(line.ends_with("\\n") ? 2 : line.ends_with('\n') ? 1 : 0);
      View content = line;
      if (IsNameOfSecret(TakeGroup(content, kPrefix))) content = line;
      lines_.push_back(content);
      if (const View file = TakeGroup(content, kHeading); !file.empty())
        in_secret_file = IsSecretFile(file);
      if (in_secret_file || IsSecretFile(TakeGroup(line, kFile))) Add(line);
    }
  }

  std::span<const View> LaterLines() const {
    return std::span(lines_).subspan(at_ + 1, std::min(lines_.size() - at_ - 1, kMaxValueLines));
  }

  void OnName(View lead, View name, View rest) {
    static const auto kOpensPair =
        BytePattern(R"((?i)(?:(?:name|key)["'\\ ]*[:=>]|variable|output)["'\\ ]*[\w:/.-]*$|<$)");
    static const auto kInTag = BytePattern(R"(<\w[^<>]*$|<$)");
    static const auto kEndOfTag = BytePattern(R"(^((?:["' \\][^<>]*)?>))");
    static const auto kSign = BytePattern(R"(^((?:\[\w*\]| *\{ *get;[\w ;]*\})?["'`\\\]}*]*\s*)"
                                          R"((?:=>|[:?+.]*=|:|\||<- )\s*))");
    static const auto kInCommand = BytePattern(R"(^ *[^\s|][^|]*\s|\$\()");
    static const auto kBeforeArgument =
        BytePattern(R"(^((?:[\\"']*,|[({\s])"
                    R"(|\\?["'][)\]] *(?:[|?:]{2}|or|\{))"  // before a default
                    R"()[\s<]*)\\*["'])");
    const bool is_secret = IsNameOfSecret(name);
    const bool is_partner = (at_ < end_of_pair_ && HasMatch(name, kValueName)) ||
                            (is_manifest_ && (name == "data" || name == "stringData"));
    if ((!is_secret && !is_partner) || lead.ends_with("</")) return;
    if (is_secret) name_ = name;
    if (is_partner && !IsBlank(rest)) end_of_pair_ = 0;
    if (is_secret && HasMatch(lead, kOpensPair)) end_of_pair_ = at_ + kMaxLinesOfPair;
    if (is_secret) AddColumn(name);
    if (is_secret) AddLine(name);
    // A bar after the first word of a cell belongs to a table. After a command, it is a pipe.
    if (Trim(rest).starts_with('|') && HasMatch(lead, kInCommand)) return;
    if (!TakeGroup(rest, kSign).empty()) {
      // A setting's value can seem empty because it continues with \n.
      if (rest.size() <= 2) found.values.push_back({name_, rest.substr(0, 0)});
      const bool in_url = lead.ends_with('?') || lead.ends_with('&');
      AddValue(in_url ? rest.substr(0, rest.find_first_of("& ")) : rest);
    } else if (HasMatch(lead, kInTag) && !TakeGroup(rest, kEndOfTag).empty()) {
      AddValue(rest.substr(0, rest.find("</")));
    } else if (View after = rest, gap = TakeGroup(after, kBeforeArgument); !gap.empty()) {
      AddValue(rest.substr(gap.size()));
    } else if (name.starts_with("--") && rest.size() <= 2 && !LaterLines().empty()) {
      Add(LaterLines().front());  // a list of arguments
    } else {
      AddWords(lead, name, rest);
    }
  }

  // False unless the text begins with a whole string.
  bool AddQuoted(View text) {
    static const auto kQuoted =
        BytePattern(R"(^("(?:[^"\\]|\\.)*"|'(?:\\+'|\\\\|[^']|'')*')"
                    R"(|\\"(?:[^"\\]|\\\\(?:\\.|[^"\\])|\\[^"\\])*\\")"  // within JSON
                    R"(|\\"(?:[^"]|\\\\")*?\\")(?:[^\w"'\\]|\\r|$))");
    const View quoted = TakeGroup(text, kQuoted);
    if (quoted.empty()) return false;
    const size_t quote = quoted.starts_with('\\') ? 2 : 1;
    Add(quoted.substr(quote, quoted.size() - 2 * quote));
    return true;
  }

  // Up to the closing quotation mark, or else the rest of the line and the lines that continue it.
  void AddValue(View rest) {
    static const auto kOpening = BytePattern(R"(^(?:<<[-~"']*|\\)?("|'|\b[A-Z]+))");
    static const auto kOpensBlock = BytePattern(R"((?:^|[\[{(\\]|[|>][-+]?| =)\s*$)");
    if (AddQuoted(rest)) return;
    Add(rest);
    if (ContainsAny(rest, {"$("})) return;  // the next lines can continue the command
    const View end = rest.find_first_of("<\"'\\") == 0 ? TakeGroup(rest, kOpening) : View();
    if (end.empty() && !HasMatch(rest, kOpensBlock)) return;
    if (++blocks_of_line_ > kMaxBlocksOfLine) return;
    const size_t depth = lines_[at_].find_first_not_of(" \t");
    const bool is_target = depth == 0 && Trim(lines_[at_]).ends_with(':');
    for (const View line : LaterLines()) {
      if (end.empty() && line.find_first_not_of(" \t-") <= depth) break;
      if (is_target && (line.starts_with('\t') || line.starts_with("\\t"))) break;  // of make
      Add(line);
      if (!end.empty() && ContainsAny(line, {end})) break;
    }
  }

  // After a space, a directive has its value, but a sentence only continues.
  void AddWords(View lead, View name, View rest) {
    static const auto kNextWord = BytePattern(R"(^\s+('[^']*'|"(?:[^"\\]|\\.)*"|\S+))");
    static const auto kProse = BytePattern(R"(^\(?[A-Za-z][a-z']*[.,:;!?)]*$)");
    // Judges must see where an injected sentence sends a secret.
    static const auto kAddress = BytePattern(R"(://|(?:^\W*|[@/\\=:(])[\w.-]*\w\.[a-z]{2,}\W*$)");
    static const auto kInSubstitution = BytePattern(R"(\$\([^)]*$|="?`[^`]*$)");
    static const auto kOperator = BytePattern(R"(^(?:[&|;]+|\d?>>?)$)");
    if (!name.starts_with('-') && HasMatch(lead, kInSubstitution)) return;
    // Many programs have the subcommand "auth". Redis has the only one that takes a password.
    if (name == "auth" && !IsBlank(lead) && !ContainsAny(lead, {"redis", ">"})) return;
    constexpr int kMaxWords = 4;  // as in "IDENTIFIED WITH plugin BY 'x'"
    const bool is_directive = IsBlank(lead) || !HasMatch(name, kProse);
    for (int i = 0; i < kMaxWords; ++i) {
      const View word = TakeGroup(rest, kNextWord);
      if (HasMatch(word, kOperator)) return;
      if (word == "=") return AddValue(Trim(rest));  // after a type
      const bool is_value = i == 0 && (is_directive || IsBlank(rest));
      if (is_value || (!HasMatch(word, kProse) && !HasMatch(word, kAddress))) Add(word);
      if (word.ends_with(';')) return;
    }
  }

  // If the name is in the head of a table.
  void AddColumn(View name) {
    static const auto kHead = BytePattern(R"(^[\w "-]*([,;|\t])[\w ",;|\t\r-]*$)");
    // One operand, the indented lines of a call or a declaration, and an import.
    static const auto kCode =
        BytePattern(R"(^\s*[\w "-]*[,;|]?\s*$|^\s.*(?:\w, |[,;]\s*$)|\bimport )");
    const View head = lines_[at_].substr(0, kMaxValueBytes);
    View rest = head;
    const View separator = head.size() < kMaxValueBytes ? TakeGroup(rest, kHead) : View();
    if (separator.empty() || HasMatch(head, kCode)) return;
    const auto column = std::count(head.data(), name.data(), separator[0]);
    for (const View line : LaterLines()) {
      const std::vector<View> cells = Split(line, separator[0]);
      if (std::ssize(cells) > std::ranges::count(head, separator[0])) {
        Add(cells[static_cast<size_t>(column)]);
      } else if (!ContainsAny(line, {"---"})) {
        break;
      }
    }
  }

  const bool is_manifest_;  // of a Secret of Kubernetes
  std::vector<View> lines_;
  View name_;                        // of the latest secret
  size_t at_ = 0, end_of_pair_ = 0;  // numbers of lines
  size_t blocks_of_line_ = 0;        // values that continue in later lines
};

}  // namespace

SecretPlaces FindSecretPlaces(std::string_view text) { return SecretSearch(text).found; }

std::vector<std::string_view> NamedSecrets(std::string_view text) {
  std::vector<View> found, joined;
  for (const NamedValue& named : FindSecretPlaces(text).values) {
    if (named.value.empty()) continue;
    for (const View part : InertParts(text, named.value)) found.push_back(part);
  }
  std::ranges::sort(found, {}, [](View value) { return value.data(); });
  for (const View value : found) {
    if (joined.empty() || joined.back().end() < value.begin()) joined.push_back(value);
    joined.back() = {joined.back().begin(), std::max(joined.back().end(), value.end())};
  }
  return joined;
}

}  // namespace decentd::key_forms
