// Reads the reply to a call's latest request: its cost, and its result or its error.
#include <algorithm>
#include <utility>
#include <vector>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/attempts.h"
#include "node/llm/backends/http/billing.h"
#include "node/llm/backends/http/hosted_tools.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/backends/http/urls.h"
#include "node/llm/backends/http/wrong_api.h"
#include "node/llm/output/cut_prompt.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/loops.h"
#include "node/llm/output/prompt_counts.h"
#include "node/llm/output/thought_tags.h"
#include "node/llm/output/without_keys.h"
#include "node/llm/usage.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

std::string ReportedModel(const OpenAiBackend& options, const Json& body) {
  const std::string model = TextAt(body, {"model"});
  return model.empty() ? options.model : model;
}

// Also an error without a remedy, because servers reject a stream with any status and any words.
bool MayRejectStream(const ServerError& error) {
  static const re2::RE2 stream("(?i)\\bstream");
  const ProblemKind kind = error.problem.kind;
  return kind == ProblemKind::kRefused ||
         (kind == ProblemKind::kPermanent && !error.may_concern_key()) ||
         (!IsPassing(kind) && re2::RE2::PartialMatch(error.words, stream));
}

// Ollama downloads no model by itself. Behind another provider's name, its words identify it.
bool OllamaLacksModel(const OpenAiBackend& options, const WireFormat& format,
                      const ServerError& error) {
  const bool ollama = options.provider == "ollama" || format.route.at_root ||
                      ContainsAny(error.words, {"try pulling"});
  return ollama && error.status == 404 && error.words.starts_with("model ");
}

// A provider can bill a request whose reply is missing or incomplete, so its cost is
// unknown. The counts within a stream are incomplete too. Without any output, no tokens are known
// to exist.
Usage UsageOfBrokenRequest(const OpenAiBackend& options, bool has_output) {
  Usage usage = BilledUsage(options, {});
  if (!has_output) usage.prompt_tokens = usage.completion_tokens = 0;
  return usage;
}

bool IsBusyStatus(long status) { return status == 429 || status >= 500; }

// Turns the result of a reply into one that begins with the text that the client has.
void FitToShownText(const ModelCall& call, const std::string& shown, const RawReply& reply,
                    bool cut_by_budget, std::variant<Completion, ReplyProblem>& cleaned) {
  const auto* problem = std::get_if<ReplyProblem>(&cleaned);
  const bool at_limit = problem != nullptr && problem->kind == ProblemKind::kTokenLimit;
  const bool ends_in_thought = problem != nullptr && problem->kind == ProblemKind::kNoText &&
                               WithoutThoughts(reply.text, RulesOf(call, reply)).only_thoughts;
  auto* completion = std::get_if<Completion>(&cleaned);
  const bool lost_calls = cut_by_budget && (!completion || !completion->tool_calls.empty());
  if (at_limit || ends_in_thought || lost_calls) {
    cleaned =
        Completion{shown, reply.model, at_limit || lost_calls ? "length" : "stop", reply.usage};
  } else if (completion != nullptr) {
    completion->text = AnswerAfterDraft(shown, completion->text);
  }
}

}  // namespace

bool Attempts::StatesError(const HttpReply& part) const {
  Json body;
  ReadReplyBody(*last_.format, part.body, body).IgnoreError();
  return part.status >= 400 || ReportedError(body) != nullptr;
}

// A busy server's gateway can reply to a probe, although the model is silent.
void Attempts::Settle(const HttpReply& reply, const Json& body) {
  if (last_.metered.is_probe() && IsBusyStatus(reply.status)) return last_.metered.EndBroken(0);
  SettleRequest(options_, *last_.format, last_.sent, reply, body, last_.metered);
}

// Whether the cost of a settled request without a usable reply is unknown.
bool Attempts::Broke(const Json& body) const {
  return last_.metered.has_broken() ||
         (!watcher_.kept.empty() && !HasFinalUsage(*last_.format, body));
}

void Attempts::ReadBroken(const HttpReply& part, bool by_server) {
  memory_.context.OnFailure();
  if (by_server && !GiveUpDrafts() && IsBlank(part.body))
    changes_.stream = changes_.stream.value_or(true);
  Json body;
  ReadReplyBody(*last_.format, part.body, body).IgnoreError();
  Settle(part, body);
  const TokenCounts tokens = CountedTokens(*last_.format, last_.sent, body);
  if (Broke(body)) {
    Spend(UsageOfBrokenRequest(options_, !IsBlank(part.body)));
  } else if (tokens.prompt && tokens.completion) {
    Spend(BilledUsage(options_, tokens));
  }
}

void Attempts::ReadLate(const HttpReply& reply) {
  Json body;
  ReadReplyBody(*last_.format, reply.body, body).IgnoreError();
  Settle(reply, body);
}

Attempts::Outcome Attempts::Read(const HttpReply& reply) {
  Json body;
  const absl::Status read = ReadReplyBody(*last_.format, reply.body, body);
  std::optional<RawReply> raw;
  if (reply.status == 200 && read.ok() && ReportedError(body) == nullptr)
    raw = last_.format->read(body);
  const bool has_output = raw && raw->ending != Ending::kBroken &&
                          (!raw->text.empty() || !raw->calls.empty() || raw->has_thoughts ||
                           raw->ending != Ending::kWhole);
  TokenCounts tokens = CountedTokens(*last_.format, last_.sent, body);
  memory_.highest_tier = std::max(memory_.highest_tier, FactorOfTier(options_, tokens));
  // Some gateways report 0 tokens for each reply. A signed cost of 0 would pass each key's budget.
  if (has_output && tokens.prompt == 0U && tokens.completion == 0U)
    tokens = {.charges = tokens.charges};
  Usage usage = BilledUsage(options_, tokens);
  if (has_output && tokens.prompt == 0U) {
    // The count stays the server's, so that readers of the proof see its gap.
    TokenCounts estimated = tokens;
    estimated.prompt = static_cast<uint64_t>(last_.sent.prompt_tokens);
    usage.cost_micro_usd = BilledUsage(options_, estimated).cost_micro_usd;
  }
  const bool is_probe = last_.metered.is_probe();
  Settle(reply, body);
  const bool breaks = !has_output && Broke(body);
  const bool has_begun = raw || FailedAfterOutput(body) || !watcher_.kept.empty();
  if (breaks) usage = UsageOfBrokenRequest(options_, has_begun);
  const bool billed = (tokens.prompt && tokens.completion) || has_output || breaks;
  Spend(billed ? usage : Unbilled());

  if (is_probe) return ReadProbe(reply, body);
  if (asks_abilities_) return ReadAbilities(reply, body);
  if (likelihood_) return ReadLikelihood(reply, body);
  // A repetition would pay for all searches again, and pause again.
  if (raw && raw->reason == "pause_turn") {
    return FailureOf({ProblemKind::kPermanent,
                      "the provider paused the reply after too many searches (pause_turn); set "
                      "the tool's max_uses in extra_body to at most 5"});
  }
  if (raw) {
    raw->model = ReportedModel(options_, body);
    raw->usage = usage;
    raw->template_opens_thought = TemplateOpensThought();
    raw->writer = WriterOfReply();
    if (call_.solo && !raw->with_commentary.empty()) raw->text = raw->with_commentary;
    raw->token_limit = last_.sent.token_limit;
    const bool at_limit = last_.sent.token_limit > 0 && tokens.completion >= last_.sent.token_limit;
    // Each firm call would fail at a server whose streams never state their end.
    if (!watcher_.kept.empty() && raw->ending == Ending::kBroken) ++FailedStreams();
    if (raw->reason == kClosedStream && at_limit) raw->ending = Ending::kCut;
    // Some servers name no cut. One that ignores the limit rarely ends exactly there.
    const bool at_cap = last_.cap > 0 && tokens.completion == last_.cap;
    if (at_cap && raw->ending != Ending::kFiltered) raw->ending = Ending::kCut;
    raw->thoughts_loop = raw->ending == Ending::kCut && HasLoopingThoughts(body);
    return Clean(*std::move(raw), tokens);
  }
  if (reply.status >= 300 && reply.status < 400) {
    return FailureOf({ProblemKind::kPermanent,
                      Concat("HTTP ", reply.status, " from the model server: it redirects to ",
                             reply.redirect.empty() ? "no address" : OneLine(reply.redirect, 200),
                             "; set url to the address of the model's API")});
  }
  if (reply.status == 200 && !read.ok() && !IsBlank(reply.body) && !ReportedError(body)) {
    const bool page = Trim(reply.body).starts_with('<');
    return AfterProblem(
        {{page ? ProblemKind::kPermanent : ProblemKind::kFailedReply,
          Concat("the model server's reply is not usable JSON (", OneLine(MessageOf(read), 80),
                 "): ", ShownWords(reply.body), page ? VersionHint(options_.url) : "")}});
  }
  if (auto problem = ProblemOfOtherFormat(reply, *last_.format, formats_)) {
    return FailureOf(*std::move(problem));
  }
  return ReadError(reply, body);
}

// The next request shows whether a rejection also concerns the call.
Attempts::Outcome Attempts::ReadProbe(const HttpReply& reply, const Json& body) {
  if (!IsBusyStatus(reply.status)) return Again{};
  ServerError error = ReadServerError(reply, body, last_.sent);
  if (IsPassing(error.problem.kind)) return AfterProblem(std::move(error));
  return FailureOf(std::move(error.problem));
}

Attempts::Outcome Attempts::ReadAbilities(const HttpReply& reply, const Json& body) {
  if (reply.status == 200) {
    memory_.knows_abilities = true;
    memory_.learnt.Add(last_.format->read_abilities(body), "the model lacks this ability");
  } else if (ServerError error = ReadServerError(reply, body, {});
             IsPassing(error.problem.kind) || OllamaLacksModel(options_, *last_.format, error)) {
    return AfterProblem(std::move(error));
  }
  asks_abilities_ = false;
  return Again{};
}

Attempts::Outcome Attempts::ReadLikelihood(const HttpReply& reply, const Json& body) {
  std::string why;
  if (reply.status != 200) {
    ServerError error = ReadServerError(reply, body, last_.sent, call_.conversation->messages);
    const ProblemKind kind = error.problem.kind;
    const bool unknown_form = kind == ProblemKind::kRejected || kind == ProblemKind::kRefused ||
                              kind == ProblemKind::kPermanent;
    if (!unknown_form) return AfterProblem(std::move(error));
    if (!likelihood_->asks_tokenizer() && Adapt(error.remedy, error.words)) return Again{};
    why = Concat(": ", error.problem.detail);
  }
  if (auto values = likelihood_->Read(body)) {
    memory_.learnt.Merge(changes_.trial);
    return Completion{
        *call_.likelihood_of, ReportedModel(options_, body), "stop", {}, *std::move(values)};
  }
  if (!likelihood_->ended()) return Again{};
  return CallFailure{
      {AbstainReason::kModelFailed,
       "the model server does not report the likelihood of a given text; llama.cpp and vLLM do" +
           why},
      FailureKind::kNoLikelihood};
}

Attempts::Outcome Attempts::ReadError(const HttpReply& reply, const Json& body) {
  // Groq returns an error if it cannot read a tool call, together with the text of the model.
  auto cleaned = CleanReply(call_, {.text = TextAt(body, {"error", "failed_generation"}),
                                    .model = options_.model,
                                    .writer = WriterOfReply()});
  if (auto* found = std::get_if<Completion>(&cleaned); found && !found->tool_calls.empty()) {
    Spend(BilledUsage(options_, {}));  // the error has no usage
    return std::move(*found);
  }
  ServerError error = ReadServerError(reply, body, last_.sent, call_.conversation->messages);
  const bool wrong_path = reply.status == 404 || reply.status == 405 || reply.status == 200;
  if (error.problem.kind == ProblemKind::kPermanent && wrong_path && !last_.format->route.at_root) {
    error.problem.detail += VersionHint(options_.url);
  }
  if (error.problem.cause == AbstainCause::kWrongApi) {
    error.problem.detail += MissingRouteAdvice(*last_.format);
  }
  if (options_.provider == "gemini" && error.status == 400 &&
      error.problem.kind == ProblemKind::kRefused && call_.asked->offer.tools.empty() &&
      HasHostedTools(options_)) {
    error.problem.detail.insert(
        0, "gemini/ cannot search, so use openrouter/google/NAME:online, or change extra_body; ");
  }
  // A server that is busy, or that rejects the request, has not tried to load the model.
  const bool has_failed = error.problem.kind != ProblemKind::kPromptTooLong &&
                          error.problem.kind != ProblemKind::kRejected && error.status / 100 != 4 &&
                          error.status != 503;
  const bool needs_less = has_failed && ForgetContext();
  if (!watcher_.kept.empty()) return AfterProblem(std::move(error));
  if (needs_less) return Again{error.problem.detail};
  if (SuspectThoughts(error) || (MayRejectStream(error) && GiveUpDrafts())) return Again{};
  // Gateways end a request that is silent while the model thinks. A stream is not silent.
  if (reply.status == 504 || reply.status == 524) changes_.stream = changes_.stream.value_or(true);
  if (changes_.stream == true && error.problem.kind == ProblemKind::kRefused) {
    changes_.stream = false;
    return Again{};
  }
  const bool rejected =
      error.problem.kind == ProblemKind::kRefused || error.problem.kind == ProblemKind::kRejected;
  if (rejected && (error.status == 400 || error.status == 422) &&
      (Adapt(std::exchange(error.remedy, {}), error.words) || HonourOtherwise(error.words))) {
    return Again{};
  }
  return AfterProblem(std::move(error));
}

Attempts::Outcome Attempts::Clean(RawReply reply, const TokenCounts& tokens) {
  const uint64_t read = tokens.prompt.value_or(0);
  const std::vector<ChatMessage>& messages = call_.conversation->messages;
  if (tokens.cuts_silently ? IsCutWithoutThoughts(messages, read)
                           : IsCutPrompt(messages, read, /*counts_cache=*/false)) {
    return AfterProblem(
        {{ProblemKind::kPromptTooLong,
          Concat("the model server read only ", read,
                 " tokens of a longer prompt; raise the server's context length")}});
  }
  const bool context_is_full =
      read + tokens.completion.value_or(0) + 1 >= last_.sent.context_tokens;
  const bool cut = reply.ending == Ending::kCut;
  const bool loops = IsCutLoop(call_, reply);
  if (cut && context_is_full && !loops && watcher_.kept.empty() && RaiseContext()) {
    return Again{"the reply has filled the model's context"};
  }
  if (!IsJudgement(call_)) LearnAboutThoughts(reply);
  const bool thinks = reply.has_thoughts || FindThoughtTag(reply.text, 0);
  auto cleaned = CleanReply(call_, reply, &failures_.doubted_value);
  if (auto* completion = std::get_if<Completion>(&cleaned)) {
    if (!HideSecrets(*completion)) {
      return FailureOf(
          {ProblemKind::kPermanent, "the reply's JSON contains a part of the API key"});
    }
    // Blank lines before the first word are no reason for a solo to begin anew.
    if (call_.solo && !watcher_.replaceable.empty() &&
        Trim(completion->text).starts_with(Trim(watcher_.replaceable))) {
      completion->text = AnswerAfterDraft(watcher_.replaceable, completion->text);
    }
  }
  const bool fills_context = context_is_full && last_.sent.context_tokens > 0;
  const bool may_grow = !loops || (!fills_context && DeservesHigherLimit(reply));
  const bool cut_by_budget = cut && may_grow && IsCutByCap(cleaned, tokens);
  if (!watcher_.kept.empty()) {
    FitToShownText(call_, watcher_.kept, reply, cut_by_budget, cleaned);
  } else if (cut_by_budget) {
    money_.cut_at = last_.cap;
    money_.cut_by_budget = true;
    return Again{"the token limit of the daily budget has cut the reply"};
  }
  if (auto* problem = std::get_if<ReplyProblem>(&cleaned)) {
    if (loops && problem->kind == ProblemKind::kPromptTooLong) {
      problem->kind = ProblemKind::kTokenLimit;  // the loop has filled the context
    }
    if (loops && problem->kind == ProblemKind::kTokenLimit) {
      if (problem->cause == AbstainCause::kOther) problem->detail = kRepeatedItself;
      return FailureOf(std::move(*problem));
    }
    // Otherwise, each later call would pay for this attempt too.
    if (thinks && problem->kind == ProblemKind::kNoText &&
        !call_.conversation->sampling.stop.empty())
      changes_.trial.Add({{Quirk::kNoStop}}, "the server stopped within the thoughts");
    return AfterProblem({std::move(*problem)});
  }
  memory_.learnt.Merge(changes_.trial);
  memory_.context.OnSuccess(last_.sent.context_tokens);
  if (changes_.stream == true)
    memory_.learnt.Add({{Quirk::kStream}}, "the server ended a silent request");
  LearnAboutDrafts(tokens);
  return std::get<Completion>(std::move(cleaned));
}

// Far below the cap, the model's context or another limit has ended the reply.
bool Attempts::IsCutByCap(const std::variant<Completion, ReplyProblem>& cleaned,
                          const TokenCounts& tokens) const {
  if (last_.cap == 0 || std::cmp_greater_equal(last_.cap, last_.sent.range.max)) return false;
  if (const auto* problem = std::get_if<ReplyProblem>(&cleaned)) {
    return problem->kind == ProblemKind::kTokenLimit || problem->kind == ProblemKind::kWrongCall;
  }
  const bool ended_early = tokens.completion > 0U && tokens.completion < last_.cap / 2;
  // The cut can have removed further calls.
  const auto& completion = std::get<Completion>(cleaned);
  return (completion.finish_reason == "length" || !completion.tool_calls.empty()) && !ended_early;
}

// A client can want equal lines, which look like a loop. Scores and thoughts never have them.
bool Attempts::DeservesHigherLimit(const RawReply& loop) const {
  const bool has_answer =
      !loop.calls.empty() || !WithoutThoughts(loop.text, RulesOf(call_, loop)).text.empty();
  return has_answer && !IsCutThought(loop) && !IsJudgement(call_) && !money_.cut_by_budget;
}

// The chunks of a stream can split a key, so that the body does not show it.
bool Attempts::HideSecrets(Completion& completion) const {
  // A part of the key can be a number of JSON, or begin within an escape.
  const auto hide = [&](std::string& text) {
    const std::string open = std::exchange(text, WithoutSecrets(text, secrets_));
    return open == text || CheckJson(text).ok() || !CheckJson(open).ok();
  };
  bool keeps_json = hide(completion.text);
  for (ToolCall& call : completion.tool_calls) keeps_json &= hide(call.arguments);
  return keeps_json;
}

void Attempts::LearnAboutThoughts(const RawReply& reply) {
  constexpr uint32_t kAnswersAfterOpenThought = 3;  // some models think only about some questions
  ThoughtHabit& habit = Habit();
  const bool is_whole = reply.ending == Ending::kWhole || reply.ending == Ending::kToolCall;
  MarkupRules rules = RulesOf(call_, reply);
  const bool begins_in_thought = BeginsInThought(reply.text, rules);
  if (!is_whole && !begins_in_thought) return;  // the reply can have ended within its thought
  rules.requested.clear();
  // An answer about the tag looks the same, so such a reply shows nothing.
  if (!begins_in_thought && BeginsInThought(reply.text, rules)) return;
  habit.begins_in_thought = begins_in_thought;
  std::optional<uint32_t>& doubted = habit.doubted_answers;
  doubted = begins_in_thought ? kAnswersAfterOpenThought : std::max(doubted.value_or(0), 1U) - 1;
}

uint32_t& Attempts::FailedStreams() {
  return call_.conversation->offer.tools.empty() ? memory_.failed_streams
                                                 : memory_.failed_tool_streams;
}

void Attempts::LearnAboutDrafts(const TokenCounts& tokens) {
  const bool lacks_usage = !tokens.prompt || !tokens.completion;
  if (last_.sent.Has(Trait::kUnstreamed)) {
    memory_.reply_lacks_usage = lacks_usage;
  } else if (watcher_.drafts == Drafts::kStreamed) {
    memory_.stream_lacks_usage = lacks_usage;
  }
  if (watcher_.drafts == Drafts::kStreamed) FailedStreams() = 0;
  if (watcher_.drafts == Drafts::kGivenUp) ++FailedStreams();
  if (last_.sent.Has(Trait::kThoughts)) memory_.failed_with_thoughts = false;
  // One failure can be an accident.
  if (watcher_.thoughts == Thoughts::kSuspected &&
      (std::exchange(memory_.failed_with_thoughts, true) || failures_.rejects_thoughts)) {
    memory_.rejection_of_thoughts = failures_.latest_rejection;
  }
  // Two accidents must not end the streams of a daily chat until the next start.
  constexpr uint32_t kCallsBeforeNewTrial = 10;
  if (call_.firm && watcher_.drafts == Drafts::kNone &&
      ++memory_.unstreamed % kCallsBeforeNewTrial == 0) {
    FailedStreams() = std::min(FailedStreams(), 1U);
  }
}

Attempts::Outcome Attempts::UnlessShown(Outcome outcome) {
  if (watcher_.kept.empty() || std::holds_alternative<CallResult>(outcome)) return outcome;
  if (auto* setback = std::get_if<Setback>(&outcome)) return std::move(setback->failure);
  return Failure(AbstainReason::kModelFailed, "the model server failed after a part of its reply");
}

Attempts::Outcome Attempts::AfterProblem(ServerError error) {
  const ProblemKind kind = error.problem.kind;
  if (error.may_concern_key()) error.problem.detail += key_advice_;
  if (OllamaLacksModel(options_, *last_.format, error)) {
    Append(error.problem.detail, "; run 'ollama pull ", options_.model, "'");
  }
  CallFailure failure = FailureOf(std::move(error.problem));
  if (!watcher_.kept.empty()) return failure;
  if (IsPassing(kind)) {
    Setback setback{SetbackOfStatus(error.status), std::move(failure), error.delay};
    if (setback.temporary()) return setback;
    if (kind == ProblemKind::kLoading) setback.kind = Setback::Kind::kLoading;
    if (kind == ProblemKind::kRepeatable) GiveUpDrafts();
    // One failure of a server is mostly an accident.
    if (kind == ProblemKind::kRepeatable && failures_.errors > 0) OmitSettings(kind);
    if (++failures_.errors < kMaxEqualRequests) return setback;
    Append(setback.failure.abstain.detail, " (", failures_.errors, " attempts)");
    if (call_.max_failures > 0) setback.failure.kind = FailureKind::kFailing;
    return std::move(setback.failure);
  }
  if (kind == ProblemKind::kRejected && Adapt(error.remedy, error.words)) return Again{};
  if (kind == ProblemKind::kPromptTooLong && last_.sent.context_tokens > 0) {
    if (RaiseContext()) return Again{};
    Append(failure.abstain.detail, " (max_context_tokens: ", options_.max_context_tokens, ")");
  }
  if (LowerCap(kind, error.words) || ChangeListLimit(kind)) return Again{};
  const bool bad_reply = failure.kind == FailureKind::kNoReply || kind == ProblemKind::kNoText;
  if (!bad_reply || ++failures_.unusable_replies >= call_.max_replies ||
      ++failures_.errors >= kMaxEqualRequests)
    return failure;

  // A stop sequence within a thought explains the first empty reply, so the stream continues.
  if (failures_.unusable_replies > 1 || !changes_.trial.needs().Has(Quirk::kNoStop)) GiveUpDrafts();
  OmitSettings(kind);
  return Again{std::move(failure.abstain.detail)};
}

}  // namespace decentd::llm
