#include "node/api/routes/round_replies.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "node/api/ask/rights.h"
#include "node/api/members_param.h"
#include "node/api/routes/own_requests.h"
#include "node/api/error_reply.h"
#include "node/base/http/query.h"
#include "node/questions/report/draft_events.h"
#include "node/questions/report/json.h"
#include "node/api/ask/cancelling.h"
#include "node/api/ask/cost_warnings.h"
#include "node/api/ask/guard_warnings.h"
#include "node/api/ask/question.h"
#include "node/questions/report/receipt_json.h"
#include "node/questions/report/round_json.h"
#include "node/codec/peer_codec.h"

namespace decentd {
namespace {

constexpr uint32_t kLargestPage = 100, kMaxSearchBytes = 1000;
constexpr int kBundles = 8;        // at once
constexpr size_t kSeqDigits = 15;  // what every reader of JSON holds exactly

struct Page : RoundFilter {
  Expand expand = Expand::kNothing;
};

std::variant<Page, ApiError> ReadPage(std::string query) {
  std::ranges::replace(query, '+', ' ');  // as most libraries encode the words of a search
  Page page;
  for (const auto& [name, value] : QueryParameters(query)) {
    ApiError error{.param = name, .code = "invalid_value"};
    if (name == "limit") {
      if (absl::SimpleAtoi(value, &page.limit) && page.limit >= 1 &&
          page.limit <= kLargestPage) {
        continue;
      }
      error.message = absl::StrCat("'limit' must be an integer from 1 to ", kLargestPage);
    } else if (name == "after") {
      const std::optional<Digest> digest = Digest::FromHex(value);
      if (digest) {
        page.after = RoundId{*digest};
        continue;
      }
      error.message = "'after' must be a round's id: 64 hexadecimal digits";
    } else if (name == "expand") {
      page.expand = value == "decent"   ? Expand::kDecent
                    : value == "result" ? Expand::kResult
                                             : Expand::kNothing;
      if (page.expand != Expand::kNothing) continue;
      error.message = "'expand' can be 'result' or 'decent'";
    } else if (name == "search") {
      page.search = Trim(value);
      if (value.size() <= kMaxSearchBytes && IsValidUtf8(value)) continue;
      error.message = absl::StrCat("'search' must be at most ", kMaxSearchBytes, " bytes of UTF-8");
    } else if (name == "since_unix_ms") {
      if (ParseNumber(value, page.since_unix_ms) && page.since_unix_ms >= 0) continue;
      error.message = "'since_unix_ms' must be an integer of at least 0";
    } else if (name == "fold") {
      page.fold = value == "true";
      if (page.fold || value == "false") continue;
      error.message = "'fold' can be 'true' or 'false'";
    } else if (name == "run" || name == "id_prefix") {
      (name == "run" ? page.run : page.id_prefix) = LowerCase(value);
      continue;
    } else {
      error.message = absl::StrCat("unknown parameter: '", name, "'");
      error.code = "unknown_parameter";
    }
    return error;
  }
  return page;
}

ApiError OfRound(const absl::Status& status, const RoundId& round) {
  ApiError error = FromStatus(status);
  error.round = round;
  return error;
}

// Says what is wrong with an id that is none.
std::optional<RoundId> RoundOf(const Call& call) {
  if (const std::optional<Digest> digest = Digest::FromHex(call.argument)) return RoundId{*digest};
  call.exchange->Reply(ErrorReply({.message = "a round's id has 64 hexadecimal digits",
                                   .param = "id",
                                   .code = "invalid_value"}));
  return std::nullopt;
}

// Replies with the round as soon as the node has accepted the question.
Submitted ReplyWithRound(const ApiAccess& access, const std::shared_ptr<HttpExchange>& exchange,
                         const Json& warnings, const std::vector<std::string>& ignored = {}) {
  return [&access, exchange, warnings, ignored](
             const RoundId& id, const std::optional<ApiError>& error) {
    if (error) return exchange->Reply(ErrorReply(*error));
    exchange->Post([&access, exchange, id, warnings, ignored] {
      const absl::StatusOr<RoundSummary> round = access.council.GetRound(id);
      if (!round.ok()) return exchange->Reply(ErrorReply(OfRound(round.status(), id)));
      HttpReply reply{.status = 202,
                      .body = RoundJson(*round, "", {}, access.roster(), ignored, warnings),
                      .headers = {{"Location", absl::StrCat("/v1/rounds/", id.Hex())}}};
      if (!warnings.empty()) reply.headers.emplace_back(kWarningHeader, WarningHeader(warnings));
      exchange->Reply(std::move(reply));
    });
  };
}

// Of a round that ended here without a record.
ApiError GivenUp(const absl::Status& status, const RoundId& round) {
  ApiError error{.status = 410, .message = std::string(status.message())};
  error.code = "round_given_up";
  error.round = round;
  return error;
}

ApiError NoProof(const absl::Status& status, const RoundId& round) {
  if (absl::IsFailedPrecondition(status)) return GivenUp(status, round);
  ApiError error = OfRound(status, round);
  if (error.status == 404) error.code = "bundle_not_found";
  return error;
}

// The object `decent` of one round, in the detail that the call's parameters request.
std::variant<std::string, ApiError> RequestedAccount(const ApiAccess& access, const Call& call,
                                                     const RoundId& round) {
  ReportDetail detail = ReportDetail::kUnscored;
  for (const auto& [name, value] : QueryParameters(call.exchange->request().query)) {
    if (name == "explain" && value == "true") detail = ReportDetail::kExplained;
    if (name != "second_pass") continue;
    ApiError invalid{.message = "'second_pass' must be the id of a second pass of this round",
                     .param = name,
                     .code = "invalid_value"};
    const std::optional<Digest> digest = Digest::FromHex(value);
    if (!digest) return invalid;
    const RoundId second{*digest};
    if (!MayRead(access, call.client, second)) return NotOwnRound(second);
    absl::StatusOr<std::string> account = access.proofs->AccountAfter(round, second);
    if (absl::IsInvalidArgument(account.status())) return invalid;
    if (!account.ok()) return NoProof(account.status(), second);
    return *std::move(account);
  }
  return access.proofs->Account(round, detail);
}

void ReplyWithPage(const ApiAccess& access, const Call& call, const Page& page,
                   absl::StatusOr<FoundRounds> found) {
  if (!found.ok()) return call.exchange->Reply(ErrorReply(FromStatus(found.status())));
  const bool has_more = found->rounds.size() > page.limit;
  if (has_more) found->rounds.pop_back();
  const auto send = [exchange = call.exchange, expand = page.expand, has_more, runs = found->runs,
                     complete = found->complete](const std::vector<RoundSummary>& described,
                                                 const std::vector<std::string>& accounts) {
    exchange->Reply({.body = RoundsJson({described, runs, complete}, expand, accounts, has_more)});
  };
  std::optional<ReportDetail> detail;
  if (page.expand != Expand::kNothing) {
    detail = page.expand == Expand::kResult ? ReportDetail::kResult : ReportDetail::kMembers;
  }
  if (!access.proofs->Describe(std::move(found->rounds), detail, send)) {
    call.exchange->Reply(ErrorReply(TooManyWait()));
  }
}

}  // namespace

void RoundReplies::Create(const Call& call) const {
  access_.pdfs->Run(call.exchange, std::bind_front(&RoundReplies::ReadAndCreate, this, call));
}

void RoundReplies::ReadAndCreate(const Call& call, const RequestAttempt& attempt) const {
  const Roster roster = access_.roster();
  const RequestKey key(call.client, call.exchange->request());
  RequestContext context =
      ContextFor(access_, roster, call.client, call.exchange->request(), attempt);
  context.progress = false;  // only streams have it
  std::variant<ChatRequest, ApiError> parsed = ReadRequest(
      ReadRoundRequest, call.exchange->request().body, context, call.exchange->request().query);
  call.exchange->TakeBody();
  if (const auto* error = std::get_if<ApiError>(&parsed)) {
    return call.exchange->Reply(ErrorReply(*error));
  }
  ChatRequest& request = std::get<ChatRequest>(parsed);
  const std::shared_ptr<SharedRounds> rounds = access_.repeated->Join(key, nullptr);
  rounds->AddWaiting(call.exchange);  // the question can wait for the key's budget
  AddPolicies(access_, call.client, request);
  Json warnings = ExpectedCostWarnings(access_, call.client, request.cost_limits);
  for (const Json& warning : GuardWarnings(request)) warnings.push_back(warning);
  for (const Json& warning : request.warnings) warnings.push_back(warning);
  const auto done = [repeated = access_.repeated, key, rounds, exchange = call.exchange,
                     reply = ReplyWithRound(access_, call.exchange, warnings, request.ignored)](
                        const RoundId& round, const std::optional<ApiError>& error) {
    // Rejected requests must not displace the rounds that other clients have paid for.
    if (error) repeated->Leave(key, rounds, *exchange, RepeatedRequests::End::kFailed);
    reply(round, error);
  };
  if (!rounds->Claim(0, done)) return;
  Ask(access_, roster, call.client, Inquiry(std::move(request), &roster).First(),
      /*one_round=*/true, rounds, WantsDrafts(call.exchange->request()));
}

void RoundReplies::CreateSigned(const Call& call) const {
  if (const auto error = MisplacedChoiceError(nullptr, call.exchange->request().query)) {
    return call.exchange->Reply(ErrorReply(*error));
  }
  types::v1::Envelope body;
  std::optional<Envelope> envelope;
  if (body.ParseFromString(call.exchange->TakeBody())) envelope = FromProto(std::move(body));
  if (!envelope) {
    return call.exchange->Reply(ErrorReply(
        {.message = "the body must be a signed query: an Envelope of docs/internals/SPEC.md, section 2"}));
  }
  const absl::StatusOr<Verified<Query>> query = access_.check(*envelope);
  if (absl::IsFailedPrecondition(query.status())) {
    return call.exchange->Reply(ErrorReply({.status = 409,
                                            .message = std::string(query.status().message()),
                                            .code = "roster_retired"}));
  }
  if (absl::IsPermissionDenied(query.status())) {
    return call.exchange->Reply(ErrorReply(OwnNodeError(query.status())));
  }
  if (!query.ok()) return call.exchange->Reply(ErrorReply(FromStatus(query.status())));
  if (const auto error = WhyNotOwnQuery(access_, call, *query)) {
    return call.exchange->Reply(ErrorReply(*error));
  }
  Json warnings = ExpectedCostWarnings(access_, call.client, {});
  for (const Json& warning : GuardWarnings(**query)) warnings.push_back(warning);
  Submit(access_, call.client, *query, call.exchange,
         ReplyWithRound(access_, call.exchange, warnings));
}

void RoundReplies::Cancel(const Call& call) const {
  const std::optional<RoundId> round = RoundOf(call);
  if (!round) return;
  CancelForClient(access_, call.client, *round, call.exchange->request().body,
                  ReplyWithRound(access_, call.exchange, Json::array()));
}

void RoundReplies::List(const Call& call) const {
  const std::variant<Page, ApiError> read = ReadPage(call.exchange->request().query);
  if (const auto* error = std::get_if<ApiError>(&read)) {
    return call.exchange->Reply(ErrorReply(*error));
  }
  const Page& page = std::get<Page>(read);
  RoundFilter filter = static_cast<const RoundFilter&>(page);
  ++filter.limit;  // for has_more
  if (filter.after && !MayRead(access_, call.client, *filter.after)) {
    return call.exchange->Reply(ErrorReply(NotOwnRound(*filter.after)));
  }
  if (ReadsAllRounds(access_, call.client)) {
    filter.without_local = !ReadsAllLocalRounds(access_, call.client);
  } else {
    absl::StatusOr<std::set<RoundId>> own = access_.owners->RoundsOf(call.client);
    if (!own.ok()) return call.exchange->Reply(ErrorReply(FromStatus(own.status())));
    filter.only = *std::move(own);
  }
  if (filter.IsPlain()) {
    auto rounds = access_.council.ListRounds(filter.limit, filter.after);
    if (!rounds.ok()) return call.exchange->Reply(ErrorReply(FromStatus(rounds.status())));
    return ReplyWithPage(access_, call, page, FoundRounds{*std::move(rounds)});
  }
  const bool queued = long_reads_.Run([this, call, page, filter = std::move(filter)] {
    if (!call.exchange->gone()) ReplyWithPage(access_, call, page, find_(filter));
  });
  if (!queued) call.exchange->Reply(ErrorReply(TooManyWait()));
}

void RoundReplies::One(const Call& call) const {
  const std::optional<RoundId> round = RoundOf(call);
  if (!round) return;
  const auto parameters = QueryParameters(call.exchange->request().query);
  if (std::ranges::count(parameters, QueryParameter{"hold", "true"}) > 0) {
    access_.council.HoldCall(*round);
  }
  absl::StatusOr<RoundSummary> summary = access_.council.GetRound(*round);
  if (!summary.ok()) return call.exchange->Reply(ErrorReply(OfRound(summary.status(), *round)));
  const absl::StatusOr<std::vector<StoredEvidence>> evidence = access_.council.EvidenceOf(*round);
  if (!evidence.ok()) return call.exchange->Reply(ErrorReply(OfRound(evidence.status(), *round)));
  const std::variant<std::string, ApiError> account = RequestedAccount(access_, call, *round);
  if (const auto* error = std::get_if<ApiError>(&account)) {
    return call.exchange->Reply(ErrorReply(*error));
  }
  access_.proofs->AddLevel(*summary);
  HttpReply reply;
  reply.body = RoundJson(*summary, std::get<std::string>(account), *evidence, access_.roster());
  call.exchange->Reply(std::move(reply));
}

bool RoundReplies::BeginProof(const Call& call) {
  if (bundles_.fetch_add(1) >= kBundles) {
    --bundles_;
    call.exchange->Reply(ErrorReply(FromStatus(
        absl::UnavailableError(absl::StrCat("at most ", kBundles, " bundles are sent at once")))));
    return false;
  }
  call.exchange->OnEnd([this] { --bundles_; });
  return true;
}

void RoundReplies::ReceiptOfRound(const Call& call) {
  const std::optional<RoundId> round = RoundOf(call);
  if (!round || !BeginProof(call)) return;
  const absl::StatusOr<Proofs::Bundle> proof = access_.proofs->Read(*round);
  if (!proof.ok()) return call.exchange->Reply(ErrorReply(NoProof(proof.status(), *round)));
  if ((*proof)->query.local) return call.exchange->Reply(ErrorReply(NoReceiptError()));
  call.exchange->Reply({.body = Dump(ReceiptJson(**proof)) + "\n"});
}

void RoundReplies::Bundle(const Call& call) {
  const std::optional<RoundId> round = RoundOf(call);
  if (!round || !BeginProof(call)) return;
  absl::StatusOr<std::string> bundle = access_.council.GetBundle(*round);
  if (!bundle.ok()) return call.exchange->Reply(ErrorReply(NoProof(bundle.status(), *round)));
  HttpReply reply;
  reply.content_type = "application/octet-stream";
  reply.headers.emplace_back("Content-Disposition",
                             absl::StrCat("attachment; filename=\"", round->Hex(), ".bundle\""));
  reply.body = *std::move(bundle);
  call.exchange->Reply(std::move(reply));
}

void RoundReplies::Estimates(const Call& call) const {
  std::optional<uint32_t> bytes;
  bool only_judge = false, valid = true;
  Choice choice = Choice::Absent();
  for (const auto& [name, value] : QueryParameters(call.exchange->request().query)) {
    if (name == "question_bytes") {
      valid = valid && absl::SimpleAtoi(value, &bytes.emplace());
    } else if (name == "members") {
      choice = ParseChoice(value);
    } else {
      valid = valid && name == "only_judge" && value == "true";
      only_judge = true;
    }
  }
  if (!valid || !bytes) {
    return call.exchange->Reply(ErrorReply(
        {.message = "expected 'question_bytes', the length of the question, and optionally "
                    "'only_judge=true' and 'members'",
         .param = "question_bytes",
         .code = "invalid_value"}));
  }
  const Roster roster = access_.roster();
  NewQuery query({}, Transcript::OfRequest({}));
  if (const auto limit = access_.limits->LimitsOf(call.client).members) query.Limit(*limit);
  absl::Status chosen = query.Choose(&roster, choice);
  if (chosen.ok()) chosen = query.Address(&roster);
  if (!chosen.ok()) return call.exchange->Reply(ErrorReply(ChoiceError(chosen)));
  const Roster asked = roster.Chosen(query.asked());
  std::optional<Phase> only;
  if (query.asked().size() == 1) only = Phase::kAnswer;
  if (only_judge) only = Phase::kSheet;
  const std::vector<CostEstimate> estimates = access_.costs->Estimate(asked, *bytes, only);
  const auto list_of = [](const MemberCosts& costs) {
    Json list = Json::array();
    for (const auto& [name, cost] : costs) {
      list.push_back({{"agent", name},
                      {"total_tokens", OrNull(cost.total_tokens)},
                      {"cost_usd", OrNull(cost.usd)}});
    }
    return list;
  };
  Json reply = {{"object", "list"},
                {"data", Json::array()},
                {"solos", list_of(access_.costs->OfSolos(asked, *bytes))},
                {"members", list_of(estimates.front().members)},
                {"includes_thinking", estimates.front().includes_thinking}};
  for (const CostEstimate& estimate : estimates) reply["data"].push_back(ToJson(estimate));
  call.exchange->Reply({.body = absl::StrCat(Dump(reply), "\n")});
}

void RoundReplies::Events(const Call& call) const {
  const std::optional<RoundId> found = RoundOf(call);
  if (!found) return;
  const RoundId round = *found;
  const std::shared_ptr<HttpExchange>& exchange = call.exchange;
  uint64_t after = 0;
  const std::string& last_id = exchange->request().last_event_id;
  const bool digits = last_id.size() <= kSeqDigits &&
                      std::all_of(last_id.begin(), last_id.end(), absl::ascii_isdigit);
  if (!digits || (!last_id.empty() && !absl::SimpleAtoi(last_id, &after))) {
    return exchange->Reply(
        ErrorReply({.message = "Last-Event-ID must be the id of an event of this round: a number",
                    .param = "Last-Event-ID",
                    .code = "invalid_value"}));
  }
  // Begun with the first event that is behind the last one, or else once the past is told: for who
  // has the last event of all there is no stream, as for a round without events here.
  struct Stream {
    std::unique_ptr<Subscription> subscription, of_drafts;
    ShownDrafts drafts;
    bool begun = false;  // or answered
  };
  const auto stream = std::make_shared<Stream>();
  exchange->OnEnd([stream] {
    stream->subscription.reset();
    stream->of_drafts.reset();
  });
  exchange->OnStop([exchange] { exchange->EndStream(); });
  // From the first one on, so that a client that has the last event already, or names one that
  // never was, is told that the round is over.
  absl::StatusOr<std::unique_ptr<Subscription>> watched =
      access_.council.Watch(round, 0, [exchange, stream, round, after](const RoundEvent& event) {
        exchange->Post([exchange, stream, round, after, event] {
          if (event.seq > after) {
            if (!std::exchange(stream->begun, true)) exchange->StartStream(kStillOpen);
            exchange->Write(EventText(round, event));
          }
          if (!event.last()) return;
          if (std::exchange(stream->begun, true)) return exchange->EndStream();
          exchange->Reply({.status = 204});  // by which EventSource knows not to come back
        });
      });
  if (!watched.ok()) {
    ApiError error = OfRound(watched.status(), round);
    if (absl::IsFailedPrecondition(watched.status())) error = GivenUp(watched.status(), round);
    return exchange->Reply(ErrorReply(error));
  }
  stream->subscription = *std::move(watched);
  exchange->Post([exchange, stream] {
    if (!std::exchange(stream->begun, true)) exchange->StartStream(kStillOpen);
  });
  if (!WantsDrafts(exchange->request())) return;
  stream->of_drafts = access_.drafts->Watch(round, [exchange, stream, round](const Draft& draft) {
    exchange->Post([exchange, stream, round, draft] {
      exchange->Write(NextDraftEvent(round, draft, stream->drafts));
    });
  });
}

}  // namespace decentd
