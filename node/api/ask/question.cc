#include "node/api/ask/question.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "node/api/ask/approvals.h"
#include "node/api/ask/cancelling.h"
#include "node/api/ask/guard_warnings.h"
#include "node/api/ask/rights.h"
#include "node/api/ask/submission.h"
#include "node/api/members_param.h"
#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/second_pass.h"
#include "node/council/error_codes.h"
#include "node/questions/asking/audience.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/picture_readers.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"
#include "node/questions/asking/signed_query.h"
#include "node/questions/asking/stopped_role.h"
#include "node/questions/report/decent_json.h"

namespace decentd {
namespace {

constexpr std::chrono::milliseconds kMaxWaitForBudget{60'000}, kMaxSignedWaitForBudget{3'000};

ApiError QueryError(const absl::Status& status) {
  if (absl::IsPermissionDenied(status)) return OwnNodeError(status);
  if (LacksPictureReaders(status)) {  // as after a round in which too few members saw the picture
    return {.message = std::string(status.message()),
            .param = "messages",
            .code = "unsupported_parameter"};
  }
  if (!absl::IsOutOfRange(status)) return FromStatus(status);
  return {.message = std::string(status.message()),
          .param = "messages",
          .code = "context_length_exceeded"};
}

Guard GuardFor(const ClientLimits& limits) {
  return limits.guard_allows_missing_judges ? Guard::kPresentJudges : Guard::kAllJudges;
}

// A client that reads the result from the proof only learns the requirements that the query has.
std::optional<ApiError> MissingRequirement(const Query& query, const ToolOffer& required) {
  for (size_t i = 0; i < required.tools.size(); ++i) {
    const Tool &has = query.offer.tools[i], &needs = required.tools[i];
    if (query.judges_optional && needs.always_judged && !has.always_judged) {
      return ApiError{.message = absl::StrCat("the tool ", has.name, " needs always_judged in a ",
                                              "signed query whose judges are optional"),
                      .param = "always_judged",
                      .code = "assurance_required"};
    }
    if (has.guard != needs.guard) {
      return ApiError{.message = absl::StrCat("the tool ", has.name, " needs the guard in the ",
                                              "signed query (decentctl ask --guard)"),
                      .param = "guard",
                      .code = "assurance_required"};
    }
    if (!needs.require_agreed) continue;
    if (has.require_agreed && has.prose_arguments == needs.prose_arguments) continue;
    return ApiError{
        .message = absl::StrCat("the tool ", has.name, " needs require_agreed in the signed query, ",
                                "without further prose arguments (decentctl ask --require-agreed)"),
        .param = "require_agreed",
        .code = "assurance_required"};
  }
  return std::nullopt;
}

// A request cannot weaken the operator's minimum. A summary is no answer, and without it an agent
// would lose its conversation.
std::optional<ConfidenceLevel> MinimumFor(const ApiAccess& access, const PublicKey& client,
                                          const Query& query,
                                          std::optional<ConfidenceLevel> wanted) {
  const auto asked = AskedMessages(query);
  if (!asked.empty() && asked.back().content == kAskForSummary) return ConfidenceLevel::kRejected;
  return std::max(wanted, access.limits->LimitsOf(client).min_confidence);
}

// The name of a setting of the node or the key that applies to the query, or null. Such a setting
// counts on the whole council. A client could meet it with members that it expects to agree.
const char* OperatorsRequirement(const ApiAccess& access, const PublicKey& client,
                                 const Query& query) {
  if (query.candidates.empty() && !query.review && !IsCheck(query) &&
      MinimumFor(access, client, query, std::nullopt) > ConfidenceLevel::kLow) {
    return "min_confidence";
  }
  if (query.offer.use == ToolUse::kNone) return nullptr;
  ToolOffer plain;  // without the request's own requirements
  for (const Tool& tool : query.offer.tools) plain.tools.push_back({tool.name, "", ""});
  const ToolOffer required = WithPolicies(access, client, std::move(plain));
  for (const Tool& tool : required.tools) {
    if (tool.guard != Guard::kNone) return "guard";
    if (tool.require_agreed) return "require_agreed";
    if (tool.always_judged) return "always_judged";
  }
  return nullptr;
}

absl::Status AllowChoice(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                         const Query& query) {
  if (query.members.empty()) return CheckChoice(roster, query);
  const std::optional<MemberList> limit = access.limits->LimitsOf(client).members;
  // The operator has chosen these members, so the client gains nothing by naming them.
  if (limit && query.members.size() > 1 && AsksWholeLimit(roster, *limit, query)) {
    return CheckChoice(roster, query);
  }
  if (const char* setting = OperatorsRequirement(access, client, query)) {
    if (limit) {
      return OutsideLimitError(
          Concat("the operator's ", setting, " needs several members and allows no choice"), *limit);
    }
    return absl::PermissionDeniedError(
        absl::StrCat("this API key or node requires ", setting,
                     ", which a choice of members could weaken; ask the whole council"));
  }
  return CheckChoice(roster, query);
}

// Under another roster, the query's names could mean other models.
absl::Status AllowSigned(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                         const Verified<Query>& query) {
  if (const std::optional<MemberList> limit = access.limits->LimitsOf(client).members) {
    const Roster voting = VotingRosterOf(roster, *query);
    if (!CheckWith(Verifier(voting, Ed25519Scheme(), 0))(*query.envelope()).ok()) {
      return OutsideLimitError("the query is signed for another roster than the present one", *limit);
    }
    if (absl::Status within = CheckWithinLimit(roster, *limit, *query); !within.ok()) return within;
  }
  return AllowChoice(access, roster, client, *query);
}

RoundsOfRequest::Sources SourcesOfRounds(const ApiAccess& access, const RequestAttempt& attempt) {
  return {access.council, *access.proofs, *access.answers, attempt.before_slow_step};
}

SharedProof FindProof(const ApiAccess& access, const PublicKey& client,
                      const RequestAttempt& attempt, const RoundId& round) {
  if (!MayRead(access, client, round)) return nullptr;
  return attempt.rounds.Proof(SourcesOfRounds(access, attempt), round);
}

std::optional<StoredResult> FindResult(const ApiAccess& access, const PublicKey& client,
                                       const RequestAttempt& attempt, const RoundId& id) {
  const std::shared_ptr<const RoundId> aliased = access.aliases->Find(id);
  const RoundId reply = aliased ? *aliased : id;
  const RoundId round = access.council.GetRound(reply).ok() ? reply : ApprovedId(reply);
  const SharedProof stored = FindProof(access, client, attempt, round);
  const absl::StatusOr<RoundSummary> summary = access.council.GetRound(round);
  if (!summary.ok() || !stored) return std::nullopt;
  const int64_t created = summary->started_unix_ms / 1000;
  const ToolOffer required = WithPolicies(access, client, stored->query.offer);
  const Demand demand{MinimumFor(access, client, stored->query, DemandOf(stored->query))};
  const InquiryResult ended = ResultOfOneRound(stored, &required, demand);
  if (reply == round) {
    std::variant<RoundResult, ApiError> result = ResultForClient(
        access, client, OnWithheld::kDefault, ended, {{"decent", DecentJson(ReportOf(ended))}});
    if (auto* found = std::get_if<RoundResult>(&result)) {
      return StoredResult{std::move(*found), created};
    }
  }
  // The proof does not show whether the request had `on_withheld`, or whether the user approved.
  std::optional<RoundResult> earlier = EarlierResult(ended, reply);
  if (!earlier) return std::nullopt;
  return StoredResult{*std::move(earlier), created, /*only_history=*/true};
}

std::shared_ptr<const EarlierAnswer> FindAnswer(const ApiAccess& access, const PublicKey& client,
                                                const RequestAttempt& attempt, const RoundId& id) {
  if (!MayRead(access, client, id) && !MayRead(access, client, ApprovedId(id))) return nullptr;
  return attempt.rounds.Answer(SourcesOfRounds(access, attempt), id);
}

std::vector<NotedRound> FindNoted(const ApiAccess& access, const PublicKey& client,
                                  const RequestAttempt& attempt, const std::string& prefix) {
  if (!access.rounds_with_prefix) return {};
  const RoundsOfRequest::Sources sources = SourcesOfRounds(access, attempt);
  const auto find = [&] { return access.rounds_with_prefix(prefix); };
  std::vector<NotedRound> found;
  for (const RoundId& round : attempt.rounds.WithPrefix(sources, prefix, find)) {
    const std::optional<NotedRound> noted = attempt.rounds.Noted(sources, round);
    if (noted) found.emplace_back(*noted).is_readable = MayRead(access, client, round);
  }
  return found;
}

}  // namespace

bool WantsDrafts(const HttpRequest& request) {
  return std::ranges::count(QueryParameters(request.query), QueryParameter{"drafts", "true"}) > 0;
}

// The statuses are those of a round that has failed for the same cause.
ApiError ErrorOfObstacle(const Obstacle& obstacle) {
  if (obstacle.code == "context_length_exceeded") {
    return {.message = obstacle.message, .code = obstacle.code};
  }
  if (obstacle.code == kNodeUnavailable) return FromStatus(absl::UnavailableError(obstacle.message));
  return ServerError(obstacle.code == kNoQuorum ? 503 : 502, obstacle.code, obstacle.message);
}

std::variant<UtcOffset, ApiError> UtcOffsetOf(const HttpRequest& request) {
  UtcOffset offset;
  for (const auto& [name, value] : QueryParameters(request.query)) {
    if (name != "utc_offset_minutes") continue;
    int minutes = 0;
    const auto limit = kMaxUtcOffset.count();
    if (!absl::SimpleAtoi(value, &minutes) || minutes < -limit || minutes > limit) {
      return ApiError{.message = Concat(name, ": expected a whole number from -", limit, " to ", limit),
                      .param = name,
                      .code = "invalid_value"};
    }
    offset = std::chrono::minutes(minutes);
  }
  return offset;
}

ApiError OwnNodeError(const absl::Status& status) {
  return {.status = 403,
          .message = MessageOf(status),
          .param = "members",
          .code = "member_not_permitted"};
}

ApiError NoReceiptError() {
  return {.message = "a question to only this node's model has no receipt, because no other node "
                     "signs its answer; verify the round's proof instead",
          .param = "receipt",
          .code = "local_round"};
}

std::string WhyRoundWouldWait(const ApiAccess& access, const Query& query) {
  const Roster roster = access.roster();
  if (query.local || access.own_nodes.NeedsLocal(roster, query)) return "";
  const NodeStatus status = access.council.Status();
  // CheckPresence has the rule for chosen members.
  if (!status.no_quorum.empty() || status.linking || !status.voting || !query.members.empty()) {
    return status.no_quorum;
  }
  if (!query.candidates.empty()) return StoppedRoles(status, roster.WithoutWorkers());
  return StoppedRoles(status, roster, /*needs_judges=*/!query.judges_optional || query.judge_harm);
}

ToolOffer WithPolicies(const ApiAccess& access, const PublicKey& client, ToolOffer offer) {
  const ClientLimits& limits = access.limits->LimitsOf(client);
  ApplyToolPolicy(access.tool_policy.Get(), offer, GuardFor(limits));
  ApplyToolPolicy(limits.tool_policy, offer, GuardFor(limits));
  return offer;
}

void AddPolicies(const ApiAccess& access, const PublicKey& client, ChatRequest& request) {
  const ClientLimits& limits = access.limits->LimitsOf(client);
  for (Tool& tool : request.offer.tools) {
    if (tool.guard == Guard::kNone && request.policy != kGuardedModelName) continue;
    tool.guard = GuardFor(limits);
  }
  request.offer = WithPolicies(access, client, std::move(request.offer));
  const auto is_unguarded = [](const Tool& tool) { return tool.guard == Guard::kNone; };
  if ((!access.tool_policy.Get().guard.empty() || !limits.tool_policy.guard.empty()) &&
      AcceptsCalls(request.offer) && std::ranges::all_of(request.offer.tools, is_unguarded)) {
    request.warnings.push_back(UnguardedWarning());
  }
  // A person reads the notes, which have the judges' objections. A JSON value gets no notes.
  if (request.with_notes && request.sampling.response_format.empty() && !request.min_confidence) {
    request.min_confidence = ConfidenceLevel::kRejected;
  }
  request.min_confidence = MinimumFor(access, client, request, request.min_confidence);
}

RequestContext ContextFor(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                          const HttpRequest& request, const RequestAttempt& attempt) {
  const auto agent = request.headers.find("user-agent");
  const auto bound = [&](auto find) {
    return std::bind_front(find, std::cref(access), std::cref(client), std::cref(attempt));
  };
  return {.roster = roster,
          .now = absl::ToUnixSeconds(absl::Now()),
          .progress = access.progress,
          .find_result = bound(FindResult),
          .find_answer = bound(FindAnswer),
          .read_pdf = attempt.read_pdf,
          .find_proof = bound(FindProof),
          .find_noted = bound(FindNoted),
          .members_at_upgrade = access.members_at_upgrade,
          .member_limit = access.limits->LimitsOf(client).members,
          .own_nodes = access.own_nodes,
          .user_agent = agent == request.headers.end() ? "" : agent->second};
}

void Submit(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
            const std::shared_ptr<HttpExchange>& exchange, const Submitted& done) {
  const absl::Status allowed = AllowSigned(access, access.roster(), client, query);
  const auto error = allowed.ok()
                         ? MissingRequirement(*query, WithPolicies(access, client, query->offer))
                         : ChoiceError(allowed);
  if (error) return done({}, error);
  const std::vector<std::string_view> parameters = Split(exchange->request().query, '&');
  Accept(access, client, query,
         {.done = done,
          .watched = WantsDrafts(exchange->request()),
          .waits = std::ranges::count(parameters, std::string_view("waits=true")) > 0,
          .patience = kMaxSignedWaitForBudget,
          .is_connected = [exchange] { return !exchange->hung_up(); }});
}

std::optional<RoundId> Ask(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                           Step step, bool one_round, const std::shared_ptr<SharedRounds>& rounds,
                           bool watched, UtcOffset utc_offset) {
  const Submitted done = std::bind_front(&SharedRounds::Settle, rounds);
  if (rounds->cancelled()) return Reject(done, CancelledError());
  NewQuery& query = step.query;
  const ClientLimits& limits = access.limits->LimitsOf(client);
  if (limits.members) query.Limit(*limits.members);  // it can have changed since an earlier step
  absl::Status allowed = query.Address(&roster);
  // A list of all members meets the operator's requirements, as it meets a guard.
  if (allowed.ok() && ChoosesAll(roster, query) && !IsSolo(query) &&
      OperatorsRequirement(access, client, query) != nullptr) {
    query.ChooseAll();
  }
  if (allowed.ok()) allowed = AllowChoice(access, roster, client, query);
  if (!allowed.ok()) return Reject(done, ChoiceError(allowed));
  query.local = access.own_nodes.NeedsLocal(roster, query);
  if (step.limits.any() || HasBudget(limits)) {
    const Roster asked = roster.Chosen(query.asked());
    const std::vector<CostEstimate> estimates = access.costs->Estimate(
        asked, QuestionBytes(query, EncodeBody(query), &asked), OnlyPaidPhase(query));
    const CostLimits left = AsCostLimits(access.budgets->Left(KeyOfClient(client, limits)));
    if (const auto overrun = step.Afford(estimates, &roster, left)) {
      return Reject(done, {.message = overrun->message,
                           .param = overrun->limit,
                           .code = "cost_limit_exceeded"});
    }
  }
  const ToolOffer required = one_round ? query.offer : ToolOffer{};
  const NodeSet unreachable =
      query.committee == 0 ? NodeSet() : UnreachableIn(access.council.Status(), roster);
  const absl::StatusOr<Envelope> envelope =
      SignNewQuery(std::move(query), *access.key, roster.cluster_id(), access.request_timeout,
                   &roster, unreachable, utc_offset);
  if (!envelope.ok()) return Reject(done, QueryError(envelope.status()));
  const absl::StatusOr<Verified<Query>> checked = access.check(*envelope);
  if (!checked.ok()) return Reject(done, QueryError(checked.status()));
  if (const auto error = MissingRequirement(**checked, required)) return Reject(done, *error);
  const SharedRounds::Sent sent{roster.cluster_id(), {checked->body_digest()}};
  constexpr size_t kOriginBytes = 1'600;  // so that the cache holds about 8,000
  access.origins->Add(sent.round, {client, rounds}, kOriginBytes);
  // The query expires with the request's timeout, so the round needs a part of this time.
  return Accept(access, client, *checked,
                {.done = done,
                 .watched = watched,
                 .waits = !one_round,
                 .patience = std::min(kMaxWaitForBudget, access.request_timeout.Get() / 2),
                 .is_connected = [rounds] { return rounds->IsAwaited(); },
                 .is_cancelled = [rounds] { return rounds->cancelled(); },
                 .on_sent = [&access, rounds, sent] { CancelOwnRound(access, rounds->OnSent(sent)); }});
}

}  // namespace decentd
