// decentctl setup-containers: creates or changes the files of a council that Compose starts. It
// runs as root in a container, with the nodes' volumes at /nodes/nodeN and the common files at
// /council. For Kubernetes, see pods.h.
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/base/text/url.h"
#include "node/config/files.h"
#include "node/config/roster_words.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/up/common_files.h"
#include "tools/decentctl/up/container_age.h"
#include "tools/decentctl/up/container_restart.h"
#include "tools/decentctl/up/container_settings.h"
#include "tools/decentctl/up/council_budget.h"
#include "tools/decentctl/up/key_servers.h"
#include "tools/decentctl/up/model_check.h"
#include "tools/decentctl/up/node_rosters.h"
#include "tools/decentctl/up/placement.h"
#include "tools/decentctl/up/pod_report.h"
#include "tools/decentctl/up/pods.h"
#include "tools/decentctl/up/processes.h"
#include "tools/decentctl/up/role_options.h"
#include "tools/decentctl/up/summary.h"

namespace decentd::up {
namespace {

bool UsesServerOfHost(const NodeConfig& node) {
  return std::ranges::any_of(ServersOf(node), [](const OpenAiBackend* server) {
    return AuthorityOf(server->url).starts_with("host.docker.internal");
  });
}

constexpr uid_t kNodeUser = 7400;  // as in deploy/Dockerfile

struct ContainerArguments {
  std::vector<std::string> models, evaluators;
  std::string rule;
  bool secrets = false, no_test = false, upgrade = false, reuse_keys = false;
  int port = 8400;
  std::string pods{};
  std::vector<std::string> new_keys{};  // of these pods
  bool report = false, same_image = false;
};

// Refuses a key that only other servers have received, and adds the record to the plan.
absl::Status PlanKeyServers(const Site& site, const std::vector<Member>& members, bool reuse_keys,
                            Plan& plan) {
  ContainerKeyServers servers(site);
  for (size_t i = 0; Exists(site.Folder(i)); ++i) {
    const absl::StatusOr<LoadedNodeConfig> stored = LoadNodeConfig(site.Config(i));
    const absl::StatusOr<std::string> key = ReadApiKeyFile(site.SecretFile(i, kModelKeySecret));
    if (stored.ok() && key.ok()) servers.AddStored(stored->config, *key);
  }
  const std::string moves = servers.AddGiven(members);
  plan.files.push_back(servers.Record());
  if (reuse_keys) return absl::OkStatus();
  if (!site.secrets.empty()) return RefuseKeyMoves(moves, "add --reuse-keys");
  return RefuseKeyMoves(
      moves, "run 'docker compose run --rm setup decentctl setup-containers --reuse-keys'");
}

// Adds the API keys of the models to the plan. Returns the members with a new model or key. Their
// settings come from the arguments, because a compromised node can edit its own node.yaml.
absl::StatusOr<std::vector<NodeConfig>> PlanModelKeys(const Site& site,
                                                      const std::vector<Member>& members,
                                                      Plan& plan) {
  std::vector<NodeConfig> changed;
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    const fs::path file = site.SecretFile(i, kModelKeySecret);
    const std::string stored = ReadApiKeyFile(file).value_or("");
    std::string key = members.empty() ? "" : ProcessEnvironment()(members[i].key_env).value_or("");
    key = std::string(Trim(key));
    if (!key.empty()) {
      if (absl::Status plain = CheckNoComment(members[i].key_env); !plain.ok()) return plain;
    }
    if (plan.nodes[i].new_model || (!key.empty() && key != stored)) {
      const absl::StatusOr<NodeConfig> config = ConfigWithOnly(members[i], i);
      if (!config.ok()) return config.status();
      changed.push_back(*config);
      if (Exists(kLedgerVolume)) {  // the test requests count towards the budget
        changed.back().spending.ledger = kLedgerVolume;
        changed.back().roster = site.RosterFile();
      }
    } else if (!stored.empty()) {
      continue;
    } else if (!site.secrets.empty()) {  // the folder can have one key for all members
      key = ReadApiKeyFile(site.secrets / kModelKeySecret).value_or("");
    }
    plan.files.push_back({file, key.empty() ? kNoKey : key, /*secret=*/true});
  }
  return changed;
}

// Follows no links.
absl::Status GiveAway(const fs::path& path, uid_t user, gid_t group) {
  if (lchown(path.c_str(), user, group) != 0 && errno != ENOENT) {
    return absl::ErrnoToStatus(errno, "cannot change the owner of " + path.string());
  }
  absl::Status status;
  std::error_code ignored;
  if (fs::is_symlink(path, ignored)) return status;
  for (const auto& entry : fs::directory_iterator(path, ignored)) {
    status.Update(GiveAway(entry.path(), user, group));
  }
  return status;
}

absl::Status SetOwners(const Site& site) {
  struct stat user {};
  absl::Status status = absl::ErrnoToStatus(stat(site.common.c_str(), &user) == 0 ? 0 : errno,
                                            "cannot read /council");
  for (const fs::path& path :
       {site.RosterFile(), site.AppliedRosterFile(), site.CompleteFile(), site.common / "client",
        NamesFile(site), site.common / kRosterOfOldHooks, site.common / "roster.yaml.earlier",
        ContainerKeyServers::File(site)}) {
    status.Update(GiveAway(path, user.st_uid, user.st_gid));
  }
  status.Update(GiveAway(kLedgerVolume, kNodeUser, kNodeUser));
  for (size_t i = 0; Exists(site.Folder(i)); ++i) {
    for (const fs::path& path :
         {site.Folder(i), site.SecretFile(i, kModelKeySecret), site.SecretFile(i, "passphrase")}) {
      status.Update(GiveAway(path, kNodeUser, kNodeUser));
    }
  }
  return status;
}

absl::Status CheckServices(const Site& site, const std::vector<Member>& members) {
  if (members.empty() && !Exists(site.CompleteFile())) {
    return InvalidArgument("no models; set DECENTD_MODELS in .env");
  }
  std::set<std::string> local;
  for (const Member& member : members) {
    if (member.kind == Member::Kind::kLocal) local.insert(member.model);
  }
  if (site.secrets.empty() && (!local.empty() || members.size() > 4)) {
    return InvalidArgument("for local/SIZE or more than four models, use deploy/compose");
  }
  if (local.size() > 1) return InvalidArgument("containers support only one size of local/SIZE");
  return absl::OkStatus();
}

// Stays valid if the models fail their test, because the nodes have already made these changes.
absl::Status CatchUpWithNodes(const Site& site, const LockedFolder& folder,
                              const Context& context) {
  absl::Status status = folder.ApplyPending();
  const bool was_complete = Exists(site.CompleteFile());
  if (status.ok()) status = folder.Commit(FollowNodes(site));
  if (status.ok()) status = folder.ApplyPending();
  if (!status.ok() || !Exists(site.CompleteFile())) return status;
  if (!was_complete) context.err << "Restored the volume 'common' from the nodes.\n";
  return SetOwners(site);
}

// The changes that a council of deploy/compose does not need.
absl::Status PlanForComposeYaml(const Site& site, Plan& plan) {
  absl::Status status = PlanContainerSettings(site, plan);
  if (status.ok()) status = PlanCopiesOfNames(site, plan);
  if (!status.ok()) return status;
  PlanReplacedRoster(site, plan);
  MarkOutdatedNodes(site, plan);
  return status;
}

void WarnOfContainers(const Site& site, const Plan& plan, const Context& context) {
  for (const std::string& warning : plan.warnings) context.Warn(warning);
  for (const std::string& warning : RuleWarnings(plan.roster)) context.Warn(warning);
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    const bool has_voted = Exists(site.Folder(i) / "identity.binding");
    if (!has_voted || !Exists(Site::DataVolume(i))) continue;
    const NodeConfig& config = plan.nodes[i].config;
    if (!ReadNodeRosters(config.roster, Site::DataVolume(i)).adopted.empty()) continue;
    context.Warn(Concat("found no readable database of the service ", NameOfNode(i), " (member ",
                        config.name, "); if it does not start, follow 'A lost volume' in ",
                        "docs/operate/COMPOSE.md"));
  }
}

absl::Status CheckVariablesOfSetup(const Context& context) {
  for (const std::string& warning : IgnoredSettings()) context.Warn(warning);
  for (const char* variable : {"COUNCIL_API_KEY", "DECENTD_MODELS", "DECENTD_RULE"}) {
    if (absl::Status plain = CheckNoComment(variable); !plain.ok()) return plain;
  }
  return absl::OkStatus();
}

absl::Status SetUpContainers(const ContainerArguments& arguments, const Context& context) {
  if (arguments.report) {
    context.out << RenderPodRosters(ReadNodeRosters("roster.yaml", "data"));
    return absl::OkStatus();
  }
  if (!arguments.pods.empty()) {
    WarnOfComposeSettings(context);
    return SetUpPods(
        arguments.pods,
        {arguments.models, arguments.evaluators, RuleFromName(arguments.rule), arguments.new_keys,
         !arguments.no_test, arguments.reuse_keys, arguments.same_image},
        context);
  }
  const Site site{.common = "/council",
                  .nodes = "/nodes",
                  .client = arguments.secrets ? "/council/client" : "/nodes/node2",
                  .containers = true,
                  .secrets = arguments.secrets ? "/council/secrets" : "",
                  .client_port = arguments.port};
  const absl::StatusOr<bool> outdated = IsContainerOutdated(site);
  if (!outdated.ok()) return outdated.status();
  if (absl::Status checked = *outdated ? absl::OkStatus() : CheckVariablesOfSetup(context);
      !checked.ok()) {
    return checked;
  }
  if (!Exists(site.common) || !Exists(site.Folder(0))) {
    return InvalidArgument("found no volumes at /council and /nodes; see docs/operate/COMPOSE.md");
  }
  const auto lock = LockedFolder::Open(site.common, context.err);
  absl::Status status = lock.ok() ? CatchUpWithNodes(site, **lock, context) : lock.status();
  if (!status.ok()) return status;
  if (*outdated) {
    context.Warn(
        "this container can be older than .env, so it changes nothing. To apply .env, run "
        "'docker compose up -d --force-recreate'");
    return absl::OkStatus();
  }
  absl::StatusOr<WantedRules> rules = RulesOfDotEnv();
  if (!rules.ok()) return rules.status();
  rules->upgrade = arguments.upgrade;
  if (!arguments.rule.empty()) rules->rule = RuleFromName(arguments.rule);
  std::vector<std::string> models = arguments.models;
  if (models.empty()) {
    models = absl::StrSplit(ProcessEnvironment()("DECENTD_MODELS").value_or(""),
                            absl::ByAnyChar(", \t\r\n"), absl::SkipEmpty());
  }
  const auto members = PlaceInCouncil(site, {models, arguments.evaluators});
  status = members.ok() ? CheckServices(site, *members) : members.status();
  absl::StatusOr<Plan> plan = status.ok() ? MakePlan(site, *members, *rules) : status;
  status = plan.ok() ? PlanKeyServers(site, *members, arguments.reuse_keys, *plan) : plan.status();
  auto changed = status.ok() ? PlanModelKeys(site, *members, *plan) : status;
  if (!changed.ok()) return changed.status();
  std::erase_if(*changed, [&](const NodeConfig& node) { return UsesLocalModel(node, site); });

  for (const std::string& warning : IgnoredKeys(site, *members, *plan)) context.Warn(warning);
  status = CheckModelKeys(*changed);
  if (status.ok() && !arguments.secrets) status = PlanForComposeYaml(site, *plan);
  if (status.ok() && !arguments.no_test) status = TestModels(*changed, plan->roster, context);
  if (HasFailedWith(status, AbstainCause::kUnreachable) &&
      std::ranges::any_of(*changed, UsesServerOfHost)) {
    context.Warn(
        "containers reach a server on this machine only if it listens on more than loopback");
  }
  if (status.ok()) status = CommitPlan(*plan, **lock);
  if (status.ok()) status = (*lock)->ApplyPending();
  if (status.ok()) status = SetOwners(site);
  if (!status.ok()) return status;
  const std::string budget = DescribeBudget(*plan);
  context.err << DescribeCouncil(*plan, context.screen, /*services=*/true) << budget;
  if (budget.empty() && !arguments.secrets) {
    context.err << "Budget      none; to set one, add DECENTD_BUDGET=USD to .env\n";
  }
  if (plan->before) context.err << DescribeChange(*plan->before, plan->roster, context.screen);
  WarnOfContainers(site, *plan, context);
  if (!arguments.secrets) return RestartOutdatedNodes(site, plan->nodes.size(), context.err);
  // For deploy/compose.
  context.out << plan->nodes.size();
  if (const std::set<size_t> local = LocalModelsOf(*plan, site); !local.empty()) {
    const LocalModel& model = kLocalModels[*local.begin()];
    context.out << " " << model.size << " " << model.name << " " << model.file;
  }
  context.out << "\n";
  return status;
}

}  // namespace
}  // namespace decentd::up

namespace decentd {

void AddContainersCommand(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<up::ContainerArguments>();
  CLI::App* command = app.add_subcommand(
      "setup-containers", "Fill the volumes of a council; Compose runs this in a container");
  command->add_option("MODEL", arguments->models,
                      "As for 'up' (default: $DECENTD_MODELS, or the previous list)");
  up::AddRoleOptions(command, arguments->evaluators, arguments->rule);
  command->add_flag("--secrets", arguments->secrets,
                    "Keep the secrets and the client in /council instead of the nodes' volumes");
  command->add_option("--port", arguments->port, "Port at which the client reaches a node")
      ->check(CLI::Range(1, 65535));
  command->add_option("--pods", arguments->pods, "Fill this folder of deploy/kubernetes/up instead")
      ->excludes("--secrets", "--port");
  command->add_option("--accept-new-key", arguments->new_keys, "Put this pod's key into the roster")
      ->allow_extra_args(false)
      ->needs("--pods");
  command
      ->add_flag("--same-image", arguments->same_image,
                 "The pods keep their image, so fail instead of upgrading an older roster")
      ->needs("--pods");
  command->add_flag("--report", arguments->report, "Only print the rosters of this pod")
      ->excludes("--pods", "--secrets", "MODEL");
  command
      ->add_flag("--upgrade", arguments->upgrade,
                 "Give a stored council the option majority, as a new one has it")
      ->excludes("--pods");
  command->add_flag("--reuse-keys", arguments->reuse_keys,
                    "Send a model's API key to another server than before");
  command->add_flag("--no-test", arguments->no_test, "Do not send test requests to the models");
  SetExamples(command, {"decentctl setup-containers openai/MODEL anthropic/MODEL ollama/MODEL"});
  SetAction(command, context, [arguments, &context] {
    const absl::Status status = up::SetUpContainers(*arguments, context);
    return status.ok() ? ExitCode::kOk : context.Fail(status);
  });
}

}  // namespace decentd
