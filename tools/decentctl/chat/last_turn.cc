#include "tools/decentctl/chat/last_turn.h"

#include <unistd.h>

#include <algorithm>

#include "node/base/text/text.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"

namespace decentd::chat {

void ShowLastTurn(const Context& context, const EarlierConversation& conversation) {
  constexpr size_t kMaxQuestionColumns = 240;
  const auto turns = conversation.WithoutCheck();
  const auto question = std::ranges::find(turns.rbegin(), turns.rend(), "user", &ChatMessage::role);
  const auto count = std::ranges::count(turns, "user", &ChatMessage::role);
  const Screen screen = Screen::Of(STDERR_FILENO);
  context.err << screen.Indented(
      Concat("Continuing \"", TitleOf(conversation.messages()), "\", after ",
             FormatCount(static_cast<size_t>(count), "message"), "."),
      0);
  if (question == turns.rend()) return;
  const std::string words = PrintableLine(Utf8Prefix(question->content, 4 * kMaxQuestionColumns));
  context.err << "\n" << screen.Entry("> ", Shorten(words, kMaxQuestionColumns));
  if (turns.back().role == "assistant")
    context.out << AnswerText(turns.back().content, context.screen);
  context.out.flush();
  if (!conversation.stopped) return;
  context.err << screen.Indented(
      "You have stopped this answer. The conversation keeps your message, and /undo removes it.",
      0);
}

std::string TitleOfLastTurn(const EarlierConversation& conversation) {
  const auto turns = conversation.WithoutCheck();
  const auto question = std::ranges::find(turns.rbegin(), turns.rend(), "user", &ChatMessage::role);
  return question == turns.rend() ? "" : TitleOf({*question});
}

}  // namespace decentd::chat
