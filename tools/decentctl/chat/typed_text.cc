#include "tools/decentctl/chat/typed_text.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::chat {
namespace {

constexpr size_t kUsualRows = 24;
constexpr size_t kRowsBesideText = 2;  // the prompt can wrap, and the cursor needs a row

std::string PlaceholderOf(std::string_view text, size_t number) {
  const auto lines =
      static_cast<size_t>(std::ranges::count(text, '\n')) + (text.ends_with('\n') ? 0 : 1);
  const std::string size = lines > 1 ? FormatCount(lines, "line") : FormatBytes(text.size());
  return Concat("[", size, number > 1 ? Concat(" #", number) : "", "]");
}

}  // namespace

void TypedText::SetShown(std::string text) {
  shown_ = std::move(text);
  if (shown_.empty()) pasted_slashes_.clear();
}

std::string TypedText::Paste(std::string_view bytes, bool is_at_start, const Screen& screen) {
  // Terminals send a carriage return for each line break.
  std::string text = WithReplacementCharacters(bytes);
  absl::StrReplaceAll({{"\r\n", "\n"}, {"\r", "\n"}, {absl::string_view("\0", 1), ""}}, &text);
  const size_t rows = screen.height == 0 ? kUsualRows : screen.height;
  const bool is_small =
      text.size() < 4 * rows * screen.MaxLineWidth();  // so it is quick to measure
  if (text.empty() ||
      (is_small && RowsOnScreen(shown_ + text, screen.MaxLineWidth()) + kRowsBesideText <= rows)) {
    if (is_at_start && text.starts_with('/')) pasted_slashes_.push_back(text.substr(0, 2));
    return text;
  }
  std::string placeholder;
  for (size_t number = 1; placeholder.empty() || ContainsAny(shown_, {placeholder}); ++number) {
    placeholder = PlaceholderOf(text, number);
  }
  pastes_[placeholder] = std::move(text);
  return placeholder;
}

size_t TypedText::PlaceholderAtEndOf(std::string_view text) const {
  for (const auto& [placeholder, paste] : pastes_) {
    if (text.ends_with(placeholder)) return placeholder.size();
  }
  return 0;
}

bool TypedText::IsCommand() const {
  const auto is_start = [&](const std::string& paste) { return shown_.starts_with(paste); };
  return shown_.starts_with('/') && std::ranges::none_of(pasted_slashes_, is_start);
}

std::string TypedText::Whole() const { return absl::StrReplaceAll(shown_, pastes_); }

std::vector<std::string> LinesOfKeys(std::string_view keys) {
  std::vector<std::string> lines(1);
  while (!keys.empty()) {
    size_t bytes = keys.starts_with('\x1b') ? 2 : 1;
    if (keys.starts_with(kStartOfPaste)) {
      bytes = std::min(keys.find(kEndOfPaste), keys.size()) + kEndOfPaste.size();
    }
    const std::string_view key = keys.substr(0, bytes);
    keys.remove_prefix(key.size());
    if (key == "\r" || key == "\n") {
      lines.emplace_back();
    } else {
      lines.back() += key;
    }
  }
  std::erase(lines, "");
  return lines;
}

size_t RowsOnScreen(std::string_view text, size_t columns) {
  size_t rows = 0;
  const std::string printable = absl::StrReplaceAll(PrintableText(text), {{"\t", "        "}});
  for (const std::string_view line : Split(printable, '\n'))
    rows += 1 + DisplayWidth(line) / columns;
  return rows;
}

}  // namespace decentd::chat
