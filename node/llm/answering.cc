#include "node/llm/answering.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/usage.h"

namespace decentd::llm {
namespace {

// For the other fields of a payload: names, token counts and the slot.
constexpr size_t kPayloadMargin = 4096;
constexpr size_t kMaxAnswerBytes = limits::kMaxPayloadBytes - kPayloadMargin;
constexpr size_t kMaxFinishReasonBytes = 64;

}  // namespace

std::string_view LastQuestion(const std::vector<ChatMessage>& messages) {
  for (auto message = messages.rbegin(); message != messages.rend(); ++message) {
    if (message->role == "user") return Trim(message->content);
  }
  return messages.empty() ? "" : Trim(messages.back().content);
}

bool IsGrowing(const Conversation& conversation) {
  return !conversation.offer.tools.empty() ||
         std::ranges::count(conversation.messages, "assistant", &ChatMessage::role) > 0;
}

bool IsLikelyContinued(const Conversation& conversation) {
  return IsGrowing(conversation) ||
         std::ranges::any_of(conversation.messages, &ChatMessage::cache_mark);
}

ModelCall MakeAnswerCall(AnswerRequest request, const std::string& system_prompt) {
  ModelCall call;
  call.round = request.round;
  call.conversation = call.asked = std::move(request.conversation);
  const std::vector<ChatMessage>& messages = call.asked->messages;
  if (messages.empty() || messages[0].role != "system") call.system_prompt = system_prompt;
  if (!request.user_day.empty()) call.note_on_day = Concat("Today is ", request.user_day, ".");
  // Half a call or half a JSON value is of no use to a reader, and many servers cannot stream them.
  // Firm text streams beside tools too, because chat programs offer some with each message.
  const ToolOffer& offer = call.asked->offer;
  const bool expects_text = offer.tools.empty() || (request.firm && offer.use != ToolUse::kRequired);
  if (request.on_text && expects_text && call.asked->sampling.response_format.empty()) {
    call.on_text = std::move(request.on_text);
    call.solo = request.solo;
    call.firm = request.firm;
  }
  return call;
}

std::variant<Answer, Abstain> FinishAnswer(CallResult result) {
  if (auto* failure = std::get_if<CallFailure>(&result)) {
    Abstain abstain = std::move(failure->abstain);
    if (failure->kind == FailureKind::kPromptTooLong) {
      abstain.detail = Concat(kConversationTooLong, ": ", abstain.detail);
      abstain.cause = AbstainCause::kContextLength;
    }
    abstain.usage = Discarded(failure->usage);
    return Bounded(std::move(abstain));
  }
  auto& completion = std::get<Completion>(result);
  const auto unusable = [&](std::string detail) {
    return Abstain{AbstainReason::kReplyUnusable, std::move(detail), Discarded(completion.usage)};
  };
  if (!IsValidUtf8(completion.text)) {
    return unusable("the model's answer is not valid UTF-8");
  }
  size_t size = completion.text.size();
  for (const ToolCall& call : completion.tool_calls) {
    if (!IsValidUtf8(call.arguments)) {
      return unusable("the model's tool call is not valid UTF-8");
    }
    size += call.name.size() + call.arguments.size();
  }
  if (IsBlank(completion.text) && completion.tool_calls.empty()) {
    return unusable("the model's answer is empty");
  }
  if (size > kMaxAnswerBytes) {
    return unusable(Concat("the model's answer is ", size, " bytes long; at most ",
                          kMaxAnswerBytes, " fit"));
  }
  return Answer{std::move(completion.text), BoundedName(completion.model),
                OneLine(completion.finish_reason, kMaxFinishReasonBytes), completion.usage,
                std::move(completion.tool_calls)};
}

Abstain Bounded(Abstain abstain) {
  abstain.detail = OneLine(abstain.detail, limits::kMaxAbstainDetailBytes);
  return abstain;
}

std::string BoundedName(std::string_view name) { return OneLine(name, limits::kMaxModelNameBytes); }

}  // namespace decentd::llm
