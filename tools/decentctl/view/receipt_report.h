// Describes a verified receipt, for people and for programs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/proof/receipt.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// A text and its calls, as entries of a report. `title` has at most ten columns. Safe for a
// terminal.
std::string SignedLines(std::string_view title, const std::string& text,
                        const std::vector<ToolCall>& calls, const Screen& screen);

// All messages and options, because each can steer the answer. Safe for a terminal.
std::string SignedQuestion(const Query& query, const Screen& screen);

// The signed question and answer, and the limits of the proof. `details` adds the checks and the
// signers. Safe for a terminal.
std::string DescribeReceipt(const CheckedReceipt& receipt, const Screen& screen, bool details);

// Values of missing attachments are null.
Json ReceiptAsJson(const CheckedReceipt& receipt);

}  // namespace decentd
