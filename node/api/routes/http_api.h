// The HTTP API of a node: OpenAI's routes, rounds, nodes, evidence, metrics, health, the dashboard,
// and the operator's routes (API.md).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/api/ask/cost_estimator.h"
#include "node/api/ask/query_check.h"
#include "node/api/ask/round_owners.h"
#include "node/api/http_options.h"
#include "node/api/waiting_clients.h"
#include "node/base/http/http.h"
#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/council/drafts.h"
#include "node/council/operator_actions.h"
#include "node/council/peer_info.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/own_nodes.h"
#include "node/questions/report/members_table.h"
#include "node/questions/report/round_filter.h"
#include "node/spending/spending.h"
#include "storage/store.h"

namespace decentd {

// The parts of the node that the API uses. They are thread-safe and must outlive the API.
struct ApiNode {
  Council& council;
  QueryCheck check;
  std::function<Roster()> roster;        // for new questions
  std::shared_ptr<const Signer> key;     // signs questions that have no signature
  std::reference_wrapper<Store> budgets;  // for the clients' open rounds; only this API uses it
  spending::Spending& spending;
  PeerInfoProvider peers;
  std::function<std::string()> metrics;  // in Prometheus' text format
  OperatorActions actions;
  // Called for each reply with the route's pattern (empty: no such route) and the status.
  std::function<void(const std::string& method, const std::string& route, int status)> answered;
  std::function<void(const std::string&)> warn;  // for the operator
  // The members' record over the stored rounds. It can need a large part of a second.
  std::function<absl::StatusOr<members::Table>(int64_t since_unix_ms)> members_table =
      [](int64_t) { return members::Table(0); };
  std::function<void(NodeStatus&)> add_recent = [](NodeStatus&) {};  // sets the fields `recent`
  // For filters that are not plain. It can need as long.
  RoundFinder find_rounds = [](const RoundFilter&) { return absl::InvalidArgumentError("no index"); };
  // The stored rounds whose id begins with these bytes.
  std::function<std::vector<RoundId>(std::string_view)> rounds_with_prefix = [](std::string_view) {
    return std::vector<RoundId>();
  };
  // The body of GET /v1/history/WHAT?QUERY. `what` is empty for /v1/history itself.
  std::function<absl::StatusOr<std::string>(const std::string& what, const std::string& query)>
      history = [](const std::string&, const std::string&) { return absl::UnavailableError("no history"); };
  std::shared_ptr<DraftBoard> drafts = std::make_shared<DraftBoard>();
  std::shared_ptr<RoundOwners> owners{};  // only clients with an API key use it
  std::shared_ptr<WaitingClients> waiting = std::make_shared<WaitingClients>();
  CostEstimator::PricesOf prices_before_bills = [](const RosterNode&, Phase) { return std::nullopt; };
  MemberList members_at_upgrade{};  // as in RequestContext
  OwnNodes own_nodes{};
  const Signer* identity = nullptr;  // signs challenges
};

// Thread-safe. Runs on threads of its own.
class HttpApi {
 public:
  // Listens. FAILED_PRECONDITION if other machines could connect without API keys, or without TLS
  // and `insecure`. INVALID_ARGUMENT or NOT_FOUND for a wrong address or certificate. UNAVAILABLE if
  // the address cannot be bound.
  static absl::StatusOr<std::unique_ptr<HttpApi>> Start(const HttpOptions& options,
                                                        ApiKeys api_keys, ApiNode node);
  ~HttpApi();  // as Shutdown

  // Also serves a Unix socket, with the operator's routes and without API keys.
  absl::Status AddOperatorSocket(const std::string& path);

  // Replaces the keys, and all options except the address, TLS and `max_connections`.
  void Reload(const HttpOptions& options, const ApiKeys& api_keys);

  int port() const;
  std::string url() const;  // http://host:port with the port in use

  // "GET /v1/rounds/{id}" and so on.
  std::vector<std::string> routes() const;

  // Ends open requests with a reply, after at most two seconds.
  void Shutdown();

 private:
  struct Impl;
  explicit HttpApi(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace decentd
