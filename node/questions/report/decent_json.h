// A round's report as JSON (API.md). Pure, thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "node/questions/report/json.h"
#include "node/questions/report/round_report.h"

namespace decentd {

// Each level includes the levels before it.
enum class ReportDetail : uint8_t {
  kResult,
  kMembers,    // what each member has sent and signed
  kUnscored,   // the answers of a failed round, up to 256 KiB each
  kExplained,  // all that a page shows beside the proof, such as the scoreboard
  kTexts,      // the texts and calls of all answers
};

// The object "decent". Its "usage" is OpenAI's, summed over the agents. Tokens and costs that an
// agent does not report are unknown, never 0.
Json DecentJson(const RoundReport& report, ReportDetail detail = ReportDetail::kUnscored);

// Members of that object, for other formats.
Json ConfidenceJson(const ReportedConfidence& confidence);
Json VetoJson(const RoundReport& report);
Json SupportJson(const RoundReport& report);
Json ResultsJson(const RoundReport& report);
Json AssuranceJson(const RoundReport& report);
Json CausesJson(const RoundReport& report);

Json ProposedCallsJson(const std::vector<ToolCall>& calls);
// All answers of a decided round, best first.
Json ProposalsJson(const RoundReport& report);

}  // namespace decentd
