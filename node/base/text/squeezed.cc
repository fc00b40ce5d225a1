#include "node/base/text/squeezed.h"

#include "node/base/text/text.h"

namespace decentd {

std::string Squeezed(std::string_view text) {
  std::string squeezed = LowerCase(text);
  std::erase_if(squeezed, [](char c) { return c == ' ' || c == '\\' || (c >= '\t' && c <= '\r'); });
  return squeezed;
}

}  // namespace decentd
