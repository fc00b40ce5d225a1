#include "node/core/equal_answers.h"

#include <algorithm>
#include <optional>

#include "node/core/canonical_arguments.h"

namespace decentd {
namespace {

bool OffersGuardedTool(const ToolOffer& offer) {
  return std::ranges::any_of(offer.tools,
                             [](const Tool& one) { return one.guard != Guard::kNone; });
}

}  // namespace

Digest CallDigest(const ToolCall& call, const std::vector<std::string>& prose) {
  const std::optional<std::string> value = CanonicalArguments(call.arguments, prose);
  // Names of tools contain no spaces.
  return Sha256(call.name + (value ? " value " + *value : " bytes " + call.arguments));
}

Digest ResultOf(const std::string& text, const std::vector<ToolCall>& calls) {
  if (calls.empty()) {
    constexpr const char* kSpace = " \t\r\n";
    const size_t first = std::min(text.find_first_not_of(kSpace), text.size());
    return Sha256("text " + text.substr(first, text.find_last_not_of(kSpace) + 1 - first));
  }
  std::string digests = "calls ";
  for (const ToolCall& call : calls) digests += CallDigest(call).View();
  return Sha256(digests);
}

AggregateAnswer ToAggregate(NodeIndex author, const Digest& slot, const Answer& answer,
                            const ToolOffer& offer, bool structured) {
  AggregateAnswer out{author, slot, TextDigest(answer), ResultOf(answer.text, answer.tool_calls)};
  for (const ToolCall& call : answer.tool_calls) {
    const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
    out.calls.push_back(tool == offer.tools.end() ? CallDigest(call)
                                                  : CallDigest(call, tool->prose_arguments));
    out.always_judged |=
        tool == offer.tools.end() || tool->always_judged || tool->guard != Guard::kNone;
  }
  if (!structured || !answer.tool_calls.empty()) return out;
  if (const std::optional<std::string> value = CanonicalValue(answer.text)) {
    out.result = Sha256("value " + *value);
    out.form = AggregateAnswer::Form::kValue;
  } else if (HasRepeatedName(answer.text)) {
    out.form = AggregateAnswer::Form::kInvalid;
  }
  return out;
}

bool CallsGuardedTool(const ToolOffer& offer, const Answer& answer) {
  return std::ranges::any_of(answer.tool_calls, [&](const ToolCall& call) {
    const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
    return tool == offer.tools.end() ? OffersGuardedTool(offer) : tool->guard != Guard::kNone;
  });
}

bool NeedsNoJudges(const Roster& roster, const Query& query, const AggregateInput& input) {
  if (!query.judges_optional || !query.candidates.empty()) return false;
  if (query.judge_harm || query.parent) return false;
  // Its own judge would have no other answer to prefer.
  if (roster.Allows(Feature::kLoneMember) && query.members.size() == 1) {
    return input.answers.size() == 1 && input.answers.front().calls.empty();
  }
  if (OffersGuardedTool(query.offer) &&
      std::ranges::any_of(input.answers, &AggregateAnswer::always_judged)) {
    return false;
  }
  return std::ranges::any_of(input.answers, [&](const AggregateAnswer& answer) {
    if (answer.always_judged) return false;
    const auto equal = std::ranges::count(input.answers, answer.result, &AggregateAnswer::result);
    return equal >= roster.min_equal_answers() && 2 * equal > std::ssize(input.answers);
  });
}

}  // namespace decentd
