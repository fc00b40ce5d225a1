#include "node/llm/backends/http/adaptations.h"

#include <set>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

// The quirks that a node can learn.
constexpr std::pair<Quirk, const char*> kLearntQuirks[] = {
    {Quirk::kNoSystemRole, "messages: system text sent as part of the first user message"},
    {Quirk::kSystemFirst, "messages: later system messages sent as the user's"},
    {Quirk::kAlternatingRoles, "messages: neighbours of one role joined"},
    {Quirk::kReplyAfterResults, "messages: a reply inserted after results"},
    {Quirk::kNoPrefill, "messages: the user's message is last"},
    {Quirk::kNoImages, "messages: notes in place of pictures"},
    {Quirk::kTextBesideCalls, "messages: empty texts in place of null"},
    {Quirk::kReasoningField, "messages: reasoning_content added"},
    {Quirk::kThoughtSignature, "messages: thought_signature added"},
    {Quirk::kNoPhase, "messages: phase omitted"},
    {Quirk::kNoStrictTools, "tools: strict omitted"},
    {Quirk::kNoTools, "tools: described in the prompt"},
    {Quirk::kNoForcedCall, "tool_choice: described in the prompt"},
    {Quirk::kPlainToolSchemas, "tools: schemas with fewer keywords"},
    {Quirk::kNoSchemaBounds, "response_format: schema without bounds"},
    {Quirk::kNoSchema, "response_format: json_object in place of a schema"},
    {Quirk::kNoForm, "response_format: omitted"},
    {Quirk::kNoEffort, "reasoning_effort: omitted"},
    {Quirk::kNoThoughtsWithTools, "reasoning_effort: none beside tools"},
    {Quirk::kNoStop, "stop: applied by the node"},
    {Quirk::kNoLongCache, "cache_control: ttl omitted"},
    {Quirk::kNoCacheMarks, "messages: cache marks omitted"},
    {Quirk::kStream, "stream: on"},
    {Quirk::kOnlyResponses, "backend: responses"},
};

std::set<std::string> DescribeChanges(Requirements needs) {
  if (needs.Has(Quirk::kNoForm) || needs.Has(Quirk::kNoSchema)) {
    needs.quirks.erase(Quirk::kNoSchemaBounds);
  }
  if (needs.Has(Quirk::kNoForm)) needs.quirks.erase(Quirk::kNoSchema);
  std::set<std::string> changes;
  for (const auto& [quirk, change] : kLearntQuirks) {
    if (needs.Has(quirk)) changes.insert(change);
  }
  for (const auto& [from, to] : needs.fields) {
    const bool omitted = to.empty() || needs.fields.contains(to);
    changes.insert(omitted ? from + ": omitted" : Concat(from, ": sent as ", to));
  }
  for (const auto& [effort, with_tools] : needs.omitted_efforts) {
    changes.insert(Concat("reasoning_effort: ", effort, " omitted", with_tools ? " beside tools" : ""));
  }
  if (needs.thinking_tokens > 0) {
    changes.insert(Concat("max_tokens: raised above ", needs.thinking_tokens));
  }
  if (needs.max_tokens) changes.insert(Concat("max_tokens: at most ", *needs.max_tokens));
  return changes;
}

}  // namespace

void Adaptations::Add(const Requirements& change, const std::string& words) {
  needs_.Add(change);
  for (const std::string& text : DescribeChanges(change)) reasons_.emplace(text, words);
}

void Adaptations::Merge(const Adaptations& other) {
  needs_.Add(other.needs_);
  reasons_.insert(other.reasons_.begin(), other.reasons_.end());
}

std::vector<std::string> Adaptations::Lines() const {
  std::vector<std::string> lines;
  for (const std::string& change : DescribeChanges(needs_)) {
    const auto reason = reasons_.find(change);
    lines.push_back(reason == reasons_.end() ? change
                                             : Concat(change, " (\"", reason->second, "\")"));
  }
  return lines;
}

}  // namespace decentd::llm
