#include "node/llm/output/turn_markers.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/llm/output/thought_tags.h"

namespace decentd::llm {
namespace {

// The stop tokens of real templates (PROVIDERS.md has their sources).
constexpr std::string_view kEnds[] = {
    "</s>", "<eos>", "<end_of_turn>", "<turn|>", "<seed:eos>", "<｜end▁of▁sentence｜>",
    "<|im_end|>", "<|endoftext|>", "<|end_of_text|>", "<|end|>", "<|eot_id|>", "<|eom_id|>",
    "<|eot|>", "<|eom|>", "<|eos|>", "<|EOT|>", "<|return|>", "<|call|>", "<|user|>",
    "<|observation|>", "<|role_end|>", "<|END_OF_TURN_TOKEN|>",
};

constexpr std::string_view kNextTurns[] = {
    "<|im_start|>", "<|start_header_id|>", "<start_of_turn>", "<|system|>", "<|user|>", "<|start|>",
    "[INST]",
};

// Whether a turn begins with this marker. After those with "start", the name of a role follows.
bool BeginsTurn(std::string_view marker, std::string_view after) {
  return marker.find("start") == marker.npos || IsBlank(after) || absl::ascii_isalpha(after[0]);
}

// "... is </s>" may write about the marker, "Canberra.</s>" does not.
bool IsWrittenAbout(std::string_view before, std::string_view marker) {
  if (marker == "</s>" && ContainsAny(before, {"<s>", "<s "})) return true;  // struck text in HTML
  if (EndsInColon(Trim(before))) return true;
  if (!before.ends_with(' ')) return false;
  const std::string_view words = Trim(before);
  const char last = words.empty() ? '.' : words.back();
  return std::string_view(".!?;\"')`*").find(last) == before.npos;
}

// The length of the end marker at the end of `text`, or 0.
size_t EndMarker(std::string_view text) {
  for (const std::string_view end : kEnds) {
    if (text.ends_with(end)) return end.size();
  }
  return 0;
}

}  // namespace

bool DropEndMarkers(std::string_view& text) {
  std::string_view turn = Trim(text);
  const std::string_view words = turn.substr(0, turn.size() - EndMarker(turn));
  size_t next = words.npos;
  for (const std::string_view start : kNextTurns) {
    const size_t at = words.find(start);
    if (at < next && BeginsTurn(start, words.substr(at + start.size()))) next = at;
  }
  // The model has gone on with another turn. Without an end before it, the text shows a template.
  if (next != words.npos && !Quotations(words).Contain(next)) turn = Trim(words.substr(0, next));
  bool any = false;
  while (const size_t size = EndMarker(turn)) {
    const std::string_view before = turn.substr(0, turn.size() - size);
    if (IsWrittenAbout(before, turn.substr(before.size()))) break;
    text = turn = Trim(before);
    any = true;
  }
  return any;
}

bool IsTurnMarkerAt(std::string_view text, size_t at) {
  const std::string_view rest = text.substr(at);
  if (rest.starts_with("<|")) return rest.size() > 2 && absl::ascii_isalpha(rest[2]);
  const auto starts = [&](std::string_view marker) {
    return absl::StartsWithIgnoreCase({rest.data(), rest.size()}, {marker.data(), marker.size()});
  };
  return starts("<｜") || starts("[/INST]") || std::ranges::any_of(kEnds, starts) ||
         std::ranges::any_of(kNextTurns, starts);
}

}  // namespace decentd::llm
