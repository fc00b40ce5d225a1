// The time that each member of a simulated council needs. All systems of a comparison share these
// times. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "tests/sim/plan.h"
#include "tools/bench/faulty.h"

namespace decentd::bench {

// In virtual time: when all links are up, and the limit for one question.
inline constexpr int64_t kLinksUpMs = 2'000, kMaxQuestionMs = 24 * 3'600'000;

struct MembersOptions {
  int n = 4;
  int faulty = 0;  // members 0 to faulty - 1
  Faulty behaviour;
  int64_t model_ms = 3'000;  // the usual duration of a call; each call differs by at most a tenth
};

class Members {
 public:
  explicit Members(const MembersOptions& options);

  int n() const { return options_.n; }
  int faulty() const { return options_.faulty; }
  bool all_agree() const { return AllAgree(options_.behaviour); }
  // The member that the client asks: an honest one, another for each question.
  int Asked(int question) const { return faulty() + question % (n() - faulty()); }
  // How many replies any protocol can wait for: n - f.
  int quorum() const;
  // The roster, and the links of the simulation.
  const sim::Plan& plan() const { return plan_; }
  // How long an honest member waits for a missing reply: the roster's patience.
  int64_t TimeoutMs() const;

  // The duration of a model call. The calls of a question are numbered: even calls answer, odd
  // calls score. Nothing: the model never replies.
  std::optional<int64_t> CallMs(int member, int question, int call) const;
  // How long a leader holds back each message. Nothing: it sends none.
  std::optional<int64_t> HoldMs(int leader, int question) const;
  // The minimum latency of a question: one answer and one score of the (n-f)th fastest member.
  int64_t LimitMs(int question) const;

 private:
  const MembersOptions options_;
  sim::Plan plan_;
};

}  // namespace decentd::bench
