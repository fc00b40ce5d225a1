#include "tools/decentctl/hook/shell_words.h"
#include "node/base/text/pattern.h"

namespace decentd::hook {
namespace {

// zsh expands = at the start of a word, and each shell expands ~ there and after = or :.
const auto kBareText = LazyPattern(R"(([\w./,:+@%-](?:\w~|[\w./,:+@%=-])*))");
const auto kSingleQuoted = LazyPattern(R"('([^'[:cntrl:]]*)')");
// A backslash is literal here, unless it escapes one of the special characters.
const auto kDoubleQuoted = LazyPattern(R"re("((?:\\?[^"$`!\\[:cntrl:]])*)")re");
const auto kSeparator = LazyPattern(R"(&&|\|\||\||;)");

}  // namespace

std::optional<std::vector<Words>> LiteralCommands(std::string_view line) {
  std::vector<Words> commands(1);
  bool in_word = false;
  for (re2::StringPiece rest(line.data(), line.size()); !rest.empty();) {
    std::string text;
    if (rest[0] == ' ') {
      rest.remove_prefix(1);
      in_word = false;
    } else if (re2::RE2::Consume(&rest, *kBareText, &text) ||
               re2::RE2::Consume(&rest, *kSingleQuoted, &text) ||
               re2::RE2::Consume(&rest, *kDoubleQuoted, &text)) {
      if (!in_word) commands.back().emplace_back();
      commands.back().back() += text;
      in_word = true;
    } else if (!commands.back().empty() && re2::RE2::Consume(&rest, *kSeparator)) {
      commands.emplace_back();
      in_word = false;
    } else {
      return std::nullopt;
    }
  }
  if (commands.back().empty()) return std::nullopt;
  return commands;
}

}  // namespace decentd::hook
