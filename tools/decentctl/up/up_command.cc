// decentctl up and down: a council of daemons on this machine.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/config/client_config.h"
#include "node/config/node_check.h"
#include "node/config/providers.h"
#include "node/config/roster_words.h"
#include "tools/decentctl/base/default_council.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/cluster/find_program.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/up/autostart.h"
#include "tools/decentctl/up/container_settings.h"
#include "tools/decentctl/up/council_budget.h"
#include "tools/decentctl/up/key_servers.h"
#include "tools/decentctl/up/model_check.h"
#include "tools/decentctl/up/placement.h"
#include "tools/decentctl/up/processes.h"
#include "tools/decentctl/up/purge.h"
#include "tools/decentctl/up/role_options.h"
#include "tools/decentctl/up/summary.h"
#include "tools/decentctl/up/unfinished_up.h"

namespace decentd::up {
namespace {

struct UpArguments {
  std::vector<std::string> models, evaluators, add, remove;
  std::string rule;  // empty: the stored one
  bool purge = false, yes = false;
  std::string directory, bin;
  int port_base = 0;  // 0: the stored one
  std::optional<std::string> budget;
  bool no_test = false, reuse_keys = false, upgrade = false, autostart = false, json = false;
  bool if_crashed = false;
  OtherDefault other_default = OtherDefault::kAsk;
};

void NameKeptRule(const Roster& roster, const Context& context) {
  const Rule usual = DefaultRuleOf(kNewestRosterVersion);
  if (roster.parameters().rule == usual) return;
  context.err << Concat("The rule ", RuleName(roster.parameters().rule), " stays. The default is ",
                        RuleName(usual), ", which --rule ", RuleName(usual), " selects.\n");
}

class Starter {
 public:
  Starter(const UpArguments& arguments, const fs::path& folder, const Context& context)
      : arguments_(arguments),
        context_(context),
        processes_{folder},
        autostart_(folder),
        site_{folder / "nodes", folder / "nodes", folder / "nodes/client"} {
    site_.offers_plans = true;
  }

  ExitCode Run() {
    if (arguments_.if_crashed && !processes_.AnyHasCrashed()) return ExitCode::kOk;
    const absl::StatusOr<std::string> daemon = FindProgram("decentd", arguments_.bin);
    absl::Status status = daemon.status();
    // A new folder is created only after the checks.
    if (status.ok() && lock_ == nullptr && Exists(processes_.folder)) status = Lock();
    if (!status.ok()) return context_.Fail(status);
    // Again with the lock, because the nodes of a running `down` look like crashed ones.
    if (arguments_.if_crashed && !processes_.AnyHasCrashed()) return ExitCode::kOk;

    site_.port_base = arguments_.port_base != 0 ? arguments_.port_base : StoredPortBase(site_);
    std::vector<std::string> named = arguments_.models;
    named.insert(named.end(), arguments_.evaluators.begin(), arguments_.evaluators.end());
    const bool use_default = named.empty() && !Exists(site_.CompleteFile());
    const UnfinishedUp unfinished(processes_.folder);
    if (use_default) status = unfinished.ConfirmDefault(context_);
    if (!status.ok()) return context_.Fail(ExitCode::kUsage, status);
    if (!use_default && !Exists(site_.CompleteFile())) unfinished.Note(named);
    const auto members =
        PlaceInCouncil(site_, {use_default ? DefaultModels() : arguments_.models,
                               arguments_.evaluators, arguments_.add, arguments_.remove});
    if (absl::IsFailedPrecondition(members.status())) return context_.Fail(members.status());
    if (!members.ok()) return context_.Fail(ExitCode::kUsage, members.status());
    absl::StatusOr<Plan> plan =
        MakePlan(site_, *members, {arguments_.upgrade, RuleFromName(arguments_.rule)});
    status = plan.ok() ? AddBudget(*plan) : plan.status();
    if (status.ok()) status = Check(*plan);
    if (status.ok() && arguments_.upgrade && arguments_.rule.empty()) {
      NameKeptRule(plan->roster, context_);
    }
    if (lock_ == nullptr && (status.ok() || Exists(processes_.folder))) {
      status.Update(Lock());
      if (lock_ != nullptr && Exists(site_.nodes)) return Run();  // another command was faster
    }

    if (status.ok() && restarts_all_) plan->files.push_back(KeyServers(site_).Record());
    if (status.ok()) status = CommitPlan(*plan, *lock_);
    if (status.ok()) status = FinishChange(restarts_all_);
    for (size_t i = 0; status.ok() && i < plan->nodes.size(); ++i) {
      if (NeedsStart(*plan, i)) status = StopProcesses({processes_.Node(i)});
    }
    if (!status.ok()) return context_.Fail(status);
    unfinished.Clear();
    const bool is_default = OfferAsDefault(site_, arguments_.other_default, context_);
    status = processes_.Start(*plan, site_, *daemon);
    if (!status.ok()) {
      return context_.Fail(ExitCode::kError,
                           Concat(MessageOf(status), "\n  To stop the other nodes, run ", Down()));
    }
    // Also without a change, because an interrupted command or an edit can have left other limits.
    if (!restarts_all_ && (arguments_.budget || !DescribeBudget(*plan).empty())) {
      status = ApplyBudget(*plan, *daemon);
      if (!status.ok()) return context_.Fail(status);
    }
    Print(*plan, is_default);
    if (plan->before) context_.err << DescribeChange(*plan->before, plan->roster, context_.screen);
    NameLeftFolders(*plan);
    for (const std::string& warning : plan->warnings) context_.Warn(warning);
    for (const std::string& warning : RuleWarnings(plan->roster)) context_.Warn(warning);
    if (const auto warning = SharingWarning(plan->roster)) context_.Warn(*warning);
    for (const std::string& warning : NodesWithoutVote(*plan)) context_.Warn(warning);
    if (!arguments_.autostart) return ExitCode::kOk;
    status = autostart_.Install(*plan, arguments_.bin);
    if (!status.ok()) return context_.Fail(ExitCode::kError, status);
    context_.err << "\n" << autostart_.Describe();
    return ExitCode::kOk;
  }

 private:
  absl::Status Lock() {
    auto lock = LockedFolder::Open(processes_.folder, context_.err);
    if (!lock.ok()) return lock.status();
    lock_ = *std::move(lock);
    return FinishChange(/*stops_nodes=*/true);
  }

  absl::Status AddBudget(Plan& plan) {
    const bool has_other_changes = !plan.files.empty();
    const absl::StatusOr<bool> moves_ledger = PlanBudget(site_, arguments_.budget, plan);
    restarts_all_ = has_other_changes || moves_ledger.value_or(false);
    // A mistyped model has no price either. The test sends the keys to the servers.
    if (moves_ledger.ok() || arguments_.no_test || !KeyServers(site_).Moves(plan).empty()) {
      return moves_ledger.status();
    }
    std::vector<NodeConfig> changed;
    for (const PlannedNode& node : plan.nodes) {
      if (node.new_model) changed.push_back(node.config);
    }
    const absl::Status known = CheckUnpricedNames(changed, plan.roster);
    return known.ok() ? moves_ledger.status() : known;
  }

  absl::Status ApplyBudget(const Plan& plan, const std::string& daemon) const {
    const absl::StatusOr<std::vector<size_t>> outdated = ReloadBudget(plan, processes_);
    if (!outdated.ok() || outdated->empty()) return outdated.status();
    for (const size_t i : *outdated) {
      const NodeConfig& config = plan.nodes[i].config;
      if (!processes_.HasOtherKeys(i, config) && CheckModelKeys({config}).ok()) continue;
      return absl::FailedPreconditionError(
          Concat("the budget does not yet hold for ", config.name,
                 ", whose new prices need a restart with its API key; set the key, run ", Down(),
                 ", and repeat this command"));
    }
    for (const size_t i : *outdated) {
      if (absl::Status stopped = StopProcesses({processes_.Node(i)}); !stopped.ok()) return stopped;
    }
    return processes_.Start(plan, site_, daemon);
  }

  // Also completes the change of an interrupted command.
  absl::Status FinishChange(bool stops_nodes) const {
    if (!lock_->HasPending()) return absl::OkStatus();
    const absl::Status stopped = stops_nodes ? StopCouncil(processes_, context_) : absl::OkStatus();
    return stopped.ok() ? lock_->ApplyPending() : stopped;
  }

  bool NeedsStart(const Plan& plan, size_t node) const {
    if (restarts_all_ || !processes_.RunsThisVersion(node)) return true;
    if (arguments_.models.empty()) return false;
    const NodeConfig& config = plan.nodes[node].config;
    if (processes_.HasOtherKeys(node, config)) return true;
    return !processes_.ChangedVariables(node, plan).empty() && CheckModelKeys({config}).ok();
  }

  absl::Status CheckReceivers(const Plan& plan) const {
    const std::string moves = KeyServers(site_).Moves(plan);
    if (moves.empty()) return absl::OkStatus();
    if (!arguments_.reuse_keys) {
      return InvalidArgument(moves,
                             "; unset it, or add --reuse-keys if it contains this server's key");
    }
    context_.Warn(moves);
    return absl::OkStatus();
  }

  // Without a list, the variable can be meant for the council's clients, such as
  // OPENAI_API_KEY=none.
  void WarnOfUnusedKeys(const Plan& plan) const {
    std::vector<std::string> names;
    for (size_t i = 0; i < plan.nodes.size(); ++i) {
      const NodeConfig& config = plan.nodes[i].config;
      if (!NeedsStart(plan, i) && processes_.HasOtherKeys(i, config)) names.push_back(config.name);
    }
    if (names.empty()) return;
    context_.Warn(Concat(Join(names, ", "), names.size() > 1 ? ": each" : "",
                         " keeps its API key, which differs from your variable or stored key; to "
                         "replace it, repeat the list of models, or first run ",
                         Down()));
  }

  void WarnOfPrices(const Plan& plan) const {
    std::map<std::string, std::vector<std::string>> members;  // by warning
    for (const PlannedNode& node : plan.nodes) {
      for (const std::string& warning : PriceWarnings(node.config)) {
        members[warning].push_back(node.config.name);
      }
    }
    for (const auto& [warning, names] : members) {
      context_.Warn(Concat(Join(names, ", "), ": ", warning));
    }
  }

  void WarnOfUnusedVariables(const Plan& plan) const {
    std::set<std::string> names;
    for (size_t i = 0; i < plan.nodes.size(); ++i) {
      if (!NeedsStart(plan, i)) names.merge(processes_.ChangedVariables(i, plan));
    }
    if (names.empty()) return;
    context_.Warn(Concat("the nodes keep their earlier values of ",
                         PrintableLine(Join(names, ", ")), "; to use yours, first run ", Down()));
  }

  absl::Status CheckAutostart(const Plan& plan) const {
    if (arguments_.autostart) {
      const absl::Status manager = Autostart::CheckManager();
      return manager.ok() ? Autostart::CheckVariables(plan, context_) : manager;
    }
    if (autostart_.installed() && restarts_all_) {
      const absl::Status keys = Autostart::CheckVariables(plan, context_);
      if (!keys.ok()) context_.Warn(MessageOf(keys));
    }
    return absl::OkStatus();
  }

  // Does not change the council. The checks that cost no money come first.
  absl::Status Check(const Plan& plan) const {
    absl::Status status = CheckReceivers(plan);
    WarnOfPrices(plan);
    std::vector<NodeConfig> starting, changed, unchanged;
    for (size_t i = 0; i < plan.nodes.size(); ++i) {
      const PlannedNode& node = plan.nodes[i];
      if (!NeedsStart(plan, i)) continue;
      starting.push_back(node.config);
      if (arguments_.no_test || UsesLocalModel(node.config, site_)) continue;
      const bool other_keys = processes_.Node(i).Pid() && processes_.HasOtherKeys(i, node.config);
      (node.new_model || node.new_key || other_keys ? changed : unchanged).push_back(node.config);
    }
    WarnOfUnusedKeys(plan);
    WarnOfUnusedVariables(plan);
    if (status.ok()) status = CheckModelKeys(starting);
    if (status.ok()) status = CheckAutostart(plan);
    if (status.ok()) status = processes_.CheckPorts(plan, site_);
    if (status.ok()) status = TestModels(changed, plan.roster, context_);
    if (status.ok()) status = TestModels(unchanged, plan.roster, context_, ModelTest::kRestart);
    if (!status.ok()) return status;
    std::set<size_t> local = LocalModelsOf(plan, site_);
    std::erase_if(local, [&](size_t model) { return processes_.Model(model).Pid().has_value(); });
    return InstallLocalModels(local, context_.err);
  }

  void NameLeftFolders(const Plan& plan) const {
    const size_t before = plan.before ? plan.before->nodes().size() : 0;
    for (size_t i = plan.nodes.size(); i < before; ++i) {
      if (!Exists(site_.Folder(i))) continue;
      context_.err << "Left        " << PrintableText(site_.Folder(i).string())
                   << "\n            Its node has stopped, and keeps its key and the text of its "
                      "rounds.\n";
    }
  }

  std::string Down() const { return CommandFor("down", processes_.folder); }

  static std::string UrlOf(const PlannedNode& node) {
    return Concat(node.config.http.tls_key.empty() ? "http://" : "https://",
                  node.config.http.listen);
  }

  void Print(const Plan& plan, bool is_default) const {
    const std::string url = UrlOf(plan.nodes.front());
    if (!arguments_.json) {
      const std::string config = is_default ? "" : " --config " + ShellWord(site_.ClientFile());
      const auto worker = std::ranges::find_if(plan.roster.nodes(), &RosterNode::worker);
      context_.out << "The council is running.\n\n"
                   << DescribeCouncil(plan, context_.screen) << Concat("Base URL    ", url, "/v1\n")
                   << Concat("Chat        ", url, "/\n") << DescribeBudget(plan)
                   << Concat("Files       ", PrintableText(processes_.folder.string()), "\n")
                   << Concat("Ask         decentctl ask", config, " \"Why is the sky blue?\"\n")
                   << Concat("One model   decentctl ask", config, " -m ", worker->name,
                             " \"Why?\"\n")
                   << Concat("Check it    decentctl check", config, "\n")
                   << Concat("Stop        ", Down(), "\n");
      return;
    }
    nlohmann::ordered_json nodes;
    for (size_t i = 0; i < plan.nodes.size(); ++i) {
      const std::string model = ModelLabel(plan.nodes[i].config);
      const RosterNode& member = plan.roster.nodes()[i];
      nodes.push_back({{"name", plan.nodes[i].config.name},
                       {"model", nullptr},
                       {"worker", member.worker},
                       {"evaluator", member.evaluator},
                       {"url", UrlOf(plan.nodes[i])},
                       {"pid", processes_.Node(i).Pid().value_or(0)},
                       {"log", processes_.Node(i).log}});
      if (!model.empty()) nodes.back()["model"] = model;
    }
    context_.out << DumpJson(
        {{"base_url", url + "/v1"},
         {"dashboard", url + "/"},
         {"directory", processes_.folder.string()},
         {"client_config", site_.ClientFile().string()},
         {"default_client", is_default},
         {"roster", site_.RosterFile().string()},
         {"roster_epoch", plan.roster.epoch()},
         {"withstands", {{"models", ToleratedModels(plan)}, {"nodes", plan.roster.f()}}},
         {"withstands_by_role",
          {{"workers", ToleratedModels(plan, Phase::kAnswer)},
           {"evaluators", ToleratedModels(plan, Phase::kSheet)}}},
         {"rule", RuleName(plan.roster.parameters().rule)},
         {"nodes", nodes}});
  }

  const UpArguments& arguments_;
  const Context& context_;
  const Processes processes_;
  const Autostart autostart_;
  Site site_;
  bool restarts_all_ = false;  // the plan changes more than limits
  std::unique_ptr<LockedFolder> lock_;
};

bool IsFolderOfJoin(const fs::path& folder) {
  return Exists(folder / "node.yaml") && Exists(folder / "run") && !Exists(folder / "nodes");
}

ExitCode RunUp(const UpArguments& arguments, const Context& context) {
  RestoreHomeVariable();
  const absl::StatusOr<fs::path> folder = CouncilFolder(arguments.directory);
  if (!folder.ok()) return context.Fail(folder.status());
  if (const fs::path council = CouncilOfNode(*folder); !council.empty()) {
    return context.Fail(InvalidArgument("this folder has one node of a council; to start it, run ",
                                        CommandFor("up", council)));
  }
  // Both commands would record their processes in the same files.
  if (IsFolderOfJoin(*folder)) {
    return context.Fail(InvalidArgument("this folder has a node of 'join'; to start it, run ",
                                        CommandFor("join", *folder)));
  }
  WarnOfComposeSettings(context);
  return Starter(arguments, *folder, context).Run();
}

bool RunsIn(const fs::path& folder) {
  return std::ranges::any_of(Processes{folder}.All(),
                             [](const auto& one) { return one.Pid().has_value(); });
}

ExitCode RunDown(const UpArguments& arguments, const Context& context) {
  RestoreHomeVariable();
  absl::StatusOr<fs::path> folder = CouncilFolder(arguments.directory);
  if (!folder.ok()) return context.Fail(folder.status());
  const fs::path last = LastFolder();
  const bool has_council = Exists(*folder / "run") || Exists(*folder / "nodes/complete");
  // After `join`, the user has no council of `up`.
  if (arguments.directory.empty() && !has_council && !last.empty() && Exists(last / "node.yaml")) {
    folder = last;
  }
  if (const fs::path council = CouncilOfNode(*folder); !council.empty() && RunsIn(council)) {
    return context.Fail(InvalidArgument("this folder has one node of a council; to stop it, run ",
                                        CommandFor("down", council)));
  }
  if (!last.empty() && !RunsIn(*folder) && RunsIn(last)) {
    context.Warn("a council runs in another folder; to stop it, run " + CommandFor("down", last));
  }
  if (!Exists(*folder)) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat("no council in ", ShellWord(*folder), "; set --dir as for 'up'"));
  }
  if (arguments.purge) return Purge(*folder, arguments.yes, context);
  const auto lock = LockedFolder::Open(*folder, context.err);
  if (!lock.ok()) return context.Fail(lock.status());
  const bool ran = RunsIn(*folder);
  if (absl::Status status = StopCouncil(Processes{*folder}, context); !status.ok()) {
    return context.Fail(ExitCode::kError, status);
  }
  const char* stopped = IsFolderOfJoin(*folder) ? "Stopped the node" : "Stopped the council";
  context.out << (ran ? stopped : "No node was running") << ". All files remain in "
              << ShellWord(*folder) << ".\n";
  context.out << DescribeStoredText(*folder);
  if (const Autostart service(*folder); service.installed()) context.err << service.Describe();
  return ExitCode::kOk;
}

std::string FormsOfModels() {
  std::string text = "\nModels, and the variables with their API keys:\n";
  const auto add = [&](std::string form, const std::string& meaning) {
    form.resize(20, ' ');
    Append(text, "  ", form, meaning, "\n");
  };
  for (const Provider& provider : Providers()) {
    add(provider.name + "/NAME", provider.key_env.empty() ? "no key" : provider.key_env);
  }
  for (const PlanAgent& agent : kPlanAgents) {
    add(Concat(agent.name, "/NAME"), Concat("no key; your plan, after '", agent.login, "'"));
  }
  add("NAME@URL", "DECENTD_API_KEY, if set; for any server with OpenAI's chat completions");
  add("local/SIZE", "no key; downloads and runs SmolLM of size 135m, 360m, 1.7b or 3b");
  add("scripted", "no key; fixed replies");
  return text +
         "DECENTD_API_KEY_N replaces the key of the Nth model, and the evaluators count last.\n"
         "'decentctl keys set' stores a key, and 'decentctl models' lists the available models.\n";
}

}  // namespace
}  // namespace decentd::up

namespace decentd {

void AddUpCommands(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<up::UpArguments>();
  CLI::App* start = app.add_subcommand("up", "Start a council of your models, or start it again");
  CLI::App* stop =
      app.add_subcommand("down", "Stop the nodes of 'up' or 'join', and keep their files");
  for (CLI::App* command : {start, stop}) {
    command
        ->add_option("--dir", arguments->directory,
                     "Folder of the council (default: ~/.local/share/decentd/quickstart)")
        ->check(ExpectFolder);
  }
  start->add_option("MODEL", arguments->models,
                    "One for each member, in any order. Another list keeps all rounds "
                    "(default: the previous list, or a small local model)");
  up::AddRoleOptions(start, arguments->evaluators, arguments->rule);
  for (CLI::Option* change :
       {start->add_option("--add", arguments->add,
                          "Add a model to the previous list, as a worker if the council has "
                          "separate evaluators; repeatable"),
        start->add_option("--remove", arguments->remove,
                          "Remove the member with this model or name; repeatable")}) {
    change->type_name("MODEL")->allow_extra_args(false)->excludes("MODEL", "--evaluator");
  }
  start
      ->add_option("--port-base", arguments->port_base,
                   "Nodes use the loopback ports from N+1, local models from N+200, and HTTP APIs "
                   "from N+301 (default: the previous value, or 7100)")
      ->type_name("N")
      ->check(CLI::Range(1024, 65000));
  start
      ->add_option_function<std::string>(
          "--budget", [arguments](const std::string& usd) { arguments->budget = usd; },
          "Daily limit for all models together, or 'none' (default: the previous one)")
      ->type_name("USD");
  start->add_flag(
      "--autostart", arguments->autostart,
      "Also start the council after a reboot or a crash, as your user's service of systemd");
  start->add_flag("--if-crashed", arguments->if_crashed,
                  "Do nothing unless a node has ended without 'down'");
  start->add_flag("--no-test", arguments->no_test, "Do not send test requests to the models");
  start->add_flag("--reuse-keys", arguments->reuse_keys,
                  "Send DECENTD_API_KEY or DECENTD_API_KEY_N to another server than before");
  start->add_flag("--upgrade", arguments->upgrade,
                  "Give a stored council the option majority and the limits for 'batch', as a new "
                  "one has them. An older roster version is upgraded without this option");
  up::AddMakeDefaultFlag(start, arguments->other_default);
  start->add_option("--bin", arguments->bin, "Folder of decentd (default: near this program)");
  AddJsonFlag(start, arguments->json);
  SetExamples(start,
              {"decentctl up openai/gpt-6.1-sol anthropic/claude-sonnet-5-5 "
               "gemini/gemini-pro-latest",
               "decentctl up claude-code/sonnet codex/gpt-6.1-sol gemini/gemini-pro-latest",
               "decentctl up my-model@http://127.0.0.1:8080/v1 gemini/MODEL mistral/MODEL",
               "decentctl up ollama/qwen3:4b-instruct ollama/gemma3:4b --evaluator openai/MODEL "
               "--rule geometric_median",
               "decentctl up --add mistral/MODEL --remove gemini-pro-latest", "decentctl up"});
  start->footer(start->get_footer() + up::FormsOfModels());
  stop->add_flag("--purge", arguments->purge,
                 "Delete the council of 'up', with its rounds, conversations and service");
  stop->add_flag("--yes", arguments->yes, "Do not ask before deleting")->needs("--purge");
  SetExamples(stop, {"decentctl down", "decentctl down --purge"});
  SetAction(start, context, [arguments, &context] { return up::RunUp(*arguments, context); });
  SetAction(stop, context, [arguments, &context] { return up::RunDown(*arguments, context); });
}

}  // namespace decentd
