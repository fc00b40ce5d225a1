// The outcome of a check (node/questions/asking/policies/check.h), for each front end:
//
//   proof -> the sheets that have read the given text -> members that share or differ -> outcome
//
// The outcome is not signed, and ignores the signed reply. Pure, thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/questions/report/json.h"
#include "node/questions/report/round_report.h"
#include "node/questions/report/summary.h"

namespace decentd {

enum class CheckOutcome : uint8_t {
  kNotChecked,
  kContradicted,
  kConfirmed,
  kDoubted,
  kNoObjection,
};
std::string_view CheckOutcomeName(CheckOutcome outcome);  // "not_checked", "contradicted", ...

// The findings about the given text. `headline` has no words of a member.
struct CheckReport {
  // A judge's opinion of the given text.
  struct Opinion : JudgeRemark {
    bool objects = false;
  };
  // A result of the members that differs from the given text's.
  struct Result : OtherResult {
    size_t rank = 0;  // of its best answer among the members' answers, from 1
  };

  CheckOutcome outcome = CheckOutcome::kNotChecked;
  std::string_view cause{};  // the condition that has decided the outcome, for programs
  std::string headline{};    // contradicted: 3 of 3 members reach another result
  std::string detail{};      // the outcome's limits, or `fields`, as a sentence; can be empty
  int asked = 0;             // members that should answer
  std::vector<std::string> sharing{}, differing{};
  std::vector<std::string> dismissed{};  // those of `differing` whose answer all judges reject
  // In which the members share another value, or those of the cause unconfirmed_field; untrusted.
  std::vector<std::string> fields{};
  std::vector<Opinion> opinions{};      // of each sheet that counts, lowest score first
  std::vector<Result> other_results{};  // the one with the most members first
  std::vector<std::string> missing{};   // one line for each cause of a missing answer or opinion
};

// No value unless the round is a check. A failed round has the outcome kNotChecked.
std::optional<CheckReport> CheckOf(const RoundReport& report);

// The other result that is worth reading: the first one that the judges accept, or null.
const CheckReport::Result* AcceptedResultOf(const CheckReport& check);

// Links an answer to its checks, which name no round: a digest of the last message and of the
// delivered or checked text. No value for a review, or for a round without such a text.
std::optional<Digest> AnswerIdOf(const RoundReport& report);

Json CheckJson(const CheckReport& check);

// The findings as an assistant's turn, in inert Markdown. REQUIRES: the round is a check.
std::string CheckMarkdown(const RoundReport& report);

// The turns that follow AskedMessages: the given text, kAskForCheck and the findings. A failed
// check has only the first. REQUIRES: the round is a check.
std::vector<ChatMessage> TurnsOfCheck(const RoundReport& report);

}  // namespace decentd
