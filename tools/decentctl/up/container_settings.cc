#include "tools/decentctl/up/container_settings.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/base/text/nearest_word.h"
#include "node/config/client_config.h"
#include "node/config/roster_file.h"
#include "node/config/spending_config.h"
#include "tools/decentctl/up/council_budget.h"
#include "tools/decentctl/up/spare_node.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {
namespace {

constexpr size_t kMinCouncilKeyBytes = 16;
constexpr const char* kEvaluators = "DECENTD_EVALUATORS";
constexpr const char* kCouncilKeysFile = "council.keys";
constexpr std::string_view kOwnClientMark = " # decentctl in the containers";

std::string DotEnvValue(const std::string& variable) {
  return std::string(Trim(ProcessEnvironment()(variable).value_or("")));
}

// The value from the shell or from --env-file, which compose.yaml passes on, or else from .env.
std::string SettingOfCompose(const std::string& variable) {
  const std::string outer = DotEnvValue("OUTER_" + variable);
  return outer.empty() ? DotEnvValue(variable) : outer;
}

std::vector<std::string> NamesOfVariables() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    names.emplace_back(Split(*entry, '=').front());
  }
  return names;
}

std::string UnknownSetting(const std::string& name, std::string_view meant) {
  const std::string warning = Concat(".env has the unknown setting ", OneLine(name, 80));
  if (meant.empty()) return Concat(warning, "; see docs/operate/COMPOSE.md");
  return Concat(warning, "; did you mean ", OneLine(meant, 80), "?");
}

// For decentctl in the nodes' containers. They share it, because `audit` reads each node's log. It
// changes with COUNCIL_API_KEY, and does not reveal it.
std::string ApiKeyOfContainers() {
  return Sha256("decentctl in container 0\n" + DotEnvValue("COUNCIL_API_KEY")).Hex();
}

std::string HashesOfCouncilKeys() {
  return Concat(Sha256(DotEnvValue("COUNCIL_API_KEY")).Hex(), "\n",
                Sha256(ApiKeyOfContainers()).Hex(), "\n");
}

absl::Status PlanCouncilKey(const Site& site, Plan& plan) {
  const std::string key = DotEnvValue("COUNCIL_API_KEY");
  if (key.size() < kMinCouncilKeyBytes) {
    return InvalidArgument("COUNCIL_API_KEY has ", key.size(), " characters (minimum ",
                           kMinCouncilKeyBytes, "); set it in .env to a random text");
  }
  plan.files.push_back({site.SecretFile(0, "api_keys"), HashesOfCouncilKeys()});
  return absl::OkStatus();
}

// For a node whose listener the operator has changed. A link could show another node's secret.
void AdmitOwnClient(const fs::path& access_file, Plan& plan) {
  std::error_code ignored;
  if (fs::is_symlink(access_file, ignored)) return;
  const absl::StatusOr<std::string> hashes = plan.TextOf(access_file);
  const std::string hash = Sha256(ApiKeyOfContainers()).Hex();
  if (!hashes.ok() || ContainsAny(*hashes, {hash})) return;
  // The key of an earlier COUNCIL_API_KEY must not stay valid.
  std::vector<std::string_view> lines = Split(*hashes, '\n');
  std::erase_if(lines, [](std::string_view line) { return line.ends_with(kOwnClientMark); });
  plan.Set({access_file, Concat(hash, kOwnClientMark, "\n", Join(lines, "\n")), /*secret=*/true});
}

// Lets the host and the other containers reach a node after the first, with COUNCIL_API_KEY.
absl::Status PlanListenerForHost(const Site& site, size_t node, Plan& plan) {
  const fs::path path = site.Config(node), keys = site.Folder(node) / kCouncilKeysFile;
  absl::StatusOr<std::string> text = plan.TextOf(path);
  const auto loaded = text.ok() ? ParseNodeConfig(*text, path) : text.status();
  if (!loaded.ok()) return loaded.status();
  const auto& http = loaded->config.http;
  // The write of a secret follows no link, which a faulty node could have placed there.
  plan.Set({keys, HashesOfCouncilKeys(), /*secret=*/true});
  if (fs::path(http.api_keys_file) == keys || ServesAsSpare(site, node, plan)) {
    return absl::OkStatus();
  }
  if (http.listen != "127.0.0.1:8400" || !http.tls_key.empty() || !http.api_keys_file.empty() ||
      !http.api_keys_env.empty()) {
    AdmitOwnClient(site.Folder(node) / "access.keys", plan);
    return absl::OkStatus();
  }
  RevokeKeysOfFormerSpare(site, node, plan);
  for (const auto& [name, value] : {std::pair<std::string, std::string>("listen", "0.0.0.0:8400"),
                                    {"insecure", "true"},
                                    {"api_keys", kCouncilKeysFile}}) {
    if (text.ok()) text = WithSettingOfSection(*text, path, "http", name, value);
  }
  if (text.ok()) plan.Set({path, *text});
  return text.status();
}

// Each container's client begins with its own node, because any other container can be down.
void PlanClientOfContainer(const Site& site, size_t node, Plan& plan) {
  const fs::path folder = site.Folder(node), file = folder / "client.yaml";
  ClientConfig client;
  client.roster = "roster.yaml";
  std::error_code ignored;
  const absl::StatusOr<std::string> text = plan.TextOf(file);
  if (text.ok() && !fs::is_symlink(file, ignored)) {
    // Without a folder, the paths stay relative.
    if (auto stored = ParseClientConfig(*text, "client.yaml"); stored.ok()) client = stored->config;
  } else if (!Exists(folder / client.key)) {
    plan.keys.push_back({folder / client.key, NewEd25519Signer()});
  }
  client.nodes = {Concat("127.0.0.1:", site.client_port)};
  for (size_t other = 0; other < plan.nodes.size(); ++other) {
    if (other == node || !plan.roster.FindName(plan.nodes[other].config.name)) continue;
    client.nodes.push_back(Concat("http://", NameOfNode(other), ":8400"));
  }
  client.api_key_file = "client.api_key";
  plan.Set({folder / client.api_key_file, ApiKeyOfContainers(), /*secret=*/true});
  plan.Set({file, RenderClientConfig(client), /*secret=*/true});
}

absl::Status PlanBudgetOfContainers(const Site& site, Plan& plan) {
  const std::string value = SettingOfCompose("DECENTD_BUDGET");
  const absl::StatusOr<std::optional<int64_t>> budget = ParseBudget(value);
  if (!value.empty() && !budget.ok()) {
    return InvalidArgument(
        "DECENTD_BUDGET: expected US dollars per day, such as 2.50, or 'none'; found '",
        OneLine(value, 40), "'");
  }
  // A node does not start with a budget that it cannot count.
  std::string problems;
  std::vector<std::string> unpriced;
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    spending::Limits limits = plan.nodes[i].config.spending.limits;
    if (!value.empty()) limits.total.micro_usd = limits.per_member.micro_usd = *budget;
    const absl::Status priced = CheckSpendingPrices(limits, plan.nodes[i].config);
    if (priced.ok()) continue;
    Append(problems, MessageOf(priced), "\n  ");
    unpriced.push_back(NameOfNode(i));
  }
  if (!unpriced.empty()) {
    return InvalidArgument(problems, "Apply DECENTD_BUDGET=none, edit the node.yaml of ",
                           Join(unpriced, " and "),
                           ", and then set the budget (docs/operate/COMPOSE.md).");
  }
  if (value.empty()) return absl::OkStatus();
  if (!Exists(kLedgerVolume)) {
    return InvalidArgument("DECENTD_BUDGET needs the volume 'ledger'; update compose.yaml");
  }
  return PlanBudget(site, value, plan).status();
}

}  // namespace

absl::Status CheckNoComment(const std::string& variable) {
  const std::string value = " " + ProcessEnvironment()(variable).value_or("");
  if (!ContainsAny(value, {" #", "\t#"})) return absl::OkStatus();
  return InvalidArgument("the value of ", variable,
                         " contains a comment, which begins with '#'; "
                         "in .env, move the comment to a line of its own");
}

absl::StatusOr<WantedRules> RulesOfDotEnv() {
  const std::string name = SettingOfCompose("DECENTD_RULE");
  const std::optional<Rule> rule = RuleFromName(name);
  if (rule || name.empty()) return WantedRules{.rule = rule};
  return InvalidArgument("DECENTD_RULE: expected one of ", Join(RuleNames(), ", "), "; found '",
                         OneLine(name, 40), "'");
}

absl::Status PlanContainerSettings(const Site& site, Plan& plan) {
  const std::string spare = DotEnvValue("DECENTD_SPARE_PORT"), port = DotEnvValue("DECENTD_PORT");
  if (spare == (port.empty() ? "8400" : port)) {
    return InvalidArgument("DECENTD_SPARE_PORT equals DECENTD_PORT; change one of them in .env");
  }
  absl::Status status = PlanCouncilKey(site, plan);
  if (status.ok()) status = PlanBudgetOfContainers(site, plan);
  if (status.ok()) status = PlanSpareNode(site, !spare.empty(), plan);
  for (size_t node = 0; status.ok() && node < plan.nodes.size(); ++node) {
    if (node > 0) status = PlanListenerForHost(site, node, plan);
    PlanClientOfContainer(site, node, plan);
  }
  return status;
}

std::vector<std::string> IgnoredSettings() {
  const std::vector<std::string_view> known = {
      "DECENTD_MODELS",     "DECENTD_BUDGET", "DECENTD_ROSTER_VERSION", "DECENTD_PORT",
      "DECENTD_SPARE_PORT", "DECENTD_IMAGE",  "DECENTD_COMMIT",         "DECENTD_REVISION",
      "DECENTD_RULE",       kSharedKey,       "COUNCIL_API_KEY",        "DECENTD_CLIENT_CONFIG"};
  std::vector<std::string> warnings;
  if (!SettingOfCompose(kEvaluators).empty()) {
    warnings.push_back(
        Concat(kEvaluators, " has no effect; for separate evaluators, use deploy/compose"));
  }
  const std::string outer_key = DotEnvValue("OUTER_COUNCIL_API_KEY");
  if (!outer_key.empty() && outer_key != DotEnvValue("COUNCIL_API_KEY")) {
    warnings.emplace_back(
        "the shell or --env-file has another COUNCIL_API_KEY; the council uses that of .env");
  }
  for (const std::string& name : NamesOfVariables()) {
    const std::string upper = absl::AsciiStrToUpper(name);
    const bool is_ours = upper.starts_with("DECENTD_");
    const bool is_of_model = upper.starts_with(kSharedKey) || upper.ends_with("_API_KEY") ||
                             upper.ends_with("_BASE_URL") || upper == "OLLAMA_HOST";
    if (is_of_model && name != upper) {
      warnings.push_back(UnknownSetting(name, upper));
      continue;
    }
    // The providers have similar variables, such as COHERE_API_KEY. IgnoredKeys checks our own.
    if (!is_ours && is_of_model) continue;
    if (name.starts_with(kSharedKey) || name.starts_with("OUTER_") || name == kEvaluators) continue;
    const std::string_view meant = NearestWord(upper, known);
    if (meant == name || (meant.empty() && !is_ours)) continue;
    warnings.push_back(UnknownSetting(name, meant));
  }
  return warnings;
}

std::vector<std::string> IgnoredKeys(const Site& site, const std::vector<Member>& members,
                                     const Plan& plan) {
  std::vector<std::string> warnings;
  for (const std::string& name : NamesOfVariables()) {
    if (!name.starts_with(kSharedKey) || DotEnvValue(name).empty()) continue;
    if (std::ranges::count(members, name, &Member::key_env) > 0) continue;
    warnings.push_back(Concat("no model of the list uses ", OneLine(name, 80), "; ", kSharedKey,
                              "_N is the key of the Nth model"));
  }
  const ModelHeader workspace{"anthropic-workspace-id", DotEnvValue("ANTHROPIC_WORKSPACE_ID")};
  for (size_t i = 0; i < members.size(); ++i) {
    const std::string& variable = members[i].key_env;
    const std::string key = plan.TextOf(site.SecretFile(i, kModelKeySecret)).value_or(kNoKey);
    if (site.secrets.empty() && key != kNoKey && DotEnvValue(variable).empty()) {
      warnings.push_back(Concat(".env has no key for ", members[i].model, ", so ", NameOfNode(i),
                                " keeps its earlier key; to replace it, set another one"));
    }
    const auto servers = ServersOf(plan.nodes[i].config);
    if (variable != "ANTHROPIC_API_KEY" || workspace.value.empty() || servers.empty()) continue;
    if (std::ranges::count(servers.front()->headers, workspace) > 0) continue;
    warnings.push_back(Concat("ANTHROPIC_WORKSPACE_ID applies only to a new model; set the header ",
                              workspace.name, " in the node.yaml of ", NameOfNode(i)));
  }
  return warnings;
}

void WarnOfComposeSettings(const Context& context) {
  for (const char* name : {"DECENTD_MODELS", "DECENTD_BUDGET", "DECENTD_RULE", kEvaluators}) {
    if (DotEnvValue(name).empty()) continue;
    context.Warn(Concat("this command ignores the variable ", name, "; see its options in --help"));
  }
}

}  // namespace decentd::up
