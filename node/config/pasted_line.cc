#include "node/config/pasted_line.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "crypto/digest.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// A chat links the address in a card, as <URL|text> or as [text](URL).
std::string WithoutLinks(std::string_view text) {
  constexpr size_t kMaxLinkBytes = 1'000;
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    const std::string_view rest = text.substr(i, kMaxLinkBytes);
    if (rest.starts_with("<http") && rest.find('|') < rest.find('>')) {
      i += rest.find('|');
    } else if (rest.starts_with("](http") && rest.find(')') != rest.npos) {
      const size_t from = plain.size() - std::min(plain.size(), kMaxLinkBytes);
      const size_t open = std::string_view(plain).substr(from).rfind('[');
      if (open != plain.npos) plain.erase(from + open, 1);
      i += rest.find(')');
    } else {
      plain += text[i];
    }
  }
  return plain;
}

// Text without formatting.
struct PlainText {
  std::string text;
  std::vector<size_t> gaps;  // the positions at which something was removed, ascending
};

PlainText Unformatted(std::string_view pasted) {
  std::string text(pasted);
  std::erase(text, '\0');  // of UTF-16
  // Quoted-printable encodes each '=' of a card. A single label can also begin with 3D.
  const std::string joined = absl::StrReplaceAll(text, {{"=\r\n", ""}, {"=\n", ""}});
  if (ContainsAny(joined, {"/owner=3D"}) && ContainsAny(joined, {"/family=3D"})) {
    text = absl::StrReplaceAll(joined, {{"=3D", "="}});
  }
  text = WithoutLinks(text);
  for (const char* space : {"<br>", "<br/>", "<br />", "<wbr>", "&nbsp;", "&gt;", "\\r", "\\n"}) {
    absl::StrReplaceAll({{space, " "}}, &text);
  }
  absl::StrReplaceAll({{"&#x2F;", "/"}, {"&#47;", "/"}}, &text);
  absl::StrReplaceAll({{"\u2010", "-"}, {"\u2011", "-"}, {"\u2212", "-"}}, &text);
  absl::StrReplaceAll({{"\u2013", "--"}, {"\u2014", "--"}}, &text);
  PlainText plain;
  for (const char c : text) {
    // No line contains these characters.
    if (absl::ascii_isgraph(c) && std::string_view("<>`\"'\\*|~").find(c) == std::string::npos) {
      plain.text += c;
    } else {
      plain.gaps.push_back(plain.text.size());
    }
  }
  absl::StrReplaceAll({{"Decentd-card/", "decentd-card/"}, {"Decentd-roster/", "decentd-roster/"}},
                      &plain.text);
  return plain;
}

// The position after this number of slashes, or the end.
size_t AfterSlashes(std::string_view text, size_t slashes) {
  size_t end = 0;
  for (; end < text.size() && slashes > 0; ++end) slashes -= text[end] == '/' ? 1 : 0;
  return end;
}

std::string_view LineAtStartOf(std::string_view piece, const LineForm& form) {
  return piece.substr(0, AfterSlashes(piece, form.slashes) + kChecksumDigits);
}

bool HasItsChecksum(std::string_view line) {
  const size_t sum = line.rfind('/') + 1;
  return line.substr(sum) == Checksum(line.substr(0, sum));
}

// The number of bytes at the start of `piece` that only repeat `whole`. 0 if the piece is another
// line. Its first `word` bytes were pasted without a gap.
size_t RepeatedBytes(std::string_view piece, size_t word, std::string_view whole,
                     const LineForm& form) {
  const size_t equal = std::ranges::mismatch(piece, whole).in1 - piece.begin();
  if (form.slashes_of_owner > 0 && equal >= AfterSlashes(whole, form.slashes_of_owner)) {
    return std::min(piece.size(), whole.size());
  }
  const bool quotation_ends =
      equal >= word || std::string_view(".,:!?&()[]").find(piece[equal]) != std::string::npos;
  return quotation_ends ? equal : 0;
}

// Removes the quotations of the end of `whole`.
void EraseEndsOf(std::string_view whole, std::string& text) {
  const std::string_view sum = whole.substr(whole.rfind('/'));
  for (size_t at = text.find(sum); at != std::string::npos; at = text.find(sum, at + 1)) {
    auto quoted = std::make_reverse_iterator(text.begin() + at + sum.size());
    std::fill(quoted, std::mismatch(quoted, text.rend(), whole.rbegin(), whole.rend()).first, ' ');
  }
}

}  // namespace

std::string Checksum(std::string_view text) {
  return Sha256(text).Hex().substr(0, kChecksumDigits);
}

std::string WithoutFormatting(std::string_view pasted) { return Unformatted(pasted).text; }

PastedLines FindPastedLines(std::string_view pasted, const LineForm& form) {
  const PlainText plain = Unformatted(pasted);
  const std::string_view text = plain.text;
  std::vector<std::string_view> pieces;  // each from one start to the next
  std::set<std::string_view> whole;
  PastedLines found{.lines = {}, .around = std::string(text.substr(0, text.find(form.start)))};
  for (size_t begin = found.around.size(); begin < text.size(); begin += pieces.back().size()) {
    pieces.push_back(text.substr(begin, text.find(form.start, begin + 1) - begin));
    const std::string_view line = LineAtStartOf(pieces.back(), form);
    if (HasItsChecksum(line)) whole.insert(line);
  }
  for (const std::string_view piece : pieces) {
    const std::string_view line = LineAtStartOf(piece, form);
    size_t used = 0;
    if (!whole.contains(line)) {
      const size_t begin = piece.data() - text.data();
      const auto gap = std::ranges::lower_bound(plain.gaps, begin + form.start.size());
      const size_t word = std::min(piece.size(), gap == plain.gaps.end() ? piece.size() : *gap - begin);
      // A neighbour in the order has the longest equal beginning.
      const auto next = whole.lower_bound(piece);
      if (next != whole.end()) used = RepeatedBytes(piece, word, *next, form);
      if (next != whole.begin()) {
        used = std::max(used, RepeatedBytes(piece, word, *std::prev(next), form));
      }
    }
    if (used == 0) used = found.lines.emplace_back(line).size();
    Append(found.around, " ", piece.substr(used));
  }
  if (form.slashes_of_owner > 0) {
    for (const std::string_view line : whole) EraseEndsOf(line, found.around);
  }
  return found;
}

}  // namespace decentd
