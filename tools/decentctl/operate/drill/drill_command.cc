// decentctl drill: tests a temporary council like the operator's against faulty nodes.
#include <signal.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "crypto/ed25519_signer.h"
#include "node/questions/asking/old_roster.h"
#include "node/config/model_name.h"
#include "node/config/roster_file.h"
#include "node/daemon/spending_setup.h"
#include "node/spending/folder_ledger.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "tools/decentctl/cluster/find_program.h"
#include "node/base/process/scratch_directory.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/operate/drill/report.h"
#include "tools/decentctl/operate/drill/run.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

using drill::Plan;

struct DrillArguments : NodeFiles {
  std::string attack = "inflate";
  std::string question = "What is 17 * 23? Answer in one short sentence.";  // 391
  std::string lie = "The answer is 42.";
  std::optional<int> nodes, faulty;
  int rounds = 1;
  std::string timeout, bin;
  bool json = false, keep = false;
};

std::atomic<bool> stop_requested{false};

// After Ctrl-C, the drill stops its daemons and deletes its files.
class StopSignals {
 public:
  StopSignals() {
    struct sigaction action {};
    action.sa_handler = [](int) { stop_requested = true; };
    for (size_t i = 0; i < kSignals.size(); ++i) sigaction(kSignals[i], &action, &before_[i]);
  }
  ~StopSignals() {
    for (size_t i = 0; i < kSignals.size(); ++i) sigaction(kSignals[i], &before_[i], nullptr);
  }
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;

 private:
  static constexpr std::array<int, 3> kSignals = {SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, 3> before_{};
};

// Notices when the real node's budget refuses a call of the drill. Honest nodes then abstain, so the
// drill's results would be false.
class BudgetWatch {
 public:
  explicit BudgetWatch(const NodeConfig& config)
      : ledger_(LedgerFolder(config)), limited_(config.spending.limits.total.any()) {}

  absl::Status Start() {
    if (!limited_) return absl::OkStatus();
    refused_before_ = Refused();
    return ledger_.Update({spending::Book::kMembers, first_day_}, [](spending::Rows&) {});
  }
  bool Spent() { return limited_ && Refused() > refused_before_; }

 private:
  int64_t Refused() {
    const auto sums = SumSince(ledger_, spending::Book::kMembers, first_day_);
    for (const spending::Row& row : sums.value_or(spending::Rows())) {
      if (row.account.id == spending::kTests) return row.refused;
    }
    return 0;
  }

  spending::FolderLedger ledger_;
  const bool limited_;
  const int64_t first_day_ = absl::ToUnixMillis(absl::Now()) / spending::kDayMs;
  int64_t refused_before_ = 0;
};

// The settings of all nodes in the order of the roster. Empty unless `up` runs each of them.
std::vector<NodeConfig> NodesOfUp(const NodeConfig& config, const Roster& roster) {
  const up::fs::path folder = up::CouncilFolder(config.identity_key).value_or("").parent_path();
  const up::fs::path council = up::CouncilOfNode(folder);
  if (council.empty()) return {};
  std::map<NodeIndex, NodeConfig> found;
  for (const std::string& directory : NodeFolders(council)) {
    const absl::StatusOr<NodeConfig> node = LoadNode({directory});
    if (const auto index = node.ok() ? roster.FindName(node->name) : std::nullopt) {
      found.emplace(*index, *node);
    }
  }
  if (std::ssize(found) != roster.n()) return {};
  std::vector<NodeConfig> nodes;
  for (auto& [index, node] : found) nodes.push_back(std::move(node));
  return nodes;
}

// One node's models stand in for all members. A node with one role lends its model to the other one.
absl::Status PlanOneModel(NodeConfig config, const Roster& real, Plan* plan) {
  if (const std::optional<NodeIndex> own = real.FindName(config.name)) {
    if (!real.node(*own).worker && !config.answer_model && config.judge_model) {
      config.answer_model = config.judge_model->backend;
    }
    if (!real.node(*own).evaluator && !config.judge_model && config.answer_model) {
      config.judge_model.emplace().backend = *config.answer_model;
    }
  }
  if (!config.answer_model || !config.judge_model) {
    return absl::FailedPreconditionError(
        absl::StrCat(config.answer_model ? "models.judge" : "models.answer",
                     " is not configured, but the honest nodes of the drill need it; use --config "
                     "with a node.yaml that has both models"));
  }
  plan->scratch.real = {config};
  const std::string answers = ModelLabel(config);
  config.answer_model.reset();
  const std::string judges = ModelLabel(config);
  plan->report.tested_model = answers == judges ? answers : Concat(answers, " and ", judges);
  return absl::OkStatus();
}

// The maximum duration of a round with these deadlines.
absl::Duration DefaultTimeout(const RosterParameters& parameters) {
  return absl::Milliseconds(uint64_t{parameters.answer.hard_ms} + parameters.sheet.hard_ms) +
         absl::Seconds(15);
}

absl::Status PlanFaulty(const DrillArguments& arguments, const Roster& scratch, Plan* plan) {
  plan->report.withstands = drill::Withstands(scratch, drill::FaultyInOrder(scratch));
  plan->report.separate_roles = drill::HasSeparateRoles(scratch);
  const int min = std::min(1, scratch.n() - 1);
  if (arguments.faulty && (*arguments.faulty < min || *arguments.faulty >= scratch.n())) {
    return absl::InvalidArgumentError(
        absl::StrCat("--faulty: expected ", min, " to ", scratch.n() - 1, ", found ",
                     *arguments.faulty, "; the roster tolerates ", plan->report.withstands));
  }
  const bool only_models = !drill::BreaksProtocol(plan->scratch.attack);
  plan->sets = drill::FaultySets(scratch, arguments.faulty, only_models);
  for (const drill::FaultySet& set : drill::FaultySets(scratch, std::nullopt, only_models)) {
    const bool is_tried = std::ranges::count(plan->sets, set.nodes, &drill::FaultySet::nodes) > 0;
    plan->report.stops_below_limit |= set.tolerated && !is_tried;
  }
  return absl::OkStatus();
}

// INVALID_ARGUMENT refers to the command line, other errors to the configuration.
absl::StatusOr<Plan> MakePlan(const DrillArguments& arguments, const NodeConfig& config,
                              const Roster& real) {
  if (absl::Status recent = CheckRosterVersion(real.parameters().version); !recent.ok()) {
    return recent;
  }
  Plan plan;
  plan.rounds = arguments.rounds;
  plan.scratch.real = NodesOfUp(config, real);
  plan.scratch.parameters = real.parameters();
  for (const drill::AttackWords& words : drill::Attacks()) {
    if (words.name == arguments.attack) plan.scratch.attack = words.attack;
  }
  if (absl::Status lie = drill::CheckLie(arguments.lie); !lie.ok()) {
    return InvalidArgument("--lie: ", MessageOf(lie));
  }
  plan.scratch.lie = arguments.lie;
  if (Trim(arguments.question).empty() || !IsValidUtf8(arguments.question) ||
      arguments.question.size() > limits::kMaxQueryBytes / 2) {
    return InvalidArgument("--question: expected 1 to ", limits::kMaxQueryBytes / 2,
                           " bytes of UTF-8 text");
  }
  plan.timeout = DefaultTimeout(real.parameters());
  if (!arguments.timeout.empty()) {
    const absl::StatusOr<absl::Duration> timeout = ParseTimeout(arguments.timeout);
    if (!timeout.ok()) return InvalidArgument("--timeout: ", MessageOf(timeout.status()));
    plan.timeout = *timeout;
  }
  plan.scratch.nodes = drill::NodesLike(real, arguments.nodes.value_or(real.n()));
  std::vector<RosterNode> keyed = plan.scratch.nodes;
  for (RosterNode& node : keyed) node.key = NewEd25519Signer()->public_key();
  if (const std::string problem = Roster::Problem(keyed, real.parameters()); !problem.empty()) {
    return InvalidArgument("--nodes does not fit the roster's parameters: ", problem);
  }
  const Roster scratch(1, keyed, real.parameters());
  plan.report.attack = plan.scratch.attack;
  plan.report.question = arguments.question;
  plan.report.parameters = real.parameters();
  plan.report.nodes = scratch.n();
  plan.report.f = scratch.f();
  plan.report.faulty_workers = scratch.panel_faulty(Phase::kAnswer);
  plan.report.faulty_evaluators = scratch.panel_faulty(Phase::kSheet);
  if (absl::Status status = PlanFaulty(arguments, scratch, &plan); !status.ok()) return status;
  if (!plan.scratch.real.empty()) return plan;
  if (absl::Status status = PlanOneModel(config, real, &plan); !status.ok()) return status;
  return plan;
}

ExitCode RunDrill(const DrillArguments& arguments, const Context& context) {
  if (absl::Status own = CheckOwnNode(arguments); !own.ok()) return context.Fail(own);
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  if (!config.ok()) return FailOfNode(config.status(), context);
  const absl::StatusOr<Roster> real = LoadRoster(config->roster);
  if (!real.ok()) return context.Fail(ExitCode::kConfiguration, real.status());
  absl::StatusOr<Plan> plan = MakePlan(arguments, *config, *real);
  if (!plan.ok()) {
    return context.Fail(absl::IsInvalidArgument(plan.status()) ? ExitCode::kUsage
                                                               : ExitCode::kConfiguration,
                        plan.status());
  }
  const auto honest = FindProgram("decentd", arguments.bin);
  if (!honest.ok()) return context.Fail(ExitCode::kError, honest.status());
  const auto faulty = FindProgram("decentd-drill", arguments.bin);
  if (!faulty.ok()) return context.Fail(ExitCode::kError, faulty.status());
  plan->scratch.honest_program = *honest;
  plan->scratch.faulty_program = *faulty;

  BudgetWatch budget(*config);
  if (absl::Status writable = budget.Start(); !writable.ok()) {
    return context.Fail(ExitCode::kError, writable);
  }
  const StopSignals signals;
  const auto directory = ScratchDirectory::Make("", "decentd-drill-", arguments.keep);
  if (!directory.ok()) return context.Fail(ExitCode::kError, directory.status());
  context.err << "The temporary council uses 127.0.0.1, new keys and the folder "
              << (*directory)->path() << (arguments.keep ? " (kept)\n" : "\n");
  if (arguments.keep) plan->report.directory = (*directory)->path();
  plan->directory = (*directory)->path();
  const absl::Status status = drill::Run(
      *plan, [&](const std::string& line) { context.err << line << std::endl; },
      [&] { return stop_requested.load() || budget.Spent(); }, &plan->report);
  if (budget.Spent()) {
    return context.Fail(ExitCode::kError,
                        "the drill has reached the node's daily budget; raise 'spending' in "
                        "node.yaml, or repeat the drill after midnight UTC");
  }
  if (!status.ok()) return context.Fail(ExitCode::kError, status);
  if (!arguments.json) context.err << std::endl;
  context.out << (arguments.json ? ToJson(plan->report)
                                 : ToTable(plan->report, context.invocation, context.screen));
  return drill::Held(plan->report) ? ExitCode::kOk : ExitCode::kWinnerFell;
}

std::vector<std::string> AttackNames() {
  std::vector<std::string> names;
  for (const drill::AttackWords& words : drill::Attacks()) names.emplace_back(words.name);
  return names;
}

void AddDrillOptions(CLI::App* command, DrillArguments& arguments) {
  arguments.first_of_many = true;
  AddNodeFiles(command, arguments);
  std::string help = "Behaviour of the faulty nodes:";
  for (const drill::AttackWords& words : drill::Attacks()) {
    Append(help, "\n", words.name, ": ", words.description);
  }
  command->add_option("--attack", arguments.attack, help)
      ->capture_default_str()
      ->check(CLI::IsMember(AttackNames()));
  command->add_option("--question", arguments.question, "Question for the council")
      ->capture_default_str();
  command->add_option("--lie", arguments.lie, "Wrong answer of the faulty nodes")
      ->capture_default_str();
  command->add_option("--nodes", arguments.nodes, "Number of nodes (default: as in the roster)")
      ->check(CLI::Range(1, static_cast<int>(limits::kMaxNodes)));
  command->add_option(
      "--faulty", arguments.faulty,
      "Maximum number of faulty nodes (default: one beyond each limit of the roster)");
  command
      ->add_option("--rounds", arguments.rounds, "Number of rounds for each number of faulty nodes")
      ->check(CLI::Range(1, 1'000))
      ->capture_default_str();
  command->add_option("--timeout", arguments.timeout,
                      "Maximum duration of a round, for example 90s or 5m (default: the sum of the "
                      "roster's hard deadlines)");
  command->add_option("--bin", arguments.bin,
                      "Folder of decentd and decentd-drill (default: that of decentctl)");
  AddJsonFlag(command, arguments.json);
  command->add_flag("--keep", arguments.keep, "Keep the files and logs of the drill");
}

}  // namespace

void AddDrillCommand(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<DrillArguments>();
  CLI::App* command = app.add_subcommand(
      "drill", "Test the models and the roster against faulty nodes, in a temporary council");
  AddDrillOptions(command, *arguments);
  SetExamples(command,
              {"decentctl drill --dir alice --attack inflate",
               "decentctl drill --config /etc/decentd/node.yaml --attack inject --rounds 5",
               "decentctl drill --dir alice --attack silent --nodes 7 --timeout 2m --json",
               "decentctl drill --dir alice --attack fork --question \"What is the capital of "
               "Australia?\" --lie \"Sydney.\" --keep"});
  SetAction(command, context, [arguments, &context] { return RunDrill(*arguments, context); });
}

}  // namespace decentd
