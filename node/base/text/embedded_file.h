// A file that is part of a program. cmake/Embed.cmake writes the functions that list them.
#pragma once

#include <string_view>

namespace decentd {

struct EmbeddedFile {
  std::string_view path;  // "index.html", "proof/verify.js", "openapi.json"
  std::string_view content;
};

}  // namespace decentd
