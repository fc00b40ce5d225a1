// The options and the steps that `ask`, `check` and `judge` share.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/asking/print_result.h"
#include "tools/decentctl/asking/question_input.h"
#include "tools/decentctl/asking/turn.h"

namespace decentd {

struct RoundOptions : OnlineOptions {
  QuestionSources sources{};
  MemberOptions chosen{};
  CostOptions cost{};
  Display display{};
  std::string timeout = kDefaultTimeout;
  bool wait_for_all = false;
  std::string save{}, id_file{};
};
void AddRoundOptions(CLI::App* command, RoundOptions& options);

// One run of such a command. Call its functions in their order. A result other than kOk ends the
// command, and the context has its cause.
class RoundCommand {
 public:
  RoundCommand(const Context& context, RoundOptions options)
      : context_(context), options_(std::move(options)) {}
  RoundCommand(const RoundCommand&) = delete;
  RoundCommand& operator=(const RoundCommand&) = delete;

  // Begins --timeout, and checks the output files, because a round costs money.
  ExitCode Start();
  std::variant<ReadQuestion, ExitCode> Read() const;
  // For a new question whose input has failed, so that no later command takes an older answer for
  // its own. Returns `code`.
  ExitCode EndConversation(ExitCode code) const;
  // Finds the council, and applies the options to the request.
  ExitCode Connect(InquiryRequest& request);
  Asking& asking() { return asking_.value(); }
  // A person can have completed the names of members.
  const MemberOptions& chosen() const { return options_.chosen; }

  // For --estimate, in place of the last two.
  ExitCode Estimate(InquiryRequest request);
  AskedTurn Ask(PlannedTurn turn);
  ExitCode Print(const AskedTurn& asked, Presentation how) const;

 private:
  ExitCode PrintFailure(const Failure& failure) const;

  const Context& context_;
  RoundOptions options_;
  absl::Time deadline_;
  std::optional<OnlineSetup> setup_;
  std::optional<NodesClient> client_;
  std::optional<Asking> asking_;
  absl::Status id_file_;  // it can fail later than Start, and is then reported after the answer
};

void AddCheckCommand(CLI::App& app, Context& context);
void AddJudgeCommand(CLI::App& app, Context& context);

}  // namespace decentd
