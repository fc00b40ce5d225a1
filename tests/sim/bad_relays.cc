// Faulty members that sign only correct messages, but drop, delay and repeat those of others. They
// may also report links that they do not have, so that honest nodes leave the forwarding to them.
#include <memory>
#include <utility>

#include "node/runtime/database/journal.h"
#include "tests/sim/puppets.h"

namespace decentd::sim {
namespace {

class BadRelays final : public Puppets {
 public:
  using Puppets::Puppets;

 private:
  void Transmit(int from, int to, action::FramePtr frame) override {
    if (!frame->has_envelopes()) {
      if (!handle_.random.Chance(drops_permille_)) handle_.Send(from, to, std::move(frame));
      return;
    }
    auto own = std::make_shared<Frame>(*frame);
    own->mutable_envelopes()->clear_envelopes();
    for (const WireEnvelope& envelope : frame->envelopes().envelopes()) {
      if (envelope.author() == static_cast<uint32_t>(from)) {
        *own->mutable_envelopes()->add_envelopes() = envelope;
      } else if (!handle_.random.Chance(drops_permille_)) {
        SendLater(from, to, envelope);
      }
    }
    if (boasts_ && !own->envelopes().linked().empty()) {
      NodeSet all;
      for (int i = 0; i < handle_.roster().n(); ++i) all.Add(Index(i));
      own->mutable_envelopes()->set_linked(journal::EncodeNodes(all));
    }
    if (own->envelopes().envelopes_size() > 0) handle_.Send(from, to, std::move(own));
  }

  void SendLater(int from, int to, const WireEnvelope& envelope) {
    auto frame = std::make_shared<Frame>();
    *frame->mutable_envelopes()->add_envelopes() = envelope;
    for (int copies = 1 + handle_.random.Index(3); copies > 0; --copies) {
      handle_.In(handle_.random.Between(0, max_delay_ms_),
                 [this, from, to, frame] { handle_.Send(from, to, frame); });
    }
  }

  const int drops_permille_ = 500 * handle_.random.Index(3);
  const int64_t max_delay_ms_ = handle_.random.Chance(500) ? 50 : 8'000;
  const bool boasts_ = handle_.random.Chance(500);
};

}  // namespace

std::unique_ptr<Adversary> MakeBadRelays(AdversaryHandle handle) {
  return std::make_unique<BadRelays>(std::move(handle));
}

}  // namespace decentd::sim
