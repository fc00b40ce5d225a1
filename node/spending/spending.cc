#include "node/spending/spending.h"

#include <algorithm>
#include <chrono>

#include "node/core/check.h"
#include "node/spending/clerk.h"
#include "node/spending/forecast.h"
#include "node/text/text.h"

namespace decentd::spending {
namespace {

constexpr std::chrono::seconds kFlushInterval{1};
// Pending::until_unix_ms moves in steps, so that most updates leave an unchanged row unwritten.
constexpr int64_t kLeaseStepMs = 5'000, kLeaseSteps = 3;
// A sheet's forecast is the median of so many, so a few long ones do not change it.
constexpr size_t kRecentSheets = 9;
// A higher forecast could exclude all questions, and no later sheet would correct it.
constexpr int kMinSheetsInLimit = 3;

// The cause names a path, so only the operator's log has it.
absl::Status CannotCount() {
  return absl::UnavailableError("it cannot write its ledger, so it cannot keep to its budget");
}

SheetShape ShapeOfSheet(const Claim& claim, int64_t question_tokens, bool separately) {
  if (claim.judged_answers == 0) return {};
  const int requests = separately ? claim.judged_answers : 1;
  int64_t candidates = 0;
  for (const Answer& candidate : claim.query.candidates) candidates += PromptTokens(candidate.text);
  const int answers = claim.query.candidates.empty() ? claim.judged_answers / requests : 0;
  return {requests, answers, question_tokens + candidates / requests};
}

Amount LeastOfEach(const Amount& a, const Amount& b) {
  return {0, std::min(a.tokens, b.tokens), std::min(a.micro_usd, b.micro_usd)};
}

}  // namespace

// A request whose cover is in the ledger.
class Spending::Charge final : public Cover {
 public:
  struct Terms {
    RowKey row;
    Request request;
    bool binds;
    int64_t reply_tokens;
    Amount amount;
    int64_t known_tokens;  // as in SheetShape
  };

  Charge(Spending& spending, Terms terms) : spending_(spending), terms_(std::move(terms)) {}
  ~Charge() override {
    if (!ended_ && terms_.binds) spending_.Settle(*this, {}, terms_.reply_tokens);
  }

  bool binds() const override { return terms_.binds; }
  int64_t reply_tokens() const override { return terms_.reply_tokens; }
  void End(const Usage& reported, int64_t reply_tokens) override {
    Require(!std::exchange(ended_, true), "a request ends once");
    spending_.Settle(*this, reported, reply_tokens);
    spending_.Update(terms_.row.first, [](Rows&) {});
  }
  const Terms& terms() const { return terms_; }

 private:
  Spending& spending_;
  const Terms terms_;
  bool ended_ = false;
};

Reservation::Reservation(Spending& spending, Payer payer, SheetShape sheet)
    : spending_(spending), sheet_(sheet), payers_{std::move(payer)} {}

Reservation::~Reservation() { spending_.Release(*this); }

absl::StatusOr<std::unique_ptr<Cover>> Reservation::Begin(const Request& request) {
  return spending_.Begin(*this, request);
}

void Reservation::AddPayer(Payer payer) {
  const std::lock_guard lock(spending_.mutex_);
  if (std::ranges::count(payers_, payer.account, &Payer::account) > 0) return;
  payers_.push_back(std::move(payer));
}

Spending::Spending(Ledger& ledger, Options options)
    : ledger_(ledger), options_(std::move(options)) {
  if (options_.limits.any()) Update(Today(), [](Rows&) {});
  if (options_.has_clerk) clerk_ = std::make_unique<Clerk>(kFlushInterval, [this] { Flush(); });
}

Spending::~Spending() = default;

void Spending::SetLimits(const Limits& limits) {
  const std::lock_guard lock(mutex_);
  options_.limits = limits;
  WakeClerk();
}

Limits Spending::limits() const {
  const std::lock_guard lock(mutex_);
  return options_.limits;
}

std::optional<Rates> Spending::PricesOf(Phase phase) const {
  const std::lock_guard lock(mutex_);
  if (!TariffOf(phase).has_prices()) return std::nullopt;
  return TariffOf(phase).RatesFor(0);
}

Allowance Spending::KnownAllowance(const Payer& payer) const {
  static const Rows kNoRows;
  // The copy does not age, or its running calls would count as spent while the ledger is locked.
  return {options_.limits, known_.first == Today() ? known_.second : kNoRows, payer, 0};
}

Amount Spending::SheetForecast(const SheetShape& shape, const Payer& payer,
                               const Allowance& allowance) const {
  const auto recent = recent_sheets_.find(payer.account);
  const auto median = [&](int64_t SheetTokens::*part, int64_t usual) {
    std::vector<int64_t> values(kRecentSheets, usual);
    if (recent != recent_sheets_.end())
      std::ranges::transform(recent->second, values.begin(), part);
    std::ranges::sort(values);
    return values[kRecentSheets / 2];
  };
  const auto cost = [&](int64_t prompt, int64_t reply) {
    Amount sum;
    for (int i = 0; i < shape.requests; ++i) sum += TariffOf(Phase::kSheet).Of(prompt, reply);
    return sum;
  };
  const Tokens usual = UsualSheet(shape.answers, kUsualAnswerTokens);
  const int64_t added = median(&SheetTokens::prompt, std::llround(usual.prompt));
  const int64_t reply = median(&SheetTokens::reply, std::llround(usual.reply));
  // Half of the sheets exceed the median, so the forecast has a margin.
  const Amount rest = cost(added + added / 4, reply + kShortReplyTokens);
  return cost(shape.known_tokens, 0) + allowance.WithinPart(rest, kMinSheetsInLimit);
}

absl::StatusOr<std::shared_ptr<Reservation>> Spending::Reserve(const Payer& payer,
                                                               const Claim& claim) {
  if (node() == kTests) return ForTests();
  if (!limits().any()) return std::make_shared<Reservation>(*this, payer, SheetShape());
  const int64_t question = PromptTokens(claim.query);
  const SheetShape sheet = ShapeOfSheet(claim, question, options_.judges_separately);
  const std::lock_guard lock(mutex_);
  const Allowance allowance = KnownAllowance(payer);
  Amount wanted = SheetForecast(sheet, payer, allowance);
  const int64_t reply =
      std::min<int64_t>(claim.query.sampling.max_tokens.value_or(UINT32_MAX), kShortReplyTokens);
  if (claim.answer) wanted += TariffOf(Phase::kAnswer).Of(question, reply);
  if (const absl::Status fits = allowance.Check(wanted); !fits.ok()) return WithRemedy(fits);
  return std::make_shared<Reservation>(*this, payer, sheet);
}

std::string Spending::SpentLimit(const std::vector<Payer>& payers) const {
  const std::lock_guard lock(mutex_);
  for (const Payer& payer : payers) {
    const bool was_refused = std::ranges::any_of(known_.second, [&](const Row& row) {
      return row.refused > 0 && row.account == payer.account;
    });
    if (!payer.is_self && !was_refused) continue;
    const Allowance allowance = KnownAllowance(payer);
    const SheetShape sheet{.requests = 1, .answers = payer.roster_nodes};
    const absl::Status fits = allowance.Check(TariffOf(Phase::kAnswer).Of(0, kShortReplyTokens) +
                                              SheetForecast(sheet, payer, allowance));
    if (!fits.ok()) return MessageOf(WithRemedy(fits));
  }
  return "";
}

absl::Status Spending::WithRemedy(const absl::Status& refusal) const {
  // `up --budget` leaves the limits by name and in tokens as they are.
  const bool of_up = options_.shares_ledger &&
                     !ContainsAny(MessageOf(refusal), {"spending.members.", "max_tokens_per_day"});
  return {refusal.code(),
          Concat(MessageOf(refusal), "; its operator can raise the limit in node.yaml",
                 of_up ? ", or with 'decentctl up --budget USD'" : "")};
}

std::shared_ptr<Reservation> Spending::ForTests() {
  Require(node() == kTests, "a test does not overwrite the reservations of a running node");
  return std::make_shared<Reservation>(*this, Payer{{kTests, kTests}, /*is_self=*/true},
                                       SheetShape());
}

// Null if the request has to wait.
absl::StatusOr<std::unique_ptr<Spending::Charge>> Spending::ChargeTo(const Payer& payer,
                                                                     Reservation& round,
                                                                     const Request& request,
                                                                     const Page& page, Rows& rows) {
  const Tariff& tariff = TariffOf(request.phase);
  const Allowance allowance(options_.limits, rows, payer, options_.now_unix_ms());
  Need need{request, tariff.RatesFor(request.prompt_tokens), {}, round.holder_.has_value()};
  const bool binds = allowance.Counts(need.rates.Of(1, 1));
  const bool is_answer = request.phase == Phase::kAnswer;
  int64_t reply_tokens = tariff.usual_reply();
  if (binds) {
    if (is_answer)
      need.sheet = need.begun ? round.held_ : SheetForecast(round.sheet_, payer, allowance);
    if (!request.reply) need.request.reply = {.min = 1, .max = reply_tokens};
    const auto granted = allowance.Grant(need);
    if (!granted.ok()) return granted.status();
    if (!*granted) return nullptr;
    reply_tokens = **granted;
  }
  const Amount amount = Amount{.calls = 1} + need.rates.Of(request.prompt_tokens, reply_tokens);
  const RowKey key{page, payer.account};
  RowOf(rows, node(), payer.account).estimated += amount;
  if (binds) running_[key] += amount;
  if (!is_answer) {
    round.held_ -= LeastOfEach(round.held_, amount);
  } else if (binds && !need.begun) {
    round.holder_ = payer.account;
    round.held_ = need.sheet;
    holders_.insert(&round);
  }
  return std::make_unique<Charge>(
      *this, Charge::Terms{key, request, binds, reply_tokens, amount, round.sheet_.known_tokens});
}

// The first payer that can pay now does so.
absl::StatusOr<std::unique_ptr<Spending::Charge>> Spending::Choose(Reservation& round,
                                                                   const Request& request,
                                                                   const Page& page, Rows& rows) {
  WritePending(page, &round, rows);
  absl::Status first_refusal;
  bool can_wait = false;
  for (const Payer& payer : round.payers_) {
    auto charge = ChargeTo(payer, round, request, page, rows);
    if (charge.ok() && *charge != nullptr) return charge;
    can_wait |= charge.ok();
    first_refusal.Update(charge.status());
  }
  if (can_wait) return nullptr;
  ++RowOf(rows, node(), round.payers_.front().account).refused;
  return WithRemedy(first_refusal);
}

absl::StatusOr<std::unique_ptr<Cover>> Spending::Begin(Reservation& round, const Request& request) {
  const Page page = Today();
  absl::StatusOr<std::unique_ptr<Charge>> charge;
  bool decided = false;
  const bool written = Update(page, [&](Rows& rows) {
    charge = Choose(round, request, page, rows);
    decided = true;
  });
  if (!decided) {
    // A request that no limit counts needs no ledger. Its cover is written later.
    const std::lock_guard lock(mutex_);
    const Payer& payer = round.payers_.front();
    const Amount token = TariffOf(request.phase).Of(1, 1);
    if (KnownAllowance(payer).Counts(token)) return CannotCount();
    Rows rows;
    charge = ChargeTo(payer, round, request, page, rows);
    unwritten_[{page, payer.account}].estimated += rows.front().estimated;
  }
  if (!charge.ok()) return charge.status();
  const bool binds = *charge != nullptr && (*charge)->binds();
  if (binds && !written) return CannotCount();
  if (binds && !Works(ledger_.Sync(page))) {
    (*charge)->End({0, 0, 0, std::nullopt}, 0);  // the request does not leave
    return CannotCount();
  }
  return std::unique_ptr<Cover>(*std::move(charge));
}

// A request counts for the day on which it began.
void Spending::Settle(const Charge& charge, const Usage& usage, int64_t reply_tokens) {
  const Charge::Terms& terms = charge.terms();
  const Request& request = terms.request;
  const std::lock_guard lock(mutex_);
  Tariff& tariff = options_.tariffs[static_cast<size_t>(request.phase)];
  Row& change = unwritten_[terms.row];
  if (terms.binds) change.pending.running += terms.amount;
  change.estimated -= terms.amount;
  const std::optional<Amount> reported = tariff.Learn(usage);
  if (reported) {
    change.reported += *reported;
  } else {
    Amount estimate = Amount{.calls = 1} + tariff.Of(request.prompt_tokens, reply_tokens);
    if (usage.cost_micro_usd) estimate.micro_usd = Countable(*usage.cost_micro_usd);
    change.estimated += estimate;
  }
  if (!reported || reported->calls == 0 || !terms.binds || request.phase != Phase::kSheet) return;
  std::deque<SheetTokens>& recent = recent_sheets_[terms.row.second];
  recent.push_back({std::max<int64_t>(0, request.prompt_tokens - terms.known_tokens),
                    Countable(*usage.completion_tokens)});
  if (recent.size() > kRecentSheets) recent.pop_front();
}

void Spending::Release(const Reservation& round) {
  const std::lock_guard lock(mutex_);
  if (holders_.erase(&round) == 0 || round.held_ == Amount()) return;
  unwritten_.try_emplace({Today(), *round.holder_});
  WakeClerk();
}

void Spending::CountRefusal(const Account& account) {
  const std::lock_guard lock(mutex_);
  ++unwritten_[{Today(), account}].refused;
  WakeClerk();
}

void Spending::WakeClerk() {
  if (clerk_ != nullptr) clerk_->Wake();
}

void Spending::Flush() {
  const Page today = Today();
  std::set<Page> changed;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [key, change] : unwritten_) changed.insert(key.first);
    if (!running_.empty() || !holders_.empty()) changed.insert(today);  // renews the lease
  }
  for (const Page& page : changed) Update(page, [](Rows&) {});
  if (changed.contains(today) || !limits().any()) return;
  absl::StatusOr<Rows> rows = ledger_.Read(today);
  if (!Works(rows.status())) return;
  const std::lock_guard lock(mutex_);
  known_ = {today, *std::move(rows)};
}

bool Spending::Works(const absl::Status& of_ledger) const {
  if (!of_ledger.ok()) options_.on_ledger_error(of_ledger);
  return of_ledger.ok();
}

// A change is dropped if its write fails, because a repetition could withdraw a cover twice.
bool Spending::Update(const Page& page, const std::function<void(Rows&)>& change) {
  return Works(ledger_.Update(page, [&](Rows& rows) {
    const std::lock_guard lock(mutex_);
    for (const auto& [key, delta] : unwritten_) {
      if (key.first != page) continue;
      Row& row = RowOf(rows, node(), key.second);
      row.reported += delta.reported;
      row.estimated += delta.estimated;
      row.refused += delta.refused;
      Amount& running = running_[key] -= delta.pending.running;
      Require(running.calls > 0 || running == Amount(), "the running sum has only open covers");
      if (running.calls == 0) running_.erase(key);
    }
    std::erase_if(unwritten_, [&](const auto& one) { return one.first.first == page; });
    change(rows);
    WritePending(page, nullptr, rows);
    if (page == Today()) known_ = {page, rows};
  }));
}

// Reservations and running calls live in memory. The ledger has a copy for the nodes that share it,
// which each update renews. Neither midnight nor a failed write can therefore leave a wrong one.
void Spending::WritePending(const Page& page, const Reservation* without, Rows& rows) const {
  for (Row& row : rows) {
    if (row.node == node()) row.pending = {};
  }
  const int64_t until = (options_.now_unix_ms() / kLeaseStepMs + kLeaseSteps) * kLeaseStepMs;
  const auto pending_of = [&](const Account& account) -> Pending& {
    Pending& pending = RowOf(rows, node(), account).pending;
    pending.until_unix_ms = until;
    return pending;
  };
  for (const auto& [key, amount] : running_) {
    if (key.first == page) pending_of(key.second).running = {0, amount.tokens, amount.micro_usd};
  }
  for (const Reservation* round : holders_) {
    if (round == without || round->held_ == Amount()) continue;
    pending_of(*round->holder_).reserved += round->held_;
  }
}

}  // namespace decentd::spending
