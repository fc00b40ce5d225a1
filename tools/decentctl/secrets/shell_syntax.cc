#include "tools/decentctl/secrets/shell_syntax.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/secrets/key_forms.h"

namespace decentd::key_forms {
namespace {

constexpr size_t kMaxNearBytes = 256, kMaxLexedBytes = 16 << 10;  // these keep the time linear
constexpr std::string_view kShellOperators = "`;&|<>()";

// The position of the pattern's first match, or npos.
size_t PositionOf(const RE2& pattern, std::string_view text) {
  re2::StringPiece match;
  if (!pattern.Match({text.data(), text.size()}, 0, text.size(), RE2::UNANCHORED, &match, 1)) {
    return text.npos;
  }
  return static_cast<size_t>(match.data() - text.data());
}

bool Contains(std::string_view text, const RE2& pattern) {
  return PositionOf(pattern, text) != text.npos;
}

// Whether a shell would read the value as the rest of an unquoted word: NAME=, -p, or a login's.
bool ContinuesShellWord(std::string_view text, std::string_view value) {
  static const RE2 start(R"((?:(?:^|[^\w.])\w+=|\s-[\w.-]+[= ]?|(?:\s-u ?|--user[= ]|://)\S*:)$)",
                         RE2::Latin1);
  static const RE2 quoted_url(R"(["'][\w+:]+://[\w.%-]*:$)", RE2::Latin1);
  const std::string_view before = LineBefore(text, value);
  if (IsQuoted(text, value) || Contains(before, quoted_url)) return false;
  // A quotation mark that ends a string does not protect the text after it.
  return Contains(before, start) || before.ends_with('"') || before.ends_with('\'');
}

// Whether NAME= before the value is the syntax of the file's own format. A script can load a file
// of properties, and a list in YAML can be a script, so the format alone is insufficient.
bool IsSettingOfFormat(std::string_view text, std::string_view value, std::string_view path) {
  struct Format {
    RE2 path;
    RE2 lead;
  };
  static const Format formats[] = {
      {R"(\.(?:properties|ini)$)", R"((?:^|\n)\w+[.-][\w.-]+=$)"},
      {R"(\.ya?ml$)", R"((?:^|\n) *environment:\r?\n(?: *- \w+(?:=.*)?\r?\n)* *- ["']?\w+=$)"},
      {R"(\.service$)", R"((?:^|\n)Environment=.*=$)"},
      {R"((?:settings[\w.]*\.json|\.config)$)", R"("[A-Z][a-z][\w ]*=[^"\n]*;[A-Z][a-z]+=$)"}};
  std::string_view lines(text.data(), value.data());
  lines.remove_prefix(lines.size() - std::min(lines.size(), kMaxLexedBytes));
  return std::ranges::any_of(formats, [&](const Format& format) {
    return Contains(path, format.path) && Contains(lines, format.lead);
  });
}

// The start of the value's rest that consists of commands with their arguments, or npos.
size_t StartOfCommands(std::string_view value, bool in_shell_word) {
  static const RE2 substitution(R"((?:\$\(|\$\{[ |]|[<>]\().*\s|`[^`]*\s.*`|\$\($)", RE2::Latin1);
  // A header such as "Cookie: a=1; b=2" has no command.
  static const RE2 list(R"((?:\s(?:&&?|\|\|?|>>?)|;)\s+[^\s=]+(?:\s|$))", RE2::Latin1);
  static const RE2 end_of_word(R"((?:[;&|<>]+[^\s;&|<>]*)?\s)", RE2::Latin1);
  return std::min(PositionOf(substitution, value),
                  PositionOf(in_shell_word ? end_of_word : list, value));
}

// False only if no program can have this name, however the shell expands the word.
bool CanNameProgram(std::string_view word) {
  static const RE2 has_arguments(R"(IFS|\$[{']|\{.*,.*\})", RE2::Latin1);
  static const RE2 odd_character(R"((?:^|[^$\[])[!@#%^,:])", RE2::Latin1);
  if (word.empty()) return false;
  static const RE2 path(R"(^(?:~|\.{0,2})/[\w.-]+/)", RE2::Latin1);
  if (Contains(word, has_arguments) || Contains(word, path)) return true;
  if (Contains(word, odd_character)) return false;
  if (ContainsAny(word, {"/"})) return true;
  std::string name(word.substr(0, word.find('$')));  // a variable can be empty
  std::erase_if(name, [](char c) { return !absl::ascii_isalnum(c); });
  // Some file systems ignore the case.
  return std::ranges::none_of(name, absl::ascii_isupper) || IsOrdinaryWord(LowerCase(name));
}

// For places in which a shell would run the word only after a further step, such as `eval`.
bool ReadsAsProgram(std::string_view word) {
  static const RE2 name(R"(^[a-z]{4,}["'\\]*$|^(?:\.\.?|~|/[a-z]{3,})/\w|IFS|^\{[a-z]+,.*\})",
                        RE2::Latin1);
  return Contains(word, name);
}

// The string that is open at the end of the script, from its quotation mark on. Empty if there is
// none, or if the script has syntax that changes the meaning of such marks.
std::string_view OpenStringOf(std::string_view script) {
  static const RE2 closed(
      R"((?s)(?:(?:^|[ \t\n])#[^\n]*)"                          // a comment
      R"(|'[^']*'|"(?:[^"\\`$]|\\.|\$\w|\$\{\w+\})*")"          // a string without a substitution
      R"(|\\.|<[\w/=?!]|\$[\w(]|\$\{\w+\}|\w#|[^"'`\\<$#])*)",  // other text, but neither << nor $'
      RE2::Latin1);
  static const RE2 open(R"((?s)'[^']*|"(?:[^"\\]|\\.)*)", RE2::Latin1);
  re2::StringPiece rest(script.data(), script.size());
  RE2::Consume(&rest, closed);
  return RE2::FullMatch(rest, open) ? std::string_view(rest.data(), rest.size()) : "";
}

// Whether the value is a whole string of a language other than the shell's. Such a file can contain
// a script too, so the string must follow syntax that is unusual in a command.
bool IsStringOfProgram(std::string_view text, std::string_view value, std::string_view path) {
  static const RE2 language(
      R"(\.(?:py|[cm]?[jt]sx?|go|java|kts?|scala|swift|dart|cs|rs|rb|php|[ch](?:pp)?|cc|sql|xml)$)");
  static const RE2 start(R"(^(?:[^"'`]|"[^"]*"|'[^']*')*)"
                         R"((?:(?: :?=>?|[:(,{]|\|\||[(,] ?\w+=|^#define \w+) *[@b]?(["']))"
                         R"(|<\w+(?: \w+="[^"]*")*>))"
                         R"((?:[\w:-]+[:-])?$)",
                         RE2::Latin1);
  static const RE2 escape(R"(\\.|""|'')", RE2::Latin1);
  std::string mark, content(value);
  if (!Contains(path, language)) return false;
  if (!RE2::PartialMatch(std::string(LineBefore(text, value)), start, &mark)) return false;
  RE2::GlobalReplace(&content, escape, "");
  return content.find_first_of(mark) == content.npos;
}

// Whether a part of the value lies outside the shell's string in which it begins.
bool LeavesString(const std::string& value, bool is_double) {
  static const RE2 in_double(R"((?s)(?:[^"\\]|\\.)*)", RE2::Latin1);
  static const RE2 in_single(R"((?:[^']|'"'"'|'\\'')*)", RE2::Latin1);
  return !RE2::FullMatch(value, is_double ? in_double : in_single);
}

std::string WithoutEscapes(std::string_view text) {
  return absl::StrReplaceAll(std::string(text),
                             {{"\\\\", "\\"}, {"\\\"", "\""}, {"\\n", "\n"}, {"\\t", "\t"}});
}

enum class Quoting : uint8_t { kUncertain, kDouble, kSingle, kOfProgram };

// Reads the text from its start, because a mark that seems to open the value can end an earlier
// string. A string around the value's own can be a script too, so its content is read in turn.
Quoting QuotingOf(std::string_view text, std::string_view value, std::string_view path) {
  constexpr int kMaxDepth = 3;
  static const RE2 reads_twice(R"(\b(?:eval|exec|system|ssh|(?:ba|da|k|z)?sh)[\s("])", RE2::Latin1);
  static const RE2 own_string(R"(^.(?:[\w:-]+[:-]|\w+ )?$)", RE2::Latin1);  // can have a label
  static const RE2 call_in_json(R"(^\w+ \{")", RE2::Latin1);
  if (value.find_first_of(kShellOperators) == value.npos) return Quoting::kUncertain;  // is quicker
  if (Contains(Concat(LineBefore(text, value), LineAfter(text, value), " "), reads_twice)) {
    return Quoting::kUncertain;
  }
  if (IsStringOfProgram(text, value, path)) return Quoting::kOfProgram;
  if (static_cast<size_t>(value.data() - text.data()) > kMaxLexedBytes) return Quoting::kUncertain;
  std::string script(text.data(), value.data()), content(value);
  bool expands = false;
  for (int depth = 0; depth < kMaxDepth; ++depth) {
    const std::string_view open = OpenStringOf(script);
    if (open.empty()) break;
    const bool is_double = open.front() == '"';
    if (LeavesString(content, is_double)) break;
    if (Contains(open, own_string))
      return expands || is_double ? Quoting::kDouble : Quoting::kSingle;
    if (!is_double) break;
    expands |= depth > 0 || !Contains(text, call_in_json);
    script = WithoutEscapes(open.substr(1));
    content = WithoutEscapes(content);
  }
  return Quoting::kUncertain;
}

bool IsShellScript(std::string_view path) {
  static const RE2 name(R"(\.(?:ba|k|z)?sh$)");
  return Contains(path, name);
}

// Decides for each operator in a value whether the word after it must stay visible.
class OperatorReader {
 public:
  OperatorReader(std::string_view text, std::string_view value, std::string_view path,
                 bool in_shell_word)
      : value_(value),
        after_(LineAfter(text, value)),
        in_shell_word_(in_shell_word),
        is_bare_in_script_(IsShellScript(path) &&
                           !ContainsAny(LineBefore(text, value), {"'", "\""})),
        quoting_(QuotingOf(text, value, path)) {
    // A shell rejects the whole line for such a parenthesis.
    static const RE2 stray(R"([^$<>;&|()`]\()", RE2::Latin1);
    in_commands_ = in_shell_word && quoting_ == Quoting::kUncertain && !Contains(value, stray);
    // In Markdown, Go and JavaScript, such a pair quotes the value.
    static const RE2 of_setting(R"([:=] +`?$)", RE2::Latin1);
    has_quoting_backticks_ =
        value.starts_with('`') && Contains(LineBefore(text, value), of_setting);
  }

  // Call it for each operator, in their order.
  bool ShowsWordAfter(size_t at, std::string_view word) {
    const char sign = value_[at], previous = at == 0 ? ';' : value_[at - 1];
    if (at == end_of_substitution_) in_commands_ = false;
    if (sign == ')') return false;
    if (OpensSubstitution(at)) {
      // Programs such as `watch` pass their argument to another shell.
      static const RE2 plain_command(R"(^[a-z_-]*\d?$|^[\w.~-]*/|IFS|\{.*,.*\})", RE2::Latin1);
      if (quoting_ == Quoting::kSingle && !Contains(word, plain_command)) return false;
      if (quoting_ == Quoting::kOfProgram && !IsPlainSubstitution(at)) return false;
      if (!in_commands_ && quoting_ != Quoting::kUncertain) end_of_substitution_ = EndOf(at);
      in_commands_ = true;
      static const RE2 of_function(R"(^[\w.+-]+$)", RE2::Latin1);
      return Contains(word, of_function) || CanRun(word);
    }
    const bool separates =
        sign == '(' ? kShellOperators.find(previous) != kShellOperators.npos : sign != '`';
    if (in_commands_) return separates ? CanRun(word) : ReadsAsProgram(word);
    return separates && quoting_ == Quoting::kUncertain && ReadsAsProgram(word);
  }

 private:
  // A working script has quoted its passwords, so each word after an operator is meant to run.
  bool CanRun(std::string_view word) const {
    return is_bare_in_script_ ? !word.empty() : CanNameProgram(word);
  }

  // The end of the substitution that opens here, or npos if other syntax can move it.
  size_t EndOf(size_t at) const {
    const size_t end = value_.find_first_of("`()'\"\\#{[<", at + 1);
    const char closer = value_[at] == '`' ? '`' : ')';
    return end != value_.npos && value_[end] == closer ? end : value_.npos;
  }

  // A program can pass its string to a shell, so a command that a person would write stays.
  bool IsPlainSubstitution(size_t at) const {
    static const RE2 command(
        R"(^.(?:[a-z]+(?:[-_;&|]+[a-z]+)*\d?[)`]|(?:[a-z]*|\.\.?|~)/\w)|IFS|\{[a-z]+,.*\})",
        RE2::Latin1);
    return Contains(value_.substr(at), command);
  }

  bool Follows(char closer, size_t at) const {
    // Within a substitution, the mark that seems to end the value opens another string.
    const size_t unquoted = closer == ')' && after_.starts_with('"') ? after_.find('"', 1) : 0;
    return (closer == ')' ? at + 1 < end_of_parentheses_
                          : value_.find(closer, at + 1) != value_.npos) ||
           after_.find(closer, unquoted) != after_.npos;
  }

  bool OpensSubstitution(size_t at) {
    if (value_[at] == '`') {
      in_backticks_ = !in_backticks_;
      return in_backticks_ && !has_quoting_backticks_ && Follows('`', at);
    }
    const std::string_view openers = in_shell_word_ ? "$<>" : "$";
    return value_[at] == '(' && at > 0 && openers.find(value_[at - 1]) != openers.npos &&
           Follows(')', at);
  }

  const std::string_view value_, after_;
  const bool in_shell_word_, is_bare_in_script_;
  const Quoting quoting_;
  const size_t end_of_parentheses_ = value_.rfind(')') + 1;  // 0 without one
  size_t end_of_substitution_ = std::string_view::npos;
  bool in_commands_ = false, in_backticks_ = false, has_quoting_backticks_ = false;
};

}  // namespace

std::string_view LineBefore(std::string_view text, std::string_view part) {
  std::string_view before(text.data(), part.data());
  before.remove_prefix(before.size() - std::min(before.size(), kMaxNearBytes));
  return before.substr(before.rfind('\n') + 1);
}

std::string_view LineAfter(std::string_view text, std::string_view part) {
  const std::string_view after =
      std::string_view(part.data() + part.size(), text.data() + text.size())
          .substr(0, kMaxNearBytes);
  return after.substr(0, after.find('\n'));
}

bool IsQuoted(std::string_view text, std::string_view value) {
  const std::string_view before = LineBefore(text, value), after = LineAfter(text, value);
  if (!before.ends_with('"') && !before.ends_with('\'')) return false;
  const char mark = before.back();
  const auto is_escaped = [&](size_t at) { return at > 0 && before[at - 1] == '\\'; };
  const bool escaped = is_escaped(before.size() - 1);
  if (!after.starts_with(escaped ? std::string{'\\', mark} : std::string{mark})) return false;
  size_t marks = 0;
  for (size_t at = 0; at < before.size(); ++at) {
    if (before[at] == mark && is_escaped(at) == escaped) ++marks;
  }
  return marks % 2 == 1;
}

std::vector<std::string_view> InertParts(std::string_view text, std::string_view value,
                                         std::string_view path) {
  // A function can have any name, and a generator hardly ever writes this form.
  static const RE2 one_command(R"(^(?:\$\([^()]*\)|`[\w./~@+:-]+`)$)", RE2::Latin1);
  const std::string_view before = LineBefore(text, value);
  if (Contains(value, one_command) && (before.ends_with('"') || before.ends_with('='))) return {};
  const bool in_shell_word =
      ContinuesShellWord(text, value) && !IsSettingOfFormat(text, value, path);
  const bool is_phrase = IsQuoted(text, value) && !ContainsAny(value, {"$", "`"});
  const size_t end =
      std::min(value.size(), is_phrase ? value.npos : StartOfCommands(value, in_shell_word));
  std::vector<std::string_view> parts;
  size_t begin = 0;  // of the next part
  const auto add_part_before = [&](size_t at) {
    const std::string_view part = value.substr(begin, std::max(at, begin) - begin);
    const bool is_whole = part.size() == value.size();
    if (is_whole || std::ranges::any_of(part, absl::ascii_isalnum)) parts.push_back(part);
  };
  OperatorReader reader(text, value, path, in_shell_word);
  for (size_t at = value.find_first_of(kShellOperators), next = 0; at < end; at = next) {
    next = std::min(value.find_first_of(kShellOperators, at + 1), end);
    if (!reader.ShowsWordAfter(at, value.substr(at + 1, next - at - 1))) continue;
    add_part_before(value.find_last_not_of("$`;&|<>(", at) + 1);
    begin = std::min(next + 1, end);
  }
  add_part_before(end);
  return parts;
}

}  // namespace decentd::key_forms
