#include "node/spending/spending.h"

#include <algorithm>
#include <chrono>

#include "node/core/check.h"
#include "node/questions/asking/picture_tokens.h"
#include "node/spending/flush_thread.h"
#include "node/spending/stored_replies.h"

namespace decentd::spending {
namespace {

constexpr std::chrono::seconds kFlushInterval{1};
constexpr size_t kRoundIdDigits = 16;  // in notes

int64_t TokensOfPictures(const Query& query, const std::string& model) {
  int64_t tokens = 0;
  for (const ChatMessage& message : query.messages) {
    for (const Image& picture : message.images) tokens += MaxPictureTokens(model, picture.bytes);
  }
  return tokens;
}

SheetShape ShapeOfSheet(const RoundCalls& calls, int64_t question_tokens, bool separately) {
  const Query& query = calls.query;
  if (calls.judged_answers <= (query.judges_optional ? 1 : 0)) return {};
  const int requests = separately ? calls.judged_answers + (query.parent ? 1 : 0) : 1;
  int64_t candidates = query.parent ? PromptTokens(query.parent->winner) : 0;
  for (const Answer& candidate : query.candidates) candidates += PromptTokens(candidate.text);
  const int of_members = separately ? 1 : calls.judged_answers;
  const int answers = query.candidates.empty() ? of_members : 0;
  return {requests, answers, question_tokens + candidates / requests,
          query.judges_optional && !query.sampling.response_format.empty()};
}

}  // namespace

RoundBudget::RoundBudget(Spending& spending, Payer payer, RoundShape shape)
    : spending_(spending), shape_(std::move(shape)), payers_{std::move(payer)} {}

RoundBudget::~RoundBudget() { spending_.Release(*this); }

absl::StatusOr<std::unique_ptr<ReservedCost>> RoundBudget::Begin(const Request& request) {
  return spending_.Begin(*this, request);
}

bool RoundBudget::is_awaited() const {
  const std::lock_guard lock(spending_.mutex_);
  return spending_.awaited_rounds_.contains(shape_.id);
}

int64_t RoundBudget::PictureTokens(Phase phase, const Image& picture) const {
  return MaxPictureTokens(spending_.ModelOf(phase), picture.bytes);
}

void RoundBudget::AddPayer(Payer payer) {
  const std::lock_guard lock(spending_.mutex_);
  if (std::ranges::count(payers_, payer.account, &Payer::account) > 0) return;
  payers_.push_back(std::move(payer));
}

Spending::Spending(Ledger& ledger, Options options)
    : ledger_(ledger), options_(std::move(options)) {
  if (options_.limits.any()) {
    WriteChanges(Today());
    histories_ = StoredReplies{ledger_, node()}.Read(Today());
  }
  ExchangeRates();
  if (options_.has_flush_thread)
    flush_thread_ = std::make_unique<FlushThread>(kFlushInterval, [this] { Flush(); });
}

Spending::~Spending() = default;

void Spending::SetLimits(const Limits& limits) {
  const std::lock_guard lock(mutex_);
  options_.limits = limits;
  notice_.clear();
  WakeFlushThread();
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

ModelRates Spending::OwnRates(int64_t prompt_tokens) const {
  return {TariffOf(Phase::kAnswer).RatesFor(prompt_tokens),
          TariffOf(Phase::kSheet).RatesFor(prompt_tokens)};
}

RoundPlanner Spending::PlannerFor(const RoundShape& round, const Payer& payer,
                                  const Allowance& allowance, int64_t prompt_tokens) const {
  static const ReplyHistory kNoReplies;
  const auto found = histories_.find(payer.account);
  const ReplyHistory& history = found == histories_.end() ? kNoReplies : found->second;
  return {node(), OwnRates(prompt_tokens), sharing_nodes_, round, allowance, history};
}

std::optional<Refusal> Spending::CheckOwnPart(const RoundShape& round, const Payer& payer,
                                              const Request& answer, bool answers) const {
  const Allowance allowance = KnownAllowance(payer);
  PricedRequest priced =
      PlannerFor(round, payer, allowance, answer.prompt_tokens).Price(answer, {});
  if (!answers) priced.members.front().call.reset();
  return allowance.Check(priced);
}

absl::StatusOr<std::shared_ptr<RoundBudget>> Spending::Reserve(const Payer& payer,
                                                               const RoundCalls& calls) {
  if (node() == kTests) return ForTests();
  if (!limits().any()) return std::make_shared<RoundBudget>(*this, payer, RoundShape());
  const Query& query = calls.query;
  const int64_t text = PromptTokens(query);
  const auto question = [&](Phase phase) { return text + TokensOfPictures(query, ModelOf(phase)); };
  RoundShape round{shares_ledger() ? calls.round.Hex().substr(0, kRoundIdDigits) : "",
                   ShapeOfSheet(calls, question(Phase::kSheet), options_.judges_separately),
                   calls.others, calls.spare_members};
  const Request answer{Phase::kAnswer, question(Phase::kAnswer),
                       ReplyRange{.max = query.sampling.max_tokens.value_or(INT32_MAX)}};
  const std::lock_guard lock(mutex_);
  if (const auto refusal = CheckOwnPart(round, payer, answer, calls.answer)) {
    return StatusOf(*refusal, options_.budget_source);
  }
  return std::make_shared<RoundBudget>(*this, payer, std::move(round));
}

std::string Spending::SpentLimit(const std::vector<Payer>& payers) const {
  const std::lock_guard lock(mutex_);
  for (const Payer& payer : payers) {
    const bool was_refused = std::ranges::any_of(known_.second, [&](const Row& row) {
      return row.refused > 0 && row.account == payer.account;
    });
    if (!payer.is_self && !was_refused) continue;
    const RoundShape round{.sheet = {.requests = 1, .answers = payer.roster_nodes}};
    const auto refusal = CheckOwnPart(round, payer, {.reply = ReplyRange()}, /*answers=*/true);
    if (refusal) return SpentLimitInWords(*refusal, options_.budget_source);
  }
  return "";
}

std::string Spending::Notice() const {
  const std::lock_guard lock(mutex_);
  return options_.now_unix_ms() < notice_until_ms_ ? notice_ : "";
}

std::shared_ptr<RoundBudget> Spending::ForTests() {
  Require(node() == kTests, "a test does not overwrite the reservations of a running node");
  return std::make_shared<RoundBudget>(*this, Payer{{kTests, kTests}, /*is_self=*/true},
                                       RoundShape());
}

void Spending::Release(const RoundBudget& round) {
  const std::lock_guard lock(mutex_);
  if (!round.shape_.id.empty()) ended_rounds_.push_back(round.shape_.id);
  if (holders_.erase(&round) == 0 || round.held_ == Amount()) return;
  unwritten_.try_emplace({Today(), *round.holder_});
  WakeFlushThread();
}

void Spending::CountRefusal(const Account& account) {
  const std::lock_guard lock(mutex_);
  ++unwritten_[{Today(), account}].refused;
  notice_.clear();
  WakeFlushThread();
}

}  // namespace decentd::spending
