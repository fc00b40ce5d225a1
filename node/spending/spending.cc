#include "node/spending/spending.h"

#include <algorithm>
#include <utility>

#include "node/core/check.h"

namespace decentd::spending {
namespace {

constexpr int64_t kJudgeInstructionTokens = 600;

// The cause names a path, so only the operator's log has it.
absl::Status CannotCount() {
  return absl::UnavailableError("it cannot write its ledger, so it cannot keep to its budget");
}

// A member can make the usual reply very long. Its reservations must not block the others' shares.
Amount WithinShare(Amount amount, const Limit& share, const Row& row) {
  const Amount used = row.spent() + row.reserved;
  const auto cut = [](int64_t& value, int64_t left) {
    value = std::clamp<int64_t>(left, 0, value);
  };
  if (share.tokens) cut(amount.tokens, *share.tokens - used.tokens);
  if (share.micro_usd) cut(amount.micro_usd, *share.micro_usd - used.micro_usd);
  return amount;
}

}  // namespace

Reservation::Reservation(Spending& spending, Payer payer)
    : spending_(spending), payers_{std::move(payer)} {}

Reservation::~Reservation() { spending_.Release(*this); }

absl::StatusOr<RequestEnded> Reservation::Begin(Phase phase, int64_t prompt_tokens) {
  return spending_.Begin(*this, phase, prompt_tokens);
}

void Reservation::AddPayer(Payer payer) {
  const std::lock_guard lock(spending_.mutex_);
  if (std::ranges::count(payers_, payer.account, &Payer::account) > 0) return;
  payers_.push_back(std::move(payer));
}

Spending::Spending(Ledger& ledger, Options options)
    : ledger_(ledger), options_(std::move(options)) {
  if (options_.limits.any()) Update(Today(), [](Rows&) {});
}

void Spending::SetLimits(const Limits& limits) {
  const std::lock_guard lock(mutex_);
  options_.limits = limits;
}

Limits Spending::limits() const {
  const std::lock_guard lock(mutex_);
  return options_.limits;
}

Amount Spending::CostOf(const Claim& claim, int64_t question_tokens, bool with_replies) {
  const auto reply = [&](Phase phase) { return with_replies ? TariffOf(phase).usual_reply() : 0; };
  Amount cost;
  if (claim.answer) cost = TariffOf(Phase::kAnswer).Of(question_tokens, reply(Phase::kAnswer));
  if (claim.judged_answers == 0) return cost;
  int64_t answers = 0;
  for (const Answer& candidate : claim.query.candidates) answers += PromptTokens(candidate.text);
  if (claim.query.candidates.empty()) answers = claim.judged_answers * reply(Phase::kAnswer);
  const int requests = options_.judges_separately ? claim.judged_answers : 1;
  const int64_t prompt = kJudgeInstructionTokens + question_tokens + answers / requests;
  for (int i = 0; i < requests; ++i)
    cost += TariffOf(Phase::kSheet).Of(prompt, reply(Phase::kSheet));
  return cost;
}

// The prompts must fit, and the usual replies are reserved too. If they had to fit, a few long
// replies could exclude all questions, and no later reply would correct the estimate.
absl::StatusOr<std::shared_ptr<Reservation>> Spending::Reserve(const Payer& payer,
                                                               const Claim& claim) {
  if (node() == kTests) return ForTests();
  const auto round = std::make_shared<Reservation>(*this, payer);  // outlives the lock
  if (!limits().any()) return round;
  const int64_t question = PromptTokens(claim.query);
  const std::lock_guard lock(mutex_);
  absl::Status allowed;
  const bool written = Update(Today(), [&](Rows& rows) {
    const Amount prompts = CostOf(claim, question, /*with_replies=*/false);
    allowed = CheckAllowance(options_.limits, rows, payer, prompts, {});
    if (!allowed.ok()) return;
    round->held_ = WithinShare(CostOf(claim, question, /*with_replies=*/true),
                               ShareOf(options_.limits, payer), RowOf(rows, node(), payer.account));
    holders_.insert(round.get());
  });
  if (!written) return CannotCount();
  if (!allowed.ok()) return allowed;
  return round;
}

std::shared_ptr<Reservation> Spending::ForTests() {
  Require(node() == kTests, "a test does not overwrite the reservations of a running node");
  return std::make_shared<Reservation>(*this, Payer{{kTests, kTests}, /*is_self=*/true});
}

absl::StatusOr<Account> Spending::ChoosePayer(const Reservation& round, const Rows& rows,
                                              const Amount& prompt) const {
  absl::Status first_refusal;
  Amount held = round.held_;
  for (const Payer& payer : round.payers_) {
    const absl::Status allowed = CheckAllowance(options_.limits, rows, payer, prompt, held);
    if (allowed.ok()) return payer.account;
    first_refusal.Update(allowed);
    held = {};
  }
  return first_refusal;
}

absl::StatusOr<RequestEnded> Spending::Begin(Reservation& round, Phase phase,
                                             int64_t prompt_tokens) {
  std::unique_lock lock(mutex_);
  const bool limited = options_.limits.any();
  const Page page = Today();
  const Amount estimate = Amount{.calls = 1} + TariffOf(phase).WithUsualReply(prompt_tokens);
  absl::StatusOr<Account> payer;
  const bool written = Update(page, [&](Rows& rows) {
    // With one token of the reply, because some models charge only for these.
    payer = ChoosePayer(round, rows, TariffOf(phase).Of(prompt_tokens, 1));
    if (!payer.ok()) {
      ++RowOf(rows, node(), round.payers_.front().account).refused;
      return;
    }
    RowOf(rows, node(), *payer).estimated += estimate;
    round.held_.tokens -= std::min(round.held_.tokens, estimate.tokens);
    round.held_.micro_usd -= std::min(round.held_.micro_usd, estimate.micro_usd);
  });
  lock.unlock();
  if (!written && limited) return CannotCount();
  if (!written) return RequestEnded([](const Usage&) {});
  if (!payer.ok()) return payer.status();
  if (limited && !Works(ledger_.Sync(page))) return CannotCount();
  const Charge charge{page, *payer, phase, estimate};
  return RequestEnded([this, charge](const Usage& usage) { Settle(charge, usage); });
}

// A request counts for the day on which it began.
void Spending::Settle(const Charge& charge, const Usage& usage) {
  const std::lock_guard lock(mutex_);
  const std::optional<Amount> reported = TariffOf(charge.phase).Learn(usage);
  Amount unreported = charge.estimate;
  if (usage.cost_micro_usd) unreported.micro_usd = Countable(*usage.cost_micro_usd);
  if (reported) unreported = {};
  if (unreported == charge.estimate) return;
  Update(charge.page, [&](Rows& rows) {
    Row& row = RowOf(rows, node(), charge.account);
    row.estimated -= charge.estimate;
    row.estimated += unreported;
    row.reported += reported.value_or(Amount());
  });
}

void Spending::Release(const Reservation& round) {
  const std::lock_guard lock(mutex_);
  if (holders_.erase(&round) > 0) Update(Today(), [](Rows&) {});
}

void Spending::CountRefusal(const Account& account) {
  const std::lock_guard lock(mutex_);
  Update(Today(), [&](Rows& rows) { ++RowOf(rows, node(), account).refused; });
}

bool Spending::Works(const absl::Status& of_ledger) const {
  if (!of_ledger.ok()) options_.on_ledger_error(of_ledger);
  return of_ledger.ok();
}

// Reservations live in memory. The ledger has a copy for the nodes that share it, which each update
// renews. Neither midnight nor a failed write can therefore leave a wrong one.
bool Spending::Update(const Page& page, const std::function<void(Rows&)>& change) {
  return Works(ledger_.Update(page, [&](Rows& rows) {
    WriteReservations(rows);
    change(rows);
    WriteReservations(rows);
  }));
}

void Spending::WriteReservations(Rows& rows) const {
  for (Row& row : rows) {
    if (row.node == node()) row.reserved = {};
  }
  for (const Reservation* round : holders_) {
    RowOf(rows, node(), round->payers_.front().account).reserved += round->held_;
  }
}

}  // namespace decentd::spending
