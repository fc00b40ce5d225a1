// Describes a round with a verified proof, for people and for programs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// The unchanged text of an answer, followed by one line for each tool call.
std::string TextWithCalls(const Answer& answer);
// The same for a message, with a note in the place of each picture.
std::string ContentOf(const ChatMessage& message);

// These texts are safe to print. They name members by their models, and quote members' texts.

// The beginning of the last message.
std::string DescribeQuestion(const Query& query, const Screen& screen);
// The winning answer, or empty if its calls are withheld. If the round failed, all answers that
// arrived, marked as not scored. For a check, the given text below a heading.
// `has_text`: the terminal already shows the text of the only answer.
std::string DescribeAnswers(const RoundReport& report, const Screen& screen = {},
                            bool has_text = false);
// One line, such as "gpt-5 wins with 18.00 of 20" or "failed, too few answers".
std::string OutcomeInWords(const RoundReport& report);
// For --details: the outcome, the ranking, missing members, signers, and the proof with its hashes.
std::string DescribeRound(const RoundReport& report, const Screen& screen = {});
// One line for each check that the verifier passed.
std::string DescribeChecks(const std::vector<Check>& checks, const Screen& screen);
// One line for each picture of the conversation, with its digest.
std::string DescribePictures(const Conversation& conversation);
// Whether the proof is verified under a trusted roster. Only then the text contains "verified".
std::string DescribeTrust(const CheckedBundle& bundle);
// The same with the roster's epoch and cluster id, and the round's whole id.
std::string DescribeOrigin(const Roster& roster, bool authenticated, const RoundId& round,
                           const Screen& screen);
// The money, or else the tokens of all members.
std::string DescribeBill(const Bill& bill);
// REQUIRES: `tie` of an AggregateResult is not 0.
std::string TieInWords(int tie);
// `contested` of an AggregateResult. `judges`: the number of score sheets; `faulty`: f_E.
std::string ContestedInWords(std::optional<bool> contested, int judges, int faulty);

// The report of API.md, with the question, all texts and the verifier's checks.
nlohmann::ordered_json RoundAsJson(const RoundReport& report);
// Two parts of that report. Pictures appear with their digests.
nlohmann::ordered_json MessagesAsJson(const Conversation& conversation);
nlohmann::ordered_json ChecksAsJson(const std::vector<Check>& checks);

// kOk, kFailedAsAgreed, or kNotAuthenticated if there is no trusted roster.
ExitCode ExitCodeOf(const CheckedBundle& bundle);
// Of a command whose output a script takes for the answer.
ExitCode ExitCodeOfDelivery(const RoundReport& report);

}  // namespace decentd
