#include "node/questions/report/excerpt.h"

#include "node/base/text/text.h"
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
  // Each match is replaced by its two groups, but code stays as it is.
  const auto outside_code = [](const char* mark) {
    return Concat(R"(((?s:```.*?(?:```|\z)|~~~.*?(?:~~~|\z))|`[^`\n]+`)|(?m))", mark);
  };
  static const RE2 marks[] = {
      outside_code(R"(^ *[-|:*_= ]{3,}$()())"),                 // rules
      outside_code(R"(^ *(?:#{1,6} +|[>*+-] +(\D))())"),        // headings, quotes and items
      outside_code(R"(^\|(.*)\|$())"),                          // rows of tables
      outside_code(R"(!?\[([^\]\n]*)\]\(https?:[^)\n]*\)())"),  // links
      outside_code(R"((^|[ \n("])\*{2,3}([^ \n*](?:[^*\n]*[^ \n*])?)\*{2,3})"),
      outside_code(R"((^|[ \n("])\*([^ \n*](?:[^*\n]*[^ \n*])?)\*\B)")};
  static const RE2 of_code(R"((?:`{3,}|~{3,})[^`\n]*\n((?s:.*?))(?:`{3,}|~{3,}|\z)|`+)");
  std::string start(Utf8Prefix(markdown, kExcerptSourceBytes));
  std::erase(start, '\r');
  for (const RE2& mark : marks) RE2::GlobalReplace(&start, mark, R"(\1\2\3)");
  RE2::GlobalReplace(&start, of_code, R"(\1)");
  return ExcerptOfStart(start, markdown.size());
}

}  // namespace decentd
