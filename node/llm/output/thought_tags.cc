#include "node/llm/output/thought_tags.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

constexpr ThoughtMarker kMarkers[] = {
    {"<think>", "</think>"},                          // DeepSeek, Qwen, GLM and most others
    {"<seed:think>", "</seed:think>"},                // Seed-OSS
    {"<mm:think>", "</mm:think>"},                    // MiniMax M3
    {"<think:opensource>", "</think:opensource>"},    // Hunyuan
    {"<longcat_think>", "</longcat_think>"},          // LongCat
    {"[THINK]", "[/THINK]"},                          // Mistral
    {"◁think▷", "◁/think▷"},                          // Kimi
    {"<|START_THINKING|>", "<|END_THINKING|>"},       // Cohere
    {"<|begin_of_thought|>", "<|end_of_thought|>"},   // Sky-T1
    {"<|channel>thought", "<channel|>"},              // Gemma 4
    {"<unused94>", "<unused95>"},                     // MedGemma
    {"<thinking>", "</thinking>", /*is_word=*/true},  // Amazon Nova
    {"<thought>", "</thought>", true},                // Gemini, EXAONE Deep
    {"<reasoning>", "</reasoning>", true},            // GPT-OSS on Bedrock
};

// In a sentence, as in "it begins with ```.", the signs of a fence open no block.
bool OpensBlock(std::string_view text, size_t line, size_t at, size_t end) {
  return at == line || end == text.size() || std::string_view(" .,;:").find(text[end]) == text.npos;
}

// `before`: the start of a line, up to some markup.
bool IsQuotedLine(std::string_view before) {
  constexpr size_t kMaxIndentation = 80;
  before = before.substr(0, kMaxIndentation);
  if (IsBlank(before)) return before.starts_with("    ") || before.starts_with('\t');
  return Trim(before).starts_with('>');
}

}  // namespace

std::optional<ThoughtTag> ThoughtTagAt(std::string_view text, size_t at) {
  const std::string_view rest = text.substr(at);
  if (rest.starts_with("[THINK](")) return std::nullopt;  // a link
  for (const ThoughtMarker& marker : kMarkers) {
    if (rest.starts_with(marker.open)) return ThoughtTag{at, marker.open.size(), false, &marker};
    if (rest.starts_with(marker.close)) return ThoughtTag{at, marker.close.size(), true, &marker};
  }
  static const re2::RE2 similar(
      R"((?i)<\|channel\|>(?:analysis|commentary|(final))|<\|?(/|end_)?[a-z_:-]{0,16})"
      R"((?:think|thought|reasoning|reflect|scratchpad|monolog)[a-z_:-]{0,16}\|?>)"
      R"(|(?-i:\[(/)?(?:THINKING|THOUGHTS?|REASONING)\]))");
  re2::StringPiece left(rest.data(), rest.size()), channel, slash, bracket;
  if (!re2::RE2::Consume(&left, similar, &channel, &slash, &bracket)) return std::nullopt;
  return ThoughtTag{at, rest.size() - left.size(),
                    !channel.empty() || !slash.empty() || !bracket.empty()};
}

std::optional<ThoughtTag> FindThoughtTag(std::string_view text, size_t from) {
  for (size_t at = from; at < text.size(); ++at) {
    if (text[at] != '<' && text[at] != '[' && text[at] != '\xE2') continue;
    if (auto tag = ThoughtTagAt(text, at)) return tag;
  }
  return std::nullopt;
}

bool Quotations::Contain(size_t at) {
  constexpr size_t kFenceSigns = 3, kMaxQuotedBytes = 4'096;
  while (read_ < at) {
    read_ = std::min(at, text_.substr(0, at).find_first_of("`~\"\n", read_));
    if (read_ == at) break;
    const char sign = text_[read_];
    const size_t end = sign == '"' ? read_ + 1 : text_.find_first_not_of(sign, read_);
    const std::string_view signs = text_.substr(read_, end - read_);
    const bool is_escaped = sign == '"' && read_ > 0 && text_[read_ - 1] == '\\';
    const size_t begin = std::exchange(read_, read_ + signs.size());
    if (is_escaped || (sign == '~' && signs.size() < kFenceSigns)) continue;
    if (sign == '\n') {
      line_ = read_;
      if (open_.size() < kFenceSigns) open_ = {};
    } else if (open_.empty()) {
      if (signs.size() < kFenceSigns || OpensBlock(text_, line_, begin, read_)) open_ = signs;
    } else if (open_.size() < kFenceSigns ? signs == open_ : signs.starts_with(open_)) {
      open_ = {};
    }
  }
  if (IsQuotedLine(text_.substr(line_, at - line_))) return true;
  if (open_.empty() || open_.size() >= kFenceSigns) return !open_.empty();
  const std::string_view rest = text_.substr(at, kMaxQuotedBytes);
  return rest.find(open_) <= rest.find('\n');  // an unfinished line can still close it
}

}  // namespace decentd::llm
