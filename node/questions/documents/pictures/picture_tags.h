// The two lists of tags that several picture formats embed. Each mixes what a viewer needs with
// facts about the author. Pure, thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace decentd::pictures {

inline constexpr std::string_view kExifStart{"Exif\0\0", 6};
inline constexpr size_t kMaxProfileBytes = 4 << 20;

// Exif data with only the orientation, or empty if the picture is upright. `exif` can begin with
// kExifStart, and the result does not.
std::string BareExif(std::string_view exif);

// An ICC profile with only the tags that convert colours. A screenshot's profile otherwise has the
// display's name and serial number. Empty if the profile is damaged or too large.
std::string BareColourProfile(std::string_view profile);

}  // namespace decentd::pictures
