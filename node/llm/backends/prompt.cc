#include "node/llm/backends/prompt.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/base/json/bounded_json.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/schemas.h"
#include "node/llm/backends/turns.h"
#include "node/llm/output/tool_text.h"

namespace decentd::llm {
namespace {

using Ordered = nlohmann::ordered_json;

constexpr char kMustCall[] = "You must call a tool now.";

std::string ToolsAsText(const Prompt& prompt) {
  std::string text = Concat(
      "You can call tools. To call a tool, write only this line, with the name and the arguments "
      "of the call:\n",
      CallAsText("NAME", "{...}"),
      "\nThe client then replies with the result. These are the tools:");
  for (const PromptTool& tool : prompt.tools) {
    Append(text, "\n",
           tool.ToJson("parameters").dump(-1, ' ', false, Ordered::error_handler_t::replace));
  }
  if (prompt.use == ToolUse::kRequired) Append(text, "\n", kMustCall);
  if (prompt.one_call) text += "\nCall at most one tool.";
  return text;
}

// Returns the instructions that replace fields of the request.
std::string FitTools(const ToolOffer& offer, Prompt& prompt) {
  if (offer.tools.empty()) return "";
  const Requirements& needs = prompt.needs;
  prompt.use = offer.use;
  prompt.one_call = offer.one_call;
  const bool plain = needs.Has(Quirk::kPlainToolSchemas);
  // A plain schema lacks `additionalProperties`, which strict tools require.
  const bool strict = !plain && !needs.Has(Quirk::kNoStrictTools);
  for (const Tool& tool : offer.tools) {
    Ordered schema = BoundedObject(tool.parameters);
    if (schema.is_null()) schema = {{"type", "object"}, {"properties", Ordered::object()}};
    prompt.tools.push_back({tool.name, tool.description, std::move(schema), strict && tool.strict});
  }
  if (needs.Has(Quirk::kNoTools)) {
    std::string text = offer.use == ToolUse::kNone ? "" : ToolsAsText(prompt);
    prompt.tools.clear();
    return text;
  }
  for (PromptTool& tool : prompt.tools) {
    if (plain) MakePlainSchema(tool.schema);
    if (plain || needs.Has(Quirk::kObjectToolSchemas)) MakeObjectSchema(tool.schema);
    if (needs.Has(Quirk::kBareToolSchemas)) MakeBareSchema(tool.schema);
    if (needs.Has(Quirk::kPlainToolNames)) tool.name = PlainToolName(tool.name);
  }
  if (offer.use != ToolUse::kRequired || !needs.Has(Quirk::kNoForcedCall)) return "";
  prompt.use = ToolUse::kAuto;
  return kMustCall;
}

// Returns the description of the form if the server receives less than the whole form.
std::string FitForm(bool has_tools, Prompt& prompt) {
  const Requirements& needs = prompt.needs;
  const Ordered requested = BoundedObject(prompt.sampling.response_format);
  if (requested.is_null() || TextAt(requested, {"type"}) == "text") return "";
  const Ordered* schema = MemberAt(requested, {"json_schema", "schema"});
  Ordered& form = prompt.form = requested;
  if (schema != nullptr && needs.Has(Quirk::kNoSchemaBounds))
    DropBounds(form["json_schema"]["schema"]);
  if (needs.Has(Quirk::kNoSchema)) form = {{"type", "json_object"}};
  // With a form, the model could not write the calls that the prompt describes.
  if (needs.Has(Quirk::kNoForm) ||
      (has_tools && (needs.Has(Quirk::kNoTools) || needs.Has(Quirk::kNoFormWithTools))) ||
      (needs.Has(Quirk::kClosedSchemas) &&
       !IsClosedSchema(ValueAt(form, {"json_schema", "schema"})))) {
    form = nullptr;
  }
  // Only OpenAI's formats have a place for the description.
  std::string text = TextAt(requested, {"json_schema", "description"});
  // Some servers require the word JSON in the prompt.
  if (form == requested && !needs.Has(Quirk::kNoSchema) && !needs.Has(Quirk::kDescribedForm))
    return needs.Has(Quirk::kClosedSchemas) ? text : "";
  Append(text, text.empty() ? "" : "\n", "Reply with one JSON object only, without explanation.");
  if (schema != nullptr) Append(text, " It must match this JSON schema:\n", schema->dump());
  return text;
}

// The lowest accepted effort that is at least the wanted one, or else the highest.
std::string AcceptedEffort(const std::string& wanted, const Requirements& needs) {
  if (needs.Has(Quirk::kNoEffort)) return "";
  if (wanted.empty() || needs.efforts.empty()) return wanted;
  for (const std::string& effort : needs.efforts) {
    if (std::ranges::find(kReasoningEfforts, effort) >=
        std::ranges::find(kReasoningEfforts, wanted))
      return effort;
  }
  return needs.efforts.back();
}

void FitSampling(const Requirements& needs, bool sends_tools, Sampling& sampling) {
  std::string& effort = sampling.reasoning_effort;
  effort = sends_tools && needs.Has(Quirk::kNoThoughtsWithTools) ? "none"
                                                                 : AcceptedEffort(effort, needs);
  if (needs.omitted_efforts.contains({effort, sends_tools})) effort.clear();
  if (needs.Has(Quirk::kNoSamplingWithEffort) && !effort.empty() && effort != "none") {
    sampling.temperature = sampling.top_p = std::nullopt;
  }
  if (needs.Has(Quirk::kNoGreedyTopP) && sampling.temperature == 0.0) sampling.top_p.reset();
}

}  // namespace

bool PromptTurn::is_plain() const {
  return !keeps_blocks && std::ranges::none_of(blocks, [](const PromptBlock& block) {
    return block.image != nullptr || block.cache_mark;
  });
}

std::string PromptTurn::TakeText() {
  std::string text = std::exchange(blocks[0].text, {});
  for (PromptBlock& block : blocks) text += std::exchange(block.text, {});
  return text;
}

Ordered PromptTool::ToJson(const char* schema_name) const {
  Ordered json = {{"name", name}};
  if (!description.empty()) json["description"] = description;
  json[schema_name] = schema;
  if (strict) json["strict"] = true;
  return json;
}

void Prompt::MarkBlock(CacheMarks kind, Ordered& block) const {
  if (kind == CacheMarks::kBreakpoints) {
    block["prompt_cache_breakpoint"]["mode"] = "explicit";
    return;
  }
  block["cache_control"]["type"] = "ephemeral";
  if (cache.for_an_hour) block["cache_control"]["ttl"] = "1h";
}

// By default, the server marks the end of each prompt itself, and bills this write.
void Prompt::AddCacheOptions(Ordered& body) const {
  if (cache.rule.marks == CacheMarks::kBreakpoints)
    body["prompt_cache_options"]["mode"] = "explicit";
}

Prompt MakePrompt(const ModelCall& call, Sampling sampling, Requirements needs, CachePlan cache) {
  Prompt prompt;
  prompt.cache = std::move(cache);
  prompt.sampling = std::move(sampling);
  prompt.needs = std::move(needs);
  const ToolOffer& offer = call.conversation->offer;
  std::string instructions = FitForm(!offer.tools.empty(), prompt);
  if (call.judge) instructions.clear();  // its prompt shows the form
  const std::string tools = FitTools(offer, prompt);
  FitSampling(prompt.needs, !prompt.tools.empty(), prompt.sampling);
  Append(instructions, instructions.empty() || tools.empty() ? "" : "\n\n", tools);
  prompt.turns = MakeTurns(call, instructions, prompt.needs, prompt.cache);
  return prompt;
}

std::optional<CallFailure> UnseenPicture(const ModelCall& call) {
  const std::vector<ChatMessage>& messages = call.asked->messages;
  for (size_t i = LastStep(messages); i < messages.size(); ++i) {
    if (messages[i].images.empty()) continue;
    return CallFailure{{.reason = AbstainReason::kNotConfigured,
                        .detail = Concat(kPictureUnseen, " in the question"),
                        .cause = AbstainCause::kUnseenPicture}};
  }
  return std::nullopt;
}

std::string Base64Of(const Image& image) { return absl::Base64Escape(image.bytes); }

std::string DataUrlOf(const Image& image) {
  return Concat("data:", image.media_type, ";base64,", Base64Of(image));
}

Ordered ArgumentsObject(const ToolCall& call) {
  Ordered object = ParseJson<Ordered>(IsBlank(call.arguments) ? "{}" : call.arguments);
  if (!object.is_object()) object = {{"arguments", call.arguments}};
  return object;
}

}  // namespace decentd::llm
