// The proofs of this node's rounds, verified again before a reply is made of them, and the
// council's account of each, kept for those who ask again.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "node/api/ask/round_cache.h"
#include "node/api/workers.h"
#include "node/proof/verify.h"
#include "node/questions/report/decent_json.h"

namespace decentd {

// Thread-safe.
class Proofs {
 public:
  using Bundle = std::shared_ptr<const CheckedBundle>;

  // Both outlive it.
  Proofs(Council& council, Workers& workers) : council_(council), workers_(workers) {}

  // A certified round's proof. `done` on a worker's thread; NOT_FOUND while there is none,
  // DATA_LOSS where what is stored does not verify. False, and `done` is dropped, when too much
  // waits already.
  bool Verify(const RoundId& round, std::function<void(absl::StatusOr<Bundle>)> done);
  // Calls `done` with the rounds and their levels. With `detail`, it also gets the account
  // (node/questions/report/decent_json.h) of each round, which is empty without a valid proof. The rounds
  // wait one by one behind other work, so that a page of rounds delays no answer.
  using Described = std::function<void(const std::vector<RoundSummary>&,
                                       const std::vector<std::string>& accounts)>;
  bool Describe(std::vector<RoundSummary> rounds, std::optional<ReportDetail> detail,
                Described done);
  // The same for a single round, on the caller's thread: for workers.
  absl::StatusOr<Bundle> Read(const RoundId& round);
  std::string Account(const RoundId& round, ReportDetail detail = ReportDetail::kUnscored);
  // The explained account of a round after its second pass, which can lower its level.
  // INVALID_ARGUMENT if `second` is no second pass of this round.
  absl::StatusOr<std::string> AccountAfter(const RoundId& first, const RoundId& second);
  // Also adds the ending. It does not verify the signatures again, which would be most of the
  // work of a long list.
  void AddLevel(RoundSummary& round);

 private:
  struct Job {
    std::vector<RoundSummary> rounds;
    std::vector<std::string> accounts;
    Described done;
    std::optional<ReportDetail> detail;
  };

  struct Listed {
    std::string level, ending;
  };

  absl::StatusOr<Bundle> Read(const RoundId& round, const SignatureScheme& scheme);
  bool Continue(std::shared_ptr<Job> job);

  Council& council_;
  Workers& workers_;
  RoundCache<std::string> accounts_;  // they never change, and a page asks again and again
  RoundCache<Listed> levels_;         // of each proof that was read, so a list rarely reads one
};

}  // namespace decentd
