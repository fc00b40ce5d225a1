#include "node/config/pasted_line.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "crypto/digest.h"
#include "node/text/text.h"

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

}  // namespace

std::string Checksum(std::string_view text) {
  return Sha256(text).Hex().substr(0, kChecksumDigits);
}

std::string WithoutFormatting(std::string_view pasted) {
  std::string text(pasted);
  std::erase(text, '\0');  // of UTF-16
  // Quoted-printable encodes each '=' of a card. A single label can also begin with 3D.
  const std::string joined = absl::StrReplaceAll(text, {{"=\r\n", ""}, {"=\n", ""}});
  if (ContainsAny(joined, {"/owner=3D"}) && ContainsAny(joined, {"/family=3D"})) {
    text = absl::StrReplaceAll(joined, {{"=3D", "="}});
  }
  text = WithoutLinks(text);
  for (const char* space : {"<br>", "<br/>", "<br />", "<wbr>", "&nbsp;", "&gt;", "\\r", "\\n"}) {
    absl::StrReplaceAll({{space, ""}}, &text);
  }
  absl::StrReplaceAll({{"&#x2F;", "/"}, {"&#47;", "/"}}, &text);
  absl::StrReplaceAll({{"\u2010", "-"}, {"\u2011", "-"}, {"\u2212", "-"}}, &text);
  absl::StrReplaceAll({{"\u2013", "--"}, {"\u2014", "--"}}, &text);
  // No line contains these characters.
  std::erase_if(text, [](char c) {
    return !absl::ascii_isgraph(c) || std::string_view("<>`\"'\\*|~").find(c) != std::string::npos;
  });
  return absl::StrReplaceAll(
      text, {{"Decentd-card/", "decentd-card/"}, {"Decentd-roster/", "decentd-roster/"}});
}

std::string FindPastedLine(std::string_view text, std::string_view start, size_t slashes) {
  const std::string ascii = WithoutFormatting(text);
  const size_t begin = ascii.find(start);
  if (begin == std::string::npos) return "";
  size_t end = begin;
  for (; end < ascii.size() && slashes > 0; ++end) slashes -= ascii[end] == '/' ? 1 : 0;
  return ascii.substr(begin, slashes > 0 ? std::string::npos : end - begin + kChecksumDigits);
}

}  // namespace decentd
