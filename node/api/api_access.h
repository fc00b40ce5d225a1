// Types and functions that all routes of the HTTP API use.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "crypto/signer.h"
#include "node/api/admission_control.h"
#include "node/api/budgets.h"
#include "node/api/cost_estimator.h"
#include "node/api/council.h"
#include "node/api/proofs.h"
#include "node/api/query_check.h"
#include "node/api/repeated_requests.h"
#include "node/api/workers.h"
#include "node/core/roster.h"

namespace decentd {

// All members are thread-safe and outlive the API.
struct ApiAccess {
  Council& council;
  QueryCheck check;
  std::function<Roster()> roster;     // for new questions
  std::shared_ptr<const Signer> key;  // signs questions that have no signature
  // Clients are named by the SHA-256 of their API key, or by zeros without one.
  std::shared_ptr<AdmissionControl> limits;
  std::shared_ptr<Proofs> proofs;
  std::shared_ptr<CostEstimator> costs;
  std::shared_ptr<Budgets> budgets;
  std::shared_ptr<RepeatedRequests> repeated;
  Workers& workers;
  std::chrono::milliseconds request_timeout;
  ToolPolicy tool_policy{};  // for all clients
};

}  // namespace decentd
