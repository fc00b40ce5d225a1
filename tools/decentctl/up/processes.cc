#include "tools/decentctl/up/processes.h"

#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "crypto/digest.h"
#include "node/base/text/home_path.h"
#include "node/base/text/host_port.h"
#include "node/config/client_config.h"
#include "node/config/providers.h"
#include "node/core/limits.h"
#include "node/llm/backends/exec/agent.h"
#include "node/questions/client/operator_client.h"
#include "tools/decentctl/cluster/find_program.h"
#include "tools/decentctl/cluster/loopback.h"

namespace decentd::up {
namespace {

constexpr absl::Duration kTimeToStart = absl::Minutes(2);
constexpr const char* kStartedBy = "DECENTD_STARTED_BY=" DECENTD_VERSION;
// The variables that all processes receive, in upper or lower case.
constexpr const char* kCommonVariables[] = {"PATH",
                                            "HOME",
                                            "TMPDIR",
                                            "TZ",
                                            "LANG",
                                            "LC_*",
                                            "*_PROXY",
                                            "SSL_CERT_*",
                                            "CURL_CA_BUNDLE",
                                            "OPENSSL_*",
                                            "LD_*",
                                            "OMP_*",
                                            "GRPC_*",
                                            "*SAN_OPTIONS",
                                            "XDG_CONFIG_HOME",
                                            "NODE_EXTRA_CA_CERTS"};

// A shell changes these by itself.
constexpr std::string_view kShellVariables[] = {"_", "PWD", "OLDPWD", "SHLVL"};

bool IsCommonVariable(const std::string& name) {
  return std::ranges::any_of(kCommonVariables, [&](const char* pattern) {
    return fnmatch(pattern, name.c_str(), FNM_CASEFOLD) == 0;
  });
}

fs::path ModelFolder() {
  const Environment environment = ProcessEnvironment();
  const std::string given = environment("DECENTD_MODEL_DIR").value_or("");
  if (!given.empty()) return fs::absolute(given);
  const fs::path cache = UserDirectory(environment, "XDG_CACHE_HOME", ".cache");
  return fs::absolute(cache / "small-model");
}

// Empty if the server has no key, or the operator has named a file.
std::string KeyOfVariable(const OpenAiBackend& server) {
  if (server.api_key_env.empty()) return "";
  return ResolveApiKey(server, ProcessEnvironment()).value_or("");
}

// A node reads a stored key itself. This variable shows which key it has read.
std::string MarkOfKey(const std::string& key) {
  return Concat("DECENTD_KEY_", Sha256(key).Hex().substr(0, 16), "=1");
}

bool IsOwnProgram(const ModelBackend& model) {
  const auto* program = std::get_if<ExecBackend>(&model);
  return program != nullptr && program->agent.empty();
}

// The operator's own program can need any variable, except the keys of other members.
std::vector<std::string> EnvironmentOf(const NodeConfig& config, const Plan& plan) {
  const bool runs_program = (config.answer_model && IsOwnProgram(*config.answer_model)) ||
                            (config.judge_model && IsOwnProgram(config.judge_model->backend));
  const std::set<std::string> own = VariablesOf(config);
  std::set<std::string> of_members;
  for (const PlannedNode& node : plan.nodes) of_members.merge(VariablesOf(node.config));
  std::vector<std::string> variables = {kStartedBy};
  for (const OpenAiBackend* server : ServersOf(config)) {
    const std::string key = KeyOfVariable(*server);
    if (!key.empty()) variables.push_back(MarkOfKey(key));
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(Split(*entry, '=').front());
    const bool common = IsCommonVariable(name);
    if (own.contains(name) || ((common || runs_program) && !of_members.contains(name))) {
      variables.emplace_back(*entry);
    }
  }
  return variables;
}

std::vector<int> PortsOf(const NodeConfig& config) {
  std::vector<int> ports;
  for (const std::string& listen : {config.peers_listen, config.http.listen}) {
    if (const auto address = ParseHostPort(listen); address.ok()) ports.push_back(address->port);
  }
  return ports;
}

// The operator's socket needs no API key, but its path can be too long.
absl::StatusOr<NodeStatus> StatusOfNode(const NodeConfig& config) {
  const absl::StatusOr<OperatorClient> socket = OperatorClient::For(config.data_directory);
  if (socket.ok()) return socket->GetStatus();
  return CouncilClient({"http://" + config.http.listen, ""}, {}).GetStatus();
}

absl::Status NodeIsReady(const NodeConfig& config, const Plan& plan) {
  const Roster& roster = plan.roster;
  const absl::StatusOr<NodeStatus> status = StatusOfNode(config);
  if (!status.ok()) return absl::UnavailableError(status.status().message());
  const auto served =
      std::ranges::find(status->rosters, roster.cluster_id(), &RosterStatus::cluster_id);
  if (served == status->rosters.end() || served->state != "active") {
    return absl::FailedPreconditionError(
        "it uses another roster than nodes/roster.yaml; after an edit, run 'decentctl down' first");
  }
  // A member that does not vote counts as missing, and can stay so for an hour.
  std::vector<std::string> missing;
  for (const PlannedNode& node : plan.nodes) {  // guests can be offline
    const std::string& name = node.config.name;
    if (std::ranges::count(served->missing, name) > 0) missing.push_back(name);
  }
  for (const MemberPace& member : status->members) {
    if (!member.not_voting_because.empty()) std::erase(missing, member.name);
  }
  if (missing.empty()) return absl::OkStatus();
  return absl::UnavailableError("it does not reach " + Join(missing, ", "));
}

absl::Status ModelIsReady(const std::string& address) {
  const auto reply = Perform({"http://" + address, ""}, {}, {.path = "/health"});
  if (reply.ok() && reply->status == 200) return absl::OkStatus();
  return absl::UnavailableError("it has not loaded the model");
}

struct Service {
  std::string name;
  BackgroundProcess process;
  std::vector<std::string> command, variables;
  std::function<absl::Status()> ready;  // UNAVAILABLE: not yet
  bool started = false;
};

// A process of an earlier command can still be stopping, so each pass checks all processes.
absl::Status StartAndWait(std::vector<Service>& services) {
  const absl::Time deadline = absl::Now() + kTimeToStart;
  for (auto next = services.begin(); next != services.end();) {
    for (Service& service : services) {
      if (service.process.Pid()) continue;
      if (std::exchange(service.started, true)) {
        return absl::UnavailableError(Concat(service.name,
                                             " has ended: ", LastLogLine(service.process.log),
                                             "\n  Its log is ", service.process.log));
      }
      service.variables.insert(service.variables.begin(),
                               "DECENTD_LOG_FILE=" + service.process.log);
      absl::Status status = service.process.Start(service.command, service.variables);
      if (!status.ok()) return status;
    }
    const absl::Status ready = next->ready();
    if (ready.ok()) {
      ++next;
    } else if (absl::IsUnavailable(ready) && absl::Now() < deadline) {
      absl::SleepFor(absl::Milliseconds(20));
    } else {
      return absl::UnavailableError(Concat(next->name, " is not ready: ", MessageOf(ready),
                                           "\n  Its log is ", next->process.log));
    }
  }
  return absl::OkStatus();
}

// Otherwise, the nodes report former members as unreachable until they retire the roster
// themselves. Errors therefore do not matter.
void RetireIdleRoster(const Plan& plan) {
  std::vector<OperatorClient> closing;
  for (const PlannedNode& node : plan.nodes) {
    const auto client = OperatorClient::For(node.config.data_directory);
    const auto status = client.ok() ? client->GetStatus() : client.status();
    if (!status.ok()) return;
    for (const RosterStatus& roster : status->rosters) {
      if (roster.state != "closing") continue;
      if (roster.rounds_open > 0) return;
      closing.push_back(*client);
    }
  }
  for (const OperatorClient& client : closing) {
    client.RetireRoster(/*now=*/true, /*anyway=*/false).IgnoreError();
  }
}

BackgroundProcess ProcessNamed(const fs::path& folder, const std::string& name) {
  return {folder / "run" / (name + ".pid"), folder / "logs" / (name + ".log")};
}

}  // namespace

std::set<std::string> VariablesOf(const NodeConfig& config) {
  std::set<std::string> names = {config.http.api_keys_env};
  for (const OpenAiBackend* server : ServersOf(config)) {
    names.insert(server->api_key_env);
    for (const ModelHeader& header : server->headers) names.insert(header.variable);
    if (const Provider* provider = ProviderNamed(server->provider)) names.insert(provider->url_env);
  }
  for (const ExecBackend* agent : AgentsOf(config)) {
    const auto& login = llm::DialectOf(*PlanAgentNamed(agent->agent)).login_variables;
    names.insert(login.begin(), login.end());
  }
  return names;
}

std::set<size_t> LocalModelsOf(const Plan& plan, const Site& site) {
  std::set<size_t> models;
  for (const PlannedNode& node : plan.nodes) {
    for (const OpenAiBackend* server : ServersOf(node.config)) {
      if (const auto model = LocalModelOf(*server, site)) models.insert(*model);
    }
  }
  return models;
}

std::vector<std::string> DefaultModels() {
  // A machine without network can have a prepared folder.
  const bool prepared = !ProcessEnvironment()("DECENTD_MODEL_DIR").value_or("").empty() &&
                        Exists(ModelFolder() / kLocalModels[0].file);
  return std::vector<std::string>(4, prepared ? "local/135m" : "local/360m");
}

std::vector<std::string> NodesWithoutVote(const Plan& plan) {
  std::vector<std::string> lines;
  for (const PlannedNode& node : plan.nodes) {
    const absl::StatusOr<NodeStatus> status = StatusOfNode(node.config);
    if (!status.ok() || status->voting) continue;
    lines.push_back(Concat(node.config.name, " does not vote: ", status->not_voting_because));
  }
  return lines;
}

absl::Status InstallLocalModels(const std::set<size_t>& models, std::ostream& progress) {
  if (models.empty()) return absl::OkStatus();
  const std::string problem =
      HomePathProblem(ProcessEnvironment()("DECENTD_MODEL_DIR").value_or(""));
  if (!problem.empty()) return InvalidArgument("DECENTD_MODEL_DIR: ", problem);
  const absl::StatusOr<std::string> script = FindSharedFile("models/install_small_model.sh");
  if (!script.ok()) return script.status();
  const auto lock = LockedFolder::Open(ModelFolder(), progress);
  if (!lock.ok()) return lock.status();
  for (const size_t model : models) {
    const std::string size(kLocalModels[model].size);
    if (RunToEnd({"/bin/sh", *script, ModelFolder(), size}).ok()) continue;
    return absl::UnavailableError(
        Concat("cannot install local/", size,
               "; the reason is above. You can also name your own models, "
               "see 'decentctl up --help'"));
  }
  return absl::OkStatus();
}

BackgroundProcess Processes::Node(size_t node) const {
  return ProcessNamed(folder, Concat("node", node + 1));
}

BackgroundProcess Processes::Model(size_t model) const {
  return ProcessNamed(folder, model == 0 ? "model" : Concat("model-", kLocalModels[model].size));
}

std::vector<BackgroundProcess> Processes::All() const {
  std::vector<BackgroundProcess> all;
  for (size_t i = 0; i < limits::kMaxNodes; ++i) all.push_back(Node(i));
  for (size_t i = 0; i < kLocalModels.size(); ++i) all.push_back(Model(i));
  return all;
}

bool Processes::RunsThisVersion(size_t node) const { return Node(node).HasVariable(kStartedBy); }

bool Processes::HasOtherKeys(size_t node, const NodeConfig& config) const {
  return std::ranges::any_of(ServersOf(config), [&](const OpenAiBackend* server) {
    for (const ModelHeader& header : server->headers) {
      const auto value = ProcessEnvironment()(header.variable);
      if (value && !Node(node).HasVariable(Concat(header.variable, "=", *value))) return true;
    }
    const std::string key = KeyOfVariable(*server);
    return !key.empty() && !Node(node).HasVariable(MarkOfKey(key));
  });
}

std::set<std::string> Processes::ChangedVariables(size_t node, const Plan& plan) const {
  const NodeConfig& config = plan.nodes[node].config;
  std::map<std::string, std::string> running = Node(node).Variables();
  std::set<std::string> changed;
  for (const std::string& entry : EnvironmentOf(config, plan)) {
    const std::string name(Split(entry, '=').front());
    const std::optional<std::string> value = ProcessEnvironment()(name);
    if (value && *value != running[name]) changed.insert(name);
  }
  // A shell without a login or a key does not withdraw it, but one without a proxy does.
  for (const auto& [name, value] : running) {
    if (IsCommonVariable(name) && ProcessEnvironment()(name).value_or("") != value) {
      changed.insert(name);
    }
  }
  for (const std::string_view name : kShellVariables) changed.erase(std::string(name));
  for (const OpenAiBackend* server : ServersOf(config)) changed.erase(server->api_key_env);
  return changed;
}

bool Processes::AnyHasCrashed() const {
  return std::ranges::any_of(All(), &BackgroundProcess::HasCrashed);
}

absl::Status Processes::CheckPorts(const Plan& plan, const Site& site) const {
  std::map<int, std::string> users;
  for (const PlannedNode& node : plan.nodes) {
    for (const int port : PortsOf(node.config)) users[port] = node.config.name;
  }
  for (const size_t model : LocalModelsOf(plan, site)) {
    users[site.port_base + kModelPorts + static_cast<int>(model)] = "the local model";
  }
  for (size_t i = 0; i < limits::kMaxNodes; ++i) {
    if (!Node(i).Pid()) continue;
    const absl::StatusOr<LoadedNodeConfig> stored = LoadNodeConfig(site.Config(i));
    if (!stored.ok()) continue;
    for (const int port : PortsOf(stored->config)) users.erase(port);
  }
  for (size_t i = 0; i < kLocalModels.size(); ++i) {
    if (Model(i).Pid()) users.erase(StoredPortBase(site) + kModelPorts + static_cast<int>(i));
  }
  for (const auto& [port, user] : users) {
    const std::string reason = WhyPortIsBusy(port);
    if (reason.empty()) continue;
    return absl::FailedPreconditionError(
        Concat("cannot use port ", port, " for ", user, ": ", reason,
               "; free the port, or set --port-base ",
               site.port_base + (site.port_base < 30'000 ? 1'000 : -1'000)));
  }
  return absl::OkStatus();
}

absl::Status Processes::Start(const Plan& plan, const Site& site, const std::string& daemon) const {
  std::vector<Service> services;
  for (const size_t i : LocalModelsOf(plan, site)) {
    const absl::StatusOr<std::string> server = FindSharedFile("models/small_model_server.py");
    if (!server.ok()) return server.status();
    const LocalModel& model = kLocalModels[i];
    services.push_back(
        {Concat("the server of local/", model.size),
         Model(i),
         {ModelFolder() / "venv/bin/python", *server, "--model", ModelFolder() / model.file,
          "--alias", std::string(model.name), "--port", Concat(site.port_base + kModelPorts + i)},
         EnvironmentOf(NodeConfig(), plan),
         [&site, i] { return ModelIsReady(site.Address(kModelPorts, i)); }});
  }
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    const NodeConfig& config = plan.nodes[i].config;
    // Such a node still replies, but it would end after this command.
    if (const auto node = OperatorClient::For(config.data_directory);
        node.ok() && node->IsStopping()) {
      if (absl::Status stopped = StopProcesses({Node(i)}); !stopped.ok()) return stopped;
    }
    services.push_back({config.name,
                        Node(i),
                        {daemon, "--config", site.Config(i)},
                        EnvironmentOf(config, plan),
                        [&config, &plan, &site] {
                          if (site.only_node.empty()) return NodeIsReady(config, plan);
                          const absl::Status status = StatusOfNode(config).status();
                          return status.ok() ? status : absl::UnavailableError(status.message());
                        }});
  }
  absl::Status status = MakeFolders(folder / "run");
  if (status.ok()) status = MakeFolders(folder / "logs");
  if (status.ok()) status = StartAndWait(services);
  if (status.ok() && site.only_node.empty()) RetireIdleRoster(plan);
  return status;
}

}  // namespace decentd::up
