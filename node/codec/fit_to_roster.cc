#include "node/codec/fit_to_roster.h"

#include <string>
#include <type_traits>
#include <variant>

#include "node/core/candidates.h"

namespace decentd {
namespace {

// Both lists call `visit(feature, field...)`. A payload can be constant or mutable.
template <class Visit>
void VisitQuery(const Query& query, Visit& visit) {
  visit(Feature::kWaitForAll, query.wait_for_all);
  visit(Feature::kJudgesOptional, query.judges_optional);
  visit(Feature::kQueryOrigin, query.policy, query.instruction_bytes);
  visit(Feature::kGuard, query.judge_harm);
  visit(Feature::kSecondPass, query.parent);
  visit(Feature::kChosenMembers, query.members);
  if (query.parent) visit(Feature::kMergePromptVersion, query.parent->prompt_version);
  visit(Feature::kReasoningEffort, query.sampling.reasoning_effort);
  visit(Feature::kCacheHints, query.sampling.cache_key);
  visit(Feature::kOtherTools, query.offer.other_tools);
  for (auto* tools : {&query.offer.tools, &query.offer.other_tools}) {
    for (auto& tool : *tools) {
      visit(Feature::kToolPolicy, tool.require_agreed, tool.prose_arguments, tool.always_judged);
      visit(Feature::kStrictTools, tool.strict);
      visit(Feature::kGuard, tool.guard);
    }
  }
  for (auto& message : query.messages) {
    visit(Feature::kCacheHints, message.cache_mark);
    visit(Feature::kPictures, message.images);
    visit(Feature::kMessagePhases, message.phase);
  }
  visit(Feature::kReview, query.review);
}

template <class AnyPayload, class Visit>
void VisitPayload(AnyPayload& payload, Visit& visit) {
  auto& usage = *std::visit([](auto& value) { return &value.usage; }, payload);
  visit(Feature::kUsageDetails, usage.cached_tokens, usage.discarded_prompt_tokens,
        usage.discarded_completion_tokens);
  if (auto* abstain = std::get_if<Abstain>(&payload)) {
    visit(Feature::kUsageDetails, usage.prompt_tokens, usage.completion_tokens,
          usage.cost_micro_usd, usage.elapsed_ms);
    visit(Feature::kAbstainCause, abstain->cause);
    visit(Feature::kCancellation, abstain->cancellation);
  }
  if (auto* answer = std::get_if<Answer>(&payload)) {
    visit(Feature::kReview, answer->findings, answer->cut_findings);
  }
  if (auto* sheet = std::get_if<Sheet>(&payload)) {
    visit(Feature::kSecondPass, sheet->parent_winner);
    for (auto& entry : sheet->entries) {
      visit(Feature::kSheetNotes, entry.reason, entry.partial, entry.same_result);
      visit(Feature::kClaims, entry.claim, entry.overall);
      visit(Feature::kReview, entry.findings);
    }
  }
}

template <class Field>
bool IsSet(const Field& field) {
  if constexpr (requires { field.empty(); }) {
    return !field.empty();
  } else if constexpr (requires { field.has_value(); }) {
    return field.has_value();
  } else {
    return field != Field{};
  }
}

// Visits fields, and clears those that the roster does not allow unless they are constant.
struct Fitter {
  const Roster& roster;
  bool fits = true;

  template <class... Fields>
  void operator()(Feature feature, Fields&... fields) {
    if (roster.Allows(feature) || !(IsSet(fields) || ...)) return;
    fits = false;
    if constexpr (!(std::is_const_v<Fields> || ...)) ((fields = Fields{}), ...);
  }
};

bool HasValidMembers(const Query& query, const Roster& roster) {
  for (const std::string& name : query.members) {
    const std::optional<NodeIndex> member = roster.FindName(name);
    if (!member || !(roster.node(*member).worker || roster.node(*member).evaluator)) return false;
  }
  return query.members.empty() || !EmptyPanelOf(roster, query);
}

// If one query could run in both seats, its replayed proof could halt the node.
bool IsForThisSeat(const Query& query, const Roster& roster) {
  if (!roster.only_voter()) return !query.local;
  return query.local && roster.only_voter() == OnlyMember(roster, query);
}

bool HasFewReviewers(const Query& query, const Roster& roster) {
  return !query.review || RosterOf(roster, {}, query).panel_size(Phase::kAnswer) <=
                              static_cast<int>(limits::kMaxReviewers);
}

}  // namespace

bool FitsRoster(const Query& query, const Roster& roster) {
  Fitter fitter{roster};
  VisitQuery(query, fitter);
  return fitter.fits && query.messages.size() <= roster.max_query_messages() &&
         HasValidMembers(query, roster) && IsForThisSeat(query, roster) &&
         HasFewReviewers(query, roster);
}

bool FitsRoster(const Payload& payload, const Roster& roster) {
  Fitter fitter{roster};
  VisitPayload(payload, fitter);
  return fitter.fits;
}

Payload FittedToRoster(Payload payload, const Roster& roster) {
  Fitter fitter{roster};
  VisitPayload(payload, fitter);
  return payload;
}

}  // namespace decentd
