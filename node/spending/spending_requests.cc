// Decides whether a request may leave, and reserves its cost.
#include <algorithm>

#include "node/spending/open_request.h"
#include "node/spending/queued_calls.h"
#include "node/spending/spending.h"

namespace decentd::spending {
namespace {

// A shorter wait is no news for the user. A notice lasts long enough for a run of `doctor`.
constexpr int64_t kNoticedWaitMs = 1'000, kNoticeMs = 300'000;

// The cause names a path, so only the operator's log has it.
absl::Status CannotCount() {
  return absl::UnavailableError("it cannot write its ledger, so it cannot keep to its budget");
}

// By the name of each other member that will answer. Each admission begins with a member's name.
std::map<std::string, QueuedCost> AdmittedCosts(const RoundShape& round, const Notes& admissions,
                                                const RatesByNode& rates, const Request& request,
                                                int64_t reply_tokens) {
  std::map<std::string, QueuedCost> costs;
  if (request.phase != Phase::kAnswer) return costs;
  for (const RoundMember& member : round.others) {
    const auto names = [&](const std::string& note) { return note.starts_with(member.name + " "); };
    if (!member.answers || std::ranges::none_of(admissions, names)) continue;
    const Rates& of_answer = rates.at(member.name).front();
    costs[member.name] = {of_answer.Of(request.prompt_tokens, 0), of_answer.Of(0, reply_tokens)};
  }
  return costs;
}

Amount LeastOfEach(const Amount& a, const Amount& b) {
  return {0, std::min(a.tokens, b.tokens), std::min(a.micro_usd, b.micro_usd)};
}

}  // namespace

struct Spending::Decision {
  absl::StatusOr<std::unique_ptr<OpenRequest>> request;  // null: it waits
  Notes notes{};
  std::optional<Wait> wait{};  // for money
  bool is_refusal = false;     // for lack of money

  bool starts() const { return request.ok() && *request != nullptr; }
  bool waits() const { return request.ok() && *request == nullptr; }
};

void Spending::SetNotice(std::string notice) {
  notice_ = std::move(notice);
  notice_until_ms_ = options_.now_unix_ms() + kNoticeMs;
}

std::unique_ptr<Spending::OpenRequest> Spending::Open(RoundBudget& round, const Request& request,
                                                      const RowKey& key, const Allowance& allowance,
                                                      const Start* start, Rows& rows) {
  const Tariff& tariff = TariffOf(request.phase);
  const bool binds = start != nullptr;
  const int64_t reply_tokens = binds ? start->reply_tokens : tariff.usual_reply();
  const Amount amount = Amount{.calls = 1} + tariff.Of(request, reply_tokens);
  if (request.phase == Phase::kSheet) round.held_ -= LeastOfEach(round.held_, amount);
  OpenRequest::Terms terms{.row = key,
                           .request = request,
                           .binds = binds,
                           .binds_dollars = allowance.Counts({.micro_usd = amount.micro_usd}),
                           .may_close_stream = allowance.MayCloseStream(),
                           .reply_tokens = reply_tokens,
                           .amount = amount,
                           .round = round.shape_.id,
                           .known_tokens = round.shape_.sheet.known_tokens};
  return Enter(std::make_unique<OpenRequest>(*this, std::move(terms)), rows);
}

std::unique_ptr<Spending::OpenRequest> Spending::OpenProbe(const Request& instead_of,
                                                           const RowKey& key,
                                                           const Allowance& allowance, Rows& rows) {
  const Request probe{.phase = instead_of.phase,
                      .prompt_tokens = *instead_of.probe_prompt_tokens,
                      .surcharge = instead_of.surcharge};
  const Amount amount = Amount{.calls = 1} + TariffOf(probe.phase).Of(probe, kProbeReplyTokens);
  if (!allowance.HasRoomFor(amount)) return nullptr;
  OpenRequest::Terms terms{.row = key,
                           .request = probe,
                           .binds = true,
                           .binds_dollars = allowance.Counts({.micro_usd = amount.micro_usd}),
                           .is_probe = true,
                           .reply_tokens = kProbeReplyTokens,
                           .amount = amount};
  return Enter(std::make_unique<OpenRequest>(*this, std::move(terms)), rows);
}

std::unique_ptr<Spending::OpenRequest> Spending::Enter(std::unique_ptr<OpenRequest> open,
                                                       Rows& rows) {
  RowOf(rows, node(), open->terms().row.second).estimated += open->terms().amount;
  if (open->binds()) running_.insert(open.get());
  return open;
}

void Spending::OnStart(RoundBudget& round, const Request& request, const Account& payer,
                       const Start& start) {
  const bool has_waited = std::exchange(round.waits_since_ms_, std::nullopt).has_value();
  if (request.reply && request.reply->cut_by_budget) {
    SetNotice("the token limit of its daily budget has cut a reply, so the model was asked again");
  }
  if (round.holder_) return;
  if (!has_waited && holders_.empty()) notice_.clear();  // a table has several open rounds
  round.holder_ = payer;
  round.held_ = start.sheet;
  round.dispute_ = start.dispute;
  holders_.insert(&round);
}

void Spending::OnWait(RoundBudget& round, const Wait& wait) {
  const int64_t now_ms = options_.now_unix_ms();
  if (!round.waits_since_ms_) round.waits_since_ms_ = now_ms;
  if (now_ms - *round.waits_since_ms_ < kNoticedWaitMs) return;
  SetNotice(DelayInWords(wait.balance, options_.budget_source));
}

Amount Spending::OpenDisputesOf(const Account& payer) const {
  Amount sum;
  for (const RoundBudget* round : holders_) {
    if (round->holder_ == payer) sum += round->dispute_;
  }
  return sum;
}

QueuedCost Spending::SumOfQueued(const QueuedCalls::ByNodeAndRound& calls) {
  QueuedCost sum;
  awaited_rounds_.clear();
  for (const auto& [call, cost] : calls) {
    sum.prompts += cost.prompts;
    sum.replies += cost.replies;
    if (call.first == node()) awaited_rounds_.insert(call.second);
  }
  return sum;
}

Spending::Decision Spending::DecideFor(const Payer& payer, RoundBudget& round,
                                       const Request& request, const Notes& notes,
                                       const Allowance& allowance, const Page& page, Rows& rows) {
  using enum CircuitBreaker::Step;
  const RowKey key{page, payer.account};
  const Tariff& tariff = TariffOf(request.phase);
  if (!allowance.Counts(tariff.RatesFor(request.prompt_tokens).Of(1, 1))) {
    return {Open(round, request, key, allowance, nullptr, rows)};
  }
  const int64_t now_ms = options_.now_unix_ms();
  CircuitBreaker& breaker = BreakerOf(request.phase, payer.account);
  const CircuitBreaker::Step step =
      request.probe_prompt_tokens ? breaker.Next(allowance, now_ms) : kSend;
  const Amount held = breaker.held();
  if (step == kAwaitProbe) return {nullptr};
  if (step == kNoReply) return {StatusOfSilence(allowance.TightestFor(held), held)};
  if (step == kTooMuchHeld) {
    return {StatusOfTooMuchHeld(allowance.TightestFor(held), held, options_.budget_source)};
  }
  if (auto probe = step == kProbe ? OpenProbe(request, key, allowance, rows) : nullptr) {
    breaker.OnSent(step, now_ms);
    return {std::move(probe)};
  }

  Request ranged = request;
  if (!ranged.reply) ranged.reply = {.min = 1, .max = tariff.usual_reply()};
  const PlannedRequest planned = PlannerFor(round.shape_, payer, allowance, request.prompt_tokens)
                                     .Plan(ranged, notes, round.holder_.has_value());
  if (const auto* wait = std::get_if<Wait>(&planned.outcome)) {
    return {.request = nullptr, .wait = *wait};
  }
  if (const auto* refusal = std::get_if<Refusal>(&planned.outcome)) {
    if (request.has_cheaper_form) return {.request = StatusOf(*refusal, options_.budget_source)};
    return {.request = StatusOf(*refusal, options_.budget_source),
            .notes = planned.notes,
            .is_refusal = true};
  }
  const Start& start = std::get<Start>(planned.outcome);
  breaker.OnSent(step, now_ms);
  OnStart(round, request, payer.account, start);
  return {Open(round, request, key, allowance, &start, rows), planned.notes};
}

// The first payer that can pay now does so.
Spending::Decision Spending::Decide(RoundBudget& round, const Request& request, const Notes& notes,
                                    const QueuedCost& queued, const Page& page, Rows& rows) {
  WritePending(page, &round, rows);
  std::optional<Decision> unpaid;  // a wait, or else the first error
  for (const Payer& payer : round.payers_) {
    const Allowance allowance(options_.limits, rows, payer, options_.now_unix_ms(),
                              {queued, OpenDisputesOf(payer.account)});
    Decision decision = DecideFor(payer, round, request, notes, allowance, page, rows);
    if (decision.starts()) return decision;
    if (!unpaid || decision.waits()) unpaid = std::move(decision);
  }
  if (unpaid->wait) OnWait(round, *unpaid->wait);
  if (unpaid->is_refusal) {
    ++RowOf(rows, node(), round.payers_.front().account).refused;
    notice_.clear();
  }
  return *std::move(unpaid);
}

absl::StatusOr<std::unique_ptr<ReservedCost>> Spending::Begin(RoundBudget& round,
                                                              const Request& request) {
  const Page page = Today();
  const std::string& id = round.shape_.id;
  ExchangeRates();
  std::optional<Decision> decision;
  // The page's lock also covers the notes, so that only one node admits a round.
  const bool written = Works(ledger_.Update(page, [&](Rows& rows) {
    const Notes notes = id.empty() ? Notes() : ledger_.ReadNotes(page, id);
    const QueuedCalls queued{ledger_, page};
    const bool admits = !id.empty() && notes.empty() && limits().any();
    const int64_t now_ms = options_.now_unix_ms();
    const auto in_queues = admits ? queued.Read(rows, now_ms) : QueuedCalls::ByNodeAndRound();
    std::map<std::string, QueuedCost> admitted;
    {
      const std::lock_guard lock(mutex_);
      ApplyChanges(page, rows);
      const QueuedCost of_queues = admits ? SumOfQueued(in_queues) : QueuedCost();
      decision = Decide(round, request, notes, of_queues, page, rows);
      if (admits) {
        const int64_t reply = decision->starts() ? (*decision->request)->reply_tokens() : 0;
        admitted = AdmittedCosts(round.shape_, decision->notes, sharing_nodes_, request, reply);
      }
      FinishUpdate(page, rows);
    }
    if (id.empty()) return;
    ledger_.AddNotes(page, id, decision->notes);
    for (const auto& [member, cost] : admitted) queued.Add(id, member, cost, now_ms);
    if (!notes.empty() && !decision->waits() && request.phase == Phase::kAnswer) {
      queued.Remove(id, node());
    }
  }));
  if (!decision) {
    // A request that no limit counts needs no ledger. Its estimate is written later.
    const std::lock_guard lock(mutex_);
    const RowKey key{page, round.payers_.front().account};
    const Allowance allowance = KnownAllowance(round.payers_.front());
    if (allowance.Counts(TariffOf(request.phase).Of(1, 1))) return CannotCount();
    Rows rows;
    decision = Decision{Open(round, request, key, allowance, nullptr, rows)};
    unwritten_[key].estimated += rows.front().estimated;
  }
  if (!decision->request.ok()) return decision->request.status();
  std::unique_ptr<ReservedCost> reserved = *std::move(decision->request);
  const bool binds = reserved != nullptr && reserved->binds();
  if (binds && !written) return CannotCount();
  if (binds && !Works(ledger_.Sync(page))) {
    reserved->End({0, 0, 0, std::nullopt}, 0);  // the request does not leave
    return CannotCount();
  }
  return reserved;
}

}  // namespace decentd::spending
