// A client of one node's HTTP API (API.md), and of several nodes in turn.
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/core/ids.h"
#include "node/core/message.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/council/roster_proposal.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/cost.h"
#include "node/questions/client/http_call.h"
#include "node/questions/report/draft_events.h"
#include "node/questions/report/round_filter.h"

namespace decentd {

// Thread-safe. Calls block until the reply or a timeout. Replies are not trusted: only a bundle can be
// verified. Errors are those of Perform, and the node's own: INVALID_ARGUMENT (400, 413),
// UNAUTHENTICATED (401), PERMISSION_DENIED (403), NOT_FOUND (404), FAILED_PRECONDITION (409, 410, or the
// node does not vote), RESOURCE_EXHAUSTED (429, or the node is at a limit), UNAVAILABLE (other 50x).
class CouncilClient {
 public:
  CouncilClient(NodeAddress address, HttpClientOptions options)
      : address_(std::move(address)), options_(std::move(options)) {}

  const std::string& url() const { return address_.url; }
  // A copy whose calls end when `cancelled` returns true.
  CouncilClient Until(std::function<bool()> cancelled) const {
    HttpClientOptions options = options_;
    options.cancelled = std::move(cancelled);
    return {address_, std::move(options)};
  }
  // A copy whose calls prove that its API key belongs to the round's asker.
  CouncilClient AsAsker(const Signer& asker, const RoundId& round) const;

  // Returns when the node has stored the query. Appends the messages of the node's warnings.
  // `for_drafts`: the caller will watch them, so the node streams from its model. `cancelled`: as in
  // HttpCall. `waits`: a node without a quorum rejects the query with ABORTED.
  absl::StatusOr<RoundId> Submit(const Envelope& query,
                                 std::vector<std::string>* warnings = nullptr,
                                 bool for_drafts = false,
                                 std::function<bool()> cancelled = nullptr,
                                 bool waits = false) const;
  // Returns the round when the node has stored the cancellation. `signature` can be empty if the
  // node has signed the query.
  absl::StatusOr<RoundSummary> Cancel(const RoundId& round, const std::string& signature) const;
  // `holds_call`: as Council::HoldCall.
  absl::StatusOr<RoundSummary> GetRound(const RoundId& round, bool holds_call = false) const;
  absl::StatusOr<std::vector<RoundSummary>> ListRounds(size_t limit) const;  // newest first
  // Reads all pages up to the limit.
  absl::StatusOr<FoundRounds> FindRounds(const RoundFilter& filter) const;
  absl::StatusOr<std::string> GetBundle(const RoundId& round) const;
  // For the whole council and each committee. `only_judge`: the question has candidates.
  // `members`: as in Query.
  absl::StatusOr<std::vector<CostEstimate>> GetEstimates(
      size_t question_bytes, bool only_judge, const std::vector<std::string>& members = {}) const;
  // The reply of GET /v1/members, an object.
  absl::StatusOr<nlohmann::ordered_json> GetMembers(int64_t since_unix_ms = 0) const;
  absl::StatusOr<nlohmann::ordered_json> GetUsage(int64_t since_unix_ms) const;  // 0: today
  // The body of any route, which can take as long and be as large as a bundle.
  absl::StatusOr<std::string> Get(const std::string& path) const;
  absl::StatusOr<NodeStatus> GetStatus() const;
  // The same, with the node's reply to the challenge, as for IsSignedChallenge.
  absl::StatusOr<std::pair<NodeStatus, std::string>> Challenge(const Digest& challenge) const;
  absl::StatusOr<std::vector<PublicKey>> ListKeys() const;  // of the node's present roster
  // Adds the guard that the node demands from this client.
  absl::Status AddGuard(ToolOffer& offer) const;
  // The members to which the node limits the API key. No value without a limit, or without a key.
  absl::StatusOr<std::optional<MemberList>> GetMembersOfKey() const;
  absl::StatusOr<std::vector<PeerInfo>> ListPeers() const;
  absl::StatusOr<std::vector<RosterProposal>> ListProposals() const;
  absl::StatusOr<std::vector<StoredEvidence>> ListEvidence() const;  // without their bytes
  absl::StatusOr<std::string> GetEvidence(const std::string& id) const;
  // Calls `on_event` for each event after `after_seq`, until the last event (OK) or `deadline`.
  // If `on_drafts` is set, it receives all drafts after each change.
  absl::Status Watch(const RoundId& round, uint64_t after_seq, absl::Time deadline,
                     const std::function<void(const RoundEvent&)>& on_event,
                     const std::function<bool()>& cancelled = nullptr,
                     const std::function<void(const ShownDrafts&)>& on_drafts = nullptr) const;

 private:
  const NodeAddress address_;
  const HttpClientOptions options_;
};

// The status of a reply that reports an error: its code from the HTTP status, its message from the
// body.
absl::Status ErrorOf(const HttpResponse& response);

// Whether there was no connection or no reply in time, so that another node may succeed.
bool IsUnreachable(const absl::Status& status);

// Whether the node demands a protection that the query lacks: of tool calls, or fewer members.
bool DemandsAssurance(const absl::Status& status);
// Whether the node lacks a quorum or a chosen member. A returning link can change this soon.
bool MissesNodes(const absl::Status& status);
// Whether the node can accept the question after an earlier one of the API key has ended.
bool WaitsForBudget(const absl::Status& status);

using CouncilClients = std::vector<std::unique_ptr<CouncilClient>>;

// "a, c: reason; b: other reason".
std::string JoinReasons(const std::vector<std::pair<std::string, absl::Status>>& reasons);

// Asks one node after another and returns the first reply. UNAVAILABLE lists the reasons if no node can
// be reached. Other errors are returned immediately, with the node's address.
template <class Reply>
absl::StatusOr<Reply> AskInTurn(
    const CouncilClients& clients,
    const std::function<absl::StatusOr<Reply>(const CouncilClient&)>& call) {
  std::vector<std::pair<std::string, absl::Status>> reasons;
  for (const auto& client : clients) {
    absl::StatusOr<Reply> reply = call(*client);
    if (reply.ok()) return reply;
    reasons.emplace_back(client->url(), reply.status());
    if (!IsUnreachable(reply.status())) {
      return absl::Status(reply.status().code(), JoinReasons({reasons.back()}));
    }
  }
  return absl::UnavailableError(JoinReasons(reasons));
}

}  // namespace decentd
