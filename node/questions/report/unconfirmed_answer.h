// A second pass can repair a fault that only one judge sees. The signed rule then keeps the first
// winner, because this judge could be faulty. A person can read the repair and decide instead, so
// the terminal and the chat show it as a proposal. It enters a conversation only by the user's
// action. Pure, thread-safe.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "node/core/second_pass.h"
#include "node/questions/report/summary.h"

namespace decentd {

// The best answer of a second pass, which too few judges confirm. It has no level of confidence.
struct UnconfirmedAnswer {
  std::string author{};
  JudgeRemark remark{};                   // of a judge that finds a fault only in the first winner
  double first_points = 0;                // this judge's score of the first winner
  std::vector<JudgeRemark> objections{};  // to the new answer; enough to include an honest judge's
  size_t more_objections = 0;

  bool judged_by_author() const { return remark.judge == author; }
};

// The judges that clearly prefer one of the two winners. REQUIRES: a decided second pass.
Preferences PreferencesIn(const CheckedBundle& second);

// No value unless the round is a second pass that has kept the first winner, and meets the rule in
// MERGE.md.
std::optional<UnconfirmedAnswer> UnconfirmedAnswerOf(const CheckedBundle& second);

Json UnconfirmedAnswerJson(const std::optional<UnconfirmedAnswer>& answer);

}  // namespace decentd
