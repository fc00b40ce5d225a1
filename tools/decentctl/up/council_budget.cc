#include "tools/decentctl/up/council_budget.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/config/spending_config.h"
#include "node/questions/client/operator_client.h"
#include "node/spending/folder_ledger.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/up/node_rosters.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {
namespace {

// From a node's folder, because homes move. compose.yaml mounts its volume at the same place.
constexpr const char* kCouncilLedger = "../../ledger";

void TightenLimits(spending::Limits& limits, const spending::Limits& other) {
  const auto tighten = [](std::optional<int64_t>& value, const std::optional<int64_t>& bound) {
    if (bound) value = std::min(value.value_or(*bound), *bound);
  };
  tighten(limits.total.micro_usd, other.total.micro_usd);
  tighten(limits.total.tokens, other.total.tokens);
  tighten(limits.per_member.micro_usd, other.per_member.micro_usd);
  tighten(limits.per_member.tokens, other.per_member.tokens);
  for (const auto& [name, limit] : other.members) {
    tighten(limits.members[name].micro_usd, limit.micro_usd);
    tighten(limits.members[name].tokens, limit.tokens);
  }
}

bool ShareOneBudget(const spending::Config& a, const spending::Config& b) {
  return a.limits.total.micro_usd == b.limits.total.micro_usd && !a.ledger.empty() &&
         fs::path(a.ledger).lexically_normal() == fs::path(b.ledger).lexically_normal();
}

absl::Status PlanSpendingSection(const fs::path& path, spending::Config config, Plan& plan) {
  if (!config.ledger.empty()) config.ledger = kCouncilLedger;
  absl::StatusOr<std::string> text = plan.TextOf(path);
  if (text.ok()) text = WithSection(*text, path, "spending", RenderSpending(config));
  if (text.ok()) plan.Set({path, *text});
  return text.status();
}

}  // namespace

absl::StatusOr<bool> PlanBudget(const Site& site, const std::optional<std::string>& option,
                                Plan& plan) {
  // The files of an earlier release stay unchanged until the user sets a budget.
  const bool shares_ledger =
      option || !plan.nodes.front().config.spending.ledger.empty() || !Exists(site.CompleteFile());
  const absl::StatusOr<std::optional<int64_t>> budget = ParseBudget(option.value_or("none"));
  if (!budget.ok()) return budget.status();
  const size_t staying = plan.before ? SeatingOf(site, *plan.before).nodes.size() : 0;
  spending::Limits strictest;
  bool moves_ledger = false;
  std::string problems;
  std::vector<std::string> unpriced;
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    NodeConfig& node = plan.nodes[i].config;
    spending::Config& config = node.spending;
    const std::string before = RenderSpending(config);
    if (i < staying) {
      TightenLimits(strictest, config.limits);
    } else {
      TightenLimits(config.limits, strictest);
    }
    if (option) config.limits.total.micro_usd = config.limits.per_member.micro_usd = *budget;
    if (shares_ledger && config.ledger.empty()) {
      config.ledger = site.Folder(i) / kCouncilLedger;
      moves_ledger = true;
    }
    if (const absl::Status priced = CheckSpendingPrices(config.limits, node); !priced.ok()) {
      Append(problems, MessageOf(priced), "\n  ");
      unpriced.push_back(site.Config(i));
    }
    if (RenderSpending(config) == before) continue;
    absl::Status status = PlanSpendingSection(site.Config(i), config, plan);
    if (!status.ok()) return status;
  }
  if (unpriced.empty()) return moves_ledger;
  return InvalidArgument(problems, "Run this command with --budget none, edit ",
                         Join(unpriced, " and "), ", and then set the budget.");
}

absl::StatusOr<std::vector<size_t>> ReloadBudget(const Plan& plan, const Processes& processes) {
  absl::Status status;
  std::vector<size_t> outdated;
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    std::vector<std::string> unapplied;
    if (const auto socket = OperatorClient::For(plan.nodes[i].config.data_directory); socket.ok()) {
      status.Update(socket->Reload(&unapplied));
    } else if (const std::optional<pid_t> pid = processes.Node(i).Pid()) {
      kill(*pid, SIGHUP);
    }
    if (ContainsAny(Join(unapplied, " "), {"prices", "spending"})) outdated.push_back(i);
  }
  if (!status.ok()) return status;
  return outdated;
}

std::string DescribeBudget(const Plan& plan) {
  std::optional<int64_t> budget;
  std::vector<std::string> of_each;
  bool is_common = true;
  for (const PlannedNode& node : plan.nodes) {
    const std::optional<int64_t>& own = node.config.spending.limits.total.micro_usd;
    if (own) budget = own;
    of_each.push_back(Concat(node.config.name, own ? " $" + FormatMicroUsd(*own) : " unlimited"));
    is_common &= ShareOneBudget(node.config.spending, plan.nodes.front().config.spending);
  }
  if (!budget) return "";
  if (!is_common) return Concat("Budget      per day (UTC): ", Join(of_each, ", "), "\n");
  const bool has_plan = std::ranges::any_of(plan.nodes, [](const PlannedNode& node) {
    return !AgentsOf(node.config).empty() ||
           (node.config.answer_model &&
            std::holds_alternative<ExecBackend>(*node.config.answer_model));
  });
  return Concat("Budget      $", FormatMicroUsd(*budget), " per day (UTC) for all models",
                has_plan ? ", except those of your plan\n" : "\n");
}

// A stopping node still serves its waiting clients, so calls can end and begin meanwhile.
absl::Status StopCouncil(const Processes& processes, const Context& context) {
  const int64_t now_ms = absl::ToUnixMillis(absl::Now());
  spending::FolderLedger ledger(processes.folder / fs::path(kCouncilLedger).filename());
  const auto read_rows = [&] {
    const spending::Page today{spending::Book::kMembers, now_ms / spending::kDayMs};
    return ledger.Read(today).value_or(spending::Rows());
  };
  int64_t running = 0, added = 0;
  for (const spending::Row& row : read_rows()) {
    if (now_ms < row.pending.until_unix_ms) running += row.pending.running.micro_usd;
    added -= row.estimated.micro_usd;
  }
  if (absl::Status stopped = StopProcesses(processes.All()); !stopped.ok()) return stopped;
  for (const spending::Row& row : read_rows()) added += row.estimated.micro_usd;
  if (running == 0 || running + added <= 0) return absl::OkStatus();
  context.Warn(
      absl::StrFormat("models were still answering. Providers can bill an interrupted call in "
                      "full, so today's budget counts $%.2f for these calls",
                      static_cast<double>(running + added) / spending::kMicroUsdPerUsd));
  return absl::OkStatus();
}

}  // namespace decentd::up
