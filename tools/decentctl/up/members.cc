#include "tools/decentctl/up/members.h"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "node/base/text/host_port.h"
#include "node/base/text/nearest_word.h"
#include "node/base/text/url.h"
#include "node/config/providers.h"
#include "node/config/stored_keys.h"
#include "node/config/units.h"
#include "node/config/yaml_document.h"
#include "tools/decentctl/up/usual_server.h"

namespace decentd::up {
namespace {

constexpr size_t kNodesForOneFault = 4;

absl::Status UnknownForm(const std::string& argument, const Environment& environment) {
  if (ContainsAny(argument, {"://", "@"})) {
    return InvalidArgument("expected NAME@URL, such as my-model@http://127.0.0.1:8080/v1");
  }
  std::vector<std::string_view> providers;
  for (const Provider& provider : Providers()) providers.push_back(provider.name);
  for (const PlanAgent& agent : kPlanAgents) providers.push_back(agent.name);
  const std::string_view similar =
      NearestWord(LowerCase(argument.substr(0, argument.find_first_of("/:"))), providers);
  return InvalidArgument("'", OneLine(argument, 200), "' is not a model",
                         similar.empty() ? "." : Concat("; did you mean ", similar, "/NAME?"),
                         " Expected PROVIDER/NAME, NAME@URL, local/135m, local/360m, local/1.7b, "
                         "local/3b or scripted. The providers are ",
                         Join(providers, ", "), AdviceOnOpenRouter(argument, environment));
}

// Null unless the argument has the form "codex/NAME".
const PlanAgent* AgentOfModel(const std::string& argument) {
  const size_t slash = argument.find('/');
  if (slash == argument.npos || slash + 1 == argument.size()) return nullptr;
  return PlanAgentNamed(LowerCase(argument.substr(0, slash)));
}

absl::StatusOr<Member> PlanMember(const PlanAgent& agent, const std::string& model,
                                  const Site& site, const Environment& environment) {
  if (!site.offers_plans) {
    return InvalidArgument("only 'decentctl up' offers ", agent.name,
                           ", because a plan is for its user's own questions; choose a provider");
  }
  const std::string program = InstalledProgram(agent, environment);
  if (program.empty()) {
    return InvalidArgument("found no program '", agent.program, "' in PATH; install it, and run '",
                           agent.login, "'");
  }
  return Member{.kind = Member::Kind::kPlan,
                .model = model,
                .agent = std::string(agent.name),
                .program = program};
}

// A server's own name for a model can contain spaces and commas, so a separator alone is no list.
bool IsList(const std::string& argument) {
  std::vector<std::string> words = absl::StrSplit(LowerCase(argument), absl::ByAnyChar(",; \t\n"));
  words.pop_back();
  return std::ranges::any_of(words, [](const std::string& word) {
    return word == "scripted" || word.starts_with("local/") || ContainsAny(word, {"@http"}) ||
           ProviderOfModel(word) != nullptr || AgentOfModel(word) != nullptr;
  });
}

absl::StatusOr<Member> ParseMember(const std::string& argument, const Site& site,
                                   const Environment& environment) {
  if (IsList(argument)) {
    return InvalidArgument(
        "found a comma, semicolon or space; pass each model as a separate argument");
  }
  const std::string lower = LowerCase(argument);
  if (lower == "scripted") return Member{Member::Kind::kScripted};
  for (size_t i = 0; i < kLocalModels.size(); ++i) {
    if (lower != Concat("local/", kLocalModels[i].size)) continue;
    return Member{Member::Kind::kLocal, std::string(kLocalModels[i].name), LocalUrl(i, site)};
  }
  Member member;
  // Names can contain '@', and gateways have names such as openai/NAME.
  const size_t at = std::min(argument.find("@http://"), argument.find("@https://"));
  if (at != argument.npos && at > 0) {
    member = {Member::Kind::kServer, argument.substr(0, at), argument.substr(at + 1)};
  } else if (const Provider* provider = ProviderOfModel(argument)) {
    // A mistyped URL must not select the hosted provider.
    if (!ContainsAny(argument, {"/@"}) &&
        argument.find_first_of(":./", argument.find('@')) != argument.npos)
      return UnknownForm(argument, environment);
    const std::string model = argument.substr(provider->name.size() + 1);
    member = {Member::Kind::kProvider, argument, UsualServer(*provider, model, site, environment),
              provider->key_env};
  } else if (const PlanAgent* agent = AgentOfModel(argument);
             agent && !ContainsAny(argument, {"@"})) {
    auto planned = PlanMember(*agent, argument.substr(agent->name.size() + 1), site, environment);
    if (!planned.ok()) return planned;
    member = *std::move(planned);
  } else {
    return UnknownForm(argument, environment);
  }
  for (const std::string& text : {member.model, member.url, member.program}) {
    if (OneLine(text, 2'000) != text) {
      return InvalidArgument("expected a printable name and URL of at most 2000 bytes each");
    }
  }
  for (const std::string_view ending : {"/", "/chat/completions"}) {
    if (member.url.ends_with(ending)) member.url.resize(member.url.size() - ending.size());
  }
  return member;
}

// In a container, loopback would be the container itself.
absl::Status AdaptLoopback(Member& member, const Site& site, size_t nodes) {
  const std::string authority = AuthorityOf(member.url);
  absl::StatusOr<HostPort> address = ParseHostPort(authority);
  const bool has_port = address.ok();
  if (!has_port) address = ParseHostPort(authority + ":80");
  if (!address.ok() || !IsLoopback(address->host)) return absl::OkStatus();
  if (site.containers) {
    member.url.replace(member.url.find(authority), authority.size(),
                       Concat("host.docker.internal", has_port ? Concat(":", address->port) : ""));
    return absl::OkStatus();
  }
  const int node = address->port - site.port_base - kHttpPorts;
  if (node < 0 || node >= static_cast<int>(std::max(nodes, kNodesForOneFault))) {
    return absl::OkStatus();
  }
  return InvalidArgument(authority, " is this council's own address; ",
                         member.kind == Member::Kind::kProvider
                             ? "unset " + ProviderOfModel(member.model)->url_env
                             : "choose another URL or --port-base");
}

// A stored key replaces a variable, so a server with a stored key needs a variable of its own.
std::string VariableOfServer(const std::string& url) {
  std::string name = Concat(kSharedKey, "_FOR_", absl::AsciiStrToUpper(AuthorityOf(url)));
  std::ranges::replace_if(
      name, [](char c) { return !absl::ascii_isalnum(c); }, '_');
  return name;
}

std::string KeyLine(const Member& member, const std::string& key_file) {
  if (member.key_env.empty()) return "";
  if (key_file.empty()) return Concat("    api_key_env: ", member.key_env, "\n");
  return Concat("    api_key_file: ", YamlScalar(key_file), "\n");
}

absl::Status ChooseKeys(std::vector<Member>& members, const Environment& environment,
                        size_t before) {
  const auto is_set = [&](const std::string& name) {
    return !environment(name).value_or("").empty();
  };
  std::set<std::string> receivers;  // of the shared key
  for (size_t i = 0; i < members.size(); ++i) {
    Member& member = members[i];
    const bool is_server = member.kind == Member::Kind::kServer;
    if (!is_server && member.kind != Member::Kind::kProvider) continue;
    if (const std::string own = Concat(kSharedKey, "_", before + i + 1); is_set(own)) {
      member.key_env = own;
    } else if (is_server && is_set(kSharedKey)) {
      member.key_env = kSharedKey;
      receivers.insert(AuthorityOf(member.url));
    } else if (member.key_env.empty() && HasStoredKey(KeyOwnerOfUrl(member.url), environment)) {
      member.key_env = VariableOfServer(member.url);
    }
  }
  if (receivers.size() <= 1) return absl::OkStatus();
  return InvalidArgument(kSharedKey, " would be sent to ", receivers.size(),
                         " different servers; unset it, and set ", kSharedKey,
                         "_N for the Nth model of the list");
}

// The arguments from the position `first_evaluator` on are the values of --evaluator.
absl::StatusOr<std::vector<Member>> ParseArguments(const std::vector<std::string>& arguments,
                                                   size_t first_evaluator, const Site& site,
                                                   const Environment& environment, size_t before) {
  if (before + arguments.size() > kMaxMembers) {
    return InvalidArgument("too many models: ", before + arguments.size(), " (limit ", kMaxMembers,
                           ")");
  }
  const bool separate_roles = first_evaluator < arguments.size();
  std::vector<Member> members;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const bool is_evaluator = i >= first_evaluator;
    absl::StatusOr<Member> member = ParseMember(std::string(Trim(arguments[i])), site, environment);
    absl::Status status = member.status();
    if (status.ok()) status = AdaptLoopback(*member, site, before + arguments.size());
    if (status.ok()) status = ConfigWithOnly(*member, i).status();
    if (!status.ok()) {
      return InvalidArgument(
          is_evaluator ? Concat("evaluator ", i - first_evaluator + 1) : Concat("model ", i + 1),
          ": ", MessageOf(status));
    }
    if (separate_roles) member->role = is_evaluator ? ModelRole::kEvaluator : ModelRole::kWorker;
    members.push_back(*std::move(member));
  }
  if (absl::Status status = ChooseKeys(members, environment, before); !status.ok()) return status;
  members.resize(NodesFor(members.size(), site, separate_roles));
  return members;
}

}  // namespace

ModelRole RoleOfModels(const NodeConfig& config) {
  if (config.answer_model.has_value() == config.judge_model.has_value()) return ModelRole::kBoth;
  return config.answer_model ? ModelRole::kWorker : ModelRole::kEvaluator;
}

std::string LocalUrl(size_t model, const Site& site) {
  return Concat("http://", site.containers ? "model:8080" : site.Address(kModelPorts, model),
                "/v1");
}

std::string AdviceOnOpenRouter(std::string_view model, const Environment& environment) {
  const Provider& router = *ProviderNamed("openrouter");
  const bool has_key =
      !environment(router.key_env).value_or("").empty() || HasStoredKey(router.name, environment);
  const size_t slash = model.find('/');
  if (!has_key || slash == model.npos) return "";
  std::string vendor = LowerCase(model.substr(0, slash));
  // These are no vendors: they only serve the models of others.
  if (std::set<std::string>{"local", "groq", router.name}.contains(vendor)) return "";
  for (const auto& [ours, theirs] :
       {std::pair("gemini", "google"), {"xai", "x-ai"}, {"mistral", "mistralai"}}) {
    if (vendor == ours) vendor = theirs;
  }
  return Concat(". To use your key of OpenRouter, write openrouter/",
                OneLine(Concat(vendor, model.substr(slash)), 200));
}

std::string InstalledProgram(const PlanAgent& agent, const Environment& environment) {
  // Claude Code's installer uses the last folder, which is often missing in PATH.
  const std::string folders = Concat(environment("PATH").value_or("/usr/local/bin:/usr/bin"), ":",
                                     environment("HOME").value_or(""), "/.local/bin");
  for (const std::string_view folder : Split(folders, ':')) {
    const fs::path program = fs::path(folder) / agent.program;
    std::error_code ignored;
    if (program.is_absolute() && fs::is_regular_file(program, ignored) &&
        access(program.c_str(), X_OK) == 0) {
      return program;
    }
  }
  return "";
}

absl::StatusOr<std::vector<Member>> ParseMembers(const std::vector<std::string>& arguments,
                                                 const Site& site, const Environment& environment,
                                                 size_t before) {
  return ParseArguments(arguments, arguments.size(), site, environment, before);
}

absl::StatusOr<std::vector<Member>> ParseLists(const std::vector<std::string>& list,
                                               const std::vector<std::string>& evaluators,
                                               const Site& site, const Environment& environment) {
  if (list.empty() && !evaluators.empty()) {
    return InvalidArgument(
        "--evaluator needs the models that answer; name all members, as in "
        "'MODEL MODEL --evaluator MODEL --evaluator MODEL'");
  }
  std::vector<std::string> arguments = list;
  arguments.insert(arguments.end(), evaluators.begin(), evaluators.end());
  return ParseArguments(arguments, list.size(), site, environment, /*before=*/0);
}

size_t NodesFor(size_t models, const Site& site, bool separate_roles) {
  // The files of Compose have four services.
  const bool needs_four = models == 3 || separate_roles || (site.containers && models > 0);
  return needs_four ? std::max(models, kNodesForOneFault) : models;
}

std::string ModelsSection(const Member& member, const std::string& key_file) {
  if (member.kind == Member::Kind::kWitness) return "";
  const bool local = member.kind == Member::Kind::kLocal;
  std::string both;
  const auto set = [&](std::string_view name, std::string_view value) {
    Append(both, "    ", name, ": ", YamlScalar(value), "\n");
  };
  if (member.kind == Member::Kind::kScripted) {
    set("backend", "scripted");
    set("file", kScriptFile);
  } else if (member.kind == Member::Kind::kPlan) {
    set("backend", "exec");
    set("agent", member.agent);
    set("model", member.model);
    Append(both, "    command:\n      - ", YamlScalar(member.program), "\n");
    set("concurrency", "2");
  } else {
    if (member.kind != Member::Kind::kProvider) set("backend", "openai");
    set("model", member.model);
    // Also for providers: users set OPENAI_BASE_URL to the council's address afterwards.
    set("url", member.url);
    both += KeyLine(member, key_file);
    // A container receives no variables, and this value is no secret.
    const std::string workspace(Trim(ProcessEnvironment()("ANTHROPIC_WORKSPACE_ID").value_or("")));
    if (!key_file.empty() && !workspace.empty() && member.key_env == "ANTHROPIC_API_KEY")
      Append(both, "    headers:\n      anthropic-workspace-id: ", YamlScalar(workspace), "\n");
    set("concurrency", member.url.starts_with("https://") ? "8" : "2");
    if (local) set("max_tokens", "160");
    if (!member.prices.empty()) Append(both, "    prices: ", member.prices, "\n");
  }
  std::string section = "models:\n";
  if (member.answers()) {
    Append(section, local ? "  system_prompt: Reply with one short sentence.\n" : "", "  answer:\n",
           both);
  }
  // The local models cannot write scores.
  if (member.judges()) Append(section, "  judge:\n", both, local ? "    method: likelihood\n" : "");
  return section;
}

absl::StatusOr<NodeConfig> ConfigWithOnly(const Member& member, size_t node) {
  return ConfigWithOnly(ModelsSection(member), node);
}

absl::StatusOr<NodeConfig> ConfigWithOnly(const std::string& section, size_t node) {
  absl::StatusOr<LoadedNodeConfig> loaded = ParseNodeConfig(
      Concat("name: ", NameOfNode(node), "\nidentity_key: x\ndata_directory: x\nroster: x\n",
             "peers: {listen: '127.0.0.1:0'}\n", section),
      "");
  if (loaded.ok()) return std::move(loaded->config);
  // The position refers to no file, and the judge repeats the problem.
  const std::string message = MessageOf(loaded.status());
  const std::string_view first = Split(message, '\n').front();
  return InvalidArgument(first.substr(first.find(' ') + 1));
}

std::vector<const OpenAiBackend*> ServersOf(const NodeConfig& config) {
  std::vector<const OpenAiBackend*> servers = {
      config.answer_model ? std::get_if<OpenAiBackend>(&*config.answer_model) : nullptr,
      config.judge_model ? std::get_if<OpenAiBackend>(&config.judge_model->backend) : nullptr};
  std::erase(servers, nullptr);
  return servers;
}

std::vector<const ExecBackend*> AgentsOf(const NodeConfig& config) {
  std::vector<const ExecBackend*> agents = {
      config.answer_model ? std::get_if<ExecBackend>(&*config.answer_model) : nullptr,
      config.judge_model ? std::get_if<ExecBackend>(&config.judge_model->backend) : nullptr};
  std::erase_if(agents, [](const ExecBackend* one) { return !one || one->agent.empty(); });
  return agents;
}

std::optional<size_t> LocalModelOf(const OpenAiBackend& server, const Site& site) {
  for (size_t i = 0; i < kLocalModels.size(); ++i) {
    if (server.model == kLocalModels[i].name && server.url == LocalUrl(i, site)) return i;
  }
  return std::nullopt;
}

bool UsesLocalModel(const NodeConfig& config, const Site& site) {
  return std::ranges::any_of(ServersOf(config), [&](const OpenAiBackend* server) {
    return LocalModelOf(*server, site).has_value();
  });
}

}  // namespace decentd::up
