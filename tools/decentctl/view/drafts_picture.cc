#include "tools/decentctl/view/drafts_picture.h"

#include <algorithm>
#include <span>

#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"

namespace decentd {
namespace {

constexpr size_t kDraftMargin = 2;  // "│ "

// Gives each draft one row in turn, so that short drafts leave their room to long ones.
std::vector<size_t> ShareRows(const std::vector<size_t>& wanted, size_t room) {
  std::vector<size_t> given(wanted.size());
  for (size_t i = 0; room > 0 && given != wanted; i = (i + 1) % wanted.size()) {
    if (given[i] == wanted[i]) continue;
    ++given[i];
    --room;
  }
  return given;
}

}  // namespace

void DraftsPicture::Update(const ShownDrafts& drafts) {
  for (const auto& [node, draft] : drafts) {
    auto block = std::ranges::find(blocks_, node, &Block::node);
    if (block == blocks_.end()) block = blocks_.insert(block, {node});
    if (block->draft.text != draft.text) block->width = 0;
    block->draft = draft;
  }
  std::erase_if(blocks_, [&](const Block& block) {
    return !drafts.contains(block.node) || (block.draft.text.empty() && !block.draft.complete);
  });
}

std::vector<std::string> DraftsPicture::Lines(const Screen& screen, size_t height) {
  // The rows of an answer need this width. Each draft needs its title and one row.
  constexpr size_t kMinColumns = 30;
  const size_t width = screen.MaxLineWidth();
  const std::span shown(blocks_.data(), std::min(blocks_.size(), height / 2));
  if (width < kMinColumns) return {};
  std::vector<size_t> wanted;
  for (Block& block : shown) {
    if (std::exchange(block.width, width) != width) {
      block.rows = FittedRows(block.draft.text, width - kDraftMargin, screen.color);
    }
    wanted.push_back(block.rows.size());
  }
  const std::vector<size_t> given = ShareRows(wanted, height - shown.size());
  std::vector<std::string> lines;
  for (size_t i = 0; i < shown.size(); ++i) AppendBlock(lines, shown[i], given[i], screen);
  return lines;
}

void DraftsPicture::AppendBlock(std::vector<std::string>& lines, const Block& block, size_t rows,
                                const Screen& screen) const {
  const ShownDraft& draft = block.draft;
  const size_t hidden = block.rows.size() - rows;
  std::string state = draft.complete ? ": not yet judged" : ": writing, not yet judged";
  if (draft.tool_calls > 0) Append(state, ", ", FormatCount(draft.tool_calls, "call"));
  if (draft.complete && (hidden > 0 || draft.truncated)) {
    Append(state, ", ", draft.truncated ? "shortened" : FormatCount(hidden, "more line"));
  }
  // A long name must not displace the state.
  const size_t width = screen.MaxLineWidth() - kDraftMargin;
  const std::string name = Shorten(name_of_(block.node), width - std::min(state.size(), width));
  lines.push_back(screen.Striking(Concat(Symbol("┌ ", "+ "), Shorten(name + state, width))));
  for (const std::string& row : std::span(block.rows).subspan(draft.complete ? 0 : hidden, rows)) {
    lines.push_back(screen.Striking(Symbol("│ ", "| ")) + row);
  }
}

}  // namespace decentd
