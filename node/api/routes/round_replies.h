// POST /v1/rounds, GET /v1/rounds and below, and GET /v1/estimates.
#pragma once

#include <atomic>

#include "node/api/ask/api_access.h"
#include "node/api/router.h"
#include "node/questions/report/round_filter.h"

namespace decentd {

// The round's id is the call's argument. Events on the exchange's thread, the others,
// which read the store, on a worker's. Thread-safe.
class RoundReplies {
 public:
  // The arguments outlive it, as it does the exchanges. `find` runs on `long_reads`.
  RoundReplies(const ApiAccess& access, const RoundFinder& find, Workers& long_reads)
      : access_(access), find_(find), long_reads_(long_reads) {}

  void Create(const Call& call) const;
  // A query that the client has signed with its own key.
  void CreateSigned(const Call& call) const;
  void Cancel(const Call& call) const;
  void List(const Call& call) const;
  void One(const Call& call) const;
  void Events(const Call& call) const;
  void Bundle(const Call& call);
  void ReceiptOfRound(const Call& call);
  // GET /v1/estimates: what a question would cost.
  void Estimates(const Call& call) const;

 private:
  void ReadAndCreate(const Call& call, const RequestAttempt& attempt) const;
  // Counts a bundle or a receipt until it is sent. If it returns false, it has replied.
  bool BeginProof(const Call& call);

  const ApiAccess& access_;
  const RoundFinder& find_;
  Workers& long_reads_;
  std::atomic<int> bundles_{0};  // on their way, each of them whole in memory
};

}  // namespace decentd
