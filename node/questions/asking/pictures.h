// Recognises the pictures that a conversation can contain. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// The media type of a PNG, JPEG, GIF or WebP file, otherwise empty. Only the first bytes count,
// because clients often declare a wrong type, which providers then reject.
inline std::string PictureType(std::string_view bytes) {
  if (bytes.starts_with("\x89PNG\r\n\x1a\n")) return "image/png";
  if (bytes.starts_with("\xff\xd8\xff")) return "image/jpeg";
  if (bytes.starts_with("GIF87a") || bytes.starts_with("GIF89a")) return "image/gif";
  if (bytes.size() >= 12 && bytes.starts_with("RIFF") && bytes.substr(8, 4) == "WEBP") {
    return "image/webp";
  }
  return "";
}

}  // namespace decentd
