#include "node/api/ask/submission.h"

#include <string>
#include <vector>

#include "node/api/ask/question.h"
#include "node/api/ask/rights.h"
#include "node/api/members_param.h"
#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/council/error_codes.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/old_roster.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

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

ApiError ReservedBudgetError() {
  ApiError error = FromStatus(absl::ResourceExhaustedError(
      "the open questions of this API key could use the rest of its budget for today "
      "(max_cost_usd_per_day or max_tokens_per_day); retry when one has finished"));
  error.code = kBudgetReserved;
  return error;
}

// If the question may have been accepted nevertheless, the error names its round.
ApiError SubmitError(const absl::Status& status, const RoundId& round) {
  switch (status.code()) {
    case absl::StatusCode::kResourceExhausted:  // a limit of the node, not of this client
      return FromStatus(absl::UnavailableError(status.message()));
    case absl::StatusCode::kFailedPrecondition: {
      ApiError error = FromStatus(status);
      if (!IsRosterTooOld(status)) error.code = "node_not_voting";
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

// Reserves the expected cost of a question in the client's budget, as Budgets::Add.
absl::Status Reserve(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
                     const RoundId& round) {
  const ClientLimits& limits = access.limits->LimitsOf(client);
  // Verifying each recent proof would slow down a stream of short rounds. Only a limit needs it.
  const std::chrono::seconds max_age{HasBudget(limits) ? 0 : 10};
  const spending::ApiKey key = KeyOfClient(client, limits);
  const Roster roster = access.roster();
  const std::string& body = query.envelope()->body;
  const spending::Amount forecast = access.costs->ToReserve(roster, *query, body, max_age);
  std::optional<spending::Amount> worst;
  if (HasBudget(limits) && !access.council.GetRound(round).ok()) {
    worst = access.costs->WorstCase(roster, *query, body);
  }
  absl::Status added = access.budgets->Add(key, round, forecast, worst);
  if (!absl::IsResourceExhausted(added)) return added;
  const Roster asked = roster.Chosen(query->members);
  const std::vector<CostEstimate> estimates =
      access.costs->Estimate(asked, QuestionBytes(*query, body, &asked), OnlyPaidPhase(*query));
  const bool by_tokens = access.budgets->Left(key).tokens == 0;
  return absl::ResourceExhaustedError(
      Concat(MessageOf(added), NoteOnMostExpensive(estimates.front().members, by_tokens)));
}

// Without this check, the running members would be paid for a round that waits until its deadline.
// A client may always send the query of a known round again. While links come up, only a client
// that waits can ask again.
absl::Status CheckPresence(const ApiAccess& access, const Query& query, const RoundId& round,
                           bool waits) {
  if (query.members.empty() || query.local) return absl::OkStatus();
  if (access.council.GetRound(round).ok()) return absl::OkStatus();
  const NodeStatus status = access.council.Status();
  if (status.rejects_questions || (status.linking && !waits)) return absl::OkStatus();
  const Roster roster = access.roster();
  return CheckChosenArePresent(RosterOf(roster, round, query), UnreachableIn(status, roster));
}

// Submits an admitted question, or rejects it. False: it must wait for the key's open rounds.
bool Start(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
           const Sending& sending) {
  const RoundId round{query.body_digest()};
  // An ended round costs nothing more.
  const bool counts = (client != PublicKey{} || HasBudget(access.limits->LimitsOf(client))) &&
                      (!access.council.GetRound(round).ok() || StillRunning(access.council)(round));
  const absl::Status reserved = counts ? Reserve(access, client, query, round) : absl::OkStatus();
  if (absl::IsAborted(reserved)) return false;
  if (!reserved.ok()) {
    access.limits->Settle(client, round, false);
    Reject(sending.done, BudgetError(reserved));
    return true;
  }
  const auto budgets = counts ? access.budgets : nullptr;
  if (sending.watched) access.drafts->Expect(round, *query);
  // The council may reply after the exchange or the server has ended.
  access.council.Submit(query, [client, round, done = sending.done, limits = access.limits,
                                budgets](const absl::StatusOr<RoundId>& taken) {
    limits->Settle(client, round, taken.ok());
    const bool can_run = taken.ok() || taken.status().GetPayload(kRoundCanStillStart).has_value();
    if (budgets) budgets->Settle(client, round, can_run);
    if (taken.ok()) return done(round, std::nullopt);
    done(round, SubmitError(taken.status(), round));
  });
  sending.on_sent();
  return true;
}

void StartInTurn(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
                 const Sending& sending) {
  const RoundId round{query.body_digest()};
  const auto start = [&access, client, query, sending] {
    return Start(access, client, query, sending);
  };
  const bool has_no_turn =
      !HasBudget(access.limits->LimitsOf(client)) || access.council.GetRound(round).ok();
  if (has_no_turn && start()) return;
  // Some clients close their half of the connection after the request.
  const auto is_wanted = [sending, only_reads = !sending.is_connected()] {
    return !sending.is_cancelled() && (only_reads || sending.is_connected());
  };
  const auto give_up = [&access, client, round, done = sending.done] {
    access.limits->Withdraw(client, round);
    Reject(done, ReservedBudgetError());
  };
  access.budget_queue->Add(
      client, {BudgetQueue::Clock::now() + sending.patience, is_wanted, start, give_up});
}

}  // namespace

std::nullopt_t Reject(const Submitted& done, const ApiError& error) {
  done({}, error);
  return std::nullopt;
}

std::optional<RoundId> Accept(const ApiAccess& access, const PublicKey& client,
                              const Verified<Query>& query, const Sending& sending) {
  const Submitted& done = sending.done;
  const bool waits = sending.waits;
  const RoundId round{query.body_digest()};
  if (absl::Status status = CheckPresence(access, *query, round, waits); !status.ok()) {
    return Reject(done, ChoiceError(status));
  }
  if (const std::string cause = waits ? WhyRoundWouldWait(access, *query) : "";
      !cause.empty() && !access.council.GetRound(round).ok()) {
    return Reject(done, ErrorOfObstacle({kNoQuorum, cause + "; no model was asked"}));
  }
  if (absl::Status status = access.limits->Admit(client, round); !status.ok()) {
    return Reject(done, LimitError(status));
  }
  if (const std::optional<ApiError> error = ClaimRound(access, client, query)) {
    access.limits->Settle(client, round, false);
    return Reject(done, *error);
  }
  StartInTurn(access, client, query, sending);
  return round;
}

}  // namespace decentd
