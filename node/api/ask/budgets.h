// Enters the rounds of each API key into the ledger, and applies the key's max_tokens_per_day and
// max_cost_usd_per_day. A round counts with the calls of all members, for the day of its question.
// Its estimate is in the ledger before the council is asked, so all nodes with this ledger count it.
// The bill of its proof later replaces the estimate. A crash between two writes leaves the estimate.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "crypto/signer.h"
#include "node/api/ask/admission_control.h"
#include "node/council/cost.h"
#include "node/api/http_options.h"
#include "node/api/ask/proofs.h"
#include "node/spending/ledger.h"
#include "storage/store.h"

namespace decentd {

bool HasBudget(const ClientLimits& limits);

// Thread-safe. Days are in UTC. Note and Settle never wait. The other methods read the store, so only
// workers may call them.
class Budgets {
 public:
  // The references outlive this object. `store` holds the open rounds, and has no other keys.
  Budgets(Store& store, spending::Ledger& ledger, std::string node, Proofs& proofs,
          RunningCheck still_running, std::function<absl::Time()> now = &absl::Now);

  // The rest of the client's budget for today. Open rounds count with their estimates.
  CostLimits Left(const PublicKey& client, const ClientLimits& limits);

  // Counts a round before the council is asked. RESOURCE_EXHAUSTED if the client has spent its
  // budget. The last question can exceed it: otherwise, a wrong estimate could exclude a client.
  // Other errors are those of the disk.
  absl::Status Add(const PublicKey& client, const ClientLimits& limits, const RoundId& round,
                   const Cost& estimate);
  // Counts the round of a client without a budget, at the next EnterAll and without a sync. If the
  // node stops before the round ends, its estimate remains. A crash can lose a young round.
  void Note(const PublicKey& client, const std::string& key_name, const RoundId& round,
            std::function<Cost()> estimate);
  // After the council's decision about the question. Rejected ones are not counted.
  void Settle(const PublicKey& client, const RoundId& round, bool accepted);

  // Replaces the estimates of the ended rounds of all clients. An open round of Note gets its
  // estimate at `min_age`.
  absl::Status EnterAll(absl::Duration min_age = {});
  // Repeats EnterAll, because the client's next question can go to another node.
  [[nodiscard]] std::jthread KeepEntering();

 private:
  // A round whose bill is not in the ledger yet.
  struct Open {
    enum class State : uint8_t { kAsked, kAccepted, kRejected };
    spending::Amount estimate;
    int64_t day = 0;
    std::string key_name;  // of its row in the ledger
    State state = State::kAsked;
    bool in_ledger = true;  // its estimate; releases before 0.6 had no ledger
    bool durable = true;    // in the store, and synced in the ledger
    std::function<Cost()> pending_estimate{};  // while it is set, `estimate` is zero
    absl::Time noted{};
  };
  using Account = std::map<RoundId, Open>;

  int64_t Today() const;
  Account& Read(const PublicKey& client);
  void ApplyDeferred();
  absl::Status Enter(const PublicKey& client, Account& account, absl::Duration min_age = {});
  bool BillsHere(const PublicKey& client, const RoundId& round, const Open& open);
  absl::Status ChangeRow(const PublicKey& client, const Open& open, const spending::Row& change);
  absl::Status Write(const PublicKey& client, const Account& account);

  Store& store_;
  spending::Ledger& ledger_;
  const std::string node_;
  Proofs& proofs_;
  const RunningCheck still_running_;
  const std::function<absl::Time()> now_;
  std::mutex mutex_;
  std::map<PublicKey, Account> accounts_;  // as many as there are API keys
  bool has_read_all_ = false;

  // The work of Note and Settle, whose callers must not wait for the disk. It runs under mutex_.
  std::mutex deferred_mutex_;  // locked after mutex_
  std::vector<std::function<void()>> deferred_;
};

}  // namespace decentd
