// The options of `ask` and `judge`, and the query that follows from them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/proof/tool_policy.h"
#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd {

struct AskOptions : OnlineOptions {
  std::string question, system, tools;
  std::vector<std::string> files{};
  EncodingOption encoding{};
  bool read_stdin = false;
  std::string timeout = "30m";
  std::optional<uint32_t> max_tokens;
  std::optional<double> temperature, top_p;
  std::optional<int64_t> seed;
  std::string reasoning_effort{};
  std::string model;
  uint32_t committee = 0;
  std::vector<std::string> members{};  // each entry can have several names, with commas
  CostLimits cost_limits;
  bool estimate = false;
  std::string save, id_file;
  bool quiet = false;
  bool short_report = false, details = false;  // standard output has the summary, or the full report
  bool interactive = false;  // a command of its own, which handles Ctrl-C and can show drafts
  bool detach = false;      // the command prints the round's id, and does not wait
  bool continues = false;   // the question follows the user's last conversation
  bool replaces = false;    // with `continues`: it takes the place of a stopped question
  bool remembers = false;   // the question and its answer become that conversation
  bool checks = false;      // the one file of `answer_files`, or else that conversation's answer
  std::optional<std::string> continue_from{};  // the question follows this stored round instead
  std::optional<std::string> merge_from{};     // revises this stored round, without a question
  std::optional<std::string> check_id{};       // with `checks`: this stored round has the answer
  std::vector<std::string> answers, answer_files;  // to judge
  std::optional<double> min_score;
  std::string min_confidence{};
  std::string fail_on{};  // of a check
  std::string tools_json;  // in place of the file `tools`
  ToolPolicy tool_policy;
  bool wait_for_all = false, judges_optional = false;
  std::vector<std::string> images;  // files
  bool judge_harm = false;
  // Called for each round, when a node has accepted its question.
  std::function<void(const RoundId&)> on_round = [](const RoundId&) {};
};

// The question, after the options' system message.
Transcript TextOfQuestion(const AskOptions& options, ChatMessage question);

absl::StatusOr<std::optional<ConfidenceLevel>> MinimumOf(const AskOptions& options);

// Reads the other files that the options name. Warns of tools that are left out.
absl::StatusOr<InquiryRequest> MakeRequest(const Context& context, const AskOptions& options,
                                           Transcript text);

// Runs `ask`, `check`, or else `judge` if the options have answers.
ExitCode RunAsk(Context& context, const AskOptions& options);

}  // namespace decentd
