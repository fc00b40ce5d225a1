#include "tools/decentctl/asking/id_file.h"

#include <algorithm>
#include <filesystem>
#include <string>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd {
namespace {

constexpr size_t kMinDigitsOfId = 4;  // a shorter word can be a number of another option

// The values of "--flag VALUE" and "--flag=VALUE".
std::vector<std::string> ValuesOfFlags(const std::vector<std::string_view>& words,
                                       std::initializer_list<std::string_view> flags) {
  std::vector<std::string> values;
  for (size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    const size_t equals = words[i].find('=');
    if (std::ranges::count(flags, words[i].substr(0, equals)) == 0) continue;
    if (equals != std::string_view::npos) {
      values.emplace_back(words[i].substr(equals + 1));
    } else if (i + 1 < words.size()) {
      values.emplace_back(words[i + 1]);
    }
  }
  return values;
}

}  // namespace

void ClearIdFile(const std::vector<std::string_view>& words) {
  const auto end_of_options = std::ranges::find(words, "--");
  if (std::find(words.begin(), end_of_options, "--estimate") != end_of_options) return;
  const std::vector<std::string> inputs = ValuesOfFlags(
      words, {"--file", "--answer-file", "--image", "--tools", "--schema", "--config"});
  for (const std::string& file : ValuesOfFlags(words, {"--id-file"})) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(file, ignored)) continue;
    const std::string text = ReadTextFile(file).value_or("");
    const auto is_id = [&](std::string_view word) {
      const std::string id = LowerCase(word.substr(word.find('=') + 1));
      return id.size() >= kMinDigitsOfId && text.starts_with(id);
    };
    if (!Digest::FromHex(Trim(text)) || std::ranges::any_of(words, is_id)) continue;
    const auto is_file = [&](const std::string& input) {
      return std::filesystem::equivalent(input, file, ignored);
    };
    // Unlike a replacement, this also works on a full disk.
    if (std::ranges::none_of(inputs, is_file)) std::filesystem::resize_file(file, 0, ignored);
  }
}

}  // namespace decentd
