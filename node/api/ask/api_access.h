// Types and functions that all routes of the HTTP API use.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "crypto/signer.h"
#include "node/api/ask/admission_control.h"
#include "node/api/ask/budget_queue.h"
#include "node/api/ask/budgets.h"
#include "node/api/ask/cost_estimator.h"
#include "node/api/ask/earlier_answers.h"
#include "node/api/ask/pdf_conversions.h"
#include "node/api/ask/round_owners.h"
#include "node/questions/asking/own_nodes.h"
#include "node/council/council.h"
#include "node/council/drafts.h"
#include "node/api/ask/proofs.h"
#include "node/api/ask/query_check.h"
#include "node/api/ask/repeated_requests.h"
#include "node/api/workers.h"
#include "node/core/roster.h"
#include "node/base/live_setting.h"

namespace decentd {

// The origin of a round whose query this node has signed.
struct RoundOrigin {
  PublicKey client;
  std::shared_ptr<SharedRounds> inquiry;
};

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
  LiveSetting<std::chrono::milliseconds> request_timeout;
  LiveSetting<ToolPolicy> tool_policy{};  // for all clients
  LiveSetting<bool> progress = false;     // the default of streams
  std::shared_ptr<DraftBoard> drafts = std::make_shared<DraftBoard>();
  std::shared_ptr<RoundOwners> owners{};  // only clients with an API key use it
  std::function<std::vector<RoundId>(std::string_view)> rounds_with_prefix{};  // as in ApiNode
  MemberList members_at_upgrade{};                                             // the same
  OwnNodes own_nodes{};
  std::shared_ptr<EarlierAnswers> answers = std::make_shared<EarlierAnswers>();
  // The delivered round, by the id of a stream that began before this round was known.
  std::shared_ptr<RoundCache<RoundId>> aliases = std::make_shared<RoundCache<RoundId>>();
  std::shared_ptr<PdfConversions> pdfs = std::make_shared<PdfConversions>();
  std::shared_ptr<RoundCache<RoundOrigin>> origins = std::make_shared<RoundCache<RoundOrigin>>();
  std::shared_ptr<BudgetQueue> budget_queue = std::make_shared<BudgetQueue>();
};

}  // namespace decentd
