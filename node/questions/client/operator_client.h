// An operator's requests to a node on this machine.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "node/council/compaction.h"
#include "node/council/council.h"
#include "node/council/deletion.h"
#include "node/council/recovery_step.h"
#include "node/questions/client/council_client.h"

namespace decentd {

// Thread-safe. UNAVAILABLE, with the next step, if no node runs with this data directory.
class OperatorClient {
 public:
  // INVALID_ARGUMENT if the path of the socket would be too long, or its file system has no sockets.
  // Does not connect yet.
  static absl::StatusOr<OperatorClient> For(const std::string& data_directory);

  absl::StatusOr<NodeStatus> GetStatus() const;
  bool IsStopping() const;  // the node only answers its waiting clients
  absl::StatusOr<std::vector<PeerInfo>> ListPeers() const;
  absl::StatusOr<std::vector<RosterProposal>> ListProposals() const;
  // The members whose logs this node has found to contradict their checkpoints.
  absl::StatusOr<std::vector<std::string>> ListRewrittenLogs() const;

  // An open round that an API key has asked. Only its client can cancel one that it has signed.
  struct RoundOfKey {
    std::string id;
    bool cancellable = false;
  };
  absl::StatusOr<std::vector<RoundOfKey>> ListOpenRoundsOf(const Digest& api_key) const;
  // The node's HTTP API with the operator's rights.
  CouncilClient AsClient() const { return {address_, {}}; }

  // As OperatorActions.
  absl::StatusOr<std::string> SetLogLevel(const std::string& level) const;
  absl::StatusOr<uint64_t> Backup(const std::string& directory) const;
  absl::StatusOr<Compaction> Compact() const;
  absl::StatusOr<RosterStatus> AdoptRoster(const std::string& text) const;
  absl::StatusOr<RosterStatus> RetireRoster(bool now, bool anyway) const;
  absl::StatusOr<RosterProposal> ProposeRoster(const std::string& line, const std::string& base) const;
  absl::Status WithdrawProposal() const;
  absl::StatusOr<RosterProposal> ApproveRoster(const std::string& id_or_line) const;
  absl::Status SetAddresses(const std::vector<std::string>& addresses) const;
  absl::Status Reload(std::vector<std::string>* needs_restart = nullptr) const;
  // `source`: a peer's name, or the absolute path of a folder.
  absl::StatusOr<RecoveryStep> RecoverRounds(const std::string& source, const std::string& cursor) const;
  // As DeletionActions.
  absl::StatusOr<Selection> SelectRounds(const DeletionWish& wish) const;
  absl::Status RemoveRounds(const std::vector<RoundToDelete>& rounds) const;
  absl::Status Purge() const;

 private:
  OperatorClient(std::string data_directory, const std::string& socket);
  absl::Status CheckRuns() const;

  std::string data_directory_;
  NodeAddress address_;
};

}  // namespace decentd
