#include "node/questions/documents/office/symbol_fonts.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/questions/documents/office/prose.h"

namespace decentd::office {
namespace {

constexpr unsigned kPrivateSymbols = 0xF000;

// Adobe's Symbol encoding. U+FFFD stands for the pieces of large signs.
constexpr char kSymbolsFrom20[] =
    " !∀#∃%&∋()∗+,−./0123456789:;<=>?"
    "≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"
    "‾αβχδεφγηιϕκλµνοπθρστυϖωξψζ{|}∼";
constexpr char kSymbolsFromA0[] =
    "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…��↵"
    "ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓"
    "◊⟨®©™∑�����������⟩∫";

std::string_view TakeCharacter(std::string_view& text) {
  const std::string_view first = text.substr(0, std::max<size_t>(1, Utf8CharacterLength(text)));
  text.remove_prefix(first.size());
  return first;
}

unsigned CodeOfCharacter(std::string_view character) {
  unsigned code = static_cast<unsigned char>(character[0]);
  if (character.size() > 1) code &= 0x7Fu >> character.size();
  for (const unsigned char byte : character.substr(1)) code = code << 6 | (byte & 0x3Fu);
  return code;
}

using SymbolTable = std::map<std::string, std::map<unsigned, std::string_view>>;  // by font

// Of Wingdings, these are the bullets, and the boxes and ticks that change a form's meaning.
SymbolTable KnownSymbols() {
  SymbolTable table;
  const auto add = [&](const char* font, unsigned position, std::string_view symbols) {
    for (; !symbols.empty(); ++position) {
      const std::string_view symbol = TakeCharacter(symbols);
      if (symbol != "\uFFFD") table[font][position] = symbol;
    }
  };
  add("symbol", 0x20, kSymbolsFrom20);
  add("symbol", 0xA0, kSymbolsFromA0);
  add("wingdings", 0x4A, "☺😐☹");
  add("wingdings", 0x6C, "●❍■☐☐☐☐⬧⧫◆❖⬥☒");
  add("wingdings", 0xA7, "▪☐");
  add("wingdings", 0xD8, "➢");
  add("wingdings", 0xDF, "←→↑↓");
  add("wingdings", 0xFB, "✗✓☒☑");
  add("wingdings 2", 0x4F, "✗✓☒☑☒☒");
  add("wingdings 2", 0xA3, "☐");
  return table;
}

}  // namespace

bool IsSymbolFont(std::string_view font) {
  static const re2::RE2 names(
      R"((?i)symbol(?: ?mt)?|wingdings(?: \d)?|webdings|(?:itc )?zapf ?dingbats|marlett|mt extra|)"
      "monotype sorts|bookshelf symbol 7|ms outlook|ms reference specialty");
  return !font.empty() && re2::RE2::FullMatch({font.data(), font.size()}, names);
}

std::string SymbolAt(std::string_view font, unsigned position) {
  static const SymbolTable known = KnownSymbols();
  const std::string name = OneLine(font, 64);
  const unsigned low = position >= kPrivateSymbols ? position - kPrivateSymbols : position;
  const auto symbols = known.find(LowerCase(name));
  if (symbols != known.end() && symbols->second.contains(low))
    return std::string(symbols->second.at(low));
  return absl::StrFormat("%s%s %04X]", kUnknownSymbol, name, position);
}

std::string SymbolsOf(std::string_view font, std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const std::string_view character = TakeCharacter(text);
    const unsigned code = CodeOfCharacter(character), page = code & ~0xFFu;
    const bool is_space = code <= ' ' || character == "\u00A0";
    // Other characters are missing in the font, so programs show them in another one.
    const bool is_position = !is_space && (page == 0 || page == kPrivateSymbols);
    AddText(shown, is_position ? SymbolAt(font, code) : std::string(character));
  }
  return shown;
}

std::string BulletText(std::string_view font, std::string_view bullet) {
  static const re2::RE2 usual(R"([•·◦o▪–➢❖\x{F0B7}\x{F0A7}]?)");
  std::string shown = IsSymbolFont(font) ? SymbolsOf(font, bullet) : std::string(bullet);
  return re2::RE2::FullMatch(shown, usual) ? "-" : shown;
}

}  // namespace decentd::office
