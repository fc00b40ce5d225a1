// Keeps the members' reports of recent rounds, and asks node/spending/forecast.h with them.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/api/ask/proofs.h"
#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/questions/asking/cost.h"
#include "node/spending/forecast.h"

namespace decentd {

// No value if the question can need both answers and judges.
std::optional<Phase> OnlyPaidPhase(const Query& query);

// Thread-safe. It reads the store and verifies new rounds, so it is for workers.
class CostEstimator {
 public:
  // The prices that a member's model has before its first bill, if they are known.
  using PricesOf = std::function<std::optional<spending::Rates>(const RosterNode&, Phase)>;

  // The references outlive this object.
  CostEstimator(Council& council, Proofs& proofs, PricesOf prices_of)
      : council_(council), proofs_(proofs), prices_of_(std::move(prices_of)) {}

  // For the whole council and then for each committee, largest first. `question_bytes`: the size of
  // the encoded Query. `only`: as OnlyPaidPhase.
  std::vector<CostEstimate> Estimate(const Roster& roster, size_t question_bytes,
                                     std::optional<Phase> only);

  // For each worker, by its name: the cost of its answer alone, which no judge reads.
  std::map<std::string, Cost> OfSolos(const Roster& roster, size_t question_bytes);

  // The amount that a key counts until the question's bill is known. `body`: the encoded query.
  // Rounds that are younger than `max_age` can be missing from the forecast.
  spending::Amount ToReserve(const Roster& roster, const Query& query, std::string_view body,
                             std::chrono::seconds max_age);

  // The amount that a hard question can reach. Call it after ToReserve, which reads recent rounds.
  spending::Amount WorstCase(const Roster& roster, const Query& query, std::string_view body);

  // The members whose latest answer or latest score sheet lacks a cost. No value if the recent
  // rounds have no call.
  std::optional<std::set<std::string>> Unpriced(const Roster& roster);

 private:
  struct Round {
    RoundId id;
    std::array<std::map<std::string, spending::PastCall>, 2> calls{};  // by phase and member
  };

  Round ReadRound(const RoundId& id);
  void ReadRecent();
  std::vector<spending::MemberRecord> PanelOf(const Roster& roster, Phase phase) const;
  std::vector<CostEstimate> Forecast(const Roster& roster, size_t question_bytes,
                                     std::optional<Phase> only,
                                     const std::vector<uint32_t>& committees,
                                     spending::Asked::Choice choice) const;

  Council& council_;
  Proofs& proofs_;
  const PricesOf prices_of_;
  std::mutex mutex_;
  std::list<Round> recent_;  // newest first; also older rounds with the last call of a member
  std::optional<std::chrono::steady_clock::time_point> read_at_;
};

}  // namespace decentd
