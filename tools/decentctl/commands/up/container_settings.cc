#include "tools/decentctl/commands/up/container_settings.h"

#include "crypto/digest.h"
#include "node/config/roster_file.h"
#include "node/config/spending_config.h"
#include "tools/decentctl/commands/up/council_budget.h"
#include "tools/decentctl/commands/up/spare_node.h"

namespace decentd::up {
namespace {

constexpr size_t kMinCouncilKeyBytes = 16;

std::string DotEnvValue(const std::string& variable) {
  return std::string(Trim(ProcessEnvironment()(variable).value_or("")));
}

absl::Status PlanCouncilKey(const Site& site, Plan& plan) {
  const std::string key = DotEnvValue("COUNCIL_API_KEY");
  if (key.size() < kMinCouncilKeyBytes) {
    return InvalidArgument("COUNCIL_API_KEY has ", key.size(), " characters (minimum ",
                           kMinCouncilKeyBytes, "); set it in .env to a random text");
  }
  plan.files.push_back({site.SecretFile(0, "api_keys"), Sha256(key).Hex() + "\n"});
  return absl::OkStatus();
}

absl::Status PlanBudgetOfContainers(const Site& site, Plan& plan) {
  const std::string value = DotEnvValue("DECENTD_BUDGET");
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

absl::StatusOr<bool> WantsUpgrade(const Site& site) {
  const std::string value = DotEnvValue("DECENTD_ROSTER_VERSION");
  if (value.empty()) return false;
  const int newest = NewRosterParameters().version;
  const absl::StatusOr<Roster> stored = LoadRoster(site.RosterFile());
  const int present = stored.ok() ? stored->parameters().version : newest;
  int wanted = 0;
  if (ParseNumber(value, wanted) && (wanted == newest || wanted == present))
    return wanted > present;
  return InvalidArgument("DECENTD_ROSTER_VERSION: expected ", newest, ", found '",
                         OneLine(value, 40), "'; correct or remove this line of .env");
}

absl::Status PlanContainerSettings(const Site& site, Plan& plan) {
  const std::string spare = DotEnvValue("DECENTD_SPARE_PORT"), port = DotEnvValue("DECENTD_PORT");
  if (spare == (port.empty() ? "8400" : port)) {
    return InvalidArgument("DECENTD_SPARE_PORT equals DECENTD_PORT; change one of them in .env");
  }
  absl::Status status = PlanCouncilKey(site, plan);
  if (status.ok()) status = PlanBudgetOfContainers(site, plan);
  return status.ok() ? PlanSpareNode(site, !spare.empty(), plan) : status;
}

}  // namespace decentd::up
