#include "tools/decentctl/rounds/deletion_plan.h"

#include <algorithm>
#include <future>
#include <map>
#include <set>
#include <utility>

#include "node/base/text/text.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/rounds/node_folders.h"

namespace decentd {
namespace {

absl::Status OfOwnNode(const OwnNode& node, const absl::Status& status) {
  if (status.ok()) return status;
  return {status.code(), Concat("node ", node.status.name, ": ", MessageOf(status))};
}

// Runs the step on all nodes concurrently, and returns the first error.
absl::Status OnEachNode(const std::vector<OwnNode>& nodes,
                        const std::function<absl::Status(size_t node)>& step) {
  std::vector<std::future<absl::Status>> running;
  for (size_t i = 0; i < nodes.size(); ++i)
    running.push_back(std::async(std::launch::async, step, i));
  absl::Status status;
  for (size_t i = 0; i < nodes.size(); ++i) status.Update(OfOwnNode(nodes[i], running[i].get()));
  return status;
}

absl::Status CheckNamesOneRound(const std::string& id, const std::vector<Selection>& selections) {
  std::set<RoundId> named;
  for (const Selection& selection : selections) {
    for (const RoundId& round : selection.named) {
      if (round.Hex().starts_with(id)) named.insert(round);
    }
  }
  if (named.empty()) {
    return absl::NotFoundError(
        Concat("no round with an id that starts with ", id, "; see 'decentctl rounds ls'"));
  }
  if (named.size() == 1) return absl::OkStatus();
  return InvalidArgument(named.size(), " rounds have an id that starts with ", id,
                         "; add more digits");
}

// A node that has missed the named round can have other rounds of its conversation.
absl::Status SelectWithoutNamed(const std::vector<OwnNode>& nodes,
                                std::vector<Selection>& selections) {
  std::set<std::string> ids;
  for (const Selection& selection : selections) {
    for (const SelectedRound& round : selection.rounds) ids.insert(round.round.Hex());
  }
  return OnEachNode(nodes, [&](size_t i) {
    if (ids.empty() || !selections[i].rounds.empty()) return absl::OkStatus();
    absl::StatusOr<Selection> more = nodes[i].client.SelectRounds({{ids.begin(), ids.end()}});
    if (more.ok()) selections[i].rounds = std::move(more->rounds);
    return more.status();
  });
}

}  // namespace

absl::StatusOr<std::vector<OwnNode>> ConnectToOwnNodes(const OnlineOptions& options,
                                                       const Roster* trusted) {
  std::vector<OwnNode> nodes;
  for (const std::string& folder : OwnNodeFolders(options)) {
    if (!up::Exists(folder + "/node.yaml")) continue;
    const absl::StatusOr<OperatorClient> client = ConnectToNode({.file = folder + "/node.yaml"});
    const absl::StatusOr<NodeStatus> status = client.ok() ? client->GetStatus() : client.status();
    if (!status.ok()) return status.status();
    const absl::StatusOr<std::vector<PublicKey>> keys = client->AsClient().ListKeys();
    if (!keys.ok()) return keys.status();
    const auto is_member = [&](const PublicKey& key) {
      return trusted == nullptr || trusted->FindKey(key);
    };
    if (std::ranges::any_of(*keys, is_member)) nodes.push_back({*client, *status, folder});
  }
  if (!nodes.empty()) return nodes;
  return absl::FailedPreconditionError(
      "no node of this council runs on this machine; its operator must run the command, with --dir "
      "for the node's folder");
}

absl::StatusOr<DeletionPlan> PlanDeletion(std::vector<OwnNode> nodes, const DeletionWish& wish) {
  std::vector<Selection> selections(nodes.size());
  absl::Status status = OnEachNode(nodes, [&](size_t i) {
    absl::StatusOr<Selection> selection = nodes[i].client.SelectRounds(wish);
    if (!selection.ok()) return selection.status();
    selections[i] = *std::move(selection);
    return absl::OkStatus();
  });
  for (const std::string& id : wish.ids) status.Update(CheckNamesOneRound(id, selections));
  if (!status.ok()) return status;

  DeletionPlan plan;
  for (const bool has_named : {false, true}) {
    for (size_t i = 0; i < nodes.size(); ++i) {
      if (selections[i].rounds.empty() != has_named) plan.nodes.push_back(nodes[i]);
    }
  }
  if (!wish.ids.empty()) status = SelectWithoutNamed(nodes, selections);
  if (!status.ok()) return status;
  std::map<std::pair<RoundId, Digest>, SelectedRound> united;
  for (const Selection& selection : selections) {
    for (const SelectedRound& round : selection.rounds) {
      SelectedRound& kept =
          united.try_emplace({round.round, round.cluster_id}, round).first->second;
      kept.must_end_first |= round.must_end_first;
      kept.has_evidence |= round.has_evidence;
    }
    std::ranges::copy(selection.without_text, std::back_inserter(plan.without_text));
    plan.similar = std::max(plan.similar, selection.similar);
  }
  for (auto& [key, round] : united) plan.rounds.push_back(std::move(round));
  std::ranges::stable_sort(plan.rounds, {}, &SelectedRound::started_unix_ms);
  return plan;
}

absl::Status DeletionPlan::Execute() const {
  std::vector<RoundToDelete> all = without_text;
  all.insert(all.end(), rounds.begin(), rounds.end());
  for (const OwnNode& node : nodes) {
    const absl::Status removed = all.empty() ? absl::OkStatus() : node.client.RemoveRounds(all);
    if (!removed.ok()) return OfOwnNode(node, removed);
  }
  return OnEachNode(nodes, [&](size_t i) { return nodes[i].client.Purge(); });
}

}  // namespace decentd
