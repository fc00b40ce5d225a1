// The requests of clients, which Seats passes to the seat of the right roster.
#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "node/council/error_codes.h"
#include "node/council/roster_standing.h"
#include "node/daemon/clock_offset.h"
#include "node/daemon/model_config.h"
#include "node/daemon/seats.h"
#include "node/questions/asking/old_roster.h"
#include "node/runtime/database/records.h"

namespace decentd {
namespace {

// Destroys the subscription before the object that it watches.
template <class Held>
class HeldSubscription final : public Subscription {
 public:
  HeldSubscription(std::shared_ptr<Held> held, std::unique_ptr<Subscription> inner)
      : held_(std::move(held)), inner_(std::move(inner)) {}

 private:
  const std::shared_ptr<Held> held_;
  const std::unique_ptr<Subscription> inner_;  // destroyed first
};

// For questions for one of the latest retired rosters, the error names the roster to use.
constexpr size_t kMaxRetiredChecks = 4;

// The maximum difference between the clocks of honest nodes (SPEC.md, section 3).
constexpr double kMaxClockOffsetMs = 5 * 60'000;
// A seat begins later, if the roster has changed.
const int64_t kProcessStartUnixMs = Driver::Clock().unix_ms;

bool IsSignedFor(const Verifier& verifier, const Envelope& query) {
  return std::holds_alternative<AnyVerified>(verifier.Verify(query));
}

// A verifier rejects the queries of the other one before it checks their signatures.
absl::StatusOr<Verified<Query>> CheckFor(const Seat& seat, const Twin& twin,
                                         const Envelope& envelope) {
  absl::StatusOr<Verified<Query>> query = CheckWith(seat.verifier())(envelope);
  if (!absl::IsInvalidArgument(query.status())) return query;
  return CheckWith(twin.verifier())(envelope);
}

// After its start, a node holds questions until its links are up. With a later roster at its peers,
// such a question would pay a model and then expire.
void AddClaimsOfPeers(const std::vector<PeerInfo>& peers, NodeStatus& status) {
  const RosterStanding standing = RosterStandingOf(status, peers);
  if (!standing.IsLeftBehind()) return;
  const auto is_later = [](const RosterStanding::Claim& claim) { return claim.epoch > 0; };
  if (status.no_quorum.empty() && std::ranges::any_of(standing.claims, is_later)) {
    status.no_quorum = "no quorum";
  }
  if (status.no_quorum.empty()) return;
  absl::StrAppend(&status.no_quorum, "; ", standing.InWords(), "; see 'decentctl status'");
}

// Adds the counts and the problems of a further replica of this node.
void AddCounts(const NodeStatus& other, NodeStatus& whole) {
  whole.rounds_open += other.rounds_open;
  whole.rounds_stored += other.rounds_stored;
  whole.signatures_verified += other.signatures_verified;
  whole.synced_writes += other.synced_writes;
  whole.bytes_written += other.bytes_written;
  whole.evidence += other.evidence;
  whole.mailbox_inputs += other.mailbox_inputs;
  whole.responding = whole.responding && other.responding;
  if (whole.voting && !other.voting) {
    whole.voting = false;
    whole.not_voting_because = other.not_voting_because;
  }
}

// Selects one of the results of several rosters: the first success, else the first error that is
// says more than NOT_FOUND.
template <class T>
class FirstFound {
 public:
  // Returns true after a success.
  bool Take(absl::StatusOr<T> answer) {
    const bool is_unknown = absl::IsNotFound(best_.status()) && !ReportsDeletion(best_.status());
    if (answer.ok() || is_unknown) best_ = std::move(answer);
    return best_.ok();
  }
  absl::StatusOr<T> Best() && { return std::move(best_); }

 private:
  absl::StatusOr<T> best_ = absl::NotFoundError("this node does not know the round");
};

}  // namespace

absl::StatusOr<Verified<Query>> Seats::Check(const Envelope& envelope) const {
  absl::Status refused;
  const std::vector<AdoptedPtr> adopted = all();
  for (size_t i = 0; i < adopted.size(); ++i) {
    const AdoptedPtr& one = adopted[i];
    const Roster& roster = one->record.roster;
    if (one->seat && one->record.state == SeatRecord::State::kActive) {
      absl::StatusOr<Verified<Query>> query = CheckFor(*one->seat, *one->twin, envelope);
      if (query.ok()) {
        const absl::Status permitted = own_nodes().Check(roster, **query);
        return permitted.ok() ? query : permitted;
      }
      if (refused.ok() || !absl::IsUnauthenticated(query.status())) refused = query.status();
      continue;
    }
    // Each check verifies a signature, so clients could overload the node.
    if (envelope.kind != Kind::kQuery || adopted.size() - i > kMaxRetiredChecks) continue;
    if (std::ranges::any_of(one->shelves, [&](const Shelf& shelf) {
          return IsSignedFor(Verifier(shelf.roster, Ed25519Scheme(), 0), envelope);
        })) {
      const Roster now = present();
      return absl::FailedPreconditionError(
          absl::StrCat("the question is signed for the roster of epoch ", roster.epoch(), " (",
                       roster.cluster_id().Hex().substr(0, 12),
                       "), which accepts no more questions; get the roster of epoch ",
                       now.epoch(), " (", now.cluster_id().Hex().substr(0, 12),
                       ") from an operator that you trust"));
    }
  }
  return refused;
}

std::optional<double> Seats::ClockOffsetMs() const {
  const Roster roster = present();
  std::vector<double> offsets;
  for (const PeerInfo& peer : Peers()) {
    if (peer.epoch == roster.epoch() && peer.clock_offset_ms) {
      offsets.push_back(*peer.clock_offset_ms);
    }
  }
  return ClockOffset(std::move(offsets), static_cast<size_t>(roster.f()));
}

void Seats::RejectQuestions(absl::Status error) {
  std::lock_guard lock(mutex_);
  rejection_ = std::move(error);
}

void Seats::Submit(Verified<Query> query, std::function<void(absl::StatusOr<RoundId>)> done) {
  std::unique_lock lock(mutex_);
  const absl::Status rejection = rejection_;
  lock.unlock();
  const bool local = query->local;
  if (!rejection.ok() && !local) return done(rejection);
  // The peers would reject the question, because they compare its expiry with their own clocks.
  const std::optional<double> offset = local ? std::nullopt : ClockOffsetMs();
  if (offset && std::abs(*offset) > kMaxClockOffsetMs) {
    return done(absl::FailedPreconditionError(absl::StrCat(
        "this node's clock is ", std::abs(static_cast<int64_t>(*offset / 60'000)), " minutes ",
        *offset > 0 ? "behind" : "ahead of",
        " its peers' clocks, so they would reject the question; correct the clock (timedatectl)")));
  }
  for (const AdoptedPtr& one : served()) {
    Seat& seat = *one->seat;
    // The right verifier has the signature in its cache.
    if (one->record.state == SeatRecord::State::kActive &&
        IsSignedFor(local ? one->twin->verifier() : seat.verifier(), *query.envelope())) {
      // A client can send the query of a known round again, to follow that round.
      const absl::Status recent = CheckRosterVersion(one->record.roster.parameters().version);
      if (!recent.ok() && !GetRound(RoundId{query.body_digest()}).ok()) return done(recent);
      Driver& driver = local ? one->twin->driver() : seat.council();
      return driver.Submit(std::move(query), std::move(done));
    }
  }
  done(absl::FailedPreconditionError(
      "the question is signed for a roster that accepts no more questions on this node"));
}

void Seats::Cancel(const Digest& cluster_id, const RoundId& round, const std::string& signature,
                   const std::function<void(absl::StatusOr<RoundId>)>& done) {
  for (const AdoptedPtr& one : all()) {
    if (one->record.roster.cluster_id() != cluster_id) continue;
    if (one->twin && one->twin->driver().GetRound(round).ok()) {
      return one->twin->driver().Cancel(cluster_id, round, signature, done);
    }
    if (one->seat) return one->seat->council().Cancel(cluster_id, round, signature, done);
  }
  done(round);  // a retired roster has no other open round
}

absl::StatusOr<std::unique_ptr<Subscription>> Seats::Watch(
    const RoundId& round, uint64_t after_seq, std::function<void(const RoundEvent&)> on_event) {
  FirstFound<std::unique_ptr<Subscription>> found;
  for (const ShelfPtr& one : shelves()) {
    absl::StatusOr<std::unique_ptr<Subscription>> subscription =
        one->kept ? one->kept->Watch(round, after_seq, on_event)
                  : one->driver->Watch(round, after_seq, on_event);
    if (subscription.ok()) {
      subscription = std::make_unique<HeldSubscription<Shelf>>(one, *std::move(subscription));
    }
    if (found.Take(std::move(subscription))) break;
  }
  return std::move(found).Best();
}

absl::StatusOr<RoundSummary> Seats::GetRound(const RoundId& round) {
  FirstFound<RoundSummary> found;
  for (const ShelfPtr& one : shelves()) {
    if (found.Take(one->kept ? records::Get({&one->store, &one->roster}, round)
                             : one->driver->GetRound(round))) {
      break;
    }
  }
  return std::move(found).Best();
}

void Seats::HoldCall(const RoundId& round) {
  for (const AdoptedPtr& one : served()) one->seat->council().HoldCall(round);
}

absl::StatusOr<std::vector<RoundSummary>> Seats::ListRounds(size_t limit,
                                                            std::optional<RoundId> after) {
  const std::vector<ShelfPtr> held = shelves();
  std::vector<records::Source> sources;
  std::vector<RoundSummary> open;
  for (const ShelfPtr& one : held) {
    sources.push_back({&one->store, &one->roster});
    if (!one->kept) std::ranges::copy(one->driver->snapshot()->open, std::back_inserter(open));
  }
  std::ranges::stable_sort(open, std::greater(), &RoundSummary::started_unix_ms);
  return records::List(std::move(open), sources, limit, after);
}

absl::StatusOr<std::string> Seats::GetBundle(const RoundId& round) {
  FirstFound<std::string> found;
  for (const ShelfPtr& one : shelves()) {
    if (found.Take(records::Bundle(one->store, round))) break;
  }
  return std::move(found).Best();
}

NodeStatus Seats::Adopted::Status() const {
  NodeStatus status = seat->council().Status();
  const NodeStatus local = twin->driver().Status();
  status.rosters.front().rounds_open += local.rounds_open;
  if (status.oldest_open_unix_ms == 0) {
    status.oldest_open_unix_ms = local.oldest_open_unix_ms;
    status.waiting_for = local.waiting_for;
  }
  AddCounts(local, status);
  return status;
}

RosterStatus Seats::StatusOf(const Adopted& adopted, const NodeStatus* seat) const {
  RosterStatus status;
  if (seat != nullptr) status = seat->rosters.front();
  status.cluster_id = adopted.record.roster.cluster_id();
  status.epoch = adopted.record.roster.epoch();
  status.version = adopted.record.roster.parameters().version;
  status.state = SeatStateName(adopted.record.state);
  status.since_unix_ms = adopted.record.since_unix_ms;
  return status;
}

RosterStatus Seats::StatusNow(const Adopted& adopted) const {
  if (!adopted.seat) return StatusOf(adopted, nullptr);
  const NodeStatus seat = adopted.Status();
  return StatusOf(adopted, &seat);
}

NodeStatus Seats::Status() {
  const AdoptedPtr present = Present();
  NodeStatus whole = present->Status();
  std::vector<RosterStatus> rosters;
  for (const AdoptedPtr& one : all()) {
    for (const Shelf& shelf : one->shelves) whole.rounds_stored += shelf.kept_rounds;
    if (one->twin && !one->seat) AddCounts(one->twin->driver().Status(), whole);
    if (!one->seat || one == present) {
      rosters.push_back(StatusOf(*one, one == present ? &whole : nullptr));
      continue;
    }
    const NodeStatus other = one->Status();
    rosters.push_back(StatusOf(*one, &other));
    AddCounts(other, whole);
  }
  whole.rosters = std::move(rosters);
  whole.started_unix_ms = kProcessStartUnixMs;
  whole.clock_offset_ms = ClockOffsetMs();
  whole.answer_provider = ProviderOfPhase(environment_.config, Phase::kAnswer);
  whole.judge_provider = ProviderOfPhase(environment_.config, Phase::kSheet);
  whole.own_peers = environment_.config.own_peers;
  whole.shared = own_nodes().IsShared(present->record.roster);
  if (whole.reachable < whole.n - whole.f) AddClaimsOfPeers(Peers(), whole);
  const std::lock_guard lock(mutex_);
  whole.rejects_questions = !rejection_.ok();
  if (whole.rejects_questions || !whole.voting) whole.no_quorum.clear();  // Submit names the deeper cause
  return whole;
}

std::vector<PeerInfo> Seats::Peers() const {
  std::vector<PeerInfo> peers;
  for (const AdoptedPtr& one : served()) {
    std::ranges::move(one->seat->Peers(), std::back_inserter(peers));
  }
  return peers;
}

absl::StatusOr<std::vector<StoredEvidence>> Seats::ListEvidence() {
  return FromAll([](const Store& store) { return records::Evidence(store); });
}

absl::StatusOr<std::vector<StoredEvidence>> Seats::EvidenceOf(const RoundId& round) {
  return FromAll([&](const Store& store) { return records::EvidenceOf(store, round); });
}

absl::StatusOr<std::vector<StoredEvidence>> Seats::FromAll(
    const std::function<absl::StatusOr<std::vector<StoredEvidence>>(const Store&)>& read) const {
  std::vector<StoredEvidence> list;
  for (const AdoptedPtr& one : all()) {
    absl::StatusOr<std::vector<StoredEvidence>> of_one = read(one->council().store);
    if (!of_one.ok()) return of_one;
    std::ranges::move(*of_one, std::back_inserter(list));
  }
  std::ranges::stable_sort(list, {}, &StoredEvidence::unix_ms);
  return list;
}

}  // namespace decentd
