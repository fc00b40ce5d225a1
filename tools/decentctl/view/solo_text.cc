#include "tools/decentctl/view/solo_text.h"

#include <utility>

#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {

std::string SoloText::Update(const ShownDraft& draft, const Screen& screen) {
  if (!draft.error.empty()) error_ = draft.error;
  const bool has_failed = draft.text.empty() && !draft.error.empty();
  // After a new connection, another node can have less of the same text.
  std::string out = !has_failed && text_.starts_with(draft.text) ? "" : Show(draft.text, screen);
  // The last word must not wait for the member's scores.
  if (growing_ && draft.complete && !draft.truncated) out += growing_->Finish(screen);
  return out;
}

std::string SoloText::Sign(std::string_view text, const Screen& screen) {
  const std::string rest = Trim(text) == Trim(text_) ? "" : Show(text, screen);
  return rest + Close("", screen);
}

std::string SoloText::Close(std::string_view state, const Screen& screen) {
  if (!growing_) return "";
  const std::string rest = growing_->Finish(screen);
  growing_.reset();
  if (state.empty()) return rest;
  return Concat(rest, screen.Striking(Concat(Symbol("── ", "-- "), state)), "\n");
}

std::string SoloText::Show(std::string_view text, const Screen& screen) {
  std::string out;
  if (!text.starts_with(text_)) {
    out = Close("withdrawn", screen);
    text_.clear();
    withdrawn_ = true;
  }
  if (IsBlank(text)) return out;
  if (std::exchange(withdrawn_, false)) {
    const std::string why = error_.empty() ? "." : ": " + PrintableLine(error_);
    out += screen.Entry("! ", "The answer begins anew" + why);
  }
  if (!growing_) growing_.emplace();
  error_.clear();
  text.remove_prefix(text_.size());
  text_ += text;
  return out + growing_->Add(text, screen);
}

}  // namespace decentd
