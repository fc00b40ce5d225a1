#include "node/base/json/loose_json.h"

#include <algorithm>
#include <span>
#include <utility>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"

namespace decentd::llm {
namespace {

constexpr int kMaxDepth = 24;  // scores need four levels
// The maximum number of steps for each character. Most texts need two or three.
constexpr size_t kMaxSteps = 100;

constexpr size_t kNone = std::string_view::npos;

// Models that write in other languages slip into their punctuation.
constexpr std::string_view kOtherQuotes[] = {"“", "”", "„", "«", "»", "「", "」", "『", "』", "＂"};
constexpr std::string_view kOtherCommas[] = {"，", "、", "،"};
constexpr std::string_view kOtherColons[] = {"："};

bool IsQuote(char c) { return c == '"' || c == '\''; }
bool IsSpace(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }

class LooseParser {
 public:
  explicit LooseParser(std::string_view text)
      : text_(text),
        is_ascii_(std::ranges::all_of(text, [](char c) { return (c & 0x80) == 0; })),
        steps_(text.size() * kMaxSteps) {}

  LooseJson All() {
    LooseJson found;
    while ((at_ = text_.find_first_of("{[", at_)) != kNone && steps_ > 0) {
      const size_t start = at_, remarks = remarks_.size();
      if (auto value = Outermost()) {
        found.values.push_back(*std::move(value));
      } else {
        remarks_.resize(remarks);  // braces in prose, perhaps with an object inside
        found.complete = false;
        at_ = start + 1;
      }
    }
    found.remarks = std::move(remarks_);
    return found;
  }

 private:
  // The character at `i`, or 0 at the end.
  char At(size_t i) {
    if (steps_ == 0) return 0;
    --steps_;
    return i < text_.size() ? text_[i] : '\0';
  }

  // The length of one of the marks at `i`, or 0.
  size_t OtherMark(size_t i, std::span<const std::string_view> marks) const {
    if (!reads_other_marks_ || i >= text_.size()) return 0;
    const auto found = std::ranges::find_if(
        marks, [&](std::string_view mark) { return text_.substr(i).starts_with(mark); });
    return found == marks.end() ? 0 : found->size();
  }
  size_t Quote(size_t i) { return IsQuote(At(i)) ? 1 : OtherMark(i, kOtherQuotes); }
  size_t Comma(size_t i) { return At(i) == ',' ? 1 : OtherMark(i, kOtherCommas); }
  size_t Colon(size_t i) { return At(i) == ':' ? 1 : OtherMark(i, kOtherColons); }

  // In valid JSON, the marks of other scripts are text. REQUIRES: as for Structure.
  std::optional<LooseValue> Outermost() {
    const size_t start = at_, remarks = remarks_.size();
    std::optional<LooseValue> plain = Structure(0);
    if (is_ascii_ || (plain && CheckJson(plain->text).ok())) return plain;
    const size_t plain_end = std::exchange(at_, start), plain_remarks = remarks_.size();
    reads_other_marks_ = true;
    std::optional<LooseValue> other = Structure(0);
    reads_other_marks_ = false;
    if (!other || (plain && at_ < plain_end)) {
      at_ = plain_end;
      remarks_.resize(plain_remarks);
      return plain;
    }
    remarks_.erase(remarks_.begin() + static_cast<std::ptrdiff_t>(remarks),
                   remarks_.begin() + static_cast<std::ptrdiff_t>(plain_remarks));
    return other;
  }

  size_t AfterSpace(size_t i) {
    while (IsSpace(At(i))) ++i;
    return i;
  }

  // Skips white space and comments.
  void Skip() {
    while (true) {
      at_ = AfterSpace(at_);
      if (At(at_) != '/') return;
      const char second = At(at_ + 1);
      const std::string_view end = second == '/' ? "\n" : "*/";
      if (second != '/' && second != '*') return;
      const size_t start = at_, found = text_.find(end, at_ + 2);
      at_ = found == kNone ? text_.size() : found + end.size();
      steps_ -= std::min(steps_, at_ - start);
      remarks_.push_back({text_.substr(start, at_ - start)});
    }
  }

  std::optional<LooseValue> Value(int depth, char container) {
    const char c = At(at_);
    if (c == '{' || c == '[') return Structure(depth + 1);
    const auto text = Quote(at_) > 0 ? String(container) : Word(false);
    if (!text) return std::nullopt;
    return LooseValue{LooseValue::Kind::kScalar, *text, {}};
  }

  // REQUIRES: '{' or '[' at at_. After it on success.
  std::optional<LooseValue> Structure(int depth) {
    if (depth > kMaxDepth) return std::nullopt;
    const size_t start = at_;
    const char container = text_[at_++];
    const char close = container == '{' ? '}' : ']';
    LooseValue value;
    value.kind = container == '{' ? LooseValue::Kind::kObject : LooseValue::Kind::kArray;
    while (true) {
      Skip();
      if (At(at_) == close) break;
      LooseMember member;
      if (container == '{') {
        const auto key = Quote(at_) > 0 ? String(':') : Word(true);
        Skip();
        if (!key || Colon(at_) == 0) return std::nullopt;
        at_ += Colon(at_);
        Skip();
        member.key = *key;
      }
      auto inner = Value(depth, container);
      if (!inner) return std::nullopt;
      member.value = *std::move(inner);
      value.members.push_back(std::move(member));
      Skip();
      at_ += Comma(at_);
    }
    value.text = text_.substr(start, ++at_ - start);
    return value;
  }

  // A number, true, N, or a few words; ends before punctuation, a comment or the line's end.
  std::optional<std::string_view> Word(bool is_key) {
    const size_t start = at_;
    const bool is_number = At(at_) >= '0' && At(at_) <= '9';
    for (char c = At(at_); c != '\0' && std::string_view(",:{}[]\"'\r\n\\").find(c) == kNone;
         c = At(++at_)) {
      if (c == '/' && (At(at_ + 1) == '/' || At(at_ + 1) == '*')) break;
      if (is_key && OtherMark(at_, kOtherColons) > 0) break;
      if (is_number && OtherMark(at_, kOtherCommas) > 0) break;
    }
    const std::string_view word = Trim(text_.substr(start, at_ - start));
    if (word.empty()) return std::nullopt;
    if (HasAnyLetter(word)) remarks_.push_back({word, is_key});
    return word;
  }

  // REQUIRES: a quote at at_. `context` is the container of a value, or ':' for a key. Keys with a
  // quote inside are invalid, because they start within a quotation.
  std::optional<std::string_view> String(char context) {
    const char quote = text_[at_] == '\'' ? '\'' : '"';
    at_ += Quote(at_);
    const size_t start = at_;
    bool in_quotation = false;  // between two quotes of another script
    for (char c = At(at_); c != '\0'; c = At(++at_)) {
      if (c == '\\') {
        ++at_;
      } else if (c == quote && EndsString(at_ + 1, context)) {
        remarks_.push_back({text_.substr(start, at_++ - start), context == ':'});
        return remarks_.back().text;
      } else if (c == quote && context == ':') {
        return std::nullopt;
      } else if (const size_t length = OtherMark(at_, kOtherQuotes); length > 0) {
        if (OtherQuoteEndsString(at_ + length, context, in_quotation)) {
          remarks_.push_back({text_.substr(start, at_ - start), context == ':'});
          at_ += length;
          return remarks_.back().text;
        }
        in_quotation = !in_quotation;
      }
    }
    return std::nullopt;
  }

  // Such quotes mostly enclose words within the string, so they need more evidence.
  bool OtherQuoteEndsString(size_t i, char context, bool in_quotation) {
    if (!EndsString(i, context)) return false;
    i = AfterSpace(i);
    const size_t comma = Comma(i);
    if (comma == 0) return !in_quotation && At(i) != '/';
    const size_t next = AfterSpace(i + comma);
    if (At(next) == '"') return !EndsString(next + 1, context);
    return !in_quotation && Quote(next) > 0;
  }

  // Whether the text from `i` on permits the end of a string before `i`. After an unescaped quote
  // inside a remark, a word follows in most cases.
  bool EndsString(size_t i, char context) {
    i = AfterSpace(i);
    const char c = At(i);
    if (c == '/') return At(i + 1) == '/' || At(i + 1) == '*';
    if (context == ':') return Colon(i) > 0;
    if (c == (context == '{' ? '}' : ']')) return true;
    const size_t comma = Comma(i);
    if (comma == 0) return false;
    i = AfterSpace(i + comma);
    // The comma of another script mostly continues a sentence.
    if (c != ',' && Quote(i) == 0) return false;
    return context == '[' || StartsMember(i);
  }

  // Whether a key with a colon, the object's end or a comment starts at `i`.
  bool StartsMember(size_t i) {
    char c = At(i);
    if (c == '}' || c == '/') return true;
    const size_t opening = Quote(i);
    const char quote = c == '\'' ? c : '"';
    const auto ends_key = [&] {
      if (opening > 0) return c == quote || OtherMark(i, kOtherQuotes) > 0;
      return c == ':' || c == ',' || IsQuote(c);
    };
    for (c = At(i += opening); c != '\0' && !ends_key(); c = At(++i)) {
      if (c == '\\') ++i;
    }
    return Colon(opening > 0 ? AfterSpace(i + Quote(i)) : i) > 0;
  }

  const std::string_view text_;
  const bool is_ascii_;
  bool reads_other_marks_ = false;
  size_t steps_;
  size_t at_ = 0;
  std::vector<LooseRemark> remarks_;
};

}  // namespace

LooseJson FindLooseJson(std::string_view text) { return LooseParser(text).All(); }

}  // namespace decentd::llm
