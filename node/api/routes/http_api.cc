#include "node/api/routes/http_api.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "node/api/ask/api_access.h"
#include "node/api/ask/cancelling.h"
#include "node/api/ask/rights.h"
#include "node/api/routes/callers.h"
#include "node/api/routes/deletion_routes.h"
#include "node/api/routes/document_reply.h"
#include "node/api/routes/formats.h"
#include "node/api/error_reply.h"
#include "node/api/routes/node_replies.h"
#include "node/api/routes/operator_routes.h"
#include "node/api/routes/round_replies.h"
#include "node/api/router.h"
#include "node/api/routes/static_files.h"
#include "node/api/routes/usage_reply.h"
#include "node/api/workers.h"
#include "node/base/http/http_server.h"
#include "node/base/http/query.h"
#include "node/base/http/server_tls.h"
#include "node/spending/flush_thread.h"
#include "node/base/text/host_port.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// A web page can send other types to this machine without asking the browser's user first.
constexpr std::string_view kBodyTypes[] = {"application/json", "application/octet-stream"};
constexpr int64_t kRestartSeconds = 5;
constexpr std::chrono::milliseconds kUpkeepInterval{250};

absl::Status CheckExposure(const HttpOptions& options, bool has_keys, const HostPort& address) {
  if (IsLoopback(address.host)) return absl::OkStatus();
  if (!has_keys) {
    return absl::FailedPreconditionError(
        absl::StrCat("http.listen: other machines can connect to ", FormatHostPort(address),
                     " and would ask at your cost; set http.api_keys, or listen on 127.0.0.1"));
  }
  if (options.insecure || !options.tls_key.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "http.listen: other machines can connect to ", FormatHostPort(address), " without TLS; set ",
      "http.tls_certificate and http.tls_key. If a proxy provides TLS, set http.insecure: true"));
}

HttpReply ErrorFor(const HttpRequest& request, const ApiError& error) {
  return ErrorReply(error, VendorOf(request).error);
}

HttpReply NoSuchUrl(const Router& router, const HttpRequest& request) {
  ApiError error{.status = 404, .code = "unknown_url"};
  error.message = absl::StrCat("unknown request URL: ", request.method, " ", request.path);
  const std::string versioned = "/v1" + request.path;
  if (!router.Allowed(versioned, request.from_operator).empty()) {
    absl::StrAppend(&error.message, "; the address of the API ends with /v1: try ", versioned);
  } else if (const size_t last = request.path.rfind("/v1/"); last != 0 && last != std::string::npos) {
    absl::StrAppend(&error.message, "; the client's base URL is too long: try ",
                    request.path.substr(last));
  }
  return ErrorFor(request, error);
}

HttpReply WrongKey(const Callers& callers, const HttpRequest& request) {
  const std::string header = VendorOf(request).key_header;
  ApiError error{.status = 401, .message = "wrong API key", .code = "invalid_api_key"};
  if (request.authorization.empty() && !request.headers.contains(header)) {
    error.message = absl::StrCat("missing API key; send '",
                                 header.empty() ? "Authorization: Bearer" : header + ":", " KEY'");
  } else if (!callers.needs_key()) {
    error.message += "; this node has no keys, so create a new one with 'decentctl access add'";
  }
  return ErrorFor(request, error);
}

// With status 401, because the remedy is a key, for which the chat then asks.
HttpReply OtherAccount(const HttpRequest& request) {
  return ErrorFor(
      request, {.status = 401,
                .message = Concat("without API keys, this node accepts only its own user and root, but ",
                                  request.user ? "another account has opened this connection"
                                               : "it cannot tell who has opened this connection",
                                  "; the node's user can create a key with 'decentctl access add",
                                  request.user ? "'" : " me --scope all'"),
                .code = "account_not_allowed"});
}

HttpReply WrongMethod(const HttpRequest& request, const std::string& allowed) {
  HttpReply reply = ErrorFor(request, {.status = 405,
                                       .message = absl::StrCat(request.path, " supports ", allowed),
                                       .code = "method_not_allowed"});
  reply.headers.emplace_back("Allow", allowed);
  return reply;
}

HttpReply StoppingReply() {
  return {.status = 503, .body = Dump({{"status", "not_ready"}, {"reason", kStoppingReason}}) + "\n"};
}

bool HasKnownType(const std::string& content_type) {
  const std::string type(
      absl::StripAsciiWhitespace(content_type.substr(0, content_type.find(';'))));
  return std::ranges::any_of(kBodyTypes, [&](std::string_view known) {
    return absl::EqualsIgnoreCase(type, std::string(known));
  });
}

}  // namespace

struct HttpApi::Impl {
  Impl(const HttpOptions& options, const ApiKeys& api_keys, ApiNode n)
      : callers(api_keys, options.limits, options.needs_key()),
        origins(options.origins),
        node(std::move(n)),
        access{node.council,
               node.check,
               node.roster,
               node.key,
               std::make_shared<AdmissionControl>(LimitsByCaller(api_keys), options.limits,
                                                  StillPromising(node.council)),
               proofs,
               std::make_shared<CostEstimator>(node.council, *proofs,
                                               node.prices_before_bills),
               std::make_shared<Budgets>(
                   node.budgets, node.spending.ledger(),
                   OptionsOfBudgets(node.spending.node(), node.council, *proofs)),
               std::make_shared<RepeatedRequests>(),
               workers,
               std::chrono::milliseconds(options.request_timeout_ms),
               options.tool_policy,
               options.progress,
               node.drafts,
               node.owners,
               node.rounds_with_prefix,
               node.members_at_upgrade,
               node.own_nodes} {}
  ~Impl() {
    server.reset();
    workers.Stop();  // before the objects that tasks use
    access.pdfs->Stop();
    operator_worker.Stop();
    deletions.Stop();
    recoveries.Stop();
    long_reads.Stop();
  }

  // The work that belongs to no connection.
  void Upkeep() const {
    CancelAbandoned(access);
    access.budgets->EnterAll().IgnoreError();  // the next question or `usage` reports a failing disk
    access.budget_queue->Advance(BudgetQueue::Clock::now());
  }

  // A route that reads many stored rounds.
  Route LongRead(std::string pattern, const char* type,
                 const std::function<absl::StatusOr<std::string>(const HttpRequest&)>& read) {
    const auto reply = [type, read](const Call& call) {
      if (call.exchange->gone()) return;
      absl::StatusOr<std::string> body = read(call.exchange->request());
      if (!body.ok()) return call.exchange->Reply(ErrorReply(FromStatus(body.status())));
      const char* sent = IsValidUtf8(*body) ? type : "application/octet-stream";  // with a signature
      call.exchange->Reply({.body = *std::move(body), .content_type = sent});
    };
    return {"GET", std::move(pattern), Access::kKey, false, [this, reply](const Call& call) {
              if (!long_reads.Run([reply, call] { reply(call); })) {
                call.exchange->Reply(ErrorReply(TooManyWait()));
              }
            }};
  }

  Route HistoryRoute(const std::string& what, const char* type) {
    return LongRead(
        what.empty() ? "/v1/history" : "/v1/history/" + what, type,
        [this, what](const HttpRequest& request) { return node.history(what, request.query); });
  }

  absl::StatusOr<std::string> MembersJson(const HttpRequest& request) const {
    int64_t since = 0;
    for (const auto& [name, value] : QueryParameters(request.query)) {
      if (name == "since_unix_ms" && (!ParseNumber(value, since) || since < 0)) {
        return InvalidArgument("'since_unix_ms' must be an integer of at least 0");
      }
    }
    const absl::StatusOr<members::Table> table = node.members_table(since);
    if (!table.ok()) return table.status();
    return Dump(table->ToJson(node.roster())) + "\n";
  }

  NodeStatus StatusWithRecent(const PublicKey& client) const {
    NodeStatus status = StatusFor(access, client);
    node.add_recent(status);
    if (ReadsAllRounds(access, client)) return status;
    for (MemberPace& member : status.members) member.recent.latest_round.clear();  // of another key
    return status;
  }

  // Empty without a valid challenge.
  std::string SignedChallenge(const HttpRequest& request) const {
    for (const auto& [name, value] : QueryParameters(request.query)) {
      const auto challenge = name == "challenge" ? Digest::FromHex(value) : std::nullopt;
      if (challenge && node.identity != nullptr) return SignChallenge(*node.identity, *challenge);
    }
    return "";
  }

  std::vector<Route> MakeRoutes() {
    const auto file = [](const Call& call) { call.exchange->Reply(StaticFile(call.argument)); };
    const auto reply = [](auto make) {
      return [make](const Call& call) { call.exchange->Reply(make(call)); };
    };
    const auto of_rounds = [this](auto method) {
      return [this, method](const Call& call) { (rounds.*method)(call); };
    };
    constexpr Access kOpen = Access::kOpen, kKey = Access::kKey, kClient = Access::kClient,
                     kAsk = Access::kAsk, kRound = Access::kRound;
    constexpr bool kSlow = true, kQuick = false;
    std::vector<Route> routes = {
        {"GET", "/", kOpen, kQuick, file},
        {"GET", "/dashboard/{file*}", kOpen, kQuick, file},
        {"GET", "/openapi.json", kOpen, kQuick,
         reply([](const Call&) { return ApiDescription(); })},
        {"GET", "/healthz", kOpen, kQuick,
         reply([](const Call&) { return HttpReply{.body = "{\"status\":\"ok\"}\n"}; })},
        {"GET", "/readyz", kOpen, kQuick, reply([this](const Call& call) {
           if (node.waiting->closed()) return StoppingReply();
           const Roster roster = node.roster();
           return ReadyReply(node.council.Status(), !callers.IsStranger(call.exchange->request()),
                             &roster);
         })},
        {"GET", "/metrics", Access::kMetrics, kSlow, reply([this](const Call&) {
           return HttpReply{.body = node.metrics(),
                            .content_type = "text/plain; version=0.0.4; charset=utf-8"};
         })},
        {"POST", "/v1/documents", kAsk, kSlow,
         [this](const Call& call) { ReplyWithDocument(access, call); }},
        {"POST", "/v1/queries", kAsk, kSlow, of_rounds(&RoundReplies::CreateSigned)},
        {"POST", "/v1/rounds", kAsk, kSlow, of_rounds(&RoundReplies::Create)},
        {"GET", "/v1/rounds", kClient, kSlow, of_rounds(&RoundReplies::List)},
        {"GET", "/v1/rounds/{id}", kRound, kSlow, of_rounds(&RoundReplies::One)},
        {"POST", "/v1/rounds/{id}/cancel", Access::kCancel, kSlow,
         of_rounds(&RoundReplies::Cancel)},
        {"GET", "/v1/rounds/{id}/events", kRound, kQuick, of_rounds(&RoundReplies::Events)},
        {"GET", "/v1/rounds/{id}/bundle", kRound, kSlow, of_rounds(&RoundReplies::Bundle)},
        {"GET", "/v1/rounds/{id}/receipt", kRound, kSlow, of_rounds(&RoundReplies::ReceiptOfRound)},
        {"GET", "/v1/estimates", kClient, kSlow, of_rounds(&RoundReplies::Estimates)},
        LongRead("/v1/members", "application/json",
                 [this](const HttpRequest& request) { return MembersJson(request); }),
        LongRead("/v1/usage", "application/json",
                 [this](const HttpRequest& request) {
                   return LedgerJson(node.spending, *access.budgets, node.roster().n(), request.query);
                 }),
        HistoryRoute("", "application/json"),
        HistoryRoute("checkpoint", "text/plain; charset=utf-8"),
        HistoryRoute("checkpoints", "text/plain; charset=utf-8"),
        HistoryRoute("consistency", "application/octet-stream"),
        HistoryRoute("deleted", "application/octet-stream"),
        HistoryRoute("inclusion", "application/octet-stream"),
        HistoryRoute("leaves", "application/octet-stream"),
        HistoryRoute("retention", "application/octet-stream"),
        {"GET", "/v1/nodes", kClient, kQuick, reply([this](const Call& call) {
           ClientLimits limits = access.limits->LimitsOf(call.client);
           const ToolPolicy of_node = access.tool_policy.Get();
           for (const auto& tool : of_node.guard) limits.tool_policy.guard.push_back(tool);
           return NodesReply(StatusWithRecent(call.client), node.peers(), node.roster(), limits,
                             SignedChallenge(call.exchange->request()));
         })},
        {"GET", "/v1/peers", kClient, kQuick,
         reply([this](const Call&) { return PeersReply(node.peers()); })},
        {"GET", "/v1/roster", kClient, kQuick,
         reply([this](const Call&) { return RosterReply(node.council.Status(), node.roster()); })},
        {"GET", "/v1/evidence", kKey, kSlow,
         reply([this](const Call&) { return EvidenceReply(node.council); })},
        {"GET", "/v1/evidence/{id}", kKey, kSlow,
         reply([this](const Call& call) { return OneEvidenceReply(node.council, call.argument); })},
    };
    std::ranges::move(FormatRoutes(access), std::back_inserter(routes));
    std::ranges::move(OperatorRoutes(node.actions, operator_worker, recoveries),
                      std::back_inserter(routes));
    std::ranges::move(DeletionRoutes(access, node.actions.deletion, deletions, operator_worker),
                      std::back_inserter(routes));
    routes.push_back(OpenRoundsOfKeyRoute(access));
    return routes;
  }

  // The reply to a request that is rejected by its headers. `route`: null if there is none.
  std::optional<HttpReply> Refuse(const HttpRequest& request, const Route* route,
                                  const std::optional<PublicKey>& caller) const {
    if (route != nullptr && route->access == Access::kOpen) return std::nullopt;
    if (callers.ByForeignName(request)) {
      return ErrorFor(request,
                      {.status = 403,
                       .message = "without API keys, only requests to localhost are accepted; "
                                  "if a proxy forwards requests, set http.api_keys",
                       .code = "host_not_allowed"});
    }
    if (callers.ByOtherAccount(request)) return OtherAccount(request);
    if (!caller) return WrongKey(callers, request);
    if (route == nullptr) {
      const std::string allowed = router.Allowed(request.path, request.from_operator);
      return allowed.empty() ? NoSuchUrl(router, request) : WrongMethod(request, allowed);
    }
    if (const auto error = WhyForbidden(access.limits->LimitsOf(*caller), route->access)) {
      return ErrorFor(request, *error);
    }
    if (route->access == Access::kAsk && node.waiting->closed()) {
      ApiError error = ServerError(503, "node_stopping", "this node stops; no question was asked");
      error.retry_after = kRestartSeconds;
      return ErrorFor(request, error);
    }
    // A cancellation and a deletion need no body, and a foreign web page cannot know a round's id.
    const bool has_body =
        route->method != "GET" && route->method != "DELETE" && route->access != Access::kCancel;
    if (has_body && !request.from_operator && !HasKnownType(request.content_type)) {
      return ErrorFor(request,
                      {.status = 415,
                       .message = "expected Content-Type: application/json",
                       .code = "unsupported_media_type"});
    }
    return std::nullopt;
  }

  // A browser asks with OPTIONS whether a page of another origin may send a request.
  HttpHeaders HeadersFor(const HttpRequest& request) const {
    if (std::ranges::count(origins.Get(), request.origin) == 0) return {};
    HttpHeaders headers = {
        {"Access-Control-Allow-Origin", request.origin},
        {"Vary", "Origin"},
        {"Access-Control-Expose-Headers",
         "Location, Retry-After, x-should-retry, Decent-Warning, Decent-Confidence"}};
    if (request.method == "OPTIONS") {
      headers.emplace_back("Access-Control-Allow-Methods", "GET, POST, DELETE");
      headers.emplace_back("Access-Control-Allow-Headers", "*, Authorization");
      headers.emplace_back("Access-Control-Max-Age", "600");
    }
    return headers;
  }

  std::variant<HttpReply, Admitted> Admit(const HttpRequest& request) {
    if (request.method == "OPTIONS" && !HeadersFor(request).empty()) {
      return HttpReply{.status = 204};
    }
    Call call;
    const Route* route =
        router.Find(request.method, request.path, request.from_operator, &call.argument);
    const std::optional<PublicKey> caller = callers.CallerOf(request);
    if (std::optional<HttpReply> refused = Refuse(request, route, caller)) return *refused;
    Admitted admitted;
    if (route->access != Access::kOpen) {
      const ClientLimits& limits = callers.LimitsOf(*caller);
      call.client = *caller;
      admitted.max_body_bytes = limits.max_body_bytes;
      admitted.revoked =
          std::bind_front(&Impl::Revoked, this, AccessInUse(access, route->access, call), *caller);
      admitted.held = callers.Begin(*caller);
      if (!admitted.held) {
        return ErrorFor(request, FromStatus(absl::ResourceExhaustedError(absl::StrCat(
            "too many concurrent requests for this API key (limit ",
            limits.max_concurrent_requests, ", max_concurrent_requests); retry when one has ",
            "finished"))));
      }
    }
    admitted.handle = [this, route, call](std::shared_ptr<HttpExchange> exchange) {
      Run(*route, {std::move(exchange), call.argument, call.client});
    };
    return admitted;
  }

  // Since the request began, its key can have been removed, narrowed or expired.
  std::optional<HttpReply> Revoked(Access needed, const PublicKey& client,
                                   const HttpRequest& request) const {
    if (callers.CallerOf(request) != client) return WrongKey(callers, request);
    const std::optional<ApiError> error = WhyForbidden(access.limits->LimitsOf(client), needed);
    return error ? std::optional(ErrorFor(request, *error)) : std::nullopt;
  }

  void Run(const Route& route, const Call& call) {
    if (route.access == Access::kAsk || route.access == Access::kRound) {
      node.waiting->Add([weak = std::weak_ptr(call.exchange)] {
        const std::shared_ptr<HttpExchange> exchange = weak.lock();
        return exchange && !exchange->hung_up();
      });
    }
    if (!route.slow && !HiddenRound(access, route.access, call)) return route.run(call);
    const auto task = [this, &route, call] {
      if (call.exchange->gone()) return;
      const std::optional<RoundId> hidden = HiddenRound(access, route.access, call);
      if (hidden && !ClaimAsAsker(access, call, *hidden)) {
        return call.exchange->Reply(ErrorReply(NotOwnRound(*hidden)));
      }
      if (route.slow) return route.run(call);
      call.exchange->Post([&route, call] { route.run(call); });
    };
    // Questions do not wait behind readers of stored rounds.
    const bool queued =
        workers.Run(task, route.method == "POST" ? Workers::Turn::kFirst : Workers::Turn::kLast);
    if (!queued) call.exchange->Reply(ErrorFor(call.exchange->request(), TooManyWait()));
  }

  HttpHandler Handler() {
    return {[this](const HttpRequest& request) { return Admit(request); },
            UnreadReply,
            [this](const HttpRequest& request, int status) {
              std::string ignored;
              const Route* route =
                  router.Find(request.method, request.path, request.from_operator, &ignored);
              node.answered(request.method, route == nullptr ? "" : route->pattern, status);
            },
            [this](const HttpRequest& request) { return HeadersFor(request); }};
  }

  Callers callers;
  const LiveSetting<std::vector<std::string>> origins;
  const ApiNode node;
  Workers workers;
  Workers operator_worker{1};  // a backup must not delay other requests
  Workers long_reads{1};       // nor must a sum over all rounds, a search, or an audit
  Workers deletions{1};        // nor must the wait for a peer
  Workers recoveries{1, limits::kMaxNodes};  // a thread for each peer
  const std::shared_ptr<Proofs> proofs = std::make_shared<Proofs>(node.council, workers);
  const ApiAccess access;
  spending::FlushThread upkeep{kUpkeepInterval, [this] { Upkeep(); }};
  RoundReplies rounds{access, node.find_rounds, long_reads};
  const Router router{MakeRoutes()};
  std::unique_ptr<HttpServer> server;
  bool has_tls = false;
};

HttpApi::HttpApi(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
HttpApi::~HttpApi() { Shutdown(); }

absl::StatusOr<std::unique_ptr<HttpApi>> HttpApi::Start(const HttpOptions& options,
                                                        ApiKeys api_keys, ApiNode node) {
  const absl::StatusOr<HostPort> address = ParseHostPort(options.listen, /*allow_any_port=*/true);
  if (!address.ok()) return address.status();
  const bool has_keys = options.needs_key() || !api_keys.empty();
  absl::Status exposure = CheckExposure(options, has_keys, *address);
  if (!exposure.ok()) return exposure;
  std::shared_ptr<ServerTls> tls;
  if (!options.tls_key.empty()) {
    auto loaded = ServerTls::Load(options.tls_certificate, options.tls_key, node.warn);
    if (!loaded.ok()) return loaded.status();
    tls = *std::move(loaded);
  }
  auto impl = std::make_unique<Impl>(options, api_keys, std::move(node));
  impl->has_tls = tls != nullptr;
  auto server = HttpServer::Start(*address, std::move(tls),
                                  {.connections = options.max_connections}, impl->Handler());
  if (!server.ok()) return server.status();
  impl->server = *std::move(server);
  return std::unique_ptr<HttpApi>(new HttpApi(std::move(impl)));
}

absl::Status HttpApi::AddOperatorSocket(const std::string& path) {
  return impl_->server->AddOperatorSocket(path);
}

void HttpApi::Reload(const HttpOptions& options, const ApiKeys& api_keys) {
  impl_->origins.Set(options.origins);
  impl_->access.request_timeout.Set(std::chrono::milliseconds(options.request_timeout_ms));
  impl_->access.tool_policy.Set(options.tool_policy);
  impl_->access.progress.Set(options.progress);
  // In the other order, a new key would briefly have the scope `all`.
  impl_->access.limits->SetLimits(LimitsByCaller(api_keys), options.limits);
  impl_->callers.Replace(api_keys, options.limits, options.needs_key());
}

int HttpApi::port() const { return impl_->server->address().port; }
std::string HttpApi::url() const {
  return absl::StrCat(impl_->has_tls ? "https://" : "http://",
                      FormatHostPort(impl_->server->address()));
}
void HttpApi::Shutdown() { impl_->server->Shutdown(); }

std::vector<std::string> HttpApi::routes() const {
  std::vector<std::string> routes;
  for (const Route& route : impl_->router.routes()) {
    routes.push_back(absl::StrCat(route.method, " ", route.pattern));
  }
  return routes;
}

}  // namespace decentd
