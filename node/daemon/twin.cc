#include "node/daemon/twin.h"

#include <utility>
#include <vector>

#include "node/daemon/seat.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

constexpr size_t kCachedEnvelopes = 16;  // only queries arrive twice

class NoLinks final : public Links {
 public:
  void Send(NodeIndex /*peer*/, FramePtr /*frame*/) override {}
  void Broadcast(FramePtr /*frame*/) override {}
  std::vector<PeerState> States() const override { return {}; }
  void CountFault(NodeIndex /*peer*/) override {}
};

absl::StatusOr<bool> HasJournal(const Store& store) {
  bool found = false;
  const auto note = [&](std::string_view /*key*/, std::string_view /*value*/) {
    found = true;
    return false;
  };
  const absl::Status status = store.Scan(keys::kJournal, PrefixEnd(keys::kJournal), false, note);
  if (!status.ok()) return status;
  return found;
}

}  // namespace

absl::StatusOr<std::shared_ptr<Twin>> Twin::StartIfNeeded(const SeatEnvironment& environment,
                                                          const SeatRecord& of_seat) {
  const std::optional<NodeIndex> self = of_seat.roster.FindKey(environment.identity.public_key());
  const absl::StatusOr<bool> has_open_round =
      HasJournal(Keyspace(environment.store, seat_table::TwinKeyspaceOf(of_seat.keyspace)));
  if (!has_open_round.ok()) return has_open_round.status();
  if (!self || (!of_seat.live() && !*has_open_round)) return nullptr;
  std::shared_ptr<Twin> twin(new Twin(environment, of_seat, *self));
  const absl::Status started =
      twin->Start(environment, ReplicaOptionsOf(environment, of_seat.roster, *self));
  if (!started.ok()) return started;
  return twin;
}

Twin::Twin(const SeatEnvironment& environment, const SeatRecord& of_seat, NodeIndex self)
    : roster_(of_seat.roster.Twin(self)),
      store_(environment.store, seat_table::TwinKeyspaceOf(of_seat.keyspace)),
      verifier_(roster_, RememberingEd25519Scheme(), kCachedEnvelopes),
      links_(std::make_unique<NoLinks>()),
      driver_(verifier_, store_, environment.models, environment.version, LogOf(environment)) {}

absl::Status Twin::Start(const SeatEnvironment& environment, const Replica::Options& options) {
  driver_.ObserveEvents([this, &environment](const action::Publish& published) {
    const auto& [round, event, answer, disposition] = published;
    environment.metrics.OnDisposition(disposition);
    environment.metrics.OnEvent(round, event, event.node ? roster_.node(*event.node).name : "");
    environment.drafts->OnEvent(round, event, answer);
  });
  driver_.ObserveWriting([&environment, self = options.self](const action::StartAnswer& call) {
    return environment.drafts->Writer(call.request.round, self);
  });
  Output first;
  absl::StatusOr<std::unique_ptr<Replica>> replica = Replica::Recover(
      roster_, options, environment.identity, verifier_, store_, Driver::Clock(), &first);
  if (!replica.ok()) return replica.status();
  const std::string voter = keys::BigEndian(options.self.value);
  if (store_.Get(keys::kVoter).value_or("") != voter) {
    first.writes.Put(std::string(keys::kVoter), voter);
  }
  driver_.Start(*std::move(replica), std::move(first), *links_);
  return absl::OkStatus();
}

}  // namespace decentd
