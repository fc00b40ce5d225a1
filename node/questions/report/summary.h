// The judges' findings that stand below an answer, in each front end. Pure, thread-safe.
//
// A faulty judge writes any reason and claim. So one judge's words always carry its name, and only
// a claim of more judges than can be faulty stands without a name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/questions/report/disagreement.h"
#include "node/questions/report/json.h"
#include "node/questions/report/low_confidence.h"
#include "node/questions/report/round_report.h"

namespace decentd {

// A judge's score of one answer, with its reason.
using JudgeRemark = ReportedConfidence::Doubt;

// A result that contradicts the answer.
struct OtherResult {
  std::vector<std::string> members{};
  std::string standing{};          // "accepted" or "rejected"; empty if too few judges do either
  std::optional<int64_t> score{};  // of its best answer, in micro-points
  std::string result{};    // in a few words without Markdown; empty if the remark must name it
  std::string noted_by{};  // the judge whose words these are, if too few others use them
  std::optional<JudgeRemark> remark{};
};

// All texts except `warning` can contain words of members.
struct AnswerSummary {
  std::string headline{};  // medium confidence: 2 of 3 agree on "yes"; empty without a level
  std::string cause{};     // all 3 agree on "yes"; for a line that counts the objections itself
  std::string warning{};   // the one line above an answer whose level is low or rejected
  std::string detail{};    // the differing fields, or the members' result after a merge
  std::vector<JudgeRemark> objections{};  // enough to include an honest judge's
  size_t more_objections = 0;
  std::optional<JudgeRemark> remark{};  // on a long answer without an objection
  std::vector<OtherResult> other_results{};
  bool revisable = false;
};

// No value after a failure, a review, a check, a judgement or a withheld call.
std::optional<AnswerSummary> SummaryOfAnswer(const RoundReport& report);

// `unquoted`: the judges whose words alone must not name the result.
OtherResult OtherResultOf(const CheckedBundle& proof, const HeldResult& held,
                          const std::vector<JudgeRemark>& unquoted = {});

Json AnswerSummaryJson(const std::optional<AnswerSummary>& summary);
Json RemarkJson(const std::optional<JudgeRemark>& remark);
Json OtherResultJson(const OtherResult& other);

// gpt-5 (alice). The roster must outlive the result.
MemberLabel LabelWithModel(const Roster& roster);

// Parts of a summary as plain text, which each front end makes inert.
// gpt-5 gave it 10 of 20: It locks the table.
std::string RemarkInWords(const JudgeRemark& remark, const MemberLabel& label);
// qwen3, rejected: "1658". gpt-5 gave it 2 of 20: The year is wrong.
std::string OtherResultInWords(const OtherResult& other, const MemberLabel& label);
// 2 more judges object.
std::string MoreObjectionsInWords(size_t count);
// Of the fields of a JSON answer that have lowered its level. Empty if there are none.
std::string DifferingFieldsInWords(std::vector<std::string> names);

}  // namespace decentd
