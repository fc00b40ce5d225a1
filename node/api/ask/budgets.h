// Counts what each client has spent today, for the limits max_tokens_per_day and
// max_cost_usd_per_day. Its stored open rounds also show who may cancel after a restart.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "crypto/signer.h"
#include "node/api/ask/admission_control.h"
#include "node/council/cost.h"
#include "node/api/http_options.h"
#include "node/api/ask/proofs.h"
#include "storage/store.h"

namespace decentd {

bool HasBudget(const ClientLimits& limits);

// Thread-safe. Days are in UTC. Settle never waits. The other methods read the store, so only
// workers may call them.
class Budgets {
 public:
  // The arguments outlive this object. `store` has no other keys.
  Budgets(Store& store, Proofs& proofs, RunningCheck still_running,
          std::function<absl::Time()> now = &absl::Now);

  // The rest of the client's budget for today. Open rounds count with their estimates.
  CostLimits Left(const PublicKey& client, const ClientLimits& limits);

  // Counts a round before the council is asked. RESOURCE_EXHAUSTED if the client has spent its
  // budget. The last question can exceed it: otherwise, a wrong estimate could exclude a client.
  // Other errors are those of the store. `asked`: the node has signed the query for this client.
  absl::Status Add(const PublicKey& client, const ClientLimits& limits, const RoundId& round,
                   const Cost& estimate, bool asked = false);
  bool HasAsked(const PublicKey& client, const RoundId& round);
  // After the council's decision about the question. Rejected ones are not counted.
  void Settle(const PublicKey& client, const RoundId& round, bool accepted);

 private:
  struct Spent {
    double tokens = 0, usd = 0;
  };
  struct Open {
    Spent estimate;
    bool accepted = false;  // before, the council does not know the round
    bool asked = false;
  };
  struct Account {
    int64_t day = 0;  // since 1970
    Spent ended;      // of rounds that ended on this day
    std::map<RoundId, Open> open;
  };

  Account& Read(const PublicKey& client);
  void ApplySettled();
  Spent Total(Account& account, const ClientLimits& limits);
  absl::Status Write(const PublicKey& client, const Account& account);

  Store& store_;
  Proofs& proofs_;
  const RunningCheck still_running_;
  const std::function<absl::Time()> now_;
  std::mutex mutex_;
  std::map<PublicKey, Account> accounts_;  // as many as there are API keys

  // The core thread calls Settle, and must not wait for the disk.
  struct Settled {
    PublicKey client;
    RoundId round;
    bool accepted;
  };
  std::mutex settled_mutex_;  // locked after mutex_
  std::vector<Settled> settled_;
};

}  // namespace decentd
