// Reads a reply while it arrives, and passes the answer so far to ModelCall::on_text. The backend
// reads the whole reply again, so only a firm draft affects the call's result. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "nlohmann/json.hpp"
#include "node/llm/backend.h"
#include "node/llm/backends/wire_format.h"
#include "node/llm/output/draft_text.h"

namespace decentd::llm {

// For one request.
class StreamedDraft {
 public:
  // `secret` stays out of the draft, unless it is empty. `begins_in_thought`: see DraftRules.
  StreamedDraft(const WireFormat& format, const ModelCall& call, std::string secret,
                bool begins_in_thought);

  void Add(std::string_view bytes);
  // The time of the next Show, if new chunks wait for it.
  std::optional<Clock::time_point> due() const;
  // Does nothing before that time.
  void Show(Clock::time_point now);
  // The request has failed.
  void Withdraw();
  // The text that cannot be withdrawn. Empty unless the call is firm.
  std::string_view firm_text() const { return firm_ ? shown_ : std::string_view(); }

 private:
  const WireFormat& format_;
  const TextSoFar on_text_;
  const std::string secret_;
  const bool firm_;
  const DraftRules rules_;
  std::string open_line_;
  nlohmann::json joined_;
  bool is_stream_ = true, has_news_ = false;
  std::string shown_;
  Clock::time_point next_{};
};

}  // namespace decentd::llm
