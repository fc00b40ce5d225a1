// A judge's score of one answer. All code that compares a score with a number of points reads it
// through this type.
#pragma once

#include <algorithm>
#include <cstdint>
#include <numeric>

#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

// Capable judges give an answer without a fault at least this many points.
inline constexpr uint32_t kGoodPoints = 15;

// A small judge can reject "503", and write the right "429" as its claim. The mistake would then
// count as agreement. `best_points`: of all answers with the same claim.
inline bool MayBeCorrection(double points, double best_points) {
  constexpr double kWrongResultPoints = 5;  // as in the judge's prompt
  return points <= kWrongResultPoints && best_points >= kGoodPoints;
}

// The part of a sheet's entry that counts.
enum class Reading : uint8_t {
  kCriteria,  // the mean of the criteria
  kOverall,   // the overall score, or that mean if the judge gave none
};

// From 0 to 20. The mean stays a fraction, because verdicts depend on how it is rounded.
class Points {
 public:
  Points(const SheetEntry& entry, Reading reading) {
    if (reading == Reading::kOverall && entry.overall) {
      milli_total_ = *entry.overall;
    } else {
      milli_total_ = std::accumulate(entry.scores.begin(), entry.scores.end(), 0U);
      count_ = std::max(1U, static_cast<uint32_t>(entry.scores.size()));
    }
  }

  operator double() const {  // NOLINT(google-explicit-constructor)
    return milli_total_ / (1e3 * count_);
  }
  uint32_t milli() const { return milli_total_ / count_; }  // rounded down

  // Scores of equally good answers differ by up to 3 points.
  bool IsClearlyAbove(Points other) const { return milli() > other.milli() + 3'000; }

 private:
  uint32_t milli_total_ = 0, count_ = 1;
};

// Whether the judges' claims and overall scores count. Older rosters have them only under
// members_first.
inline bool ReadsClaims(const Roster& roster) {
  return roster.parameters().rule == Rule::kMembersFirst || roster.Allows(Feature::kRuleOnlyRanks);
}

// The score behind objections, levels and calls (aggregate::AsReadBy).
inline Points PointsUnder(const Roster& roster, const SheetEntry& entry) {
  return {entry, ReadsClaims(roster) ? Reading::kOverall : Reading::kCriteria};
}

}  // namespace decentd
