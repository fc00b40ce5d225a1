// In a font of symbols, the stored letter is only a position: "50 mg" shows as "50 µg". Pure.
#pragma once

#include <string>
#include <string_view>

namespace decentd::office {

// Knows the fonts that come with Office. A DOCX also declares its own.
bool IsSymbolFont(std::string_view font);

// Begins the text for a symbol without a known meaning, as in "[symbol: Webdings F061]".
inline constexpr char kUnknownSymbol[] = "[symbol: ";

// The visible symbol. Office stores a position as it is, or with 0xF000 added.
std::string SymbolAt(std::string_view font, unsigned position);
std::string SymbolsOf(std::string_view font, std::string_view text);

// "-" for a usual bullet. Others can have a meaning, as a ticked box has.
std::string BulletText(std::string_view font, std::string_view bullet);

}  // namespace decentd::office
