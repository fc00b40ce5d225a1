#include "node/questions/client/nodes_client.h"

#include <memory>
#include <set>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/check.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/policies/check.h"
#include "node/questions/asking/proof_file.h"
#include "node/questions/client/ask.h"
#include "node/questions/client/cancel.h"

namespace decentd {
namespace {

Failure CancelledQuestion(std::optional<RoundId> round = std::nullopt) {
  return {Failure::Kind::kCancelled, "the question was cancelled", round};
}

void AddEstimates(const CostEstimates& more, CostEstimates& sum) {
  for (size_t i = 0; i < sum.size() && i < more.size(); ++i) {
    for (const auto unit : {&Cost::total_tokens, &Cost::usd}) {
      if (sum[i].cost.*unit) *(sum[i].cost.*unit) += (more[i].cost.*unit).value_or(0);
    }
  }
}

// One signed query on its way to a proof, with an observer.
class ObservedRound {
 public:
  ObservedRound(const Asker& asker, const Envelope& query, Inquiry& inquiry, Observer& observer)
      : asker_(asker), query_(query), inquiry_(inquiry), observer_(observer) {}

  OrFailure<FetchedBundle> Run(const RoundId& round, const RoundWatch& watch) {
    if (is_stopped()) return CancelledQuestion();
    auto end = asker_.Ask(query_, ProgressFor(round, watch));
    if (watch.detaches && is_confirmed_) {
      return Failure{Failure::Kind::kDetached, "the round continues", round};
    }
    if (auto* fetched = std::get_if<FetchedBundle>(&end)) return std::move(*fetched);
    const bool is_sent = inquiry_.open() == round;
    if (is_stopped()) return is_sent ? Stop(round) : CancelledQuestion();
    Failure failure = FailureOf(std::get<FetchFailure>(end));
    if (is_sent) failure.round = round;
    return failure;
  }

 private:
  bool is_stopped() const { return observer_.wish() != Observer::Wish::kWait; }

  AskProgress ProgressFor(const RoundId& round, const RoundWatch& watch) {
    AskProgress progress;
    progress.on_submitted = [this, round](bool taken) {
      is_confirmed_ = taken;
      inquiry_.Sent(round);
      observer_.OnSent();
    };
    progress.on_event = [this](const RoundEvent& event) {
      is_confirmed_ = true;
      observer_.OnEvent(event);
    };
    progress.on_status = [this](const NodeStatus& status) { observer_.OnStatus(status); };
    progress.on_note = [this](const std::string& note) { observer_.OnNote(note); };
    progress.on_warning = [this](const std::string& warning) { observer_.OnWarning(warning); };
    progress.on_restart = [this] { observer_.OnRestart(); };
    if (watch.wants_drafts) {
      progress.on_drafts = [this](const ShownDrafts& drafts) { observer_.OnDrafts(drafts); };
    }
    progress.cancelled = [this, watch] {
      return is_stopped() || (watch.detaches && is_confirmed_);
    };
    progress.needs_quorum = !watch.detaches;
    progress.needs_proof = watch.needs_proof;
    return progress;
  }

  Failure Stop(const RoundId& round) {
    StoppedRound stopped{is_confirmed_};
    const bool cancels = observer_.wish() == Observer::Wish::kCancel;
    observer_.OnStopping();
    if (cancels) stopped.cancellation = CancelRound(asker_.NodesFor(round), &asker_.key, round);
    observer_.OnStopped(stopped);
    if (stopped.is_cancelled()) return CancelledQuestion(round);
    return {Failure::Kind::kLeft, "the question was interrupted, but not cancelled", round};
  }

  const Asker& asker_;
  const Envelope& query_;
  Inquiry& inquiry_;
  Observer& observer_;
  bool is_confirmed_ = false;
};

}  // namespace

OrFailure<CostFit> FitToLimits(const CostEstimates& estimates, const Roster* roster, Step& step) {
  const uint32_t wanted = step.query.committee;
  if (const std::optional<Overrun> overrun = step.Afford(estimates, roster)) {
    return Failure{Failure::Kind::kOverLimit, overrun->message};
  }
  return CostFit{.is_unpriced = step.limits.max_cost_usd && !estimates.front().cost.usd,
                 .committee = step.query.committee == wanted ? 0 : step.query.committee};
}

// If one node demands the guard, the question has it at all nodes.
absl::Status NodesClient::AddGuardsOfNodes(NewQuery& query) const {
  if (query.offer.tools.empty()) return absl::OkStatus();
  const auto allows_choice = [&] {
    return settings_.trusted != nullptr ? CheckChoice(*settings_.trusted, query) : absl::OkStatus();
  };
  if (!allows_choice().ok()) return absl::OkStatus();  // the user's own mistake, which Sign reports
  for (const auto& node : settings_.nodes) node->AddGuard(query.offer).IgnoreError();
  if (absl::Status addressed = query.Address(settings_.trusted); !addressed.ok()) return addressed;
  return allows_choice();
}

std::optional<Failure> NodesClient::Admit(InquiryRequest& request) const {
  using enum Failure::Kind;
  const Roster* roster = settings_.trusted;
  absl::Status addressed = request.Address(roster);
  if (addressed.ok() && IsCheck(request)) {
    Require(roster != nullptr, "a check has a trusted roster");
    addressed = CheckHasEnoughMembers(*roster, request);
  }
  if (!addressed.ok()) {
    return Failure{IsOutsideLimit(addressed) ? kRefused : kInvalidRequest, MessageOf(addressed)};
  }
  if (const absl::Status guarded = AddGuardsOfNodes(request); !guarded.ok()) {
    return Failure{kRefused, MessageOf(guarded)};
  }
  return std::nullopt;
}

std::optional<Failure> NodesClient::Afford(Step& step, Observer& observer) {
  if (!step.limits.any()) return std::nullopt;
  const OrFailure<CostEstimates> estimates = Estimate(step.query, {});
  if (const auto* failure = std::get_if<Failure>(&estimates)) return *failure;
  const auto fit = FitToLimits(std::get<CostEstimates>(estimates), settings_.trusted, step);
  if (const auto* failure = std::get_if<Failure>(&fit)) return *failure;
  observer.OnCostFit(std::get<CostFit>(fit));
  return std::nullopt;
}

OrFailure<FetchedBundle> NodesClient::AskStep(Step& step, Inquiry& inquiry, Observer& observer) {
  using enum Failure::Kind;
  if (const std::optional<Failure> failure = Afford(step, observer)) {
    if (failure->kind == kOverLimit || failure->kind == kRefused) inquiry.OverLimit();
    return *failure;
  }
  const absl::StatusOr<const Signer*> key = settings_.load_key();
  if (!key.ok()) return Failure{kNoKey, MessageOf(key.status())};
  const Asker asker{settings_.nodes,         **key,
                    settings_.trusted,       observer.deadline() - absl::Now(),
                    settings_.submit_to_all, settings_.utc_offset};
  const absl::StatusOr<Envelope> query = asker.Sign(step.query);
  if (absl::IsInvalidArgument(query.status()) || absl::IsOutOfRange(query.status())) {
    return Failure{kInvalidRequest, MessageOf(query.status())};
  }
  if (!query.ok()) return FailureOf(query.status());
  const RoundId round{Sha256(query->body)};
  std::optional<Roster> panels;
  if (asker.trusted != nullptr) panels = RosterOf(*asker.trusted, round, step.query);
  const RoundWatch watch =
      observer.BeginRound({round, step, query->body, panels ? &*panels : nullptr});
  OrFailure<FetchedBundle> end = ObservedRound(asker, *query, inquiry, observer).Run(round, watch);
  observer.EndRound(end);
  return end;
}

OrFailure<Answered> NodesClient::Ask(InquiryRequest request, Observer& observer) {
  using enum Failure::Kind;
  if (const std::optional<Failure> refusal = Admit(request)) return *refusal;
  Inquiry inquiry(std::move(request), settings_.trusted);
  std::string from;
  std::optional<RoundId> decided;
  for (std::optional<Step> step = inquiry.First(); step;) {
    OrFailure<FetchedBundle> end = AskStep(*step, inquiry, observer);
    if (auto* fetched = std::get_if<FetchedBundle>(&end)) {
      from = std::move(fetched->from);
      decided = fetched->bundle.round;
      step = inquiry.Next(std::make_shared<CheckedBundle>(std::move(fetched->bundle)));
      continue;
    }
    const Failure& failure = std::get<Failure>(end);
    if (!inquiry.Result() || failure.kind == kCancelled || failure.kind == kLeft) return failure;
    // Otherwise, cancelling a later round would choose the winner of an earlier one.
    const std::optional<RoundId> last = failure.round ? failure.round : decided;
    if (observer.wish() == Observer::Wish::kCancel ||
        (last && IsRoundCancelled(settings_.nodes, *last))) {
      return CancelledQuestion(last);
    }
    observer.OnSkippedStep(failure);
    break;
  }
  return Answered{inquiry.Result().value(), from};
}

OrFailure<Step> NodesClient::FirstStep(InquiryRequest request) {
  if (const std::optional<Failure> refusal = Admit(request)) return *refusal;
  return Inquiry(std::move(request), settings_.trusted).First();
}

OrFailure<CostEstimates> NodesClient::Estimate(const Query& query,
                                               std::span<const size_t> further) {
  std::optional<Roster> asked;
  if (settings_.trusted != nullptr) asked = settings_.trusted->Chosen(query.members);
  const size_t question_bytes = QuestionBytes(query, EncodeBody(query), asked ? &*asked : nullptr);
  auto total = AskInTurn<CostEstimates>(settings_.nodes, [&](const CouncilClient& node) {
    const auto estimate = [&](size_t bytes) {
      return node.GetEstimates(bytes, !query.candidates.empty(), query.members);
    };
    absl::StatusOr<CostEstimates> sum = estimate(question_bytes);
    for (size_t i = 0; sum.ok() && i < further.size(); ++i) {
      absl::StatusOr<CostEstimates> more = estimate(further[i]);
      if (!more.ok()) return more;
      AddEstimates(*more, *sum);
    }
    return sum;
  });
  if (!total.ok()) return FailureOf(total.status());
  return *std::move(total);
}

Failure NodesClient::WhyNoProof(const RoundId& round, const FetchFailure& failure) const {
  using enum Failure::Kind;
  if (failure.kind == FetchFailure::Kind::kInvalidProof) {
    return {kInvalidProof, "no node sent a valid proof: " + MessageOf(failure.status), round};
  }
  // Prefers the report of a node that has not abandoned the round.
  std::optional<RoundSummary> reported;
  for (const auto& node : settings_.nodes) {
    const absl::StatusOr<RoundSummary> state = node->GetRound(round);
    if (!state.ok()) continue;
    reported = *state;
    if (state->state != RoundSummary::State::kUndecided) break;
  }
  if (!reported) return FailureOf(failure.status);
  return {
      .kind = kUnfinished, .message = "the round has no proof", .round = round, .state = reported};
}

OrFailure<Answered> NodesClient::Fetch(const RoundId& round, const OnWarning& warn) {
  const auto fetch = [&](const RoundId& id) {
    std::set<size_t> distrusted;
    return FetchChecked(settings_.nodes, 0, id, settings_.roster_of(id), distrusted, warn);
  };
  auto named = fetch(round);
  if (const auto* failure = std::get_if<FetchFailure>(&named)) return WhyNoProof(round, *failure);
  auto& [bundle, from] = std::get<FetchedBundle>(named);
  if (!IsMergePass(bundle.query)) return Answered{ResultOfOneRound(std::move(bundle)), from};
  // Without the first round, a verifier cannot check the query of the second one.
  const RoundId parent = bundle.query.parent->round;
  auto first = fetch(parent);
  if (std::holds_alternative<FetchFailure>(first)) {
    warn("only the second pass is known; no node sent round " + parent.Hex());
    return Answered{ResultOfOneRound(std::move(bundle)), from};
  }
  absl::StatusOr<InquiryResult> both =
      JoinPasses(std::move(std::get<FetchedBundle>(first).bundle), std::move(bundle));
  if (both.ok()) return Answered{*std::move(both), from};
  return Failure{Failure::Kind::kInvalidProof,
                 "the second pass is invalid; failed check: " + MessageOf(both.status()), round};
}

}  // namespace decentd
