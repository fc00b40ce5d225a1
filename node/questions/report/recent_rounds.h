// Names the member that most others have lately contradicted (SPEC.md, section 8). Pure, not
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/proof/members_tally.h"

namespace decentd::members {

inline constexpr size_t kRecentRounds = 20;
inline constexpr int64_t kRecentMs = int64_t{7} * 24 * 60 * 60 * 1000;
inline constexpr int kOutvotedToBeNamed = 14;
// A few hard questions in a row are no sign of a fault.
inline constexpr int kMinWithheldToWarn = 5;
// Of one member. It can claim a new model in each round, so older ones are forgotten or summed up.
inline constexpr size_t kMaxModels = 8;

// The last compared rounds of each member's models, and the council's last answers. The rounds of
// two rosters and a node's local rounds are stored apart. Up to kMaxModels, the result therefore
// depends neither on the order of the calls of Add nor on their repetition.
class RecentRounds {
 public:
  void Add(int64_t finished_unix_ms, const RoundId& round, const Tally& tally);
  int64_t newest_unix_ms() const { return newest_unix_ms_; }

  // All counts are 0 after the member's model has changed, in the roster or in its answers.
  RecentComparisons Of(const Roster& present, NodeIndex member, int64_t now_unix_ms) const;
  RecentAnswers Answers(int64_t now_unix_ms) const;
  // Sets the fields `recent` of the status and of its members.
  void AddTo(NodeStatus& status, const Roster& present, int64_t now_unix_ms) const;

 private:
  // One round of a window. `is_bad`: the member was outvoted, or the answer was withheld.
  struct Mark {
    int64_t unix_ms = 0;
    RoundId round{};
    bool is_bad = false;
  };
  // Invariant: at most kRecentRounds marks of different rounds, the oldest first.
  using Window = std::vector<Mark>;
  // A model as a member has named it, under one model of the roster.
  struct Model {
    std::string name, family;
    int64_t last_unix_ms = 0;  // of its latest answer in any kind of round
    Window compared{};
  };

  static void Insert(const Mark& mark, Window& window);
  Model& ModelOf(const MemberTally& tally);

  std::map<std::string, std::vector<Model>, std::less<>> models_;  // by member
  Window answers_;
  int64_t newest_unix_ms_ = 0;
};

}  // namespace decentd::members
