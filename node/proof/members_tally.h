// The contribution of each member to one round, as numbers that add up over many rounds. Pure,
// thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/proof/disposition.h"
#include "node/proof/verify.h"

namespace decentd::members {

// Stored tallies depend on the order and the meaning. After a change, raise kTallyVersion.
enum Count : uint8_t {
  // Of the round. They count once if the answer and the sheet come from the same model.
  kRounds,   // the round asked the member for an answer or a score sheet
  kMissing,  // it was late or abstained, although the round needed it
  kDecided,
  kChanged,  // without its answer and its sheet, the result or the delivery differs
  // Of its answer. In a second pass the members have read each other, so these stay 0.
  kAnswers,   // usable, in a decided round with another answer
  kWon,       // it has the winner's result, and the council does not withhold this result
  kAlone,     // it states a result, and all other answers have different ones
  kWonAlone,  // both
  // Of its score sheet. They also stay 0 in a second pass.
  kSheets,     // usable, in a decided round
  kObjected,   // `ask` shows its score of the winner as an objection
  kNotNeeded,  // the round ended without it, because the winner was certain
  // As the member reports them:
  kPromptTokens,
  kCompletionTokens,
  kCostMicroUsd,
  kPricedCalls,
  kUnpricedCalls,
  kAnswerMs,
  kTimedAnswers,
  kSheetMs,
  kTimedSheets,
  // Of its answer in a check, which it has written without the checked text:
  kCheckAnswers,  // usable, in a decided check with another member's answer
  kCheckWon,      // it has the result that ranks first among the members' answers
  kCheckAlone,    // it states a result, and all other members' answers have different ones
  // Of its answer in a first pass:
  kCompared,  // it agrees or is outvoted (comparison.h)
  kOutvoted,
  kScored,       // it is one of kAnswers, and other judges have read it
  kCentiPoints,  // the mean of their scores
  kCounts,
};
using Counts = std::array<uint64_t, kCounts>;

// Each sum stops at the largest integer that all JSON readers keep exactly.
inline constexpr uint64_t kMaxCount = (uint64_t{1} << 53) - 1;
void Add(Counts& sum, const Counts& more);
// The counts of both parts of a member in one round.
Counts Together(const Counts& answer, const Counts& sheet);

// A member's answer or score sheet. All counts are 0 if the round did not ask for it.
struct Part {
  std::string_view model{};  // untrusted; empty if the proof does not name it
  Counts counts{};
  friend bool operator==(const Part&, const Part&) = default;
};

struct MemberTally {
  std::string_view name{};
  Part answer{}, sheet{};
  // Of the round's roster, unless another member has it too. It identifies a model that changes its
  // member. The model's name cannot, because each member may claim any name.
  std::string_view family{};
  friend bool operator==(const MemberTally&, const MemberTally&) = default;
};

// Refers to the texts of its source, like std::string_view.
struct Tally {
  enum class Ending : uint8_t { kDecided, kFailed, kUnreadable };

  Ending ending = Ending::kUnreadable;
  std::vector<MemberTally> members{};  // those that the round asked, in the roster's order
  Disposition disposition = Disposition::kNoAnswer;
  friend bool operator==(const Tally&, const Tally&) = default;
};

// The value of MemberTally::family.
std::string_view OwnFamilyOf(const Roster& roster, NodeIndex member);

Tally TallyOf(const CheckedBundle& proof);

// A node counts its rounds again if their stored tallies have another version.
inline constexpr uint8_t kTallyVersion = 4;

std::string EncodeTally(const Tally& tally);
// No value for another version, or for damaged bytes.
std::optional<Tally> DecodeTally(std::string_view bytes);

}  // namespace decentd::members
