#include "node/llm/backends/http/attempts.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "node/base/json/json_text.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/api_key.h"
#include "node/llm/backends/http/billing.h"
#include "node/llm/backends/http/thought_request.h"
#include "node/llm/output/requested_json.h"
#include "node/llm/usage.h"

namespace decentd::llm {
namespace {

constexpr WireRoute kTokenizeRoute{"/tokenize", true};
constexpr char kProbeQuestion[] = "Hi";
constexpr int64_t kProbeFrameTokens = 64;  // the question, and the model's template around it

bool NeedsAbilities(const Conversation& conversation) {
  return !conversation.offer.tools.empty() || !conversation.sampling.reasoning_effort.empty() ||
         std::ranges::any_of(conversation.messages, [](const ChatMessage& message) {
           return !message.images.empty() || !message.tool_calls.empty();
         });
}

ModelCall WithTokenLimit(ModelCall call, uint32_t tokens) {
  const auto limited = std::make_shared<Conversation>(*call.conversation);
  limited->sampling.max_tokens = tokens;
  call.conversation = limited;
  return call;
}

}  // namespace

Attempts::Attempts(const ModelCall& call, const OpenAiBackend& options, FormatFinder formats,
                   ModelMemory& memory, std::string key_advice, std::string secrets)
    : call_(call),
      options_(options),
      formats_(formats),
      memory_(memory),
      kind_(KindOfModel(options.requirements)),
      key_advice_(std::move(key_advice)),
      secrets_(std::move(secrets)) {
  last_.format = formats(options.format);
  cache_ = PlanCache(*last_.format, options, call, memory.cache);
  if (call.likelihood_of) likelihood_.emplace(*call.likelihood_of);
  const bool has_tools = !call.conversation->offer.tools.empty();
  if (call.on_text && memory.CanStreamDrafts(has_tools)) watcher_.drafts = Drafts::kStreamed;
  if (call.solo && !call.background && !memory.rejection_of_thoughts &&
      call.conversation->sampling.reasoning_effort != "none") {
    watcher_.thoughts = Thoughts::kRequested;
  }
  // If the server stopped within such a thought, the thought would look like an answer.
  if (!IsJudgement(call) && MayBeginInThought()) changes_.own.Add({{Quirk::kNoStop}}, "");
  const bool has_limit = call.conversation->sampling.max_tokens || options.max_tokens;
  if (call.conversation->review && !has_limit) changes_.list_tokens = kListTokens;
  money_.is_label = call.meter != nullptr && RequestsLabels(call.conversation->sampling);
  asks_abilities_ = last_.format->read_abilities != nullptr && !memory.knows_abilities &&
                    NeedsAbilities(*call.asked);
}

Thinking Attempts::ThinkingOfCall() const {
  const std::string& effort = call_.conversation->sampling.reasoning_effort;
  const bool is_omitted =
      options_.requirements.Has(Quirk::kNoEffort) || memory_.learnt.needs().Has(Quirk::kNoEffort);
  if (effort.empty() || is_omitted) return Thinking::kDefault;
  return effort == "none" ? Thinking::kOff : Thinking::kOn;
}

Writer Attempts::WriterOfReply() const {
  const ToolOffer& offer = call_.conversation->offer;
  const bool may_call = !offer.tools.empty() && offer.use != ToolUse::kNone;
  return {kind_, /*tools_in_prompt=*/may_call && !last_.sent.Has(Trait::kTools),
          RouteOfText(options_.requirements)};
}

// A hosted provider separates the thoughts itself, unless its replies show otherwise.
bool Attempts::MayBeginInThought() const {
  if (kind_ != ModelKind::kOpen) return false;
  const ThoughtHabit& habit = Habit();
  if (habit.doubted_answers)
    return call_.firm ? habit.doubted_answers > 0U : habit.begins_in_thought;
  // Before the first answer with this setting, the others are a reason for caution only.
  return (call_.firm && !UsesKeyOfProvider(options_)) ||
         std::ranges::any_of(memory_.habits,
                             [](const auto& other) { return other.second.begins_in_thought; });
}

Requirements Attempts::Learnt() const {
  Requirements needs = memory_.learnt.needs();
  needs.context_tokens = memory_.context.tokens();
  needs.Add(changes_.trial.needs());
  needs.Add(changes_.own.needs());
  if (changes_.stream == true || watcher_.drafts == Drafts::kStreamed)
    needs.quirks.insert(Quirk::kStream);
  return needs;
}

Attempts::Request Attempts::Render(SentRequest& sent, uint64_t cap) const {
  const Requirements learnt = Learnt();
  const bool moved =
      options_.format == "openai" && !likelihood_ &&
      (learnt.Has(Quirk::kOnlyResponses) || options_.requirements.Has(Quirk::kOnlyResponses));
  const WireFormat* format = formats_(moved ? "responses" : options_.format);
  ModelRequest request =
      changes_.list_tokens == 0
          ? MakeRequest(*format, options_, call_, learnt, cap, cache_)
          : MakeRequest(*format, options_, WithTokenLimit(call_, changes_.list_tokens), learnt, cap,
                        cache_);
  sent = std::move(request.sent);
  if (watcher_.thoughts == Thoughts::kRequested && watcher_.drafts == Drafts::kStreamed &&
      RequestThoughts(*format, options_, request.body)) {
    sent.traits.insert(Trait::kThoughts);
  }
  if (likelihood_) request.body = likelihood_->Request(std::move(request.body));
  return {format, likelihood_ && likelihood_->asks_tokenizer() ? kTokenizeRoute : format->route,
          request.body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

// A server's minimum changes a capped request only through its next reserved cost.
size_t Attempts::Fingerprint(const Request& request, const SentRequest& sent) const {
  return std::hash<std::string>()(request.body) + sent.header.size() +
         (last_.cap > 0 ? static_cast<size_t>(sent.range.min) : 0);
}

spending::Request Attempts::RequestToCover() const {
  spending::Request request{PhaseOf(call_), last_.sent.prompt_tokens, last_.sent.range,
                            money_.is_label};
  request.surcharge = SurchargeOf(options_, last_.sent, memory_.highest_tier);
  request.probe_prompt_tokens = kProbeFrameTokens + spending::PromptTokens(options_.extra_body);
  // A broken request counts with its whole limit, so its repetition gets the usual one. So does a
  // request without a stream, which can be repeated. A busy server's rejection changes nothing.
  const bool has_failed = last_.metered.has_broken() || watcher_.drafts == Drafts::kGivenUp;
  request.is_read_live = call_.solo && (!has_failed || money_.cut_by_budget);
  request.has_cheaper_form = cache_.for_an_hour;
  request.reply->cut_by_budget = money_.cut_by_budget;
  request.reply->cut_at = static_cast<int64_t>(money_.cut_at);
  if (call_.likelihood_of) {
    // The server reads the text, or is made to write it.
    const int64_t text = spending::PromptTokens(*call_.likelihood_of) + spending::kFrameTokens;
    request.prompt_tokens += text;
    request.reply = {.min = text, .max = text};
  }
  return request;
}

// The probe has no part of the conversation, so its cost is known, and it reveals nothing.
Attempts::Request Attempts::RenderProbe() {
  const auto question = std::make_shared<Conversation>();
  question->messages = {{"user", kProbeQuestion}};
  ModelCall probe;
  probe.conversation = probe.asked = question;
  const WireFormat* format = money_.waiting->format;
  ModelRequest request = MakeRequest(*format, options_, probe, memory_.learnt.needs(), last_.cap);
  last_.sent = std::move(request.sent);
  return {format, format->route,
          request.body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
          /*is_probe=*/true};
}

Attempts::Step Attempts::Next() {
  if (asks_abilities_) {
    return Request{last_.format, last_.format->abilities_route,
                   Concat("{\"model\":", JsonString(options_.model), "}")};
  }
  if (!options_.images || options_.requirements.Has(Quirk::kNoImages) ||
      Learnt().Has(Quirk::kNoImages)) {
    if (auto unseen = UnseenPicture(call_)) {
      Append(unseen->abstain.detail, failures_.latest_rejection.empty() ? "" : ": ",
             failures_.latest_rejection);
      Spend(Unbilled());
      return *std::move(unseen);
    }
  }
  if (watcher_.thoughts == Thoughts::kCleared) watcher_.thoughts = Thoughts::kRequested;
  last_.cap = 0;
  if (!money_.waiting) money_.waiting = Render(last_.sent, 0);
  if (money_.waiting->route.path != kTokenizeRoute.path) {
    Coverage coverage = last_.metered.Begin(call_, RequestToCover());
    if (std::holds_alternative<AwaitsMoney>(coverage)) return AwaitsMoney{};
    if (auto* refusal = std::get_if<CallFailure>(&coverage)) {
      if (GiveUpLongCache()) return Next();
      if (money_.cut_at > 0)
        Append(refusal->abstain.detail, "; a reply was cut at ", money_.cut_at, " tokens");
      if (money_.cut_at == 0 && money_.covered_requests > 0) {
        Append(refusal->abstain.detail,
               "; failed requests of this call: ", money_.covered_requests);
      }
      Spend(Unbilled());
      return std::move(*refusal);
    }
    if (!last_.metered.is_probe()) ++money_.covered_requests;
  }
  const std::optional<uint64_t> limit = last_.metered.token_limit();
  if (limit && (!likelihood_ || last_.metered.is_probe())) {
    last_.cap = *limit;
    money_.waiting = last_.metered.is_probe() ? RenderProbe() : Render(last_.sent, last_.cap);
  }
  Request request = *std::exchange(money_.waiting, std::nullopt);
  if (last_.cap > 0 && last_.sent.token_limit == 0) {
    Withdraw();
    Spend(Unbilled());
    return FailureOf({ProblemKind::kPermanent,
                      "the model server accepts no token limit, so 'spending' cannot bound its "
                      "bill; use another server, or remove the limit"});
  }
  last_.format = request.format;
  last_.fingerprint = Fingerprint(request, last_.sent);
  return request;
}

void Attempts::Withdraw() {
  if (last_.metered.is_probe()) last_.metered.EndBroken(0);  // a free end would count as its reply
  last_.metered.End(Unbilled());
}

// Many providers finish and bill an abandoned request. Most stop a stream when its client leaves,
// which saves money. But the bill then has unknown thoughts, so the whole reserved cost counts.
bool Attempts::ContinuesIfCancelled() const {
  // A watcher must not make the stop of a council dearer, so its drafts end like whole replies.
  const bool is_rivals_draft = call_.on_text && !call_.solo;
  const bool closes_stream =
      !last_.sent.Has(Trait::kUnstreamed) && !is_rivals_draft && last_.metered.may_close_stream();
  return is_covered() && last_.metered.binds_dollars() && !closes_stream;
}

bool Attempts::Abandon(bool cancelled) {
  if (!(cancelled ? ContinuesIfCancelled() : is_covered())) return false;
  last_.metered.Abandon();
  return true;
}

void Attempts::Spend(const Usage& usage) {
  if (money_.spent) money_.spent = Discarded(*money_.spent);
  AddUsage(usage, money_.spent);
}

}  // namespace decentd::llm
