// The answer of one chosen member on a terminal, from its first word to its proof. Each function
// returns the further output. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/questions/report/draft_events.h"
#include "tools/decentctl/view/growing_text.h"

namespace decentd {

class SoloText {
 public:
  // A text that does not continue the shown one follows one line of explanation.
  std::string Update(const ShownDraft& draft, const Screen& screen);
  // Completes the text with the answer of the verified proof, and closes it.
  std::string Sign(std::string_view text, const Screen& screen);
  // Ends an open text. `state`: printable words about a text that is no answer.
  std::string Close(std::string_view state, const Screen& screen);

  // While the text is open, the caller must print no line of its own.
  bool is_open() const { return growing_.has_value(); }
  // The last text, unless the member has withdrawn it. Untrusted.
  const std::string& text() const { return text_; }

 private:
  std::string Show(std::string_view text, const Screen& screen);

  std::optional<GrowingText> growing_;
  std::string text_;
  std::string error_;  // the last one since the text has grown
  bool withdrawn_ = false;
};

}  // namespace decentd
