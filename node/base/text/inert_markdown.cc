#include "node/base/text/inert_markdown.h"

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "re2/re2.h"

namespace decentd {
namespace {

// Some programs end a line at these separators, and a span of code with it.
std::string WithoutLineSeparators(std::string_view text) {
  return absl::StrReplaceAll(std::string(text), {{"\u2028", " "}, {"\u2029", " "}});
}

// The length of the span of code at the start of the text, or 0.
size_t LeadingCodeSpan(std::string_view text) {
  if (!text.starts_with('`') || text.starts_with("``")) return 0;
  const size_t end = text.find('`', 1);
  return end == text.npos ? 0 : end + 1;
}

std::string WithMarksEscaped(std::string_view text, std::string_view marks) {
  // Forges find mentions, references and addresses after they have removed the backslashes.
  constexpr std::string_view kNonJoiner = "\u200C";
  std::string out;
  while (!text.empty()) {
    if (const size_t span = LeadingCodeSpan(text); span > 0) {
      out += text.substr(0, span);
      text.remove_prefix(span);
      continue;
    }
    const char next = text.front();
    if (next == '.' && absl::EndsWithIgnoreCase(out, "ww")) out += kNonJoiner;
    if (marks.find(next) != marks.npos) out += '\\';
    out += next == '`' ? '\'' : next;
    if (next == '@' || next == '#' || text.starts_with(":/")) out += kNonJoiner;
    text.remove_prefix(1);
  }
  return WithoutLineSeparators(out);
}

}  // namespace

std::string InertMarkdown(std::string_view text) { return WithMarksEscaped(text, "\\*_[]<>&~|$"); }

// Programs such as `llm` print a reply on a terminal. Scripts and emoji need the two joiners.
std::string InertLine(std::string words) {
  static const RE2 hidden(R"([\p{Cc}\p{Z}]+|[^\P{Cf}\x{200C}\x{200D}]+)");
  RE2::GlobalReplace(&words, hidden, " ");
  // Chats read "\[0\]" as a formula. Without an opening bracket, a closing one forms no link.
  return WithMarksEscaped(words, "\\*_[<>&~|$");
}

std::string InertCode(std::string_view text) {
  return '`' + absl::StrReplaceAll(WithoutLineSeparators(text), {{"`", "'"}}) + '`';
}

}  // namespace decentd
