// Estimates what a question will cost, from the usage that members reported in recent rounds
// (docs/internals/adr/0018-cost-control.md).
#pragma once

#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/council/cost.h"
#include "node/council/council.h"
#include "node/api/ask/proofs.h"
#include "node/core/roster.h"

namespace decentd {

// Thread-safe.
class CostEstimator {
 public:
  // Both outlive this object.
  CostEstimator(Council& council, Proofs& proofs) : council_(council), proofs_(proofs) {}

  // For the whole council and then for each committee, largest first. `question_bytes`: the size of
  // the encoded Query. `only_judge`: the question has candidates. Reads the store and verifies new
  // rounds, so it is for workers.
  std::vector<CostEstimate> Estimate(const Roster& roster, size_t question_bytes, bool only_judge);

  // The cost that a budget counts until the question's bill is known. Without a known paid call,
  // the prompts of unknown members count at an assumed price. `body`: the encoded query.
  Cost ToReserve(const Roster& roster, const Query& query, std::string_view body);

  // The members whose latest answer or latest score sheet lacks a cost. No value if the recent
  // rounds have no call.
  std::optional<std::set<std::string>> Unpriced(const Roster& roster);

 private:
  struct Call {
    double prompt = 0, completion = 0;  // tokens
    std::optional<double> usd;
    bool counted = true;  // false: only the cost is known
  };
  struct Round {
    RoundId id;
    double question_bytes = 0;
    std::map<std::string, Call> calls[2];  // by phase and by the member's name
  };

  // The tokens and the cost of one member in one phase.
  struct Need {
    std::optional<double> tokens, usd;
  };

  Round ReadRound(const RoundId& id);
  void ReadRecent();
  std::optional<Need> NeedOf(const std::string& member, Phase phase, double question_bytes) const;

  Council& council_;
  Proofs& proofs_;
  std::mutex mutex_;
  std::list<Round> recent_;  // newest first; also older rounds with the last call of a member
};

}  // namespace decentd
