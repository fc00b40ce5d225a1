#include "node/report/excerpt.h"

#include "node/text/text.h"
#include "re2/re2.h"

namespace decentd {
namespace {

constexpr size_t kExcerptBytes = 128, kExcerptSourceBytes = 2'000;

std::string ExcerptOfStart(std::string start, size_t whole_bytes) {
  static const RE2 space("[ \t\r\n]+");
  RE2::GlobalReplace(&start, space, " ");
  const std::string_view line = Trim(start);
  const bool is_cut = line.size() > kExcerptBytes || whole_bytes > kExcerptSourceBytes;
  return Concat(Utf8Prefix(line, kExcerptBytes), is_cut ? "…" : "");
}

}  // namespace

std::string LiteralExcerpt(std::string_view text) {
  return ExcerptOfStart(std::string(Utf8Prefix(text, kExcerptSourceBytes)), text.size());
}

std::string PlainExcerpt(std::string_view markdown) {
  // Each match is replaced by its two groups.
  static const RE2 marks[] = {
      {R"((?m)^ *(?:(?:```|~~~)[^`\n]*|[-|:*_= ]{3,})$()())"},  // fences and rules
      {R"((?m)^ *(?:#{1,6} +|[>*+-] +(\D))())"},                // headings, quotes and items
      {R"((?m)^\|(.*)\|$())"},                                  // rows of tables
      {R"(!?\[([^\]\n]*)\]\(https?:[^)\n]*\)())"},              // links
      {R"((^|[ \n("])\*{1,3}([^ \n*](?:[^*\n]*[^ \n*])?)\*{1,3})"},
      {"`+()()"}};
  std::string start(Utf8Prefix(markdown, kExcerptSourceBytes));
  std::erase(start, '\r');
  for (const RE2& mark : marks) RE2::GlobalReplace(&start, mark, R"(\1\2)");
  return ExcerptOfStart(start, markdown.size());
}

}  // namespace decentd
