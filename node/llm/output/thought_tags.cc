#include "node/llm/output/thought_tags.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <string>

#include "absl/strings/ascii.h"
#include "node/text/text.h"

namespace decentd::llm {
namespace {

// A tag belongs to a thought if its name contains one of these words.
constexpr std::array<std::string_view, 6> kThoughtWords = {"think",   "thought",    "reasoning",
                                                           "reflect", "scratchpad", "monolog"};

struct Brackets {
  std::string_view open, close;
};
constexpr std::array<Brackets, 4> kBrackets = {{{"<|", "|>"}, {"<", ">"}, {"[", "]"}, {"◁", "▷"}}};
constexpr size_t kLongestName = 32;

// Models that mark their thoughts without such a name.
struct OtherTag {
  std::string_view text;
  bool closes;
};
constexpr OtherTag kOtherTags[] = {
    {"<|channel|>analysis", false}, {"<|channel|>commentary", false},  // GPT-OSS
    {"<|channel|>final", true},     {"<|channel>thought", false},      // and Gemma
    {"<channel|>", true},           {"<unused94>", false},             // MedGemma
    {"<unused95>", true},
};

// The last one is the end of other markup.
constexpr std::string_view kSentenceEnds[] = {".", "!", "?", ">", "。", "！", "？", "．", "।", "॥",
                                              "؟", "۔", "։", "።", "។", "။", "།"};

}  // namespace

std::optional<ThoughtTag> ThoughtTagAt(std::string_view text, size_t at) {
  const std::string_view rest = text.substr(at);
  for (const OtherTag& tag : kOtherTags) {
    if (rest.starts_with(tag.text)) return ThoughtTag{at, tag.text.size(), tag.closes};
  }
  for (const auto& [open, close] : kBrackets) {
    if (!rest.starts_with(open)) continue;
    const std::string_view inside = rest.substr(open.size(), kLongestName + close.size());
    const size_t end = inside.find(close);
    if (end == text.npos) continue;
    const std::string name = LowerCase(inside.substr(0, end));
    if (open == "[" && name == inside.substr(0, end)) continue;  // lower case: the text of a link
    const bool is_name = std::all_of(name.begin(), name.end(), [](char c) {
      return absl::ascii_isalpha(c) || std::string_view("_:/-").find(c) != std::string_view::npos;
    });
    const bool of_thought =
        std::any_of(kThoughtWords.begin(), kThoughtWords.end(),
                    [&](std::string_view word) { return name.find(word) != text.npos; });
    if (!is_name || !of_thought) continue;
    return ThoughtTag{at, open.size() + end + close.size(),
                      name.starts_with('/') || name.starts_with("end_")};
  }
  return std::nullopt;
}

std::optional<ThoughtTag> FindThoughtTag(std::string_view text, size_t from) {
  for (size_t at = from; (at = text.find_first_of("<[\xE2", at)) != text.npos; ++at) {
    if (auto tag = ThoughtTagAt(text, at)) return tag;
  }
  return std::nullopt;
}

bool EndsSentence(std::string_view before) {
  const std::string_view words = Trim(before);
  return words.empty() || before.ends_with('\n') ||
         std::ranges::any_of(kSentenceEnds,
                             [&](std::string_view end) { return words.ends_with(end); });
}

bool ContinuesSentence(std::string_view after) {
  static const re2::RE2 words("[.,;:!?](?:\\s|$)|[。，、；：！？،؛؟।]|,? \\p{Ll}+[ .,;:!?]");
  re2::StringPiece left(after.data(), after.size());
  return re2::RE2::Consume(&left, words);
}

}  // namespace decentd::llm
