#include "node/questions/documents/encoded_pictures.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "node/questions/asking/pictures.h"

namespace decentd {
namespace {

constexpr char kPictureNote[] = "[picture left out]";
constexpr size_t kMinPictureDigits = 200;  // a smaller picture costs little, and can be test data
constexpr size_t kMinLineDigits = 40;      // no word is so long
constexpr size_t kMaxLineDigits = 256;
constexpr size_t kSignatureDigits = 16;

// The digits '/' and '+', as JSON, URLs and HTML escape them.
constexpr std::pair<std::string_view, char> kEscapedDigits[] = {
    {"\\/", '/'}, {"\\u002f", '/'}, {"%2f", '/'},   {"&#47;", '/'}, {"&#x2f;", '/'},
    {"%2b", '+'}, {"\\u002b", '+'}, {"&#43;", '+'}, {"&#x2b;", '+'}};

// Digits of base64 without anything between them.
struct DigitRun {
  std::string_view source;
  std::string head{};  // the first digits
  size_t digits = 0;
};

DigitRun DigitRunAt(std::string_view text) {
  DigitRun run;
  size_t end = 0;
  for (; end < text.size(); ++run.digits) {
    char digit = text[end];
    if (absl::ascii_isalnum(digit) || digit == '+' || digit == '/') {
      ++end;
    } else {
      if (digit != '\\' && digit != '%' && digit != '&') break;
      const auto* escape = std::ranges::find_if(kEscapedDigits, [&](const auto& one) {
        return LowerCase(text.substr(end, one.first.size())) == one.first;
      });
      if (escape == std::end(kEscapedDigits)) break;
      digit = escape->second;
      end += escape->first.size();
    }
    if (run.digits < kSignatureDigits) run.head += digit;
  }
  run.source = text.substr(0, end);
  return run;
}

// Skips the words that are too short to begin a picture. The quick build does not optimise, so this
// loop over most bytes of a text calls no function.
size_t SkipShortWords(std::string_view text, size_t from) {
  const char* const bytes = text.data();
  const size_t size = text.size();
  size_t word = from;
  for (size_t at = from; at < size && at - word < kSignatureDigits; ++at) {
    const char c = bytes[at];
    // The escapes have the last five.
    const bool may_be_digit = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                              (c >= '/' && c <= '9') || c == '+' || c == '\\' || c == '%' ||
                              c == '&' || c == '#' || c == ';';
    if (may_be_digit) continue;
    if (c == ',' && at > 0 && bytes[at - 1] == '4') return word;  // the end of "base64,"
    word = at + 1;
  }
  return word;
}

// The length of the match at the beginning of `text`, or 0.
size_t MatchedBytes(std::string_view text, const re2::RE2& pattern) {
  re2::StringPiece rest(text.data(), text.size());
  return re2::RE2::Consume(&rest, pattern) ? text.size() - rest.size() : 0;
}

bool HasPictureSignature(const DigitRun& run) {
  // TIFF, BMP, ICO, AVIF, HEIC and SVG.
  static const auto kOthers = LazyPattern(
      R"((?s)II\*\x00|MM\x00\*|BM.{4}\x00{4}|\x00\x00\x01\x00.\x00|.{4}ftyp(?:avi|hei|mif1)|<svg)",
      re2::RE2::Latin1);
  std::string bytes;
  if (run.digits < kSignatureDigits || !absl::Base64Unescape(run.head, &bytes)) return false;
  return !PictureType(bytes).empty() || MatchedBytes(bytes, *kOthers) > 0;
}

// `before` ends with the beginning of a data: URL, a notebook's key, or the headers of a MIME part.
bool DeclaresPicture(std::string_view before) {
  constexpr size_t kMaxDeclarationBytes = 600;
  static const auto kDeclaration =
      LazyPattern(R"((?i)(?:data:image/[\w.+;=-]+;base64,\s*|"image/[\w.+-]+":[\s\[]*"|)"
                  R"(content-type: *image/(?:[^\r\n]+\r?\n)+\r?\n)$)",
                  re2::RE2::Latin1);
  before.remove_prefix(before.size() - std::min(before.size(), kMaxDeclarationBytes));
  return before.find("image/") != before.npos &&
         re2::RE2::PartialMatch({before.data(), before.size()}, *kDeclaration);
}

size_t PaddingBytes(std::string_view text) {
  static const auto kPadding = LazyPattern(R"((?i)(?:=3D|%3D|\\u003D|=){1,2})", re2::RE2::Latin1);
  return MatchedBytes(text, *kPadding);
}

size_t LineBreakBytes(std::string_view text) {
  static const auto kBreak = LazyPattern(
      R"((?:\\r)?(?:\\n)?["']\s*[,+]?\s*b?["']|)"  // between the strings of a list or a program
      R"(=?\r?\n[ \t>]*|)"                         // also in quoted-printable, and in a reply
      R"((?:\\r)?\\n *|(?i:&#1[03];|&#x0?[ad];|%0[ad])+ *| +)",
      re2::RE2::Latin1);
  return MatchedBytes(text, *kBreak);
}

// Whether a short run can end a picture that has `digits` before it. In doubt, it stays as text.
bool IsLastLine(const DigitRun& run, size_t digits, std::string_view after) {
  static const auto kWord = LazyPattern(R"([A-Z]?[a-z]+|[A-Z]+|\d+)");
  constexpr std::string_view kEnds = "\r\n\"')<>\\&";
  const size_t padding = PaddingBytes(after);
  if (padding < after.size() && kEnds.find(after[padding]) == kEnds.npos) return false;
  const size_t rest = (digits + run.digits) % 4;
  if (padding > 0) return rest >= 2;
  return rest == 0 && run.digits > 0 && !re2::RE2::FullMatch(std::string(run.source), *kWord);
}

// The extent of an encoded picture, with its line breaks.
struct EncodedPicture {
  size_t bytes = 0;
  size_t digits = 0;
};

// `text` begins with `first`. Encoders write lines of one width, but the first can be shorter.
EncodedPicture PictureAt(std::string_view text, const DigitRun& first) {
  EncodedPicture picture{first.source.size(), first.digits};
  for (size_t width = first.digits;;) {
    const size_t gap = LineBreakBytes(text.substr(picture.bytes));
    const DigitRun next = DigitRunAt(text.substr(picture.bytes + gap));
    const size_t end = picture.bytes + gap + next.source.size();
    const bool is_wrapped =
        width <= kMaxLineDigits || next.digits == width || picture.digits > first.digits;
    // A hash or a number has only hexadecimal digits, and so has a plain area, which is "AAAA".
    const bool is_encoded =
        next.digits >= kMinLineDigits &&
        (!std::ranges::all_of(next.source, absl::ascii_isxdigit) || next.digits == width);
    if (gap == 0 || !is_wrapped || HasPictureSignature(next) ||
        !(is_encoded ||
          (next.digits < width && IsLastLine(next, picture.digits, text.substr(end))))) {
      break;
    }
    const bool is_second = picture.digits == first.digits;
    picture = {end, picture.digits + next.digits};
    if (!is_encoded || (next.digits < width && !is_second)) break;
    width = next.digits;
  }
  picture.bytes += PaddingBytes(text.substr(picture.bytes));
  return picture;
}

// Appends `text`, with `empty_lines` after its first line. They remain to do if it has no end.
void AppendWithEmptyLines(std::string_view text, size_t& empty_lines, std::string& out) {
  const size_t end = text.find('\n');
  Append(out, text.substr(0, end));
  if (end != text.npos)
    Append(out, std::string(std::exchange(empty_lines, 0), '\n'), text.substr(end));
}

}  // namespace

void LeaveOutEncodedPictures(Document& file, LineNumbers numbers) {
  if (file.type != "text/plain") return;
  const std::string_view text = file.content;
  std::string kept;
  size_t pictures = 0, copied = 0, empty_lines = 0;
  for (size_t at = 0; at < text.size();) {
    if (!text.substr(0, at).ends_with("base64,")) at = SkipShortWords(text, at);
    const DigitRun run = DigitRunAt(text.substr(at));
    if (run.digits == 0) {
      at += text.substr(at).starts_with("\\n") ? 2 : 1;
      continue;
    }
    // A line of a mail can end soon after the beginning of a data: URL.
    const bool may_be_declared =
        run.digits >= kMinLineDigits || text.substr(0, at).ends_with("base64,");
    if (!HasPictureSignature(run) && !(may_be_declared && DeclaresPicture(text.substr(0, at)))) {
      at += run.source.size();
      continue;
    }
    const EncodedPicture picture = PictureAt(text.substr(at), run);
    if (picture.digits >= kMinPictureDigits) {
      AppendWithEmptyLines(text.substr(copied, at - copied), empty_lines, kept);
      kept += kPictureNote;
      if (numbers == LineNumbers::kKeep) {
        empty_lines +=
            static_cast<size_t>(std::ranges::count(text.substr(at, picture.bytes), '\n'));
      }
      copied = at + picture.bytes;
      ++pictures;
    }
    at += picture.bytes;
  }
  if (pictures == 0) return;
  AppendWithEmptyLines(text.substr(copied), empty_lines, kept);
  file.content = std::move(kept);
  file.warnings.push_back(
      {"unread_content",
       Concat("has ", pictures, pictures == 1 ? " encoded picture" : " encoded pictures",
              ", which the models do not see; to show a picture, send it as a file of its own")});
}

}  // namespace decentd
