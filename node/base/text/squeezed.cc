#include "node/base/text/squeezed.h"

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {

std::string Squeezed(std::string_view text) {
  std::string squeezed = LowerCase(text);
  size_t size = 0;
  for (const char c : squeezed) {  // without a branch, which each word's end would mispredict
    squeezed[size] = c;
    size += static_cast<size_t>(!absl::ascii_isspace(c)) & static_cast<size_t>(c != '\\');
  }
  squeezed.resize(size);
  return squeezed;
}

}  // namespace decentd
