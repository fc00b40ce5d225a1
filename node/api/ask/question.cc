#include "node/api/ask/question.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "node/council/optional_pictures.h"
#include "node/council/signed_query.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/report/decent_json.h"

namespace decentd {
namespace {

ApiError QueryError(const absl::Status& status) {
  if (!absl::IsOutOfRange(status)) return FromStatus(status);
  return {.message = std::string(status.message()),
          .param = "messages",
          .code = "context_length_exceeded"};
}

ApiError LimitError(const absl::Status& status) {
  ApiError error = FromStatus(status);
  const std::optional<int64_t> wait = RetryAfterSeconds(status);
  if (wait) error.retry_after = *wait;
  return error;
}

// OpenAI's clients know this code. Retries would fail until the next day.
ApiError BudgetError(const absl::Status& status) {
  ApiError error = FromStatus(status);
  if (!absl::IsResourceExhausted(status)) return error;
  error.code = "insufficient_quota";
  error.retry_after.reset();
  error.final = true;
  return error;
}

// If the question may have been accepted nevertheless, the error names its round.
ApiError SubmitError(const absl::Status& status, const RoundId& round) {
  switch (status.code()) {
    case absl::StatusCode::kResourceExhausted:  // a limit of the node, not of this client
      return FromStatus(absl::UnavailableError(status.message()));
    case absl::StatusCode::kFailedPrecondition: {
      ApiError error = FromStatus(status);
      error.code = "node_not_voting";
      return error;
    }
    case absl::StatusCode::kDeadlineExceeded:
      return {.message = std::string(status.message()), .code = "query_expired"};
    case absl::StatusCode::kInvalidArgument:
      return FromStatus(status);
    default: {
      ApiError error = FromStatus(status);
      error.round = round;
      return error;
    }
  }
}

bool HasBudget(const ClientLimits& limits) {
  return limits.max_tokens_per_day != 0 || limits.max_cost_usd_per_day != 0;
}

// Reserves the expected cost of a question in the client's budget.
absl::Status Reserve(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
                     const RoundId& round) {
  const ClientLimits& limits = access.limits->LimitsOf(client);
  if (!HasBudget(limits)) return absl::OkStatus();
  const std::vector<CostEstimate> estimates = access.costs->Estimate(
      access.roster(), QuestionBytes(*query, query.envelope()->body), !query->candidates.empty());
  return access.budgets->Add(client, limits, round,
                             LargestWithin(estimates, query->committee, {}).cost);
}

// The lower one of two limits for the same question.
std::optional<double> Lower(const std::optional<double>& a, const std::optional<double>& b) {
  return a && b ? std::min(*a, *b) : (a ? a : b);
}

ApiError TooExpensive(const CostEstimate& least, const CostLimits& limits) {
  ApiError error{.code = "cost_limit_exceeded"};
  const bool by_tokens = !CostLimits{limits.max_total_tokens, {}}.Allow(least.cost);
  error.param = by_tokens ? "max_total_tokens" : "max_cost_usd";
  error.message = absl::StrCat(
      "the limit is too low: ",
      least.committee == 0 ? "the council" : absl::StrCat("a committee of ", least.committee),
      " needs about ",
      by_tokens ? absl::StrCat(static_cast<uint64_t>(*least.cost.total_tokens), " tokens (limit ",
                               static_cast<uint64_t>(*limits.max_total_tokens))
                : absl::StrCat(*least.cost.usd, " USD (limit ", *limits.max_cost_usd),
      ", ", error.param, "); raise the limit or shorten the conversation");
  return error;
}

// On a worker: the largest committee within the limits of the request and the client's budget.
std::variant<uint32_t, ApiError> ChooseCommittee(const ApiAccess& access, const Roster& roster,
                                                 const PublicKey& client, const Query& query,
                                                 const ChatRequest& request) {
  const CostLimits& of_request = request.cost_limits;
  const std::vector<CostEstimate> estimates = access.costs->Estimate(
      roster, QuestionBytes(query, EncodeBody(query)), !query.candidates.empty());
  const CostLimits left = access.budgets->Left(client, access.limits->LimitsOf(client));
  const CostEstimate chosen =
      LargestWithin(estimates, query.committee,
                    {Lower(of_request.max_total_tokens, left.max_total_tokens),
                     Lower(of_request.max_cost_usd, left.max_cost_usd)},
                    query.offer.tools.empty() && !request.min_score ? 0 : roster.faulty_members(),
                    roster.parameters().majority);
  if (!of_request.Allow(chosen.cost)) return TooExpensive(chosen, of_request);
  if (request.fixed_committee && chosen.committee != query.committee) {
    return ApiError{.message = "the limit is too low to ask this committee",
                    .code = "cost_limit_exceeded"};
  }
  return chosen.committee;
}

// Whether this node reaches all members that answer and score.
bool ReachesCommittee(const ApiAccess& access, const Roster& roster, const RoundId& round,
                      const Query& query) {
  const Roster committee = RosterOf(roster, round, query);
  const NodeSet members = committee.panel(Phase::kAnswer) | committee.panel(Phase::kSheet);
  for (const RosterStatus& status : access.council.Status().rosters) {
    if (status.cluster_id != roster.cluster_id()) continue;
    return std::ranges::none_of(status.missing, [&](const std::string& name) {
      const std::optional<NodeIndex> node = roster.FindName(name);
      return node && members.Has(*node);
    });
  }
  return true;
}

// The nonce selects the members of a committee. A round would wait for members that are down, so
// this function tries other nonces.
absl::StatusOr<Envelope> Sign(const ApiAccess& access, const Roster& roster, Query query) {
  constexpr int kMaxTries = 20;
  if (query.committee == 0) {
    return SignNewQuery(std::move(query), *access.key, roster.cluster_id(), access.request_timeout,
                        &roster);
  }
  for (int tries = 1;; ++tries) {
    absl::StatusOr<Envelope> envelope =
        SignNewQuery(query, *access.key, roster.cluster_id(), access.request_timeout, &roster);
    if (!envelope.ok() || tries == kMaxTries ||
        ReachesCommittee(access, roster, RoundId{Sha256(envelope->body)}, query)) {
      return envelope;
    }
  }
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
    if (!needs.require_agreed) continue;
    if (has.require_agreed && has.prose_arguments == needs.prose_arguments) continue;
    return ApiError{
        .message = absl::StrCat("the tool ", has.name, " needs require_agreed in the signed query, ",
                                "without further prose arguments (decentctl ask --require-agreed); ",
                                "with a roster below version 3, use /v1/chat/completions"),
        .param = "require_agreed",
        .code = "assurance_required"};
  }
  return std::nullopt;
}

std::nullopt_t Reject(HttpExchange& exchange, const Submitted& done, ApiError error) {
  exchange.Post([done, error = std::move(error)] { done({}, error); });
  return std::nullopt;
}

std::optional<RoundId> Accept(const ApiAccess& access, const PublicKey& client,
                              const Verified<Query>& query,
                              const std::shared_ptr<HttpExchange>& exchange, const Submitted& done) {
  const RoundId round{query.body_digest()};
  if (exchange->gone()) return std::nullopt;
  if (absl::Status status = access.limits->Admit(client, round); !status.ok()) {
    return Reject(*exchange, done, LimitError(status));
  }
  if (absl::Status status = Reserve(access, client, query, round); !status.ok()) {
    access.limits->Settle(client, round, false);
    return Reject(*exchange, done, BudgetError(status));
  }
  const auto budgets = HasBudget(access.limits->LimitsOf(client)) ? access.budgets : nullptr;
  // The council may reply after the exchange or the server has ended.
  access.council.Submit(query, [client, round, exchange, done, limits = access.limits,
                                budgets](const absl::StatusOr<RoundId>& taken) {
    limits->Settle(client, round, taken.ok());
    if (budgets) budgets->Settle(client, round, taken.ok());
    exchange->Post([round, done, status = taken.status()] {
      if (status.ok()) return done(round, std::nullopt);
      done(round, SubmitError(status, round));
    });
  });
  return round;
}

ToolOffer WithPolicies(const ApiAccess& access, const PublicKey& client, ToolOffer offer) {
  ApplyToolPolicy(access.tool_policy, offer);
  ApplyToolPolicy(access.limits->LimitsOf(client).tool_policy, offer);
  return offer;
}

std::optional<StoredResult> FindResult(const ApiAccess& access, const PublicKey& client,
                                       const RoundId& id) {
  const std::shared_ptr<const RoundId> aliased = access.aliases->Find(id);
  const RoundId round = aliased ? *aliased : id;
  const absl::StatusOr<RoundSummary> summary = access.council.GetRound(round);
  const absl::StatusOr<Proofs::Bundle> stored = access.proofs->Read(round);
  if (!summary.ok() || !stored.ok()) return std::nullopt;
  const Proofs::Bundle proof = WithRequirements(access, client, *stored, (*stored)->query.offer);
  std::variant<RoundResult, ApiError> result =
      ResultOfRound(proof, {{"decent", DecentJson(*proof)}});
  if (!std::holds_alternative<RoundResult>(result)) return std::nullopt;
  return StoredResult{std::get<RoundResult>(std::move(result)), summary->started_unix_ms / 1000};
}

}  // namespace

Proofs::Bundle WithRequirements(const ApiAccess& access, const PublicKey& client,
                                const Proofs::Bundle& proof, const ToolOffer& offer) {
  if (proof->roster.Allows(Feature::kToolPolicy) || offer.tools.empty()) return proof;
  const auto copy = std::make_shared<CheckedBundle>(*proof);
  copy->query.offer = WithPolicies(access, client, offer);
  return copy;
}

RequestContext ContextFor(const ApiAccess& access, const Roster& roster, const PublicKey& client) {
  return {.roster = roster,
          .now = absl::ToUnixSeconds(absl::Now()),
          .progress = access.progress,
          .find_result = [&](const RoundId& round) { return FindResult(access, client, round); },
          .find_answer = [&](const RoundId& round) { return access.answers->Find(round); }};
}

void Submit(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
            const std::shared_ptr<HttpExchange>& exchange, const Submitted& done) {
  if (const auto error = MissingRequirement(*query, WithPolicies(access, client, query->offer))) {
    Reject(*exchange, done, *error);
  } else {
    Accept(access, client, query, exchange, done);
  }
}

std::optional<RoundId> Ask(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                           ChatRequest request, const std::shared_ptr<HttpExchange>& exchange,
                           const Submitted& done) {
  const ToolOffer required = WithPolicies(access, client, std::move(request.offer));
  Query query;
  query.messages = std::move(request.messages);
  // If the route does not wait, it cannot repeat a question that the models cannot see.
  if (!request.reply && !request.asks_about_picture && BeginsWithResult(query.messages)) {
    ReplaceNewPictures(query.messages);
  }
  query.sampling = std::move(request.sampling);
  query.offer = required;
  query.candidates = std::move(request.candidates);
  query.committee = request.committee;
  query.wait_for_all = request.wait_for_all;
  query.judges_optional = request.judges_optional && query.candidates.empty();
  query.nonce = request.note;
  if (request.cost_limits.any() || HasBudget(access.limits->LimitsOf(client))) {
    const auto chosen = ChooseCommittee(access, roster, client, query, request);
    if (const auto* error = std::get_if<ApiError>(&chosen)) return Reject(*exchange, done, *error);
    query.committee = std::get<uint32_t>(chosen);
  }
  const absl::StatusOr<Envelope> envelope = Sign(access, roster, std::move(query));
  if (!envelope.ok()) return Reject(*exchange, done, QueryError(envelope.status()));
  const absl::StatusOr<Verified<Query>> checked = access.check(*envelope);
  if (!checked.ok()) return Reject(*exchange, done, QueryError(checked.status()));
  if (const auto error = MissingRequirement(**checked, required); error && !request.reply) {
    return Reject(*exchange, done, *error);
  }
  return Accept(access, client, *checked, exchange, done);
}

}  // namespace decentd
