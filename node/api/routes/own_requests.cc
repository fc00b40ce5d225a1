#include "node/api/routes/own_requests.h"

#include <utility>
#include <vector>

#include "node/api/openai/chat_messages.h"
#include "node/api/openai/chat_request.h"
#include "node/api/openai/openai_formats.h"
#include "node/api/routes/judgement_reply.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

ChatRequest ReadOwnRequest(const Param& body, const RequestContext& context) {
  for (const char* name : {"stream", "stream_options"}) {
    if (body[name] && body[name].Use() != false)
      body[name].Unsupported("GET the round's events instead");
  }
  ChatRequest request = ReadChatParams(body, context, body["model"] ? "" : kModelName);
  if (const Param question = body["question"]) {
    if (body["messages"]) question.Refuse("replaces 'messages'; give only one of them");
    request.SetText(Transcript::OfRequest({{"user", question.Name()}}));
  } else {
    ReadChatMessages(body, context, request);
  }
  return request;
}

// A text, or a message of an assistant.
Answer ReadCandidate(const Param& candidate, const RequestContext& context) {
  candidate["role"].Use();
  ChatMessage message = ReadChatMessage(candidate, {"assistant", true, context});
  Answer answer;
  answer.text = candidate.Peek().is_string() ? candidate.Text() : message.content;
  answer.tool_calls = std::move(message.tool_calls);
  for (ToolCall& call : answer.tool_calls) call.id.clear();
  if (answer.text.empty() && answer.tool_calls.empty()) {
    candidate.Refuse("must be a string or a message, and not empty");
  }
  return answer;
}

ChatRequest ReadJudgementRequest(const Param& body, const RequestContext& context) {
  ChatRequest request = ReadOwnRequest(body, context);
  const std::vector<Param> answers = body["answers"].Items();
  if (answers.empty() || answers.size() > limits::kMaxCandidates) {
    body["answers"].Refuse(Concat("must be a list of 1 to ", limits::kMaxCandidates));
  }
  for (const Param& answer : answers) request.candidates.push_back(ReadCandidate(answer, context));
  request.min_score = body["min_score"].Number(limits::kMaxScore / 1e3);
  request.judge_harm = body["judge_harm"].Bool();
  if (request.judge_harm && !request.min_score) request.min_score = kMinScoreOfAction;
  request.reply = [model = request.model, min_score = request.min_score,
                   created = context.now](const RoundResult& result) {
    return Dump(JudgementJson(result, model, min_score, created));
  };
  return request;
}

}  // namespace

ChatRequest ReadRoundRequest(const Param& body, const RequestContext& context) {
  ChatRequest request = ReadOwnRequest(body, context);
  request.one_round = true;
  if (request.min_confidence) {
    body["min_confidence"].Unsupported("read confidence.level of the finished round instead");
  }
  const Policy* policy = FindPolicy(request.policy);
  if (policy == nullptr || policy->next == AskOnlyOnce) return request;
  body["model"].Refuse(Concat("is '", request.policy, "', which can ask twice and needs a route ",
                              "that waits for the decision; use '", kModelName, "'"));
}

ClientFormat JudgementsFormat() {
  return {&OpenAiVendor(), "/v1/judgements", ReadJudgementRequest};
}

}  // namespace decentd
