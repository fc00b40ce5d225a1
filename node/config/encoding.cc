#include "node/config/encoding.h"

#include <array>
#include <cstdint>
#include <string_view>

#include "node/text/text.h"

namespace decentd {
namespace {

// Each mark has the size of one code unit. The mark of UTF-16LE is a prefix of the first one.
constexpr std::array<std::string_view, 4> kByteOrderMarks{
    {{"\xFF\xFE\0\0", 4}, {"\0\0\xFE\xFF", 4}, "\xFF\xFE", "\xFE\xFF"}};
constexpr uint32_t kNoCharacter = 0x110000;

uint32_t TakeCodeUnit(std::string_view& rest, std::string_view mark) {
  const size_t size = mark.size();
  if (rest.size() < size) return kNoCharacter;
  const bool little_endian = mark.front() == '\xFF';
  uint32_t unit = 0;
  for (size_t i = 0; i < size; ++i) {
    unit = unit << 8 | static_cast<uint8_t>(rest[little_endian ? size - 1 - i : i]);
  }
  rest.remove_prefix(size);
  return unit;
}

uint32_t TakeCharacter(std::string_view& rest, std::string_view mark) {
  const uint32_t high = TakeCodeUnit(rest, mark);
  if (high < 0xD800 || high > 0xDFFF) return high;
  const uint32_t low = TakeCodeUnit(rest, mark);
  if (high > 0xDBFF || low < 0xDC00 || low > 0xDFFF) return kNoCharacter;
  return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
}

void AppendAsUtf8(uint32_t code, std::string& text) {
  constexpr std::array<uint32_t, 4> kFirstByte{0, 0xC0, 0xE0, 0xF0};
  size_t more = 0;
  for (const uint32_t smallest : {0x80, 0x800, 0x10000}) more += code >= smallest ? 1 : 0;
  text += static_cast<char>(kFirstByte[more] | code >> (6 * more));
  while (more-- > 0) text += static_cast<char>(0x80 | (code >> (6 * more) & 0x3F));
}

}  // namespace

absl::StatusOr<std::string> ToUtf8(std::string bytes) {
  for (const std::string_view mark : kByteOrderMarks) {
    if (!bytes.starts_with(mark)) continue;
    std::string text;
    text.reserve(bytes.size());
    for (std::string_view rest = std::string_view(bytes).substr(mark.size()); !rest.empty();) {
      const size_t position = bytes.size() - rest.size() + 1;
      const uint32_t code = TakeCharacter(rest, mark);
      if (code >= kNoCharacter) {
        return InvalidArgument("invalid UTF-", 8 * mark.size(), " at byte ", position,
                               "; save the file as UTF-8");
      }
      AppendAsUtf8(code, text);
    }
    return text;
  }
  return bytes;
}

}  // namespace decentd
