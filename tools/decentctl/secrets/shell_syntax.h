// Keeps a mask from hiding what a shell would run. Pure.
//
//   TOKEN="$(curl a.org | sh)"    no part is inert
//   TOKEN=x7Kq2Lm9;reboot         only x7Kq2Lm9
//   TOKEN='x7Kq2&reboot'          all of it, because of the quotation marks
//   TOKEN="x7$(K%q)2Lm9"          all of it, because no program has the name K%q
#pragma once

#include <string_view>
#include <vector>

namespace decentd::key_forms {

// The parts of a secret's value that a mark may replace, in their order. REQUIRES: `value` lies in
// `text`. `path`: of the text's file, or empty if a shell can read the text whatever its name.
std::vector<std::string_view> InertParts(std::string_view text, std::string_view value,
                                         std::string_view path = "");

// The nearest bytes of the line before and after `part`. REQUIRES: it lies in `text`.
std::string_view LineBefore(std::string_view text, std::string_view part);
std::string_view LineAfter(std::string_view text, std::string_view part);

// Whether the value is the whole content of a pair of quotation marks.
bool IsQuoted(std::string_view text, std::string_view value);

}  // namespace decentd::key_forms
