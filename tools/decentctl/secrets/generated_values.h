// Finds the passwords of generators, whatever their symbols. They are the values in SecretPlaces
// that read neither as code, nor as a template, a pattern, a path or an address. Pure.
#pragma once

#include <string_view>
#include <vector>

namespace decentd::key_forms {

// Parts of the text without white space. They can overlap, and can contain a shell's syntax.
// `path`: of the text's file, or empty. In a file of settings, an unquoted value is no expression.
std::vector<std::string_view> GeneratedValues(std::string_view text, std::string_view path);

// For a file such as master.key or .pgpass, whose own name is the only name of its secrets.
std::vector<std::string_view> LoneValues(std::string_view text, std::string_view path);

// Such as /Admin/v2/users and AES/CBC/PKCS5Padding, which have the alphabet of base64.
bool IsPathOfWords(std::string_view value);

}  // namespace decentd::key_forms
