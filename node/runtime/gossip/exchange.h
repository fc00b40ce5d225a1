// The frames by which two peers compare an open round, and send what one of them lacks
// (SPEC.md, section 10). Pure functions; round_exchange.h decides when to use them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "decentd/peer/v1/peer.pb.h"
#include "node/core/allowance.h"
#include "node/core/round.h"

namespace decentd::exchange {

using FramePtr = std::shared_ptr<const peer::v1::Frame>;

// For the replies to one peer, whose small requests can have large replies: 16 MiB at once, and
// about as much in each second.
using ReplyAllowance = Allowance<16 << 20, 16 << 10>;

// The round that a message names, or nothing if the bytes are no round id.
std::optional<RoundId> ToRoundId(std::string_view bytes);

// Describes what this node holds of the round.
peer::v1::Have MakeHave(const Roster& roster, const Round& round);

// Requests what the peer holds and this node lacks. Returns nothing if this node lacks nothing.
std::optional<peer::v1::Want> Compare(const Roster& roster, const Round& round,
                                      const peer::v1::Have& theirs);

// True if this node holds something of the round that the peer lacks.
bool HoldsMore(const Roster& roster, const Round& round, const peer::v1::Have& theirs);

// The reply to a Want, at most 4 MiB. The peer requests the rest after the next comparison.
// `root`: of the parts of a large Query.
std::vector<FramePtr> Serve(const Round& round, const peer::v1::Want& want,
                            const std::optional<Digest>& root = std::nullopt);

// Stands for the large Query of the round. Contains the `fresh` parts if all of them fit.
FramePtr OfferQuery(const Round& round, const Digest& root, std::vector<std::string> fresh = {});
// Requests parts of a large Query, for an open round or for a record.
FramePtr WantParts(const RoundId& round, bool record, const std::vector<Digest>& digests);

// REQUIRES: the round has a cancellation.
FramePtr CancellationOf(const Round& round);

// Requests the query of a round.
FramePtr WantQuery(const RoundId& round);

// Names rounds that are finished here, so that the peer can request their records.
FramePtr NameFinished(const std::vector<RoundId>& rounds);

// Requests the part of a record that begins at this byte.
FramePtr WantRecord(const RoundId& round, uint64_t from);
// The reply to such a request, or null if it begins beyond the end of the bundle.
FramePtr RecordPart(const peer::v1::Want& want, const std::string& bundle);

}  // namespace decentd::exchange
