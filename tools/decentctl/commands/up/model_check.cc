#include "tools/decentctl/commands/up/model_check.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <set>
#include <string>

#include "crypto/secret_bytes.h"
#include "node/daemon/spending_setup.h"
#include "node/spending/folder_ledger.h"
#include "tools/decentctl/base/models.h"
#include "tools/decentctl/commands/up/members.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::up {
namespace {

constexpr std::chrono::seconds kReplyAtRestart{3};
// An agent first starts, and renews its login. The test must not interrupt this.
constexpr std::chrono::seconds kAgentReplyAtRestart{20};

// Each rejection of a key in rejection_table.cc has advice that names the setting. Proxies also
// reply 403.
bool IsRejectedKey(const doctor::Finding& finding) {
  return ContainsAny(finding.detail, {"HTTP 401", "api_key_env", "; check the key in "}) &&
         !ContainsAny(finding.detail, {"HTTP 403"});
}

absl::Status OneError(const std::set<std::string>& problems) {
  if (problems.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(Join(problems, "\n  "));
}

bool HaveEqualModels(const NodeConfig& a, const NodeConfig& b) {
  const auto equal = [](const auto* x, const auto* y) { return *x == *y; };
  return std::ranges::equal(ServersOf(a), ServersOf(b), equal) &&
         std::ranges::equal(AgentsOf(a), AgentsOf(b), equal);
}

}  // namespace

absl::Status CheckModelKeys(const std::vector<NodeConfig>& nodes) {
  std::set<std::string> problems;
  for (const NodeConfig& node : nodes) {
    for (const OpenAiBackend* server : ServersOf(node)) {
      absl::StatusOr<std::string> key = ResolveApiKey(*server, ProcessEnvironment());
      if (key.ok()) {
        WipeString(*key);
      } else {
        problems.insert(PrintableLine(Concat(ModelLabel(node), ": ", MessageOf(key.status()))));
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
    labels.push_back(PrintableLine(ModelLabel(*node)));
    tests.push_back(std::async(std::launch::async, [node, &roster, limit, &of_new_council] {
      return doctor::TryModels(*node, roster, limit, of_new_council);
    }));
  }
  if (!tests.empty()) context.err << "Testing " << Join(labels, ", ") << " ..." << std::endl;
  std::set<std::string> problems;
  for (size_t i = 0; i < tests.size(); ++i) {
    for (const doctor::Finding& finding : tests[i].get()) {
      std::string text = Concat(labels[i], ": ", finding.detail);
      // This file may not exist yet.
      if (!finding.advice.empty() && !ContainsAny(finding.advice, {"node.yaml"})) {
        Append(text, "; ", finding.advice);
      }
      if (finding.state == doctor::State::kWarning) context.Warn(text);
      if (finding.state != doctor::State::kFailure) continue;
      if (!restart) {
        problems.insert(text);
      } else if (IsRejectedKey(finding)) {
        problems.insert(text + ". To start anyway, add --no-test");
      } else if (!finding.timed_out) {  // healthy models think or load for longer than this test
        context.Warn(text + ". The node starts anyway");
      }
      break;
    }
  }
  if (!problems.empty()) return OneError(problems);
  if (nodes.empty() || nodes.front().spending.ledger.empty()) return absl::OkStatus();
  // Only now, because a failed first start leaves no folder.
  spending::FolderLedger ledger(LedgerFolder(nodes.front()));
  return MergeLedger(of_new_council, ledger);
}

}  // namespace decentd::up
