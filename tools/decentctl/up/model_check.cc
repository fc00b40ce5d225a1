#include "tools/decentctl/up/model_check.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <optional>
#include <set>
#include <string>

#include "crypto/secret_bytes.h"
#include "node/config/list_prices.h"
#include "node/config/spending_config.h"
#include "node/daemon/spending_setup.h"
#include "node/proof/causes.h"
#include "node/spending/folder_ledger.h"
#include "tools/decentctl/base/models.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {
namespace {

constexpr std::chrono::seconds kReplyAtRestart{3};
// An agent first starts, and renews its login. The test must not interrupt this.
constexpr std::chrono::seconds kAgentReplyAtRestart{20};

constexpr char kAdviceAfterTimeout[] =
    "; its server may still be loading the model, or the model thinks for long. Repeat this "
    "command, choose a model that does not think, or add --no-test";

std::string PayloadOfCause(AbstainCause cause) { return Concat("decentd/", SetupFaultName(cause)); }

absl::Status OneError(const std::set<std::string>& problems) {
  if (problems.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(Join(problems, "\n  "));
}

bool HaveEqualModels(const NodeConfig& a, const NodeConfig& b) {
  const auto equal = [](const auto* x, const auto* y) { return *x == *y; };
  return RoleOfModels(a) == RoleOfModels(b) &&
         std::ranges::equal(ServersOf(a), ServersOf(b), equal) &&
         std::ranges::equal(AgentsOf(a), AgentsOf(b), equal);
}

// Lists can lack aliases, so only a request proves that a name is unknown. Such a request is free.
// Its price is unknown otherwise, so it is as short as possible.
std::optional<std::string> WhyModelIsUnknown(OpenAiBackend server, const Roster& roster) {
  constexpr uint32_t kShortestReply = 16;
  if (std::ranges::count(doctor::ListedModels(server), server.model) > 0) return std::nullopt;
  server.max_tokens = kShortestReply;
  NodeConfig probe;
  probe.answer_model = std::move(server);
  spending::MemoryLedger unused;
  for (const doctor::Finding& finding : doctor::TryModels(probe, roster, kReplyAtRestart, unused)) {
    if (finding.cause != AbstainCause::kUnknownModel) continue;
    return Concat(PrintableLine(ModelLabel(probe)), ": ", finding.detail);
  }
  return std::nullopt;
}

}  // namespace

absl::Status CheckUnpricedNames(const std::vector<NodeConfig>& nodes, const Roster& roster) {
  std::set<std::string> problems;
  for (const NodeConfig& node : nodes) {
    const auto servers = ServersOf(node);
    if (servers.empty() || HasPrices(*servers.front()) ||
        CheckSpendingPrices(node.spending.limits, node).ok()) {
      continue;
    }
    if (const auto why = WhyModelIsUnknown(*servers.front(), roster)) problems.insert(*why);
  }
  return OneError(problems);
}

bool HasFailedWith(const absl::Status& tested, AbstainCause cause) {
  return tested.GetPayload(PayloadOfCause(cause)).has_value();
}

absl::Status CheckModelKeys(const std::vector<NodeConfig>& nodes) {
  std::set<std::string> problems;
  for (const NodeConfig& node : nodes) {
    for (const OpenAiBackend* server : ServersOf(node)) {
      absl::StatusOr<std::string> key = ResolveApiKey(*server, ProcessEnvironment());
      if (key.ok()) {
        WipeString(*key);
      } else {
        const std::string label = ModelLabel(node);
        const std::string advice =
            server->provider.empty() ? "" : AdviceOnOpenRouter(label, ProcessEnvironment());
        problems.insert(PrintableLine(Concat(label, ": ", MessageOf(key.status()), advice)));
      }
    }
  }
  return OneError(problems);
}

absl::Status TestModels(const std::vector<NodeConfig>& nodes, const Roster& roster,
                        const Context& context, ModelTest test) {
  const bool restart = test == ModelTest::kRestart;
  spending::MemoryLedger of_new_council;
  std::vector<std::string> labels;
  std::vector<std::future<doctor::Findings>> tests;
  for (auto node = nodes.begin(); node != nodes.end(); ++node) {
    const auto is_equal = [&](const NodeConfig& other) { return HaveEqualModels(*node, other); };
    const bool has_agent = !AgentsOf(*node).empty();
    if (ServersOf(*node).empty() && !has_agent) continue;
    if (std::any_of(nodes.begin(), node, is_equal)) continue;
    const auto at_restart = has_agent ? kAgentReplyAtRestart : kReplyAtRestart;
    const std::chrono::milliseconds limit = restart ? at_restart : doctor::kFirstReply;
    const bool only_judges = RoleOfModels(*node) == ModelRole::kEvaluator;
    labels.push_back(PrintableLine(ModelLabel(*node)) + (only_judges ? " (evaluator)" : ""));
    tests.push_back(std::async(std::launch::async, [node, &roster, limit, &of_new_council] {
      return doctor::TryModels(*node, roster, limit, of_new_council);
    }));
  }
  if (!tests.empty()) context.err << "Testing " << Join(labels, ", ") << " ..." << std::endl;
  std::set<std::string> problems;
  std::set<AbstainCause> causes;
  for (size_t i = 0; i < tests.size(); ++i) {
    for (const doctor::Finding& finding : tests[i].get()) {
      std::string text = Concat(labels[i], ": ", finding.detail);
      // This file may not exist yet.
      if (!finding.advice.empty() && !finding.advises_file) Append(text, "; ", finding.advice);
      if (finding.state == doctor::State::kWarning) context.Warn(text);
      if (finding.state != doctor::State::kFailure) continue;
      causes.insert(finding.cause);
      if (!restart) {
        if (finding.timed_out) text += kAdviceAfterTimeout;
        problems.insert(text);
      } else if (finding.cause == AbstainCause::kRejectedKey) {
        problems.insert(text + ". To start anyway, add --no-test");
      } else if (!finding.timed_out) {  // healthy models think or load for longer than this test
        context.Warn(text + ". The node starts anyway");
      }
      break;
    }
  }
  if (absl::Status failed = OneError(problems); !failed.ok()) {
    for (const AbstainCause cause : causes) failed.SetPayload(PayloadOfCause(cause), {});
    return failed;
  }
  if (nodes.empty() || nodes.front().spending.ledger.empty()) return absl::OkStatus();
  // Only now, because a failed first start leaves no folder.
  spending::FolderLedger ledger(LedgerFolder(nodes.front()));
  return MergeLedger(of_new_council, ledger);
}

}  // namespace decentd::up
