// What keys look like, and where they stand. The hook and the review mask them. Pure.
// All views in results point into the argument.
#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace decentd::key_forms {

inline constexpr size_t kMinSecretBytes = 8;     // a shorter one would also occur by chance
inline constexpr size_t kMinRandomBytes = 20;    // of a value whose name does not suggest a secret
inline constexpr size_t kMaxSecretBytes = 8192;  // longer values are pictures and archives

// The matches of the pattern's group in the text.
std::vector<std::string_view> GroupsOf(std::string_view text, const re2::RE2& pattern);
// Removes the next run of a key's characters from the text, and returns it. Empty at the end.
std::string_view TakeToken(std::string_view& text);
// The parts of a token between its words and dots: "api03-x7Kq" of "sk-ant-api03-x7Kq".
std::vector<std::string_view> PartsBetweenWords(std::string_view token);

// The longest of the keys with which the text begins, or empty. Tokens of one issuer begin alike,
// so trying each would take quadratic time.
std::string_view LongestKeyAt(std::string_view text,
                              const std::set<std::string, std::less<>>& keys);

bool IsOrdinaryWord(std::string_view text);
bool LooksRandom(std::string_view text);
// Whether a host, device or file could have this name, such as db01-eu1, nvme0n1p2 or WebSrv01.
bool CouldBeName(std::string_view text);

inline constexpr char kSecretWords[] =
    "(?i:key|token|secret|pass|pwd|credential|auth|bearer|basic|cookie|salt)";

// The tokens with a prefix that an issuer documents.
std::vector<std::string_view> IssuedTokens(std::string_view text);
// The pieces of the passwords in URLs, in their order.
std::vector<std::string_view> PasswordPieces(std::string_view text);
// The texts that are secrets if they look random: logins in URLs and in the options of programs.
std::vector<std::string_view> LoginValues(std::string_view line);
// The same for the paths of URLs, where many such texts are only ids.
std::vector<std::string_view> PathValues(std::string_view line);

}  // namespace decentd::key_forms
