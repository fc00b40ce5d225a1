// A form of texts in which quotations can be found. Pure.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// Removes white space, backslashes and capitals. In this form, a text equals its quotations in
// another layout or with escaped quotation marks.
std::string Squeezed(std::string_view text);

}  // namespace decentd
