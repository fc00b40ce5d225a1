// The rule guarded_duels (SPEC.md, section 8): duels with two guards. Tool calls that few
// members share are set aside. If at most f judges see a difference between two answers, their
// order follows from their support and a lot, and not from the scores.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "node/core/aggregate.h"
#include "node/core/aggregate/rules.h"

namespace decentd::aggregate {

// REQUIRES: the arguments of the constructor outlive the object.
class GuardedDuels {
 public:
  GuardedDuels(const Roster& roster, const AggregateInput& input, const ScoreTable& table);

  const std::vector<Score>& scores() const { return scores_; }
  const std::vector<size_t>& ranking() const { return ranking_; }
  Loss LossOf(size_t answer) const;

  // True is proven: the winner's result also wins without any `removable` sheets, and needs no lot
  // against another result.
  bool IsSettled(size_t removable) const;

 private:
  // Lower groups rank first.
  enum class Group : uint8_t { kContender, kUnapproved, kOutvoted };

  // The numbers of members with the same result, an equal result, and equal bytes. Small
  // numbers count as 0.
  using Backing = std::array<size_t, 3>;

  size_t Differing(size_t a, size_t b) const;
  size_t Tolerated(size_t sheets) const;
  bool Precedes(size_t a, size_t b) const;
  bool Covers(size_t a, size_t b) const;
  bool AlwaysCovers(size_t a, size_t b, size_t removable) const;
  bool AlwaysBeats(size_t a, size_t b, size_t removable) const;
  void FormGroups();
  void CountBacking();
  void RankAnswers();

  const Roster& roster_;
  const AggregateInput& input_;
  const ScoreTable& table_;
  std::vector<Group> groups_;
  std::vector<Backing> backing_;
  std::vector<Digest> lots_;
  std::vector<Score> scores_;
  std::vector<size_t> ranking_;
};

}  // namespace decentd::aggregate
