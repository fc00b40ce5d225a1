// The list of places in which a secret stands: after its name, or in the syntax of a login. Pure.
// Texts can have JSON's escapes, and the prefixes with which agents, grep and diff begin a line.
#pragma once

#include <string_view>
#include <vector>

namespace decentd::key_forms {

// Without quotation marks, the value can be an expression, and can extend to the end of its line.
struct NamedValue {
  std::string_view name{};  // empty if only the syntax shows the secret
  std::string_view value{};
};

struct SecretPlaces {
  std::vector<NamedValue> values{};  // they can overlap, or be empty
  std::vector<NamedValue> lines{};   // each short line that mentions a secret
};

SecretPlaces FindSecretPlaces(std::string_view text);

// For a tool's result, where a harmless value that is found too costs the judges little: the inert
// parts of all values, whatever their form. They are in their order, and do not overlap.
std::vector<std::string_view> NamedSecrets(std::string_view text);

}  // namespace decentd::key_forms
