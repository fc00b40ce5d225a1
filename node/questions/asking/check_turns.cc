#include "node/questions/asking/check_turns.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Stored chats depend on these texts and on the mark, so they never change.
constexpr std::string_view kCheckHeading = "**Check of the council**", kCheckMarkStart = ", check ";
constexpr size_t kCheckMarkDigits = 12;

std::string MarkOfCheck(std::string text) {
  std::erase_if(text, [](char c) { return absl::ascii_isspace(c); });
  return Concat(kCheckMarkStart, Sha256(text).Hex().substr(0, kCheckMarkDigits), "*");
}

}  // namespace

std::string MarkedCheckFindings(std::string_view body) {
  const std::string text = Concat(kCheckHeading, body);
  return text + MarkOfCheck(text);
}

bool IsCheckFindings(std::string_view text) {
  text = Trim(text);
  if (!text.starts_with(kCheckHeading)) return false;
  const size_t mark = text.rfind(kCheckMarkStart);
  return mark != text.npos && text.substr(mark) == MarkOfCheck(std::string(text.substr(0, mark)));
}

void RemoveCheckTurns(std::vector<ChatMessage>& messages) {
  std::vector<ChatMessage> kept;
  for (ChatMessage& message : messages) {
    if (message.role != "assistant" || !message.tool_calls.empty() ||
        !IsCheckFindings(message.content)) {
      kept.push_back(std::move(message));
      continue;
    }
    const auto step = kept.begin() + static_cast<std::ptrdiff_t>(LastStep(kept));
    const auto is_trigger = [](const ChatMessage& one) { return one.role == "user"; };
    // If the client has dropped the checked answer, the question may stand there too.
    if (step != kept.begin()) kept.erase(std::remove_if(step, kept.end(), is_trigger), kept.end());
  }
  messages = std::move(kept);
}

}  // namespace decentd
