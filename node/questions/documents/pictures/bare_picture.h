// Removes all from a picture's file that is not needed to show it, such as the place of a photo.
// Pure, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace decentd {

// A new file of the same format, with only the pixels, the colours, the orientation and the
// animation. It copies known parts and decodes no pixels, so the picture loses no quality. A second
// call changes nothing. No value if the file is damaged, incomplete or unknown to PictureType.
std::optional<std::string> BarePicture(std::string_view file);

}  // namespace decentd
