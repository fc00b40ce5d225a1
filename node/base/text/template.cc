#include "node/base/text/template.h"

#include "node/base/text/text.h"

namespace decentd {

std::string FillTemplate(std::string_view text,
                         const std::vector<std::pair<std::string_view, std::string_view>>& values) {
  std::string filled;
  while (true) {
    const size_t open = text.find("{{");
    filled += text.substr(0, open);
    if (open == std::string_view::npos) return filled;
    text.remove_prefix(open);
    const std::string_view* replacement = nullptr;
    size_t length = 0;
    for (const auto& [name, value] : values) {
      const std::string placeholder = Concat("{{", name, "}}");
      if (!text.starts_with(placeholder)) continue;
      replacement = &value;
      length = placeholder.size();
    }
    if (replacement == nullptr) {
      filled += "{{";
      text.remove_prefix(2);
    } else {
      filled += *replacement;
      text.remove_prefix(length);
    }
  }
}

}  // namespace decentd
