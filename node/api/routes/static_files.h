// Files that are part of the program: the dashboard's (tools/dashboard) and the API's description.
// Thread-safe.
#pragma once

#include <string_view>
#include <vector>

#include "node/base/http/http.h"
#include "node/base/text/embedded_file.h"

namespace decentd {

// All of them. Written by cmake/Embed.cmake.
const std::vector<EmbeddedFile>& EmbeddedFiles();

// A file of the dashboard; "" is its first page. 404 where there is none.
HttpReply StaticFile(std::string_view path);

// The OpenAPI 3.1 document.
HttpReply ApiDescription();

}  // namespace decentd
