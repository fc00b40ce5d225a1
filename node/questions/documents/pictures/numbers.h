// Reads and writes the unsigned numbers of picture formats, of up to four bytes. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace decentd::pictures {

// Bytes behind the end count as 0.
inline size_t BigEndianAt(std::string_view bytes, size_t at, size_t length) {
  size_t number = 0;
  for (size_t i = at; i < at + length; ++i) {
    number = number << 8 | (i < bytes.size() ? static_cast<uint8_t>(bytes[i]) : 0);
  }
  return number;
}

inline size_t LittleEndianAt(std::string_view bytes, size_t at, size_t length) {
  size_t number = 0;
  for (size_t i = 0; i < length; ++i) number |= BigEndianAt(bytes, at + i, 1) << (8 * i);
  return number;
}

inline std::string LittleEndian(size_t number, size_t length) {
  std::string bytes;
  for (size_t i = 0; i < length; ++i) bytes += static_cast<char>(number >> (8 * i));
  return bytes;
}

inline std::string BigEndian(size_t number, size_t length) {
  const std::string reversed = LittleEndian(number, length);
  return {reversed.rbegin(), reversed.rend()};
}

}  // namespace decentd::pictures
