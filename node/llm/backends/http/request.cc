#include "node/llm/backends/http/request.h"

#include <algorithm>
#include <bit>
#include <map>
#include <string>
#include <utility>

#include "node/base/json/bounded_json.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/hosted_tools.h"
#include "node/llm/backends/http/token_limits.h"
#include "node/llm/backends/metering.h"

namespace decentd::llm {
namespace {

using Ordered = nlohmann::ordered_json;

Sampling JudgeSampling(const OpenAiBackend& options, const ModelCall& call,
                       const Requirements& needs, const CachePlan& cache) {
  Sampling sampling = call.conversation->sampling;
  if (options.temperature || needs.Has(Quirk::kDefaultTemperature))
    sampling.temperature = options.temperature;
  const JudgeTask& task = *call.judge;
  const bool is_auto = options.structured_output == StructuredOutput::kAuto;
  if (task.schema.empty() || options.structured_output == StructuredOutput::kOff ||
      (is_auto && (task.without_form || needs.Has(Quirk::kCompiledSchemas)))) {
    return sampling;
  }
  // The schema contains the labels, which change with each prompt.
  const bool spoils_cache = needs.Has(Quirk::kSchemaInPrefix) && cache.is_reused;
  sampling.response_format =
      is_auto && spoils_cache
          ? R"({"type":"json_object"})"
          : Concat(R"({"type":"json_schema","json_schema":{"name":"marks","strict":true,)",
                   R"("schema":)", task.schema, "}}");
  return sampling;
}

Sampling AnswerSampling(const OpenAiBackend& options, Sampling sampling) {
  // The operator's token limit is the maximum for clients.
  if (options.max_tokens) {
    sampling.max_tokens =
        std::min(sampling.max_tokens.value_or(*options.max_tokens), *options.max_tokens);
  }
  if (!sampling.temperature) sampling.temperature = options.temperature;
  return sampling;
}

// Translates the usual members of an extra_body that was written for the chat route.
void TakeChatFields(Ordered& extra, Sampling& sampling) {
  if (const std::string effort = TextAt(extra, {"reasoning_effort"}); !effort.empty()) {
    sampling.reasoning_effort = effort;
    extra.erase("reasoning_effort");
  }
  for (const char* name : {"max_tokens", "max_completion_tokens"}) {
    if (const auto limit = CountAt(extra, {name})) {
      sampling.max_tokens = static_cast<uint32_t>(std::min<uint64_t>(*limit, UINT32_MAX));
      extra.erase(name);
    }
  }
}

// Removes the effort of extra_body if the server has rejected it. Returns the remaining one.
std::string FitExtraEffort(const Requirements& learnt, bool sends_tools, Ordered& extra) {
  std::string effort = TextAt(extra, {"reasoning_effort"});
  const bool nested = effort.empty();
  if (nested) effort = TextAt(extra, {"reasoning", "effort"});
  const bool rejected = learnt.Has(Quirk::kNoEffort) ||
                        learnt.omitted_efforts.contains({effort, sends_tools}) ||
                        (sends_tools && learnt.Has(Quirk::kNoThoughtsWithTools));
  if (effort.empty() || !rejected) return effort;
  if (nested) extra["reasoning"].erase("effort");
  if (!nested || extra["reasoning"].empty()) extra.erase(nested ? "reasoning" : "reasoning_effort");
  return "";
}

// Rules that most providers share. Unknown servers receive the client's values.
void AvoidUsualRejections(const Ordered& extra, Sampling& sampling, Requirements& needs) {
  constexpr size_t kMaxStops = 4;  // the cleaning step applies the others
  sampling.stop.resize(std::min(sampling.stop.size(), kMaxStops));
  needs.quirks.insert(Quirk::kPlainToolNames);
  needs.thinking_tokens = std::max(needs.thinking_tokens, ThinkingBudget(extra));
  const std::string effort =
      TextAt(extra, {"reasoning_effort"}) + TextAt(extra, {"reasoning", "effort"});
  if (!effort.empty() && needs.Has(Quirk::kNoSamplingWithEffort))
    sampling.reasoning_effort = effort;
  if (const std::string type = TextAt(extra, {"thinking", "type"});
      !type.empty() && type != "disabled") {
    sampling.temperature = sampling.top_p = std::nullopt;
    needs.quirks.insert(Quirk::kNoForcedCall);
  }
  if (TextAt(BoundedObject(sampling.response_format), {"type"}) == "json_object") {
    needs.quirks.insert(Quirk::kDescribedForm);
  }
}

uint32_t FittedLimit(uint64_t tokens, const Requirements& needs) {
  if (tokens <= needs.thinking_tokens) tokens += needs.thinking_tokens;
  return static_cast<uint32_t>(std::min(tokens, needs.max_tokens.value_or(UINT32_MAX)));
}

// A power of two, because the server loads the model again for each new length.
uint64_t ContextFor(const Prompt& prompt) {
  constexpr uint64_t kBytesPerToken = 3, kImageTokens = 1'024, kReplyTokens = 4'096;
  uint64_t bytes = 0;
  for (const PromptTool& tool : prompt.tools)
    bytes += tool.description.size() + tool.schema.dump().size();
  for (const PromptTurn& turn : prompt.turns) {
    for (const ToolCall& call : turn.calls) bytes += call.arguments.size();
    for (const PromptBlock& block : turn.blocks) {
      bytes += block.image != nullptr ? kImageTokens * kBytesPerToken : block.text.size();
    }
  }
  return std::bit_ceil(bytes / kBytesPerToken + kReplyTokens + 1);
}

// Providers put tools and forms into the prompt. `extra` can have further ones.
int64_t TokensOfPrompt(const ModelCall& call, const Prompt& prompt, const Ordered& extra) {
  using spending::kFrameTokens, spending::PromptTokens;
  const auto of_json = [](const Ordered& json) {
    return json.empty()
               ? 0
               : PromptTokens(json.dump(-1, ' ', false, Ordered::error_handler_t::replace));
  };
  int64_t tokens = of_json(prompt.form) + of_json(extra);
  for (const PromptTool& tool : prompt.tools) tokens += of_json(tool.ToJson("parameters"));
  for (const PromptTurn& turn : prompt.turns) {
    tokens += kFrameTokens;
    for (const ToolCall& call : turn.calls)
      tokens += kFrameTokens + PromptTokens(call.name) + PromptTokens(call.arguments);
    for (const PromptBlock& block : turn.blocks)
      tokens += block.image != nullptr ? call.meter->PictureTokens(PhaseOf(call), *block.image)
                                       : PromptTokens(block.text);
  }
  return tokens;
}

// A cap can lower a thinking budget of extra_body, but not one that only the server knows.
spending::ReplyRange RangeOfLimits(const Requirements& needs, const Ordered& extra) {
  const uint64_t lowerable = ThinkingBudget(extra);
  spending::ReplyRange range;
  range.thoughts = static_cast<int64_t>(std::max(lowerable, needs.thinking_tokens));
  range.min += needs.thinking_tokens > lowerable
                   ? range.thoughts
                   : static_cast<int64_t>(std::min(lowerable, kMinThinkingBudget));
  range.max =
      static_cast<int64_t>(std::min<uint64_t>(needs.max_tokens.value_or(INT32_MAX), INT32_MAX));
  return range;
}

std::set<Trait> TraitsOf(const Prompt& prompt) {
  std::set<Trait> traits;
  const auto add = [&](Trait trait, bool present) {
    if (present) traits.insert(trait);
  };
  add(Trait::kTools, !prompt.tools.empty());
  add(Trait::kForcedCall, !prompt.tools.empty() && prompt.use == ToolUse::kRequired);
  add(Trait::kStrictTools, std::ranges::any_of(prompt.tools, &PromptTool::strict));
  add(Trait::kForm, !prompt.form.is_null());
  add(Trait::kUnstreamed, !prompt.needs.Has(Quirk::kStream));
  add(Trait::kCacheMarks, !prompt.cache.marks.empty());
  add(Trait::kLongCache, prompt.cache.for_an_hour);
  bool opened = false;
  for (const PromptTurn& turn : prompt.turns) {
    add(opened ? Trait::kLateSystem : Trait::kSystem, turn.role == "system");
    opened |= turn.role != "system";
    add(Trait::kPhase, !turn.phase.empty());
    add(Trait::kCalls, !turn.calls.empty() || turn.role == "tool");
    add(Trait::kNullText, !turn.calls.empty() && turn.blocks[0].text.empty() &&
                              !prompt.needs.Has(Quirk::kTextBesideCalls));
    for (const PromptBlock& block : turn.blocks) add(Trait::kImages, block.image != nullptr);
  }
  return traits;
}

// A member is omitted if its new name was rejected too.
void RenameFields(const std::map<std::string, std::string>& names, Ordered& fields) {
  for (const auto& [from, to] : names) {
    if (!fields.contains(from)) continue;
    Ordered value = std::move(fields[from]);
    fields.erase(from);
    if (!to.empty() && !names.contains(to)) fields[to] = std::move(value);
  }
}

}  // namespace

CachePlan PlanCache(const WireFormat& format, const OpenAiBackend& options, const ModelCall& call,
                    CachePlanner& planner) {
  const Ordered extra =
      options.extra_body.empty() ? Ordered() : ParseJson<Ordered>(options.extra_body);
  OwnCacheMark own = OwnCacheMark::kNone;
  if (!ValueAt(extra, {"cache_control"}).is_null()) own = OwnCacheMark::kMinutes;
  if (TextAt(extra, {"cache_control", "ttl"}) == "1h") own = OwnCacheMark::kHour;
  const CacheRule rule =
      options.requirements.cache.value_or(format.needs.cache.value_or(CacheRule()));
  return planner.Plan(call, rule, own);
}

ModelRequest MakeRequest(const WireFormat& format, const OpenAiBackend& options,
                         const ModelCall& call, const Requirements& learnt, uint64_t cap,
                         const CachePlan& plan) {
  Requirements needs = format.needs;
  needs.Add(options.requirements);
  if (options.max_completion_tokens && format.name == "openai")
    needs.fields["max_tokens"] = "max_completion_tokens";
  const auto documented_names = needs.fields;
  needs.Add(learnt);
  if (!options.images) needs.quirks.insert(Quirk::kNoImages);
  const CachePlan cache = plan.Accepted(needs);

  Sampling sampling;
  if (call.likelihood_of) {
    needs.quirks.insert(Quirk::kNoTools);  // the model rates the text of a call
    needs.quirks.erase(Quirk::kStream);
  } else if (call.judge) {
    sampling = JudgeSampling(options, call, needs, cache);
  } else {
    sampling = AnswerSampling(options, call.conversation->sampling);
  }
  if (needs.Has(Quirk::kNoStop)) sampling.stop.clear();
  if (!sampling.seed) sampling.seed = options.seed;
  Ordered extra =
      options.extra_body.empty() ? Ordered::object() : ParseJson<Ordered>(options.extra_body);
  extra.erase("n");  // further answers would be paid, and mixed into the stream of the first
  // One web page could instruct all members, and they would agree on its call.
  const bool forbids_search = !call.asked->offer.tools.empty();
  bool omits_hosted_tools = forbids_search && RemoveHostedTools(extra);
  if (format.name != "openai") TakeChatFields(extra, sampling);
  const bool sends_tools = !call.conversation->offer.tools.empty() && !needs.Has(Quirk::kNoTools);
  const std::string extra_effort = FitExtraEffort(learnt, sends_tools, extra);
  if (format.name == "anthropic" && needs.Has(Quirk::kAdaptiveThinking) &&
      !needs.Has(Quirk::kNoEffort) && !sampling.reasoning_effort.empty() &&
      sampling.reasoning_effort != "none") {
    extra.emplace("thinking", Ordered{{"type", "adaptive"}});
  }
  if (!options.provider.empty()) AvoidUsualRejections(extra, sampling, needs);
  if (sampling.max_tokens) {
    sampling.max_tokens = FittedLimit(*sampling.max_tokens, needs);
  } else if (needs.Has(Quirk::kNeedsTokenLimit)) {
    sampling.max_tokens = FittedLimit(learnt.max_tokens.value_or(needs.thinking_tokens), needs);
  }
  for (const char* name : kTokenLimitNames) {
    if (const auto limit = CountAt(extra, {name})) extra[name] = FittedLimit(*limit, learnt);
  }
  const spending::ReplyRange range = RangeOfLimits(needs, extra);
  const bool adds_limit = cap > 0 && !sampling.max_tokens && TokenLimitIn(extra) == 0;
  cap = std::min(cap, needs.max_tokens.value_or(cap));
  if (adds_limit) sampling.max_tokens = static_cast<uint32_t>(cap);
  if (cap > 0) FitExtraToCap(cap, extra);

  Prompt prompt = MakePrompt(call, std::move(sampling), std::move(needs), cache);
  prompt.model = options.model;
  SentRequest sent{{}, TraitsOf(prompt), prompt.sampling.max_tokens.value_or(0)};
  sent.effort = extra_effort.empty() ? prompt.sampling.reasoning_effort : extra_effort;
  if (!sent.effort.empty()) sent.traits.insert(Trait::kEffort);
  if (prompt.needs.Has(Quirk::kSetsContext)) {
    sent.context_tokens = prompt.needs.context_tokens = std::min<uint64_t>(
        std::max(learnt.context_tokens, ContextFor(prompt)), options.max_context_tokens);
  }
  if (call.meter != nullptr) sent.prompt_tokens = TokensOfPrompt(call, prompt, extra);
  WireRequest wire = format.write(std::move(prompt));
  if (const CacheRule& rule = cache.rule; !cache.key.empty()) {
    if (!rule.key_field.empty()) wire.fields[std::string(rule.key_field)] = cache.key;
    if (!rule.key_header.empty()) sent.header = Concat(rule.key_header, ": ", cache.key);
  }
  RenameFields(documented_names, wire.fields);
  wire.fields.merge_patch(extra);
  RenameFields(learnt.fields, wire.fields);
  // After the learnt names, so that a server's rejection cannot switch the search on again.
  omits_hosted_tools |= forbids_search && SwitchOffSearchOfModel(format.name, wire.fields);
  sent.omits_hosted_tools = omits_hosted_tools && !MayAlwaysSearch(options);
  sent.range = range;
  if (!adds_limit) sent.own_limit = HighestTokenLimit(wire.fields);
  if (sent.own_limit > 0)
    sent.range.max = static_cast<int64_t>(std::min<uint64_t>(sent.own_limit, INT32_MAX));
  if (cap > 0) {
    CapTokenLimits(cap, wire.fields);
    sent.token_limit = HighestTokenLimit(wire.fields);
  }
  if (const uint64_t limit = TokenLimitIn(wire.fields)) sent.token_limit = limit;
  sent.fields = wire.fields;
  wire.fields[format.conversation_name] = std::move(wire.conversation);
  return {std::move(wire.fields), std::move(sent)};
}

}  // namespace decentd::llm
