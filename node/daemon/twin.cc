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

}  // namespace

Twin::Twin(const SeatEnvironment& environment, const SeatRecord& of_seat, NodeIndex self,
           Driver::Log log)
    : roster_(of_seat.roster.Twin(self)),
      store_(environment.store, seat_table::TwinKeyspaceOf(of_seat.keyspace)),
      verifier_(roster_, RememberingEd25519Scheme(), kCachedEnvelopes),
      links_(std::make_unique<NoLinks>()),
      driver_(verifier_, store_, environment.models, environment.version, std::move(log)) {}

absl::Status Twin::Start(const SeatEnvironment& environment, Replica::Options options) {
  driver_.ObserveEvents([this, &environment](const action::Publish& published) {
    const auto& [round, event, answer, disposition] = published;
    environment.metrics.OnDisposition(disposition);
    environment.metrics.OnEvent(round, event, event.node ? roster_.node(*event.node).name : "");
    environment.drafts->OnEvent(round, event, answer);
  });
  driver_.ObserveWriting([&environment, self = options.self](const action::StartAnswer& call) {
    return environment.drafts->Writer(call.request.round, self);
  });
  options.removed.reset();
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
