// URLs and their percent escapes. Pure functions, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace decentd {

// The parts of an absolute URL, as libcurl reads them before it connects.
struct Url {
  std::string scheme{}, host{};  // in lower case; an IPv6 address has its brackets
  std::string port{};            // empty unless the URL names one
  std::string path{};            // "/" if the URL has none
  bool has_credentials = false;
};

std::optional<Url> ParseUrl(const std::string& url);

// The URL with another path and without a fragment. Empty if the URL is invalid.
std::string WithUrlPath(const std::string& url, const std::string& path);

// "http://Host:1/v1" -> "Host:1". Empty without a scheme. Stored files and variables are named
// after this spelling, which libcurl would normalise, as from 127.1 to 127.0.0.1.
std::string AuthorityOf(std::string_view url);

// The letters in an escape. RFC 3986 prefers capitals, but cards are signed with small ones.
enum class HexCase { kUpper, kLower };

// Escapes each byte for which `is_plain` returns false.
std::string PercentEncoded(std::string_view text, bool (*is_plain)(char),
                           HexCase letters = HexCase::kUpper);
// Letters and digits of ASCII, '.', '_' and '-'. No part of a URL needs an escape for them.
bool IsPlainInUrl(char c);

// The result can have any bytes. A plus sign and an incomplete escape stay.
std::string PercentDecoded(std::string_view text);

}  // namespace decentd
