#include "node/base/text/url.h"

#include <curl/curl.h>

#include <memory>
#include <new>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

using CurlUrl = std::unique_ptr<CURLU, decltype(&curl_url_cleanup)>;
using CurlText = std::unique_ptr<char, decltype(&curl_free)>;

// Null if the URL is invalid.
CurlUrl OpenUrl(const std::string& url) {
  CurlUrl parts(curl_url(), curl_url_cleanup);
  if (curl_url_set(parts.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) parts.reset();
  return parts;
}

std::string UrlPart(const CurlUrl& url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url.get(), part, &text, 0) != CURLUE_OK) return "";
  return CurlText(text, curl_free).get();
}

}  // namespace

std::optional<Url> ParseUrl(const std::string& url) {
  const CurlUrl parts = OpenUrl(url);
  if (parts == nullptr) return std::nullopt;
  const std::string credentials =
      UrlPart(parts, CURLUPART_USER) + UrlPart(parts, CURLUPART_PASSWORD);
  return Url{.scheme = UrlPart(parts, CURLUPART_SCHEME),
             .host = LowerCase(UrlPart(parts, CURLUPART_HOST)),
             .port = UrlPart(parts, CURLUPART_PORT),
             .path = UrlPart(parts, CURLUPART_PATH),
             .has_credentials = !credentials.empty()};
}

std::string WithUrlPath(const std::string& url, const std::string& path) {
  const CurlUrl parts = OpenUrl(url);
  if (parts == nullptr) return "";
  curl_url_set(parts.get(), CURLUPART_PATH, path.c_str(), 0);
  curl_url_set(parts.get(), CURLUPART_FRAGMENT, nullptr, 0);
  return UrlPart(parts, CURLUPART_URL);
}

std::string AuthorityOf(std::string_view url) {
  constexpr std::string_view kAfterScheme = "://";
  const size_t scheme = url.find(kAfterScheme);
  if (scheme == std::string_view::npos) return "";
  url.remove_prefix(scheme + kAfterScheme.size());
  return std::string(url.substr(0, url.find_first_of("/?#")));
}

std::string PercentEncoded(std::string_view text, bool (*is_plain)(char), HexCase letters) {
  const char* digits = letters == HexCase::kUpper ? "0123456789ABCDEF" : "0123456789abcdef";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_plain(c)) {
      encoded += c;
    } else {
      encoded += {'%', digits[byte / 16], digits[byte % 16]};
    }
  }
  return encoded;
}

bool IsPlainInUrl(char c) { return absl::ascii_isalnum(c) || c == '.' || c == '_' || c == '-'; }

std::string PercentDecoded(std::string_view text) {
  if (text.empty()) return "";  // for libcurl, the length 0 means that a NUL ends the text
  int size = 0;
  const CurlText decoded(
      curl_easy_unescape(nullptr, text.data(), static_cast<int>(text.size()), &size), curl_free);
  if (decoded == nullptr) throw std::bad_alloc();
  return {decoded.get(), static_cast<size_t>(size)};
}

}  // namespace decentd
