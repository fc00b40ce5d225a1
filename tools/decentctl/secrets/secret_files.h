// Recognises the files that exist to hold secrets, so that no model receives them. Pure.
#pragma once

#include <string_view>

namespace decentd {

// Decides by the names of the file and its folders, in capital or small letters. Give the path from
// the project's root, because a folder such as "secrets" above the root would count too.
bool IsSecretFile(std::string_view path);

}  // namespace decentd
