#include "node/questions/client/ask.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/questions/asking/signed_query.h"
#include "node/questions/client/member_node.h"

namespace decentd {
namespace {

struct Submission {
  CouncilClients clients;  // first those that accepted the query, then those that may have
  std::vector<std::pair<std::string, absl::Status>> refusals;
  std::vector<std::vector<std::string>> warnings;  // of each node
  bool taken = false;                              // a node has accepted it
  bool may_be_taken = false;  // none has accepted or rejected it, but one was slow to reply
};

// With `all`, sends the query to all nodes concurrently, else to one after another until
// one accepts it or the user cancels. The same bytes are the same round at each node.
Submission SubmitTo(const CouncilClients& clients, const Envelope& query, bool all,
                    const AskProgress& progress) {
  std::vector<std::optional<absl::Status>> results(clients.size());
  Submission out;
  out.warnings.resize(clients.size());
  const auto submit = [&](size_t i, const std::function<bool()>& cancelled) {
    const bool watched = progress.on_drafts != nullptr && (i == 0 || !all);
    results[i] = clients[i]
                     ->Submit(query, &out.warnings[i], watched, cancelled, progress.needs_quorum)
                     .status();
  };
  if (all && clients.size() > 1) {
    std::vector<std::thread> threads;
    for (size_t i = 0; i < clients.size(); ++i) threads.emplace_back(submit, i, nullptr);
    for (std::thread& thread : threads) thread.join();
  } else {
    for (size_t i = 0; i < clients.size(); ++i) {
      submit(i, progress.cancelled);
      if (results[i]->ok() || DemandsAssurance(*results[i])) break;
      if (!progress.cancelled()) continue;
      results[i] = absl::DeadlineExceededError("cancelled before the node's reply");
      break;
    }
  }
  CouncilClients may_have_it, others;
  bool refused = false;
  for (size_t i = 0; i < clients.size(); ++i) {
    if (results[i] && results[i]->ok()) {
      out.taken = true;
      out.clients.push_back(std::make_unique<CouncilClient>(*clients[i]));
      continue;
    }
    // The node replies when it has stored the query.
    const bool is_slow = results[i] && absl::IsDeadlineExceeded(*results[i]);
    if (results[i]) {
      refused |= !IsUnreachable(*results[i]);
      out.refusals.emplace_back(clients[i]->url(), *results[i]);
    }
    (is_slow ? may_have_it : others).push_back(std::make_unique<CouncilClient>(*clients[i]));
  }
  out.may_be_taken = !out.taken && !refused && !may_have_it.empty();
  std::ranges::move(may_have_it, std::back_inserter(out.clients));
  std::ranges::move(others, std::back_inserter(out.clients));
  return out;
}

// The client waits instead of the nodes, so that one node without a quorum causes no delay, and a
// frozen node is still noticed.
Submission SubmitPatiently(const Asker& asker, const CouncilClients& nodes, const Envelope& query,
                           const AskProgress& progress) {
  const absl::Time start = absl::Now();
  while (true) {
    Submission submitted = SubmitTo(nodes, query, asker.submit_to_all, progress);
    const auto has = [&](bool (*cause)(const absl::Status&)) {
      return std::ranges::any_of(submitted.refusals,
                                 [&](const auto& refusal) { return cause(refusal.second); });
    };
    const bool for_budget = has(WaitsForBudget);
    if (submitted.taken || (!for_budget && !has(MissesNodes))) return submitted;
    absl::SleepFor(absl::Milliseconds(500));
    // The round needs the other half of the time.
    const absl::Duration patience =
        std::min(asker.timeout / 2, for_budget ? asker.timeout : progress.wait_for_quorum);
    if (absl::Now() - start >= patience || progress.cancelled()) return submitted;
  }
}

absl::StatusOr<CouncilClients> ReceiversOf(const Envelope& envelope, CouncilClients listed,
                                           const Roster* trusted) {
  const std::optional<Query> query = DecodeQuery(envelope.body);
  if (!query || !query->local) return listed;
  if (trusted == nullptr) return InvalidArgument("a local question needs a trusted roster");
  return NodeOfLocalQuery(listed, *trusted, *query);
}

FetchFailure Refusal(const Submission& submitted) {
  bool reached = false, limited = false;
  // Its error names the missing members, so the other nodes' errors add nothing.
  std::optional<FetchFailure> no_quorum;
  for (const auto& [address, status] : submitted.refusals) {
    reached |= !IsUnreachable(status);
    limited |= absl::IsResourceExhausted(status);
    if (absl::IsAborted(status)) no_quorum = {FetchFailure::Kind::kRefused, status, address};
  }
  const std::string reasons = JoinReasons(submitted.refusals);
  if (!reached) return {FetchFailure::Kind::kUnreachable, absl::UnavailableError(reasons)};
  if (no_quorum && !limited) return *no_quorum;
  return {FetchFailure::Kind::kRefused,
          limited ? absl::ResourceExhaustedError(reasons) : absl::FailedPreconditionError(reasons)};
}

std::string StateInWords(const CouncilClients& clients, const RoundId& round) {
  const auto state = AskInTurn<RoundSummary>(
      clients, [&](const CouncilClient& client) { return client.GetRound(round); });
  if (!state.ok())
    return Concat("the state of the round is unknown (", state.status().message(), ")");
  if (state->state == RoundSummary::State::kUndecided) return "a node has abandoned the round";
  return state->waiting_for.empty() ? "the round is running"
                                    : "the round waits for: " + state->waiting_for;
}

}  // namespace

absl::StatusOr<Envelope> Asker::Sign(const NewQuery& query) const {
  const auto lifetime = absl::ToChronoMilliseconds(timeout);
  absl::StatusOr<NodeStatus> status = NodeStatus();
  if (trusted == nullptr || query.committee != 0) {
    status = AskInTurn<NodeStatus>(nodes, &CouncilClient::GetStatus);
  }
  if (trusted != nullptr) {
    NewQuery addressed = query;
    if (absl::Status allowed = addressed.Address(trusted); !allowed.ok()) return allowed;
    const absl::StatusOr<bool> local = MustBeLocal(nodes, *trusted, addressed);
    addressed.local = local.value_or(false);
    absl::StatusOr<Envelope> envelope =
        SignNewQuery(std::move(addressed), key, trusted->cluster_id(), lifetime, trusted,
                     status.ok() ? UnreachableIn(*status, *trusted) : NodeSet(), utc_offset);
    // A fault of the question itself comes first.
    return envelope.ok() && !local.ok() ? local.status() : std::move(envelope);
  }
  if (!status.ok()) return status.status();
  return SignNewQuery(query, key, status->cluster_id, lifetime, nullptr, {}, utc_offset);
}

CouncilClients Asker::NodesFor(const RoundId& round) const {
  CouncilClients copies;
  for (const auto& node : nodes) {
    copies.push_back(std::make_unique<CouncilClient>(node->AsAsker(key, round)));
  }
  return copies;
}

std::variant<FetchedBundle, FetchFailure> Asker::Ask(const Envelope& query,
                                                     const AskProgress& progress) const {
  const absl::Time deadline = absl::Now() + timeout;
  const RoundId round{Sha256(query.body)};
  const absl::StatusOr<CouncilClients> receivers = ReceiversOf(query, NodesFor(round), trusted);
  if (!receivers.ok()) {
    using enum FetchFailure::Kind;
    return FetchFailure{IsUnreachable(receivers.status()) ? kUnreachable : kRefused,
                        receivers.status()};
  }
  const Submission submitted = SubmitPatiently(*this, *receivers, query, progress);
  // A call from a more lenient node would evade the operator's protection.
  const bool unprotected = std::ranges::any_of(
      submitted.refusals, [](const auto& one) { return DemandsAssurance(one.second); });
  if (unprotected || (!submitted.taken && !submitted.may_be_taken)) return Refusal(submitted);
  for (const std::vector<std::string>& warnings : submitted.warnings) {
    for (const std::string& warning : warnings) progress.on_warning(warning);
  }
  progress.on_submitted(submitted.taken);
  for (const auto& refusal : submitted.refusals) {
    const std::string reason = JoinReasons({refusal});
    // The other node can lack the limit that this one has.
    if (absl::IsResourceExhausted(refusal.second) || absl::IsInvalidArgument(refusal.second)) {
      progress.on_warning(reason + "; another node has accepted the question");
    } else {
      progress.on_note(reason);
    }
  }
  auto result =
      WatchToProof(submitted.clients, round, {query, submitted.taken, /*may_resend=*/true}, trusted,
                   deadline, progress);
  auto* failure = std::get_if<FetchFailure>(&result);
  if (failure != nullptr && failure->kind == FetchFailure::Kind::kTimedOut) {
    failure->status = absl::DeadlineExceededError(StateInWords(submitted.clients, round));
  }
  return result;
}

}  // namespace decentd
