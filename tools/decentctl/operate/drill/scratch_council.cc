#include "tools/decentctl/operate/drill/scratch_council.h"

#include <algorithm>
#include <utility>

#include "node/config/files.h"
#include "tools/decentctl/operate/drill/scratch_node.h"

namespace decentd::drill {
namespace {

// Silent faulty nodes are linked, but do not count as reachable.
bool IsLinked(const CouncilClient& client, size_t honest) {
  const auto status = client.GetStatus();
  if (!status.ok() || !status->voting || static_cast<size_t>(status->reachable) < honest) {
    return false;
  }
  const auto peers = client.ListPeers();
  return peers.ok() && std::ranges::all_of(*peers, &PeerInfo::linked);
}

}  // namespace

ScratchCouncil::ScratchCouncil(LocalCouncil council, std::set<NodeIndex> faulty)
    : council_(std::move(council)), faulty_(std::move(faulty)) {
  for (size_t i = 0; i < council_.clients().size(); ++i) {
    if (faulty_.contains(NodeIndex{static_cast<uint16_t>(i)})) continue;
    honest_.push_back(council_.clients()[i].get());
  }
}

absl::StatusOr<ScratchCouncil> ScratchCouncil::Start(const ScratchOptions& options,
                                                     const Interrupted& interrupted) {
  const std::string script = options.directory + ".script.jsonl";
  absl::Status status = CreateFile(script, LyingScript(options.attack, options.lie));
  if (!status.ok()) return status;
  std::vector<LocalNode> nodes;
  for (size_t i = 0; i < options.nodes.size(); ++i) {
    const bool lies = options.faulty.contains(NodeIndex{static_cast<uint16_t>(i)});
    const NodeConfig& real = options.real[i % options.real.size()];
    LocalNode node{.entry = options.nodes[i],
                   .program = options.honest_program,
                   .settings = lies ? LyingNodeSettings(script) : HonestNodeSettings(real)};
    if (lies && BreaksProtocol(options.attack)) {
      node.program = options.faulty_program;
      node.arguments = {"--attack", std::string(WordsOf(options.attack).name)};
    }
    nodes.push_back(std::move(node));
  }
  auto started = LocalCouncil::Start(options.directory, nodes, options.parameters);
  if (!started.ok()) return started.status();
  ScratchCouncil council(*std::move(started), options.faulty);
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (options.faulty.contains(NodeIndex{static_cast<uint16_t>(i)})) continue;
    status = council.council_.WaitUntil(
        i,
        [&](const CouncilClient& client) { return IsLinked(client, council.honest_.size()); },
        "reaches the other nodes", interrupted);
    if (!status.ok()) return status;
  }
  return council;
}

absl::StatusOr<std::set<NodeIndex>> ScratchCouncil::Convicted() const {
  std::set<NodeIndex> convicted;
  for (const CouncilClient* client : honest_) {
    const auto evidence = client->ListEvidence();
    if (!evidence.ok()) return evidence.status();
    for (const StoredEvidence& one : *evidence) convicted.insert(one.author);
  }
  return convicted;
}

absl::StatusOr<uint64_t> ScratchCouncil::FaultsOfFaultyNodes() const {
  uint64_t faults = 0;
  for (const CouncilClient* client : honest_) {
    const auto peers = client->ListPeers();
    if (!peers.ok()) return peers.status();
    for (const PeerInfo& peer : *peers) {
      if (!faulty_.contains(peer.index)) continue;
      for (const auto& [kind, count] : peer.faults) faults += count;
    }
  }
  return faults;
}

}  // namespace decentd::drill
