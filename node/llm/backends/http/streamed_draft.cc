#include "node/llm/backends/http/streamed_draft.h"

#include <chrono>
#include <utility>

#include "node/base/text/text.h"
#include "node/llm/backends/http/reply_body.h"

namespace decentd::llm {
namespace {

// Each draft copies the whole text, so the pause grows with each such length.
constexpr std::chrono::milliseconds kDraftPause{50}, kPauseBeforeText{10};
constexpr size_t kBytesPerDraftPause = 32 << 10;

}  // namespace

StreamedDraft::StreamedDraft(const WireFormat& format, const ModelCall& call, Options options)
    : format_(format),
      on_text_(call.on_text),
      solo_(call.solo),
      firm_(call.firm),
      options_(std::move(options)),
      draft_({options_.begins_in_thought, RulesOf(call, {.writer = options_.writer}),
              call.conversation->sampling.stop}),
      text_(options_.secrets),
      thoughts_(options_.secrets) {
  if (solo_ && options_.continues_if_stopped) Publish();
}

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

// The first words do not wait for the pause between two thoughts.
void StreamedDraft::Show(Clock::time_point now) {
  if (!has_news_ || now < next_) return;
  const size_t lengths = Read(/*with_text=*/true) / kBytesPerDraftPause;
  const bool before_text = shown().empty() && spoken_.empty();
  next_ = now + (before_text ? kPauseBeforeText : kDraftPause) +
          kDraftPause * static_cast<int>(lengths);
  has_news_ = has_changed_ && before_text && now < next_thoughts_;
  if (has_news_ || !has_changed_) return;
  next_thoughts_ = now + kDraftPause;
  Publish();
}

void StreamedDraft::Finish() {
  has_news_ = false;
  if (!solo_) return;
  Read(/*with_text=*/false);
  if (has_changed_) Publish();
}

size_t StreamedDraft::Read(bool with_text) {
  RawReply reply = format_.read(joined_).value_or(RawReply{});
  reply.template_opens_thought = options_.template_opens_thought;
  if (IsCutThought(reply)) reply.thoughts = reply.text;
  const bool has_commentary = solo_ && !reply.with_commentary.empty();
  const std::string& text = has_commentary ? reply.with_commentary : reply.text;
  draft_.Read(text, reply.has_thoughts);
  const bool had_text = !spoken_.empty();
  if (with_text) ReadText(draft_.text());
  if (solo_) {
    const std::string& thoughts = IsBlank(reply.thoughts) ? draft_.thought() : reply.thoughts;
    // The thoughts before the first word are complete. Later ones can again end within a key.
    const bool is_whole = !with_text || (!had_text && !spoken_.empty());
    has_changed_ |= thoughts_.Read(Trim(Utf8Prefix(thoughts, kMaxThoughtBytes)), is_whole);
  }
  if (has_changed_) options_.error.clear();
  return text.size();
}

// A draft becomes shorter while the meaning of some markup is open. The shown text stays meanwhile.
void StreamedDraft::ReadText(const std::string& draft) {
  if (spoken_.starts_with(draft)) return;
  if (!draft.starts_with(spoken_)) {
    if (firm_ && !shown().empty()) return;
    text_ = KeyFilter(options_.secrets);
    has_changed_ = true;
  }
  spoken_ = draft;
  has_changed_ |= text_.Read(spoken_);
}

void StreamedDraft::Withdraw(std::string error) {
  const bool has_state = solo_ && (!thoughts_.shown().empty() || error != options_.error ||
                                   options_.continues_if_stopped);
  const bool is_news = has_state || !shown().empty();
  has_news_ = false;
  text_ = thoughts_ = KeyFilter("");
  options_ = {.error = std::move(error)};
  if (is_news) Publish();
}

void StreamedDraft::Publish() {
  has_changed_ = false;
  AnswerSoFar so_far{shown()};
  if (solo_) {
    so_far.solo = SoloSoFar{thoughts_.shown(), options_.error, options_.continues_if_stopped};
  }
  on_text_(so_far);
}

}  // namespace decentd::llm
