#include "tools/decentctl/secrets/name_model.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>

#include "absl/strings/ascii.h"
#include "re2/re2.h"
#include "tools/decentctl/secrets/key_forms.h"

namespace decentd::key_forms {
namespace {

enum CharacterKind : uint8_t { kSmallLetter, kCapitalLetter, kDecimalDigit };
using ByCharacterKind = std::array<double, 3>;

CharacterKind KindOfCharacter(char c) {
  if (absl::ascii_isdigit(c)) return kDecimalDigit;
  return absl::ascii_isupper(c) ? kCapitalLetter : kSmallLetter;
}

double ChanceInWord(char before, char letter) {
  // For a to z: the letters that follow it in 90 % of the cases, as tools/selection/letter_pairs.py
  // prints them. Another table would change TokenKeys, and so end some stored dismissals.
  static constexpr std::array<std::string_view, 26> kFollowers = {
      "bcdgilmnprst",   "abceijlorstuy", "acehiklortu",   "abdeilorstu",    "acdeflmnprstx",
      "aefilorstu",     "aeghilmnorsu",  "aeilmortuy",    "acdeglmnorstvz", "aeikopsu",
      "acdegilnorstuw", "adeilosty",     "abeimopsu",     "acdefgiostuv",   "bcdlmnoprstuvw",
      "aeiloprstuy",    "alnrsu",        "acdegimnorsty", "acehilopstuy",   "acehilorstuy",
      "abceilmnprst",   "aegimov",       "acdehilnors",   "abcdefilprstx",  "abcdefilmnoprstw",
      "aceimor"};
  const std::string_view usual = kFollowers.at(absl::ascii_tolower(before) - 'a');
  const auto count = static_cast<double>(usual.size());
  return usual.find(absl::ascii_tolower(letter)) != usual.npos ? 0.9 / count : 0.1 / (26 - count);
}

// The chances of the next character in a name that begins with `start`.
ByCharacterKind KindsAfter(std::string_view start, bool has_small_letters) {
  if (absl::ascii_isdigit(start.back())) return {0.15, 0.25, 0.6};
  if (absl::ascii_islower(start.back())) return {0.8, 0.14, 0.06};
  if (!has_small_letters) return {0, 0.93, 0.07};
  const bool in_acronym = start.size() > 1 && absl::ascii_isupper(start[start.size() - 2]);
  if (in_acronym) return {0.15, 0.65, 0.2};
  return {0.45, 0.42, 0.13};
}

}  // namespace

double BitsForName(std::string_view text) {
  static const RE2 runs("([[:alnum:]]+)");
  const bool has_small = std::ranges::any_of(text, absl::ascii_islower);
  const bool has_capitals = std::ranges::any_of(text, absl::ascii_isupper);
  const ByCharacterKind sizes = {has_small ? 26.0 : 0.0, has_capitals ? 26.0 : 0.0, 10.0};
  const double alphabet = sizes[kSmallLetter] + sizes[kCapitalLetter] + sizes[kDecimalDigit];
  double bits = 0;
  for (const std::string_view run : GroupsOf(text, runs)) {
    for (size_t i = 1; i < run.size(); ++i) {
      const ByCharacterKind chances = KindsAfter(run.substr(0, i), has_small);
      double possible = 0;
      for (size_t k = 0; k < sizes.size(); ++k) possible += sizes[k] > 0 ? chances[k] : 0;
      const CharacterKind kind = KindOfCharacter(run[i]);
      const bool in_word =
          absl::ascii_isalpha(run[i - 1]) && kind == (has_small ? kSmallLetter : kCapitalLetter);
      const double within_kind = in_word ? ChanceInWord(run[i - 1], run[i]) : 1 / sizes[kind];
      bits += std::log2(chances[kind] / possible * within_kind * alphabet);
    }
  }
  return bits;
}

}  // namespace decentd::key_forms
