// Explains a file that is no proof at all. The decoder's error would only name its own format.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// The cause and the next step. Empty if the file can be a damaged proof.
std::string WhyNoProof(std::string_view bytes);

}  // namespace decentd
