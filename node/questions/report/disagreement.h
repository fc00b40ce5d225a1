// The different results of a round: who holds each one, and what the judges think of it. All texts
// are from members, and untrusted. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/questions/report/round_report.h"

namespace decentd {

struct HeldResult {
  struct Remark {
    std::string judge;
    double points = 0;
    std::string reason;
  };

  std::vector<std::string> members{};  // best answer first
  const Answer* answer = nullptr;      // of the first member; the proof owns it
  std::string claim{};       // empty for calls, for essays, and if too few judges name the same one
  bool is_own_text = false;  // `claim` is the short answer itself, and not the judges' words
  Loss loss = Loss::kNone;
  std::optional<int64_t> score{};        // of `answer`, in micro-points
  std::vector<Remark> remarks{};         // of other members' judges, lowest score first
  size_t position = 0;                   // of `answer`, in the input of the aggregation
  std::vector<const Answer*> answers{};  // of each member; they can differ in all but the result
};

// The winner's result is first. Empty without a decision. For a second pass, these are the results
// of the first one, in which the members had not read each other.
std::vector<HeldResult> ResultsOf(const RoundReport& report);

// The winner's result, and those that contradict it. Empty if none does, as with essays and
// greetings. After a merge, these are results of the first pass.
std::vector<HeldResult> DisputedResults(const RoundReport& report);

}  // namespace decentd
