// The text of a solo that its client receives before the round has ended. A stream cannot take
// text back, so the signed answer must begin with it. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "node/api/client_format.h"
#include "node/council/drafts.h"

namespace decentd {

class LiveText {
 public:
  // No value if the request's text must wait for the round's end.
  static std::optional<LiveText> For(const ChatRequest& request, std::string notice);

  // The text that the draft adds. Empty if the draft does not continue the sent text.
  std::string Add(const Draft& draft);
  bool begun() const { return !sent_.empty(); }

  // The reply, or an error if the reply takes back text.
  std::variant<RoundResult, ApiError> Check(std::variant<RoundResult, ApiError> reply) const;
  // For `decent.warnings`, if a limit other than the client's has cut the text.
  std::optional<Json> CutWarning(const InquiryResult& result) const;

 private:
  LiveText(std::string notice, bool with_notes)
      : notice_(std::move(notice)), with_notes_(with_notes) {}

  std::string notice_;  // precedes the answer
  bool with_notes_;
  std::string sent_;
};

}  // namespace decentd
