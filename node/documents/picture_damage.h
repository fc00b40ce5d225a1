// Finds cut and corrupted pictures, which providers would reject. Pure.
#pragma once

#include <string_view>

namespace decentd {

// Checks the file's structure, and decodes no pixels. Bytes can follow the picture's end.
// REQUIRES: PictureType knows the bytes.
bool IsDamagedPicture(std::string_view bytes);

}  // namespace decentd
