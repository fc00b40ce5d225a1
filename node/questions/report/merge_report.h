// The outcome of the second pass of a question to decent-merge (MERGE.md). Pure, thread-safe.
#pragma once

#include <optional>
#include <string>

#include "node/core/second_pass.h"
#include "node/questions/report/json.h"
#include "node/questions/report/round_report.h"
#include "node/questions/report/unconfirmed_answer.h"

namespace decentd {

struct MergeReport {
  std::string status{};  // stable: "replaced", "kept", "equal_answers", ...
  std::string text{};    // for people, without members' text
  RoundId first_round{};
  std::optional<RoundId> second_round{};
  std::optional<Preferences> preferences{};  // if the second pass is decided
  // With the proof of the second pass: whether the proof of the first round confirms its query.
  std::optional<bool> quotation_checked{};
  std::string cause{};                             // of "failed": one line with the members' errors
  std::optional<UnconfirmedAnswer> unconfirmed{};  // of "kept"
};

// No value for the rounds of other models.
std::optional<MergeReport> MergeOf(const RoundReport& report);

Json MergeJson(const MergeReport& merge);

}  // namespace decentd
