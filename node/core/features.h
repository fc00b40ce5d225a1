// The features of each version of the roster (SPEC.md, section 1). A node rejects messages
// with fields that it does not know, so the roster decides when the members may use a new one. Code
// that runs or verifies a round asks for a feature with Roster::Allows. Code that only prepares a
// new question relies on each feature up to kMinRosterVersionToAsk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace decentd {

inline constexpr int kNewestRosterVersion = 8;
// Councils with an older roster start no round. The release that adds a version keeps this number,
// because a council can upgrade its roster only after all its nodes.
inline constexpr int kMinRosterVersionToAsk = 8;

enum class Feature : uint8_t {
  kGuardedDuels,
  kMinCallScore,
  kMajority,
  kWitnesses,
  kUnicodeLabels,
  kLargeQueries,  // up to 16 MiB, sent and stored in parts
  kPictures,
  kWaitForAll,
  kJudgesOptional,
  kToolPolicy,
  kOtherTools,
  kCacheHints,
  kReasoningEffort,
  kSheetNotes,  // reason, partial and same_result
  kUsageDetails,
  kStrictTools,
  kMessagePhases,
  kQueryOrigin,  // policy and instruction_bytes
  kClaims,       // claim and overall
  kAbstainCause,
  kMembersFirst,
  kSignedReply,  // node/core/reply.h
  kGuard,        // Tool::guard and judge_harm
  kSecondPass,   // parent and parent_winner
  kAuthorsFinishReason,
  kMergePromptVersion,
  kChosenMembers,
  kReview,
  kCancellation,
  kLoneMember,
  kFinalResult,     // node/core/aggregate/members_first.h
  kRareHeartbeats,  // above 32 nodes
  kRuleOnlyRanks,   // each rule reads results and `overall` as members_first does
  kBoundsOfRoles,   // Roster::faulty_in_role
  kSameResultStays,
  kLoneWorker,
};

struct FeatureRow {
  Feature feature;
  int since;
  std::string_view name;
};

// In the order of the enum.
inline constexpr FeatureRow kFeatures[] = {
    {Feature::kGuardedDuels, 3, "guarded_duels"},
    {Feature::kMinCallScore, 3, "min_call_score"},
    {Feature::kMajority, 3, "majority"},
    {Feature::kWitnesses, 3, "a witness"},
    {Feature::kUnicodeLabels, 3, "an owner or a family outside ASCII"},
    {Feature::kLargeQueries, 3, "a large question"},
    {Feature::kPictures, 3, "a picture"},
    {Feature::kWaitForAll, 3, "waiting for all members"},
    {Feature::kJudgesOptional, 3, "a round without judges"},
    {Feature::kToolPolicy, 3, "a tool's requirement in the proof"},
    {Feature::kOtherTools, 3, "a tool that only judges see"},
    {Feature::kCacheHints, 3, "a hint for caches"},
    {Feature::kReasoningEffort, 3, "reasoning_effort"},
    {Feature::kSheetNotes, 3, "a judge's reason"},
    {Feature::kUsageDetails, 3, "a count of cached or discarded tokens"},
    {Feature::kStrictTools, 4, "a strict tool"},
    {Feature::kMessagePhases, 4, "the phase of a message"},
    {Feature::kQueryOrigin, 4, "the name of a policy"},
    {Feature::kClaims, 4, "a judge's claim and overall score"},
    {Feature::kAbstainCause, 4, "the cause of an abstention"},
    {Feature::kMembersFirst, 4, "members_first"},
    {Feature::kSignedReply, 4, "a signed reply"},
    {Feature::kGuard, 4, "the guard"},
    {Feature::kSecondPass, 4, "a second pass"},
    {Feature::kAuthorsFinishReason, 5, "the finish reason of a text's authors"},
    {Feature::kMergePromptVersion, 5, "the version of the merge's prompt"},
    {Feature::kChosenMembers, 5, "a choice of members"},
    {Feature::kReview, 6, "a review"},
    {Feature::kCancellation, 6, "a cancellation"},
    {Feature::kLoneMember, 6, "one chosen member without its judge"},
    {Feature::kFinalResult, 7, "a final result"},
    {Feature::kRareHeartbeats, 7, "a longer interval of heartbeats"},
    {Feature::kRuleOnlyRanks, 8, "the judges' results under each rule"},
    {Feature::kBoundsOfRoles, 8, "a bound of faults for each role"},
    {Feature::kSameResultStays, 8, "no outvoting within a result"},
    {Feature::kLoneWorker, 8, "a solo of a member that does not judge"},
};

constexpr const FeatureRow& RowOf(Feature feature) {
  return kFeatures[static_cast<size_t>(feature)];
}

static_assert([] {
  for (size_t i = 0; i < std::size(kFeatures); ++i) {
    if (static_cast<size_t>(kFeatures[i].feature) != i) return false;
  }
  return true;
}());

// The error for a roster that lacks the feature.
inline std::string NeedsNewerRoster(Feature feature) {
  return std::string(RowOf(feature).name) + " needs a roster of version " +
         std::to_string(RowOf(feature).since);
}

}  // namespace decentd
