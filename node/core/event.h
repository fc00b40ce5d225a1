// The input of a round. A round depends only on these events, so the same events always give the
// same round (SPEC.md, section 11).
#pragma once

#include <variant>

#include "node/core/effect.h"
#include "node/core/verified.h"

namespace decentd::event {

struct SponsorReceived {
  Verified<Sponsor> sponsor;
};
struct ProposeReceived {
  Verified<Propose> propose;
};
struct VotesReceived {
  Verified<Votes> votes;
};
struct DecisionReceived {
  Verified<Decision> decision;
};
struct CertificateReceived {
  VerifiedCertificate certificate;
};
struct CancellationReceived {
  VerifiedCancellation cancellation;
};
// The end of a call to this node's answering or judging model.
struct ModelFinished {
  Phase phase;
  Payload payload;
};
struct TimerFired {
  TimerKey timer;
};
// Nodes without a link for at least absent_after. Replaces the previous set.
struct UnlinkedChanged {
  NodeSet unlinked;
};

}  // namespace decentd::event

namespace decentd {
using Event = std::variant<event::SponsorReceived, event::ProposeReceived, event::VotesReceived,
                           event::DecisionReceived, event::CertificateReceived,
                           event::ModelFinished, event::TimerFired, event::UnlinkedChanged,
                           event::CancellationReceived>;
}  // namespace decentd
