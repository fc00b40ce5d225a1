// Decides whether an evaluation can afford further questions. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "node/proof/bill.h"
#include "node/questions/asking/cost.h"

namespace decentd::evaluation {

class Budget {
 public:
  explicit Budget(CostLimits limits) : limits_(limits) {}

  // The node's estimate for one question. It applies until a round is decided.
  void Expect(const Cost& cost, MemberCosts members = {});
  // A `stored` round without prices is no objection, because they can have been set since.
  void Add(const CheckedBundle& proof, bool stored, bool ends_question = false);

  // A round that has given no proof in time. Its models have probably been called.
  void AddUnproved();

  // Why this number of questions must not be open concurrently, or empty. Each one counts like the
  // most expensive round so far. The first questions can be unusually cheap, so under a limit, at
  // most one more question is open than have ended.
  std::string Objection(size_t open) const;

  const Bill& spent() const { return spent_; }

 private:
  CostLimits limits_;
  Cost estimate_, largest_;
  MemberCosts members_estimate_, members_largest_;
  Bill spent_;
  size_t unproved_ = 0;  // they count like open questions
  size_t ended_ = 0;     // the questions whose cost is known
  bool any_decided_ = false, unpriced_ = false;
};

}  // namespace decentd::evaluation
