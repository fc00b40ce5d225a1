#include "node/api/open_blocks.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "re2/re2.h"

namespace decentd {
namespace {

// A line of three or more backticks or tildes.
struct FenceLine {
  std::string_view indent, marks, rest;
};

std::optional<FenceLine> ReadFenceLine(std::string_view line) {
  const size_t start = std::min(line.find_first_not_of(" \t"), line.size());
  const std::string_view text = line.substr(start);
  if (!text.starts_with("```") && !text.starts_with("~~~")) return std::nullopt;
  const size_t length = std::min(text.find_first_not_of(text.front()), text.size());
  if (text.front() == '`' && text.find('`', length) != text.npos) return std::nullopt;
  return FenceLine{line.substr(0, start), text.substr(0, length), text.substr(length)};
}

// A text whose blocks of code are certain.
struct FencedText {
  std::string prose{};  // the lines outside these blocks
  std::optional<FenceLine> open{};
};

// No value if the blocks depend on lists, tabs or HTML, which chat programs read differently.
std::optional<FencedText> ReadFences(std::string_view text) {
  FencedText read;
  while (!text.empty()) {
    const std::string_view line = TakeLine(text);
    const std::optional<FenceLine> fence = ReadFenceLine(line);
    if (!read.open && Trim(line).starts_with('<')) return std::nullopt;
    if (!read.open) {
      read.open = fence;
      Append(read.prose, fence ? fence->rest : line, "\n");
      continue;
    }
    const auto is_empty = [](std::string_view rest) {
      return rest.find_first_not_of(" \t") == rest.npos;
    };
    if (!is_empty(line) && !line.starts_with(read.open->indent)) return std::nullopt;
    if (!fence || !fence->marks.starts_with(read.open->marks) || !is_empty(fence->rest)) continue;
    if (fence->indent != read.open->indent || ContainsAny(fence->rest, {"\t"})) return std::nullopt;
    read.open.reset();
  }
  return read;
}

// Only a fence without a word can close a block. So these two lines end outside, whether or not
// they begin inside. In the second case, the reader sees an empty block.
std::string EndOfAnyFence(std::string_view text, char mark) {
  size_t longest = 0, run = 0;
  for (const char c : text) {
    run = c == mark ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(longest, mark);
  return longest < 3 ? "" : Concat("\n\n", fence, "text\n", fence);
}

// If a backtick is left over or escaped, the spans are uncertain, and stay.
std::string WithoutCodeSpans(const std::string& prose) {
  static const RE2 span("`[^`\n]+`");
  std::string rest = prose;
  RE2::GlobalReplace(&rest, span, " ");
  return ContainsAny(rest, {"`"}) || ContainsAny(prose, {"\\`", "``"}) ? prose : rest;
}

bool EndsInFormula(std::string_view prose) {
  bool is_open = false;
  while (!prose.empty()) is_open ^= Trim(TakeLine(prose)) == "$$";
  return is_open;
}

// `html`: in lower case.
std::string EndOfComments(std::string_view html) {
  // The beginning and the end of each block of HTML that an empty line does not end
  // (CommonMark 4.6).
  constexpr std::array<std::pair<const char*, const char*>, 4> kComments{
      {{"<![cdata[", "]]>"}, {"<?", "?>"}, {"<!--", "-->"}, {"<!", ">"}}};
  std::string ends;
  for (const auto& [begin, end] : kComments) {
    const size_t last = html.rfind(begin);
    if (last != html.npos && html.find(end, last) == html.npos) Append(ends, end, " ");
  }
  // A comment of its own is invisible if no block was open.
  if (ends.empty()) return "";
  return Concat("<!-- ", absl::StrReplaceAll(ends, {{"--> ", ""}}), "-->");
}

// Elements that hide their content, and each one with attributes. `List<String>` is neither.
std::string EndOfElements(const std::string& html) {
  static const RE2 tag(R"(<(/?)([a-z][a-z0-9-]*)(>|[\s/]|$))");
  static const RE2 hiding(
      "script|style|pre|textarea|title|xmp|iframe|noembed|noframes|noscript|template|details|"
      "dialog|"
      "select|datalist|object|audio|video|canvas|svg|math|div|span|think|thinking|reasoning");
  static const RE2 attribute(R"([^<>]*(?:=\s*['"]|(?:=|hidden|popover)[^<>]*>))");
  static const RE2 without_content("br|hr|img|input|link|meta|source");
  // An end tag has no effect in code, a comment or an attribute. A needless one does no harm.
  const bool ends_are_certain =
      !ContainsAny(html, {"`", "~~~", "    ", "\t", "\\", "<!", "<?", "=", "](", "]:"});
  std::vector<std::string> open;
  re2::StringPiece rest(html);
  for (std::string slash, name, next; RE2::FindAndConsume(&rest, tag, &slash, &name, &next);) {
    const bool closes = !slash.empty();
    const bool matches = next == ">" && !open.empty() && open.back() == name;
    if (closes && matches && ends_are_certain) open.pop_back();
    if (closes || RE2::FullMatch(name, without_content)) continue;
    const bool has_attribute = next != ">" && RE2::Consume(&rest, attribute);
    if (has_attribute || RE2::FullMatch(name, hiding)) open.push_back(name);
  }
  static const RE2 open_tag(R"((?m)^ *<[a-z](?:[^<>]*=\s*['"]|[^>]*\z))");
  std::string ends = RE2::PartialMatch(html, open_tag) ? R"(<!-- '" -->)" : "";
  for (; !open.empty(); open.pop_back()) Append(ends, "</", open.back(), ">");
  return ends;
}

}  // namespace

std::string EndOfOpenBlocks(std::string_view markdown) {
  const std::string text =
      absl::StrReplaceAll(std::string(markdown), {{"\r\n", "\n"}, {"\r", "\n"}});
  const std::optional<FencedText> read = ReadFences(text);
  std::string end;
  if (!read) end = EndOfAnyFence(text, '`') + EndOfAnyFence(text, '~');
  if (read && read->open) end = Concat("\n\n", read->open->indent, read->open->marks);
  const std::string prose = LowerCase(read ? WithoutCodeSpans(read->prose) : text);
  if (EndsInFormula(prose)) end += "\n\n$$";
  const std::string html = EndOfComments(prose) + EndOfElements(prose);
  return html.empty() ? end : Concat(end, "\n\n", html);
}

}  // namespace decentd
