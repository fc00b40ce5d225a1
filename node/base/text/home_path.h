// Only a shell replaces the "~" at the start of a path, and not after "--dir=" or in quotes.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// Empty unless a shell would have replaced the start of the path, as in "~", "~/keys" and
// "~erin/keys". Other programs would use a folder named "~". Can read the list of accounts.
std::string HomePathProblem(std::string_view path);

}  // namespace decentd
