#include "tools/decentctl/view/markdown.h"

#if __has_include(<md4c.h>)
#include <md4c.h>
#endif

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "re2/re2.h"

namespace decentd {
namespace {

constexpr char kDroppedMark = '\x03';

#ifdef MD_FLAG_NOHTML

// Equal runs of several marks stand on both sides. Other marks stay, because they can belong to
// code such as src/**/*.js or rm *backup*.
bool EnclosesText(std::string_view before, std::string_view mark, std::string_view inside,
                  std::string_view after) {
  static const re2::RE2 text(R"([^\s/.,)](?:.*[^\s/\\])?)");
  const char sign = mark.front();
  const size_t start = inside.find_first_not_of(sign), end = inside.find_last_not_of(sign) + 1;
  if (start == inside.npos) return false;
  const size_t opening = before.size() - (before.find_last_not_of(sign) + 1) + mark.size() + start;
  const size_t closing =
      inside.size() - end + mark.size() + std::min(after.find_first_not_of(sign), after.size());
  return opening == closing && opening > 1 && (opening == mark.size() || opening == 3) &&
         re2::RE2::FullMatch({inside.data() + start, end - start}, text);
}

// Whether the marks around `inside` stand apart as those of a phrase do. CommonMark also finds
// emphasis in 17*25 = 17*20, in 2 *3* 4 and in __init__.
bool IsPhrase(std::string_view before, std::string_view mark, std::string_view inside,
              std::string_view after) {
  const auto is_edge = [&](std::string_view side, std::string_view signs) {
    // Chinese and Japanese have their own punctuation, and no spaces around bold words.
    return side.empty() || signs.find(side.front()) != signs.npos || side.starts_with("\xE3\x80") ||
           side.starts_with("\xEF\xBC") || (mark == "**" && !absl::ascii_isascii(side.front()));
  };
  const size_t last_bytes = before.empty() || absl::ascii_isascii(before.back()) ? 1 : 3;
  const std::string_view last = before.substr(before.size() - std::min(last_bytes, before.size()));
  const std::string_view words = before.substr(0, before.find_last_not_of(' ') + 1);
  const bool multiplies =
      !words.empty() && absl::ascii_isdigit(words.back()) && absl::ascii_isdigit(inside.front());
  return mark != "__" && !multiplies && inside.find('\n') == inside.npos &&
         is_edge(last, " \n(\"'*_") && is_edge(after, " \n.,;:!?)\"'*_") &&
         EnclosesText(before, mark, inside, after);
}

// After a sign, this text continues a calculation: a number, a variable or a function.
bool IsOperand(std::string_view text) {
  static const re2::RE2 operand(R"(^[-($.]*(?:\d|[a-z]+\(|[A-Za-z](?:[\d^]| ?[+/=]| [-*] )))");
  return re2::RE2::PartialMatch({text.data(), text.size()}, operand);
}

// The parser passes pieces of the source as text. The marks are the characters beside these pieces.
class MarkFinder {
 public:
  MarkFinder(std::string_view source, std::string& coded, std::vector<MarkdownLine>& lines)
      : source_(source), coded_(coded), lines_(lines) {}

  void Run() {
    MD_PARSER parser{};
    parser.flags = MD_FLAG_NOHTML;
    parser.enter_block = [](MD_BLOCKTYPE type, void*, void* self) {
      return Of(self).EnterBlock(type);
    };
    parser.leave_block = [](MD_BLOCKTYPE, void*, void* self) { return Of(self).LeaveBlock(); };
    parser.enter_span = [](MD_SPANTYPE type, void*, void* self) {
      return Of(self).EnterSpan(type);
    };
    parser.leave_span = [](MD_SPANTYPE type, void*, void* self) {
      return Of(self).LeaveSpan(type);
    };
    parser.text = [](MD_TEXTTYPE, const char* text, MD_SIZE size, void* self) {
      return Of(self).Text(text, size);
    };
    md_parse(source_.data(), static_cast<MD_SIZE>(source_.size()), &parser, this);
  }

 private:
  struct Emphasis {
    size_t width;                   // of its mark
    std::optional<size_t> opens{};  // the mark's position, if it was found
  };

  static MarkFinder& Of(void* self) { return *static_cast<MarkFinder*>(self); }

  int EnterBlock(MD_BLOCKTYPE type) {
    begins_heading_ = type == MD_BLOCK_H;
    begins_item_ = type == MD_BLOCK_LI || (begins_item_ && type == MD_BLOCK_P);
    return 0;
  }

  int LeaveBlock() {
    begins_heading_ = begins_item_ = false;
    return 0;
  }

  int EnterSpan(MD_SPANTYPE type) {
    if (type == MD_SPAN_EM || type == MD_SPAN_STRONG) {
      open_.push_back({type == MD_SPAN_EM ? size_t{1} : size_t{2}});
    }
    return 0;
  }

  int Text(const char* text, size_t size) {
    const std::less<const char*> before;
    if (before(text, source_.data()) || !before(text, source_.data() + source_.size())) return 0;
    const auto start = static_cast<size_t>(text - source_.data());
    if (start < end_) return 0;
    line_ += static_cast<size_t>(std::count(source_.data() + counted_, text, '\n'));
    counted_ = start;
    if (begins_heading_ || begins_item_) MarkBlock(start);
    FindOpeningMarks(start);
    end_ = start + size;
    return LeaveBlock();
  }

  void MarkBlock(size_t first_text) {
    const std::string_view line = source_.substr(source_.rfind('\n', first_text) + 1);
    const size_t mark = line.find_first_not_of(begins_heading_ ? "#" : " ");
    const size_t words = line.find_first_not_of(' ', mark + 1);
    if (words == line.npos) return;
    MarkdownLine& marked = lines_[line_];
    if (begins_heading_ && mark > 0 && line[mark] == ' ') marked.heading_marks = words;
    marked.is_item = begins_item_;
    const bool is_bullet =
        (line[mark] == '*' || (line[mark] == '-' && !may_have_diff_)) && words > mark + 1;
    if (begins_item_ && is_bullet && !IsOperand(line.substr(words))) marked.bullet = mark;
  }

  // From the innermost span outwards. Only the marks of code can stand between them and the text.
  void FindOpeningMarks(size_t at) {
    while (at > end_ && source_[at - 1] == '`') --at;
    for (size_t i = open_.size(); i > placed_; --i) {
      Emphasis& span = open_[i - 1];
      if (at < end_ + span.width || !IsMark(source_.substr(at - span.width, span.width))) break;
      at -= span.width;
      span.opens = at;
    }
    placed_ = open_.size();
  }

  int LeaveSpan(MD_SPANTYPE type) {
    if (type != MD_SPAN_EM && type != MD_SPAN_STRONG) return 0;
    const auto [width, opens] = open_.back();
    open_.pop_back();
    placed_ = std::min(placed_, open_.size());
    const size_t closes = source_.find_first_not_of('`', end_);
    if (!opens || closes == source_.npos) return 0;
    const std::string_view mark = source_.substr(*opens, width);
    if (source_.substr(closes, width) != mark) return 0;
    end_ = closes + width;
    const std::string_view inside = source_.substr(*opens + width, closes - *opens - width);
    if (!IsPhrase(source_.substr(0, *opens), mark, inside, source_.substr(end_))) return 0;
    for (const size_t at : {*opens, closes}) {
      coded_[at] = width == 2 ? kBoldCode : kItalicCode;
      if (width == 2) coded_[at + 1] = kDroppedMark;
    }
    return 0;
  }

  static bool IsMark(std::string_view text) { return text.find_first_not_of("*_") == text.npos; }

  const std::string_view source_;
  const bool may_have_diff_ = source_.starts_with('+') || ContainsAny(source_, {"\n+"});
  std::string& coded_;  // as long as the source
  std::vector<MarkdownLine>& lines_;
  size_t end_ = 0;                                     // of the last text or mark
  size_t line_ = 0, counted_ = 0;                      // the line of this position
  bool begins_heading_ = false, begins_item_ = false;  // the next text does
  std::vector<Emphasis> open_;
  size_t placed_ = 0;  // so many open spans have had a text
};

#endif

}  // namespace

std::vector<MarkdownLine> MarkdownLines(std::string_view text) {
  std::string coded(text);
  std::vector<MarkdownLine> lines(Split(text, '\n').size());
#ifdef MD_FLAG_NOHTML
  // CommonMark ends no emphasis between punctuation and a letter, as in "**注意：**这". The parser
  // therefore reads a letter of the same length.
  static const re2::RE2 closing("[：。！？”）」》]\\*\\*"), opening("\\*\\*[“（「《]");
  std::string source(text);
  re2::RE2::GlobalReplace(&source, closing, "字**");
  re2::RE2::GlobalReplace(&source, opening, "**字");
  MarkFinder(source, coded, lines).Run();
#endif
  std::erase(coded, kDroppedMark);
  auto line = lines.begin();
  for (const std::string_view with_codes : Split(coded, '\n')) (line++)->text = with_codes;
  return lines;
}

size_t EndOfCode(std::string_view line, size_t start) {
  const size_t code = line.find_first_not_of('`', start);
  if (code == start) return start + 1;
  const size_t close = line.find(line.substr(start, code - start), code);
  return close == line.npos ? std::min(code, line.size()) : close + code - start;
}

size_t NextPiece(std::string_view line) {
  size_t end = std::min(line.find_first_not_of(' '), line.size());
  for (bool is_address = false; end < line.size() && line[end] != ' ';) {
    is_address |= line.substr(end).starts_with("://");
    end = EndOfCode(line, end);
    if (!is_address && BeginsWordWithoutSpace(line.substr(end))) break;
  }
  return end;
}

void PaintRows(std::vector<std::string>& rows) {
  bool bold = false, italic = false;
  const auto style = [&] { return Concat(bold ? "\x1b[1m" : "", italic ? "\x1b[3m" : ""); };
  const auto reset = [&] { return bold || italic ? "\x1b[0m" : ""; };
  for (std::string& row : rows) {
    std::string painted = style();
    for (const char c : row) {
      if (c != kBoldCode && c != kItalicCode) {
        painted += c;
        continue;
      }
      painted += reset();
      bool& switched = c == kBoldCode ? bold : italic;
      switched = !switched;
      painted += style();
    }
    row = painted + reset();
  }
}

}  // namespace decentd
