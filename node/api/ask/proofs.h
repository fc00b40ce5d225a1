// The proofs of this node's rounds, verified again before anything is said of them, and the
// council's account of each, kept for those who ask again.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "node/api/ask/round_cache.h"
#include "node/api/workers.h"
#include "node/proof/verify.h"
#include "node/report/decent_json.h"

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
  // The account (node/report/decent_json.h) of each of these rounds; empty where there is no proof
  // that holds. One by one, behind what else waits: a page of rounds keeps nobody's answer back.
  bool Accounts(std::vector<RoundId> rounds, std::function<void(std::vector<std::string>)> done,
                ReportDetail detail = ReportDetail::kMembers);
  // The same for a single round, on the caller's thread: for workers.
  absl::StatusOr<Bundle> Read(const RoundId& round);
  std::string Account(const RoundId& round, ReportDetail detail = ReportDetail::kUnscored);

 private:
  struct Job {
    std::vector<RoundId> rounds;
    std::vector<std::string> accounts;
    std::function<void(std::vector<std::string>)> done;
    ReportDetail detail;
  };

  bool Continue(std::shared_ptr<Job> job);

  Council& council_;
  Workers& workers_;
  RoundCache<std::string> accounts_;  // they never change, and a page asks again and again
};

}  // namespace decentd
