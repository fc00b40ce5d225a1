// Reads a reply while it arrives, and passes the answer so far to ModelCall::on_text. The text only
// grows, unless the model turns it into a thought. The backend reads the whole reply again, so a
// draft has no part in a council's answer. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "nlohmann/json.hpp"
#include "node/llm/backend.h"
#include "node/llm/backends/wire_format.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/without_keys.h"

namespace decentd::llm {

// For one request.
class StreamedDraft {
 public:
  struct Options {
    std::string secrets{};           // as from SecretsInAnswers
    bool begins_in_thought = false;  // as in DraftRules
    // As in SoloSoFar:
    std::string error{};
    bool continues_if_stopped = false;
    bool template_opens_thought = false;  // as in RawReply
    Writer writer{};
  };
  // Informs a solo's watcher if the request continues after a Stop.
  StreamedDraft(const WireFormat& format, const ModelCall& call, Options options);

  void Add(std::string_view bytes);
  // The time of the next Show, if new chunks wait for it.
  std::optional<Clock::time_point> due() const;
  // Does nothing before that time.
  void Show(Clock::time_point now);
  // The reply has ended. Shows its last thoughts, but no further text, which could forbid a
  // repetition.
  void Finish();
  // The model will be asked again. `error` can be empty.
  void Withdraw(std::string error);
  const std::string& shown() const { return text_.shown(); }

 private:
  // Returns the length of the reply's text.
  size_t Read(bool with_text);
  void ReadText(const std::string& draft);
  void Publish();

  const WireFormat& format_;
  const TextSoFar on_text_;
  const bool solo_, firm_;
  Options options_;
  std::string open_line_;
  nlohmann::json joined_;
  bool is_stream_ = true;
  GrowingDraft draft_;
  std::string spoken_;  // the input of text_
  KeyFilter text_, thoughts_;
  bool has_news_ = false;     // chunks that Show must still handle
  bool has_changed_ = false;  // since the last Publish
  Clock::time_point next_{}, next_thoughts_{};
};

}  // namespace decentd::llm
