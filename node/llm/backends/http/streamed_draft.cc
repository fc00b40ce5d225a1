#include "node/llm/backends/http/streamed_draft.h"

#include <chrono>
#include <utility>

#include "node/llm/backends/http/reply_body.h"
#include "node/llm/output/without_keys.h"

namespace decentd::llm {
namespace {

// Each draft reads the whole text again, so the pause grows with each such length.
constexpr std::chrono::milliseconds kDraftPause{50}, kPauseBeforeText{10};
constexpr size_t kBytesPerDraftPause = 32 << 10;

}  // namespace

StreamedDraft::StreamedDraft(const WireFormat& format, const ModelCall& call, std::string secret,
                             bool begins_in_thought)
    : format_(format),
      on_text_(call.on_text),
      secret_(std::move(secret)),
      firm_(call.firm),
      rules_{begins_in_thought, TagsRequestedBy(call), call.conversation->sampling.stop,
             !call.conversation->offer.tools.empty()} {}

void StreamedDraft::Add(std::string_view bytes) {
  if (!is_stream_) return;
  const size_t whole_lines = bytes.rfind('\n') + 1;
  if (whole_lines > 0) {
    open_line_ += bytes.substr(0, whole_lines);
    is_stream_ = JoinLines(format_, std::exchange(open_line_, {}), joined_).ok();
    has_news_ = true;
  }
  open_line_ += bytes.substr(whole_lines);
}

std::optional<Clock::time_point> StreamedDraft::due() const {
  return has_news_ ? std::optional(next_) : std::nullopt;
}

void StreamedDraft::Show(Clock::time_point now) {
  if (!has_news_ || now < next_) return;
  has_news_ = false;
  const std::string reply = format_.read(joined_).value_or(RawReply{}).text;
  std::string text = WithoutKey(DraftText(reply, rules_), secret_);
  if (firm_) text.resize(WithoutBegun(text, secret_).size());
  const auto pause = text.empty() && shown_.empty() ? kPauseBeforeText : kDraftPause;
  next_ = now + pause + kDraftPause * static_cast<int>(reply.size() / kBytesPerDraftPause);
  if (text == shown_ || !text.starts_with(firm_text())) return;
  shown_ = std::move(text);
  on_text_(shown_);
}

void StreamedDraft::Withdraw() {
  has_news_ = false;
  if (!std::exchange(shown_, {}).empty()) on_text_("");
}

}  // namespace decentd::llm
