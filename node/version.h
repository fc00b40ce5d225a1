// The version of this build. cmake/Version.cmake writes the definition.
#pragma once

namespace decentd {

// For example "0.2.0 (commit 1a2b3c4)".
const char* VersionWithCommit();

}  // namespace decentd
