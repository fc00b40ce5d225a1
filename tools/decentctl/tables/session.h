// The options and steps that `evaluate` and `batch` share. Errors go to the context.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/tables/question_options.h"
#include "tools/decentctl/tables/run.h"

namespace decentd::evaluation {

struct SessionOptions : OnlineOptions, QuestionOptions, RunOptions {
  std::string file, labels_file, model, timeout = "30m";
  Texts predecessors;  // the states whose proofs the run reuses, the newest first
  Texts labels, members;
  bool multiple = false;
  bool estimate = false, offline = false, no_wait = false, retry_failed = false, quiet = false;
};

void AddSessionOptions(CLI::App* command, SessionOptions& options);

// Checks the flags that need no council, and completes `form` and `base`.
absl::Status ReadRequestFlags(SessionOptions& options);

// The council that a run asks.
struct TableCouncil : AskedCouncil {
  AdmittedAudience admission{};
  bool named = false;                  // the options choose its members
  std::optional<JobAudience> known{};  // the receivers before this run
};

// The behaviour of a command after the models or the input's name have changed.
struct CouncilRules {
  Reuse reuse = Reuse::kSameModels;                  // unless the options choose the members
  bool is_public = false;                            // the questions can go to each member
  bool is_trial = false;                             // only some rows are asked
  Texts states_of_output{};                          // that have written it, the last one first
  std::optional<JobAudience> receivers_of_output{};  // count if these states are gone
};

// Loads the trusted roster, keeps the state's receivers, and completes the options that depend on
// both. It can ask the person for consent.
std::variant<TableCouncil, ExitCode> ChooseCouncil(const Context& context, SessionOptions& options,
                                                   const CouncilRules& rules);

// The first lines, printable, each after the name of their file.
std::string ListOfFile(const std::string& file, Texts lines);

// Loads the stored proofs into the run's job, shows the expected cost, and asks the remaining
// questions. `may_spend` receives the expected cost of one round. Returns the exit status if the
// command has no results to report, and otherwise why the run has stopped early.
std::variant<std::optional<Stop>, ExitCode> CompleteRun(
    const Context& context, const SessionOptions& options, const TableCouncil& council, Run& run,
    const std::function<absl::Status(const Cost&)>& may_spend);

ExitCode FailOfStop(const Context& context, const SessionOptions& options, const Stop& stop);

}  // namespace decentd::evaluation
