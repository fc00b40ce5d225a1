#include "node/questions/client/round_fetch.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "node/council/error_codes.h"
#include "node/proof/bill.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

using Reasons = std::vector<std::pair<std::string, absl::Status>>;

constexpr absl::Duration kPause = absl::Milliseconds(500);  // after each node has failed once
constexpr size_t kNewestRounds = 100;

// Whether a round with an obstacle only waits for members that are at work.
bool ProofFollows(const CouncilClient& client, const RoundId& round, const Roster* trusted) {
  const absl::StatusOr<RoundSummary> summary = client.GetRound(round);
  const absl::StatusOr<NodeStatus> status = client.GetStatus();
  if (!summary.ok() || !status.ok()) return false;
  const std::string& code = summary->obstacle.code;
  if (code == kNoQuorum || code == kNodeUnavailable) return false;
  if (trusted == nullptr) return status->reachable == status->n;
  const NodeSet members = summary->workers | summary->evaluators;
  bool present = true;
  UnreachableIn(*status, *trusted).ForEach([&](NodeIndex node) { present &= !members.Has(node); });
  return present;
}

void ReportStatus(const NodeStatus& node, const AskProgress& progress) {
  if (progress.on_status) progress.on_status(node);
  for (const MemberPace& member : node.members) {
    if (member.budget_notice.empty()) continue;
    progress.on_warning(absl::StrCat(member.name, " reports that ", member.budget_notice));
  }
}

// An obstacle has no proof, so it counts only if each node that knows the round reports one.
std::optional<FetchFailure> CommonObstacle(const CouncilClients& clients, const Obstacle& obstacle,
                                           const RoundId& round) {
  if (obstacle.code.empty()) return std::nullopt;
  for (const auto& client : clients) {
    const absl::StatusOr<RoundSummary> summary = client->GetRound(round);
    if (summary.ok() && summary->obstacle.code.empty()) return std::nullopt;
  }
  if (obstacle.code == kNodeUnavailable) {
    return FetchFailure{FetchFailure::Kind::kRefused, absl::UnavailableError(obstacle.message)};
  }
  return FetchFailure{FetchFailure::Kind::kObstacle, absl::AbortedError(obstacle.message)};
}

}  // namespace

std::variant<FetchedBundle, FetchFailure> FetchChecked(
    const CouncilClients& clients, size_t first, const RoundId& round, const Roster* trusted,
    std::set<size_t>& distrusted, const std::function<void(const std::string&)>& on_invalid) {
  Reasons reasons;
  bool invalid = !distrusted.empty();
  for (size_t i = 0; i < clients.size(); ++i) {
    const size_t index = (first + i) % clients.size();
    if (distrusted.contains(index)) continue;
    CouncilClient& client = *clients[index];
    // A frozen node would delay the request for a proof by a minute. Callers choose the first one.
    const absl::Status replied = i == 0 ? absl::OkStatus() : client.GetRound(round).status();
    const absl::StatusOr<std::string> bytes =
        absl::IsDeadlineExceeded(replied) ? replied : client.GetBundle(round);
    if (!bytes.ok() && bytes.status().code() != absl::StatusCode::kInvalidArgument) {
      reasons.emplace_back(client.url(), bytes.status());
      continue;
    }
    absl::StatusOr<CheckedBundle> bundle =
        bytes.ok() ? VerifyBundleOrLocal(*bytes, trusted) : bytes.status();
    if (bundle.ok() && bundle->round != round) {
      bundle = absl::InvalidArgumentError(absl::StrCat(
          "round: expected a proof of this round, found one of ", bundle->round.Hex()));
    }
    if (bundle.ok()) return FetchedBundle{*std::move(bundle), client.url()};
    invalid = true;
    distrusted.insert(index);
    reasons.emplace_back(client.url(), bundle.status());
    on_invalid(absl::StrCat(client.url(), " sent an invalid proof; failed check: ",
                            std::string(bundle.status().message())));
  }
  return FetchFailure{invalid ? FetchFailure::Kind::kInvalidProof : FetchFailure::Kind::kNotThere,
                      absl::Status(reasons.empty() ? absl::StatusCode::kInvalidArgument
                                                   : reasons.front().second.code(),
                                   JoinReasons(reasons))};
}

std::variant<FetchedBundle, FetchFailure> WatchToProof(const CouncilClients& clients,
                                                       const RoundId& round, const AskedWith& asked,
                                                       const Roster* trusted, absl::Time deadline,
                                                       const AskProgress& progress) {
  std::set<size_t> distrusted, gave_up, reject_key;
  std::map<size_t, absl::Status> refused;    // permanently
  std::map<size_t, std::string> last_notes;  // each node is asked many times
  std::string lacked;                        // when a node abandoned the round
  size_t current = 0, failures = 0;
  const auto note = [&](const std::string& text) {
    if (std::exchange(last_notes[current], text) != text) progress.on_note(text);
  };
  const auto none_left = [&] { return distrusted.size() + gave_up.size() == clients.size(); };
  while (absl::Now() < deadline) {
    if (progress.cancelled()) {
      return FetchFailure{FetchFailure::Kind::kCancelled, absl::CancelledError("cancelled")};
    }
    if (distrusted.size() == clients.size()) {
      return FetchFailure{
          FetchFailure::Kind::kInvalidProof,
          absl::InvalidArgumentError("all nodes sent invalid proofs")};
    }
    if (none_left()) {
      return FetchFailure{FetchFailure::Kind::kGivenUp,
                          absl::FailedPreconditionError(
                              absl::StrCat("all nodes have abandoned the round without a decision",
                                           lacked.empty() ? "" : "; missing: ", lacked))};
    }
    CouncilClient& client = *clients[current];
    const bool skipped = distrusted.contains(current) || gave_up.contains(current);
    std::optional<RoundEvent::Type> last;
    constexpr absl::Duration kStatusInterval = absl::Seconds(2);
    absl::Time status_due = absl::Now() + kStatusInterval;
    const auto report_status = [&] {
      const absl::StatusOr<NodeStatus> node = client.GetStatus();
      if (node.ok()) ReportStatus(*node, progress);
      status_due = node.ok() ? absl::Now() + kStatusInterval : absl::InfiniteFuture();
    };
    absl::Time obstacle_due = status_due;
    std::optional<FetchFailure> obstacle;
    std::string stalled;  // why this node sends no events, although others may finish the round
    bool was_disputed = false;
    const auto poll = [&] {
      if (obstacle || !stalled.empty() || progress.cancelled()) return true;
      const bool may_ask = progress.on_status || absl::Now() + kCallTimeout < deadline;
      if (may_ask && absl::Now() >= status_due) report_status();
      // A frozen node must not delay the end of the wait.
      if (const absl::Time now = absl::Now(); now >= obstacle_due && now + kCallTimeout < deadline) {
        const RoundSummary summary = client.GetRound(round).value_or(RoundSummary{});
        if (summary.disputed && !std::exchange(was_disputed, true)) {
          progress.on_note("waiting for the " + summary.waiting_for);
        }
        if (summary.obstacle.code == kNodeUnavailable) stalled = summary.obstacle.message;
        obstacle = CommonObstacle(clients, summary.obstacle, round);
        if (obstacle && progress.needs_proof && ProofFollows(client, round, trusted)) obstacle.reset();
        obstacle_due = absl::Now() + kStatusInterval + 10 * (absl::Now() - now);
      }
      return obstacle.has_value() || !stalled.empty();
    };
    bool lacks_members = false;
    const auto on_event = [&](const RoundEvent& event) {
      progress.on_event(event);
      lacks_members |= event.closed != Closed::kNone;
      last = event.type;
      if (last == RoundEvent::Type::kGivenUp && !event.detail.empty()) lacked = event.detail;
    };
    const absl::Status status =
        skipped ? absl::UnavailableError("skipped")
                : client.Watch(round, 0, deadline, on_event, poll, progress.on_drafts);
    if (!status.ok() && progress.cancelled()) continue;
    if (!status.ok() && obstacle) return *obstacle;
    if (absl::IsUnauthenticated(status) || absl::IsPermissionDenied(status)) {
      reject_key.insert(current);
    }
    if (reject_key.size() == clients.size()) {
      return FetchFailure{FetchFailure::Kind::kKeyRejected, status};
    }
    if (last) failures = 0;
    if (status.ok() && last == RoundEvent::Type::kCertified) {
      if (lacks_members && progress.on_status) report_status();
      auto fetched = FetchChecked(clients, current, round, trusted, distrusted, note);
      if (const auto* proof = std::get_if<FetchedBundle>(&fetched)) {
        // A budget can have cut a reply since the last status.
        if (BillOf(proof->bundle).discarded_tokens > 0) report_status();
        return fetched;
      }
      note(absl::StrCat("no valid proof yet: ",
                        std::string(std::get<FetchFailure>(fetched).status.message())));
    } else if (absl::Now() >= deadline) {
      break;
    } else if (last == RoundEvent::Type::kGivenUp || absl::IsFailedPrecondition(status)) {
      gave_up.insert(current);
      note(absl::StrCat(client.url(), " has abandoned the round"));
      if (none_left()) continue;  // keeps the last view
    } else if (absl::IsNotFound(status) && asked.may_resend && !refused.contains(current)) {
      // The node that accepted the question can have stopped before it forwarded the question.
      std::vector<std::string> warnings;
      const absl::Status submitted = client.Submit(asked.query, &warnings).status();
      for (const std::string& warning : warnings) progress.on_warning(warning);
      if (!submitted.ok()) {
        note(absl::StrCat(client.url(), ": ", std::string(submitted.message())));
        // A reached limit is temporary.
        if (!IsUnreachable(submitted) && !absl::IsResourceExhausted(submitted)) {
          refused.emplace(current, submitted);
        }
        if (!asked.taken && refused.size() == clients.size()) {
          Reasons reasons;
          for (const auto& [i, why] : refused) reasons.emplace_back(clients[i]->url(), why);
          return FetchFailure{FetchFailure::Kind::kRefused,
                              absl::FailedPreconditionError(JoinReasons(reasons))};
        }
      } else {
        note(absl::StrCat(client.url(), " did not know the round; sent the question again"));
        progress.on_restart();
        continue;
      }
    } else if (!stalled.empty()) {
      note(absl::StrCat(client.url(), ": ", stalled));
    } else if (!skipped) {
      note(absl::StrCat(client.url(), ": ",
                        status.ok() ? "the stream of events was interrupted"
                                    : std::string(status.message())));
    }
    // Each node has its own event numbers, and can lose the last events in a restart.
    progress.on_restart();
    current = (current + 1) % clients.size();
    if (++failures % clients.size() == 0) {
      absl::SleepFor(std::min(deadline - absl::Now(), kPause));
    }
  }
  return FetchFailure{FetchFailure::Kind::kTimedOut, absl::DeadlineExceededError("timed out")};
}

absl::StatusOr<RoundId> FindRound(const CouncilClients& clients, const std::string& id) {
  if (const std::optional<Digest> digest = Digest::FromHex(id)) return RoundId{*digest};
  const std::string prefix = absl::AsciiStrToLower(id);
  if (prefix.size() < 4 || prefix.size() > 64 ||
      prefix.find_first_not_of("0123456789abcdef") != std::string::npos) {
    return absl::InvalidArgumentError(
        "invalid round id; expected 64 hexadecimal digits, or at least the first 4");
  }
  const auto matches = [&](const RoundSummary& one) { return one.id.Hex().starts_with(prefix); };
  std::set<RoundId> found;
  Reasons reasons;
  bool any = false;
  for (const auto& client : clients) {
    // The newest rounds first, so that a cancellation does not wait behind a search or an audit.
    auto rounds = client->FindRounds({.limit = kNewestRounds});
    if (rounds.ok() && std::ranges::none_of(rounds->rounds, matches)) {
      rounds = client->FindRounds({.id_prefix = prefix});
    }
    if (!rounds.ok()) {
      reasons.emplace_back(client->url(), rounds.status());
      continue;
    }
    any = true;
    for (const RoundSummary& round : rounds->rounds) {
      if (matches(round)) found.insert(round.id);
    }
    if (!found.empty()) break;
  }
  if (found.size() == 1) return *found.begin();
  if (found.empty()) {
    if (!any) {
      const auto reached =
          std::ranges::find_if(reasons, [](const auto& one) { return !IsUnreachable(one.second); });
      return absl::Status(
          reached == reasons.end() ? absl::StatusCode::kUnavailable : reached->second.code(),
          JoinReasons(reasons));
    }
    if (!reasons.empty()) {
      return absl::UnavailableError(absl::StrCat("the reachable nodes have no round ", prefix,
                                                 "..., and some nodes did not reply: ",
                                                 JoinReasons(reasons)));
    }
    return absl::NotFoundError(absl::StrCat("no round with an id that starts with ", prefix,
                                            "; see 'decentctl rounds ls'"));
  }
  std::vector<std::string> names;
  for (const RoundId& round : found) names.push_back(round.Hex());
  if (names.size() > 5) names.resize(5);
  return absl::InvalidArgumentError(absl::StrCat("several rounds have an id that starts with ",
                                                 prefix, ": ", absl::StrJoin(names, ", "),
                                                 "; add more digits"));
}

}  // namespace decentd
