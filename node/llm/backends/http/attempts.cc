#include "node/llm/backends/http/attempts.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "node/json/json_text.h"
#include "node/llm/backends/http/api_key.h"
#include "node/llm/backends/http/billing.h"
#include "node/llm/output/requested_json.h"
#include "node/llm/usage.h"
#include "node/text/text.h"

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
      key_advice_(std::move(key_advice)),
      secrets_(std::move(secrets)),
      format_(formats(options.format)) {
  cache_ = PlanCache(*format_, options, call, memory.cache);
  if (call.likelihood_of) likelihood_.emplace(*call.likelihood_of);
  const bool has_tools = !call.conversation->offer.tools.empty();
  if (call.on_text && memory.CanStreamDrafts(has_tools)) drafts_ = Drafts::kStreamed;
  // If the server stopped within such a thought, the thought would look like an answer.
  if (!IsJudgement(call) && MayBeginInThought()) own_.Add({{Quirk::kNoStop}}, "");
  const bool has_limit = call.conversation->sampling.max_tokens || options.max_tokens;
  if (call.conversation->review && !has_limit) list_tokens_ = kListTokens;
  is_label_ = call.meter != nullptr && RequestsLabels(call.conversation->sampling);
  asks_abilities_ =
      format_->read_abilities != nullptr && !memory.knows_abilities && NeedsAbilities(*call.asked);
}

// A hosted provider separates the thoughts itself, unless its replies show otherwise.
bool Attempts::MayBeginInThought() const {
  const bool has_own_habit = IsThinkingOff() && memory_.with_thinking_off.doubted_answers;
  const ThoughtHabit& habit = has_own_habit ? memory_.with_thinking_off : memory_.usual_thoughts;
  if (!call_.firm) return habit.begins_in_thought;
  return habit.doubted_answers.value_or(UsesKeyOfProvider(options_) ? 0 : 1) > 0;
}

Requirements Attempts::Learnt() const {
  Requirements needs = memory_.learnt.needs();
  needs.Add(trial_.needs());
  needs.Add(own_.needs());
  if (stream_ == true || drafts_ == Drafts::kStreamed) needs.quirks.insert(Quirk::kStream);
  return needs;
}

Attempts::Request Attempts::Render(SentRequest& sent, uint64_t cap) const {
  const Requirements learnt = Learnt();
  const bool moved =
      options_.format == "openai" && !likelihood_ &&
      (learnt.Has(Quirk::kOnlyResponses) || options_.requirements.Has(Quirk::kOnlyResponses));
  const WireFormat* format = formats_(moved ? "responses" : options_.format);
  ModelRequest request = list_tokens_ == 0
                             ? MakeRequest(*format, options_, call_, learnt, cap, cache_)
                             : MakeRequest(*format, options_, WithTokenLimit(call_, list_tokens_),
                                           learnt, cap, cache_);
  sent = std::move(request.sent);
  if (likelihood_) request.body = likelihood_->Request(std::move(request.body));
  return {format, likelihood_ && likelihood_->asks_tokenizer() ? kTokenizeRoute : format->route,
          request.body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

// A server's minimum changes a capped request only through its next reserved cost.
size_t Attempts::Fingerprint(const Request& request, const SentRequest& sent) const {
  return std::hash<std::string>()(request.body) + sent.header.size() +
         (cap_ > 0 ? static_cast<size_t>(sent.range.min) : 0);
}

spending::Request Attempts::RequestToCover() const {
  spending::Request request{PhaseOf(call_), sent_.prompt_tokens, sent_.range, is_label_};
  request.surcharge = SurchargeOf(options_, sent_, memory_.highest_tier);
  request.probe_prompt_tokens = kProbeFrameTokens + spending::PromptTokens(options_.extra_body);
  // A broken request counts with its whole limit, so its repetition gets the usual one. So does a
  // request without a stream, which can be repeated. A busy server's rejection changes nothing.
  const bool has_failed = metered_.has_broken() || drafts_ == Drafts::kGivenUp;
  request.is_read_live = call_.solo && (!has_failed || cut_by_budget_);
  request.has_cheaper_form = cache_.for_an_hour;
  request.reply->cut_by_budget = cut_by_budget_;
  request.reply->cut_at = static_cast<int64_t>(cut_at_);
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
  const WireFormat* format = uncovered_->format;
  ModelRequest request = MakeRequest(*format, options_, probe, memory_.learnt.needs(), cap_);
  sent_ = std::move(request.sent);
  return {format, format->route,
          request.body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
          /*is_probe=*/true};
}

Attempts::Step Attempts::Next() {
  if (asks_abilities_) {
    return Request{format_, format_->abilities_route,
                   Concat("{\"model\":", JsonString(options_.model), "}")};
  }
  if (!options_.images || options_.requirements.Has(Quirk::kNoImages) ||
      Learnt().Has(Quirk::kNoImages)) {
    if (auto unseen = UnseenPicture(call_)) {
      Append(unseen->abstain.detail, rejected_.empty() ? "" : ": ", rejected_);
      Spend(Unbilled());
      return *std::move(unseen);
    }
  }
  cap_ = 0;
  if (!uncovered_) uncovered_ = Render(sent_, 0);
  if (uncovered_->route.path != kTokenizeRoute.path) {
    Coverage coverage = metered_.Begin(call_, RequestToCover());
    if (std::holds_alternative<AwaitsMoney>(coverage)) return AwaitsMoney{};
    if (auto* refusal = std::get_if<CallFailure>(&coverage)) {
      if (GiveUpLongCache()) return Next();
      if (cut_at_ > 0) Append(refusal->abstain.detail, "; a reply was cut at ", cut_at_, " tokens");
      if (cut_at_ == 0 && covered_requests_ > 0) {
        Append(refusal->abstain.detail, "; failed requests of this call: ", covered_requests_);
      }
      Spend(Unbilled());
      return std::move(*refusal);
    }
    if (!metered_.is_probe()) ++covered_requests_;
  }
  const std::optional<uint64_t> limit = metered_.token_limit();
  if (limit && (!likelihood_ || metered_.is_probe())) {
    cap_ = *limit;
    uncovered_ = metered_.is_probe() ? RenderProbe() : Render(sent_, cap_);
  }
  Request request = *std::exchange(uncovered_, std::nullopt);
  if (cap_ > 0 && sent_.token_limit == 0) {
    Withdraw();
    Spend(Unbilled());
    return FailureOf({ProblemKind::kPermanent,
                      "the model server accepts no token limit, so 'spending' cannot bound its "
                      "bill; use another server, or remove the limit"});
  }
  format_ = request.format;
  fingerprint_ = Fingerprint(request, sent_);
  return request;
}

void Attempts::Withdraw() {
  if (metered_.is_probe()) metered_.EndBroken(0);  // a free end would count as its reply
  metered_.End(Unbilled());
}

// Many providers finish and bill an abandoned request. Most stop a stream when its client leaves,
// which saves money. But the bill then has unknown thoughts, so the whole reserved cost counts.
bool Attempts::ContinuesIfCancelled() const {
  const bool closes_stream = !sent_.Has(Trait::kUnstreamed) && metered_.may_close_stream();
  return is_covered() && metered_.binds_dollars() && !closes_stream;
}

bool Attempts::Abandon(bool cancelled) {
  if (!(cancelled ? ContinuesIfCancelled() : is_covered())) return false;
  metered_.Abandon();
  return true;
}

void Attempts::Spend(const Usage& usage) {
  if (spent_) spent_ = Discarded(*spent_);
  AddUsage(usage, spent_);
}

}  // namespace decentd::llm
