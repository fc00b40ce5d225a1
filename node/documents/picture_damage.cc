#include "node/documents/picture_damage.h"

#include <boost/crc.hpp>
#include <cstddef>
#include <cstdint>

namespace decentd {
namespace {

// Big-endian. Bytes behind the end count as 0.
size_t NumberAt(std::string_view bytes, size_t at, size_t length = 1) {
  size_t number = 0;
  for (size_t i = at; i < at + length; ++i) {
    number = number << 8 | (i < bytes.size() ? static_cast<uint8_t>(bytes[i]) : 0);
  }
  return number;
}

uint32_t Crc32(std::string_view bytes) {
  boost::crc_32_type crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return crc.checksum();
}

// A chunk has a length, a type, data and a checksum. Decoders skip the chunks of other types.
bool IsWholePng(std::string_view bytes) {
  bool has_pixels = false;
  for (size_t at = 8; at + 12 <= bytes.size(); at += 12 + NumberAt(bytes, at, 4)) {
    const std::string_view chunk = bytes.substr(at + 4, 4 + NumberAt(bytes, at, 4));
    if (chunk.starts_with("IEND")) return has_pixels;
    has_pixels |= chunk.starts_with("IDAT");
    const bool is_needed = at == 8 || chunk.starts_with("IDAT");
    if (is_needed && Crc32(chunk) != NumberAt(bytes, at + 4 + chunk.size(), 4)) return false;
  }
  return false;
}

// The segments before the pixels can contain a thumbnail with its own mark of the end.
bool IsWholeJpeg(std::string_view bytes) {
  for (size_t at = 2; at < bytes.size();) {
    const size_t marker = NumberAt(bytes, at, 2);
    if (marker == 0xFFDA) return bytes.find("\xFF\xD9", at) != bytes.npos;
    at += marker >= 0xFFC0 && marker < 0xFFFF ? 2 + NumberAt(bytes, at + 2, 2) : 1;
  }
  return false;
}

// Each frame (',') and extension ('!') ends with a chain of blocks. Many files lack the final ';'.
bool IsWholeGif(std::string_view bytes) {
  const auto colours = [&](size_t flags_at) -> size_t {
    const size_t flags = NumberAt(bytes, flags_at);
    return flags < 0x80 ? 0 : 6U << (flags & 7);
  };
  bool has_frame = false;
  size_t at = 13 + colours(10);
  for (; at < bytes.size() && (bytes[at] == ',' || bytes[at] == '!'); ++at) {
    has_frame |= bytes[at] == ',';
    at += bytes[at] == ',' ? 11 + colours(at + 9) : 2;
    while (NumberAt(bytes, at) != 0) at += 1 + NumberAt(bytes, at);
  }
  return has_frame && at <= bytes.size();
}

bool IsWholeWebp(std::string_view bytes) {
  size_t length = 0;
  for (size_t at = 7; at >= 4; --at) length = length << 8 | NumberAt(bytes, at);
  return 8 + length <= bytes.size();
}

}  // namespace

bool IsDamagedPicture(std::string_view bytes) {
  if (bytes.starts_with("GIF")) return !IsWholeGif(bytes);
  if (bytes.starts_with("RIFF")) return !IsWholeWebp(bytes);
  return bytes.starts_with('\xFF') ? !IsWholeJpeg(bytes) : !IsWholePng(bytes);
}

}  // namespace decentd
