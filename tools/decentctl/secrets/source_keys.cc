#include "tools/decentctl/secrets/source_keys.h"

#include <algorithm>
#include <map>

#include "node/base/text/text.h"
#include "tools/decentctl/secrets/key_forms.h"
#include "tools/decentctl/secrets/shell_syntax.h"

namespace decentd::review {

using key_forms::kMinSecretBytes;

void KnownKeys::Add(const key_forms::Keys& keys) {
  for (const std::string_view key : keys) {
    by_beginning_[std::string(key.substr(0, kMinSecretBytes))].emplace(key);
  }
}

std::string KnownKeys::Masked(std::string_view text, std::string_view path) const {
  if (by_beginning_.empty()) return std::string(text);
  std::map<std::string_view, size_t> numbers;
  std::string masked;
  const char* copied = text.data();
  for (size_t at = 0, end = 0; at < text.size(); at = std::max(at + 1, end)) {
    const auto found = by_beginning_.find(text.substr(at, kMinSecretBytes));
    if (found == by_beginning_.end()) continue;
    const std::string_view key = key_forms::LongestKeyAt(text.substr(at), found->second);
    if (key.empty()) continue;
    for (const std::string_view part : key_forms::InertParts(text, key, path)) {
      const size_t number = numbers.emplace(part, numbers.size() + 1).first->second;
      Append(masked, std::string_view(copied, part.data()), kKeyMark, number, "]");
      copied = part.data() + part.size();
    }
    end = at + key.size();
  }
  return masked.append(copied, text.data() + text.size());
}

}  // namespace decentd::review
