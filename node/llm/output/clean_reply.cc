#include "node/llm/output/clean_reply.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/output/cut_prompt.h"
#include "node/llm/output/finding_lists.h"
#include "node/llm/output/loops.h"
#include "node/llm/output/requested_json.h"
#include "node/llm/output/thought_tags.h"
#include "node/llm/output/thoughts.h"
#include "node/llm/output/tool_reply.h"
#include "node/llm/output/tool_text.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// Some models write blanks up to the token limit after their last word, or in the middle of a JSON
// object.
bool EndsInBlanks(std::string_view text) {
  constexpr size_t kBlankLoop = 64;
  return text.size() - text.substr(0, text.find_last_not_of(" \t\r\n") + 1).size() >= kBlankLoop;
}

// `wrong_part` is the problem of a reply that is not empty.
ReplyProblem CutReply(const Sampling& asked, const RawReply& reply, std::string_view wrong_part) {
  // A client can raise only its own limit, so the API must not recognise that of the operator.
  const bool of_client =
      asked.max_tokens && (reply.token_limit == 0 || reply.token_limit >= *asked.max_tokens);
  std::string limit =
      Concat(of_client ? kTokenLimitReached : "the node's model reached ",
             reply.token_limit > 0 ? Concat("its limit of ", reply.token_limit, " tokens")
                                   : "its token limit");
  if (const auto used = reply.usage.completion_tokens) Append(limit, " (", *used, " used)");
  limit += !wrong_part.empty()
               ? Concat(" before its reply was complete: ", wrong_part, "; raise max_tokens",
                        of_client ? "" : " in the node's settings")
               : " before it wrote an answer, mostly by thinking; raise max_tokens (answers) or "
                 "extra_tokens (judgements)";
  return {ProblemKind::kTokenLimit, std::move(limit),
          of_client ? AbstainCause::kTokenLimit : AbstainCause::kOther};
}

// Whether the context has ended a cut reply, so that a higher token limit cannot help.
bool FillsContext(const RawReply& reply) {
  constexpr uint64_t kMinPromptTokens = 500, kFewTokens = 16;
  if (ContainsAny(LowerCase(reply.reason), {"context_window", "model_length"})) return true;
  const uint64_t read = reply.usage.prompt_tokens.value_or(0);
  const std::optional<uint64_t> written = reply.usage.completion_tokens;
  if (!written || read < kMinPromptTokens || read <= *written) return false;
  if (reply.token_limit > 0 && *written >= reply.token_limit * 9 / 10) return false;
  if (*written <= kFewTokens && !reply.has_thoughts) return true;
  // A server's own limit for replies is a round number too.
  return IsContextLength(read + *written) && !IsContextLength(*written);
}

// The answer, with the calls that the model has written as text.
SpokenText SpokenPart(const ModelCall& call, const RawReply& reply) {
  if (IsCutThought(reply)) return {"", true};
  if (!call.judge || IsBlank(reply.text)) return WithoutThoughts(reply.text, RulesOf(call, reply));
  const bool has_answer = !IsBlank(AfterThoughts(reply.text, true).value_or(""));
  return has_answer ? SpokenText{reply.text} : SpokenText{"", true};
}

// `wrong`: the result of TakeToolCalls.
std::optional<ReplyProblem> ProblemOfCalls(const Conversation& conversation, const RawReply& reply,
                                           const Completion& completion, const std::string& wrong) {
  const ToolOffer& offer = conversation.offer;
  const bool has_calls = !completion.tool_calls.empty();
  const bool is_empty = IsBlank(completion.text) && !has_calls;
  if (reply.ending == Ending::kCut && (is_empty || !wrong.empty())) {
    // Without a call, the server may not have given the tools to the model.
    const bool by_limit = is_empty || has_calls || EndsInCall(offer, completion.text, reply.writer);
    ReplyProblem problem = CutReply(conversation.sampling, reply, is_empty ? "" : wrong);
    if (!by_limit) problem.kind = ProblemKind::kWrongCall;
    return problem;
  }
  if (!wrong.empty()) return ReplyProblem{ProblemKind::kWrongCall, wrong};
  if (!has_calls && (reply.ending == Ending::kToolCall ||
                     (!offer.tools.empty() && StartsWithCall(completion.text, reply.writer)))) {
    return ReplyProblem{ProblemKind::kNoText,
                        offer.tools.empty() ? "the model called a tool, although none was offered"
                                            : "the model's tool call is not readable"};
  }
  return std::nullopt;
}

ReplyProblem EmptyReply(const RawReply& reply) {
  if (reply.has_thoughts) {
    return {ProblemKind::kNoText,
            "the model's reply holds only thoughts; if this happens often, check the "
            "server's reasoning parser"};
  }
  // A model that has read the prompt has run, and each further attempt costs money.
  const bool has_run =
      reply.usage.completion_tokens != 0u || reply.usage.prompt_tokens.value_or(0) > 0;
  return {has_run ? ProblemKind::kNoText : ProblemKind::kRepeatable, "the model's reply is empty"};
}

}  // namespace

MarkupRules RulesOf(const ModelCall& call, const RawReply& reply) {
  const Conversation& conversation = *call.conversation;
  Tags requested = RequestedTags(call.system_prompt);
  for (const ChatMessage& message : conversation.messages) {
    if (message.role != "assistant") requested.merge(RequestedTags(message.content));
  }
  return {.writer = reply.writer,
          .requested = std::move(requested),
          .has_tools = !conversation.offer.tools.empty(),
          .sent_apart = reply.has_thoughts,
          .is_unfinished = reply.ending != Ending::kWhole || !conversation.sampling.stop.empty()};
}

bool IsCutThought(const RawReply& reply) {
  return reply.template_opens_thought && reply.ending == Ending::kCut && !reply.has_thoughts &&
         reply.calls.empty() && !BeginsInThought(reply.text) && !ThoughtTagAt(Trim(reply.text), 0);
}

Ending ReadEnding(const std::string& reason, Ending unknown) {
  static const struct {
    re2::RE2 words;
    Ending ending;
  } kEndings[] = {
      {"^(|stop(_sequence|_token)?|end(_turn|_of_text)?|eos(_token)?|completed?|finish(ed)?|done)$",
       Ending::kWhole},
      {"malformed|unexpected_tool|too_many_tool|schema_enforcement", Ending::kInvalid},
      {"length|max_|token_limit|context_window|error_limit|continuation", Ending::kCut},
      {"filter|safety|refus|recitation|blocklist|prohibited|spii|sensitive|toxic|guardrail|"
       "language|censor|escalation|armor|jailbreak|^pup_",
       Ending::kFiltered},
      {"tool|function_call", Ending::kToolCall}};
  for (const auto& row : kEndings) {
    if (re2::RE2::PartialMatch(LowerCase(reason), row.words)) return row.ending;
  }
  return unknown;
}

std::variant<Completion, ReplyProblem> CleanReply(const ModelCall& call, RawReply reply,
                                                  std::string* doubted) {
  const Sampling& sampling = call.conversation->sampling;
  const bool wants_json = RequestsJson(sampling);
  SpokenText spoken = SpokenPart(call, reply);
  const bool has_words = !IsBlank(spoken.text);
  reply.has_thoughts |= spoken.only_thoughts;
  if (reply.ending == Ending::kCut && has_words && EndsInBlanks(reply.text)) {
    const bool has_form = wants_json || (call.judge && Trim(spoken.text).starts_with('{'));
    if (has_form && !CheckJson(Trim(spoken.text)).ok()) {
      return ReplyProblem{ProblemKind::kNoText, "the model filled its reply with blanks"};
    }
    reply.ending = Ending::kWhole;
  }
  // The form is the usual cause, so the judge asks again without it.
  if (call.judge && IsCutLoop(call, reply))
    return ReplyProblem{ProblemKind::kNoText, kRepeatedItself};
  if (reply.ending == Ending::kFiltered || (!has_words && !reply.refusal.empty())) {
    return ReplyProblem{ProblemKind::kContentFilter,
                        Concat("the model or its server refuses this content: ",
                               OneLine(reply.refusal.empty() ? reply.reason : reply.refusal, 200))};
  }
  if (reply.ending == Ending::kBroken) {
    const std::string reason =
        reply.reason.empty() ? "" : Concat(" (finish_reason ", OneLine(reply.reason, 40), ")");
    return ReplyProblem{ProblemKind::kRepeatable, "the model server broke its reply off" + reason};
  }
  if (reply.ending == Ending::kInvalid) {
    const bool has_tools = !call.conversation->offer.tools.empty();
    return ReplyProblem{has_tools ? ProblemKind::kWrongCall : ProblemKind::kFailedReply,
                        Concat("the model server rejected the model's output (finish_reason ",
                               OneLine(reply.reason, 60), ")")};
  }
  const bool cut = reply.ending == Ending::kCut;
  Completion completion{std::move(spoken.text), reply.model, cut ? "length" : "stop", reply.usage};
  const std::string wrong_call =
      TakeToolCalls(*call.conversation, std::move(reply.calls), &completion, reply.writer);
  if (wants_json && !call.judge && completion.tool_calls.empty()) {
    const std::string_view certain = AfterDoubtfulThoughts(completion.text).value_or("");
    if (certain != completion.text) completion.text = std::string(Trim(certain));
  }
  reply.has_thoughts |= has_words && IsBlank(completion.text);  // doubtful ones
  if (auto problem = ProblemOfCalls(*call.conversation, reply, completion, wrong_call)) {
    // A judge shortens its prompt itself.
    if (problem->kind != ProblemKind::kTokenLimit || call.judge || !FillsContext(reply)) {
      return *std::move(problem);
    }
    return ReplyProblem{
        ProblemKind::kPromptTooLong,
        "the prompt leaves no room for the reply; raise the server's context length"};
  }
  if (IsBlank(completion.text) && completion.tool_calls.empty()) return EmptyReply(reply);
  // Some servers ignore or reject `stop`. Blank lines before the answer belong to the thoughts.
  const size_t start = completion.text.find_first_not_of(" \t\r\n");
  size_t end = std::string::npos;
  for (const std::string& stop : sampling.stop) {
    if (!stop.empty()) end = std::min(end, completion.text.find(stop, start));
  }
  if (end != std::string::npos) completion.text.resize(end);
  // A client can continue an answer that was cut, so no list may follow its last word.
  if (!call.judge && !wants_json && !cut) AppendCitations(reply.citations, completion.text);
  if (!completion.tool_calls.empty()) return completion;
  if (end != std::string::npos) completion.finish_reason = "stop";
  if (!wants_json) return completion;
  const std::string wrong = call.conversation->review && !call.judge
                                ? JoinFindingLists(completion.text, cut)
                                : TakeRequestedJson(sampling, completion.text, cut, doubted);
  if (wrong.empty()) return completion;
  return cut ? CutReply(sampling, reply, wrong) : ReplyProblem{ProblemKind::kWrongJson, wrong};
}

CallFailure FailureOf(ReplyProblem problem) {
  const auto failure = [&](AbstainReason reason, FailureKind kind) {
    return CallFailure{{reason, std::move(problem.detail), {}, problem.cause}, kind};
  };
  switch (problem.kind) {
    case ProblemKind::kFailedReply:
    case ProblemKind::kWrongJson:
    case ProblemKind::kWrongCall:
      return failure(AbstainReason::kReplyUnusable, FailureKind::kNoReply);
    case ProblemKind::kNoText:
      return failure(AbstainReason::kReplyUnusable, FailureKind::kNoText);
    case ProblemKind::kTokenLimit:
      return failure(AbstainReason::kReplyUnusable, FailureKind::kTokenLimit);
    case ProblemKind::kContentFilter:
      return failure(AbstainReason::kDeclined, FailureKind::kRefused);
    case ProblemKind::kRejected:
    case ProblemKind::kRefused:
      return failure(AbstainReason::kModelFailed, FailureKind::kRefused);
    case ProblemKind::kPromptTooLong:
      return failure(AbstainReason::kModelFailed, FailureKind::kPromptTooLong);
    case ProblemKind::kRepeatable:
    case ProblemKind::kLoading:
    case ProblemKind::kPermanent:
      break;
  }
  return failure(AbstainReason::kModelFailed, FailureKind::kOther);
}

CallResult CleanOnlyReply(const ModelCall& call, RawReply reply) {
  const Usage usage = reply.usage;
  reply.ending = ReadEnding(reply.reason, Ending::kWhole);
  auto cleaned = CleanReply(call, std::move(reply));
  if (auto* completion = std::get_if<Completion>(&cleaned)) return std::move(*completion);
  CallFailure failure = FailureOf(std::get<ReplyProblem>(std::move(cleaned)));
  failure.usage = usage;
  return failure;
}

}  // namespace decentd::llm
