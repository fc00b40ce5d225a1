#include "node/llm/output/citations.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "nlohmann/json.hpp"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

constexpr size_t kMaxCitations = 100;
constexpr size_t kMaxCitationBytes = 16 * 1024;  // of all lines

// Empty unless it is a web address. Escapes the characters that could end it or begin markup.
std::string CitedUrl(std::string_view url) {
  url = Trim(url);
  if (!url.starts_with("https://") && !url.starts_with("http://")) return "";
  return PercentEncoded(url, [](char c) {
    return !absl::ascii_iscntrl(c) && std::string_view(" <>\"`[]").find(c) == std::string::npos;
  });
}

std::string_view AfterCharacters(std::string_view text, uint64_t count) {
  for (; count > 0 && !text.empty(); --count) {
    text.remove_prefix(std::max<size_t>(Utf8CharacterLength(text), 1));
  }
  return text;
}

// The number of the only mark, such as "[2]", in the part of the text that an annotation covers.
std::optional<uint64_t> NumberInSpan(const nlohmann::json& annotation, std::string_view text) {
  static const re2::RE2 one_mark(R"([^\[]*\[+\^?(\d{1,4})\][^\[]*)");
  const uint64_t start = CountAt(annotation, {"start_index"}).value_or(0);
  const uint64_t end = CountAt(annotation, {"end_index"}).value_or(0);
  if (end <= start) return std::nullopt;
  text = AfterCharacters(text, start);
  text.remove_suffix(AfterCharacters(text, end - start).size());
  uint64_t number = 0;
  if (!re2::RE2::FullMatch({text.data(), text.size()}, one_mark, &number)) return std::nullopt;
  return number;
}

bool MentionsUrl(const std::string& answer, const std::string& url) {
  static const re2::RE2 url_end(R"([.,:;!?]*(?:[\s)\]>"'*]|$))");
  for (size_t at = 0; (at = answer.find(url, at)) != std::string::npos; ++at) {
    if (url_end.Match(answer, at + url.size(), answer.size(), re2::RE2::ANCHOR_START, nullptr, 0)) {
      return true;
    }
  }
  return false;
}

bool IsOnlyData(std::string_view answer) {
  if (answer.starts_with("```")) return answer.find("\n```") + 4 == answer.size();
  return (answer.starts_with('{') || answer.starts_with('[')) && CheckJson(answer).ok();
}

}  // namespace

void ReadCitations(const nlohmann::json& list, std::string_view text,
                   std::vector<Citation>& citations) {
  uint64_t position = 0;
  for (const nlohmann::json& item : ItemsAt(list, {})) {
    if (++position > kMaxCitations || citations.size() == kMaxCitations) return;
    const nlohmann::json& source = item.contains("url_citation") ? item["url_citation"] : item;
    std::string url = CitedUrl(source.is_string() ? TextAt(source, {}) : TextAt(source, {"url"}));
    if (url.empty()) continue;
    // A plain list is numbered by position. Annotations repeat an address for each of its uses.
    std::optional<uint64_t> number = source.is_string() ? position : NumberInSpan(source, text);
    if (!number) number = CountAt(source, {"id"});
    const bool known = std::ranges::any_of(citations, [&](const Citation& other) {
      return other.url == url && other.number == number.value_or(other.number);
    });
    if (known) continue;
    const uint64_t last =
        citations.empty() ? 0 : std::ranges::max_element(citations, {}, &Citation::number)->number;
    citations.push_back({number.value_or(last + 1), std::move(url)});
  }
}

void AppendCitations(const std::vector<Citation>& citations, std::string& answer) {
  if (citations.empty() || IsBlank(answer) || IsOnlyData(Trim(answer))) return;
  std::string lines;
  for (const auto& [number, url] : citations) {
    const std::string line = Concat("\n- [", number, "] ", url);
    if (lines.size() + line.size() <= kMaxCitationBytes && !MentionsUrl(answer, url)) lines += line;
  }
  if (!lines.empty()) Append(answer, answer.ends_with('\n') ? "" : "\n", lines);
}

}  // namespace decentd::llm
