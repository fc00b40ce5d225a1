// The handlers for the inputs of a replica.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/codec/peer_codec.h"
#include "node/core/second_pass.h"
#include "node/runtime/gossip/exchange.h"
#include "node/runtime/database/message_event.h"
#include "node/runtime/replica.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

constexpr int64_t kReceivingMs = 3'000;  // the transport reports pieces once in a second

}  // namespace

void Replica::On(input::Message& in) {
  if (const auto* query = std::get_if<Verified<Query>>(&in.message)) {
    const RoundId id{query->body_digest()};
    if (rounds_.contains(id) || archive_.IsOver(id)) return;
    admission_.HoldQuery(in.from, *query);
    EndQueryFetch(id);
    TryJoin(id, in.from);
  } else if (const auto* heartbeat = std::get_if<Verified<Heartbeat>>(&in.message)) {
    reachability_.OnHeartbeat(in.from, *heartbeat, now_.monotonic_ms);
  } else {
    std::visit(
        [&](const auto& message) {
          if constexpr (requires { message->round; }) {
            OnRoundMessage(in.from, message->round, message.author(), *ToEvent(in.message),
                           message.envelope()->body.size());
          }
        },
        in.message);
  }
}

void Replica::OnRoundMessage(NodeIndex from, const RoundId& id, NodeIndex author, Event event,
                             size_t bytes) {
  if (auto it = rounds_.find(id); it != rounds_.end()) {
    OpenRound& open = it->second;
    if (from == open.sponsor && std::exchange(open.awaits_sponsor, false)) open.held_until_ms = 0;
    Receive(open, event, from);
    return;
  }
  if (archive_.IsOver(id)) return;
  // Sponsors also arrive with the offer of a large Query, so a request for them would never end.
  const bool with_offer =
      roster_.Allows(Feature::kLargeQueries) && std::holds_alternative<event::SponsorReceived>(event);
  admission_.HoldEvent(from, id, author, std::move(event), bytes);
  TryJoin(id, from);
  // Votes overtake a large frame, which is probably the Query. A request would repeat the upload.
  const bool on_its_way = now_.monotonic_ms < receiving_until_ms_[from];
  if (!with_offer && !on_its_way && admission_.WantsQuery(id)) {
    out_.Send(from, exchange::WantQuery(id));
  }
}

void Replica::On(input::PeerCancellation& in) {
  const RoundId& id = in.cancellation.round();
  const event::CancellationReceived event{in.cancellation};
  if (const auto it = rounds_.find(id); it != rounds_.end()) {
    Deliver(it->second, event);
  } else if (!archive_.IsOver(id)) {
    admission_.HoldEvent(in.from, id, in.from, event, limits::kMaxSmallBodyBytes);
  }
}

void Replica::On(input::PeerHealth& in) {
  health_.OnReport(in.from, std::move(in.health), now_.monotonic_ms);
}

void Replica::On(input::Receiving& in) {
  receiving_until_ms_[in.from] = now_.monotonic_ms + kReceivingMs;
  record_fetch_.OnReceiving(in.from, now_.monotonic_ms);
  query_fetch_.OnReceiving(in.from, now_.monotonic_ms);
}

// Certificates are sent only on request, so a certificate of a closed round is obsolete.
void Replica::On(input::Certificate& in) {
  auto it = rounds_.find(in.certificate.round());
  if (it != rounds_.end()) Deliver(it->second, event::CertificateReceived{in.certificate});
}

void Replica::On(input::Have& in) {
  RoundExchange::Frames replies;
  const bool decodes = exchange_.Answer(in.from, in.batch, now_.monotonic_ms, &replies);
  out_.Send(in.from, std::move(replies));
  if (!decodes) return CountFault(in.from, FaultKind::kUndecodable);
  for (const auto& have : in.batch.open()) {
    const std::optional<RoundId> id = exchange::ToRoundId(have.round_id());
    if (id && rounds_.contains(*id)) OnListed(rounds_.at(*id), in.from);
    // The Sponsor of a new round precedes its Have, also if a large Query is still on its way.
    if (!id || rounds_.contains(*id) || admission_.HasSponsor(*id)) continue;
    if (!archive_.IsOver(*id)) receivers_.OnMissed(*id);
  }
  const int finished = std::min(in.batch.closed_size(), static_cast<int>(RecordServer::kMaxNamed));
  for (int i = 0; i < finished; ++i) {
    const std::optional<RoundId> id = exchange::ToRoundId(in.batch.closed(i));
    if (!id) return;
    if (archive_.Lacks(*id)) {
      record_fetch_.OnNamed(in.from, *id, /*urgent=*/rounds_.contains(*id));
    }
  }
}

void Replica::On(input::Want& in) {
  const std::optional<RoundId> id = exchange::ToRoundId(in.want.round_id());
  if (!id) return CountFault(in.from, FaultKind::kUndecodable);
  if (!in.want.parts().empty()) {
    record_server_.OnWant(in.from, std::move(in.want));
  } else if (auto it = rounds_.find(*id); it != rounds_.end()) {
    out_.Send(in.from, exchange_.Serve(in.from, it->second.round, in.want, it->second.root,
                                       now_.monotonic_ms));
  } else if (!archive_.HasRecord(*id)) {
    return;
  } else if (in.want.record()) {
    record_server_.OnWant(in.from, std::move(in.want));
  } else {
    out_.Send(in.from, exchange::NameFinished({*id}));
  }
}

void Replica::On(input::Record& in) {
  if (archive_.Lacks(in.bundle->round)) TakeOver(in);
}

void Replica::On(input::RecordPart& in) {
  (in.only_query ? query_fetch_ : record_fetch_).OnPart(in.from, in.round);
}

void Replica::On(input::QueryOffered& in) {
  const RoundId& id = in.round;
  if (rounds_.contains(id) || archive_.IsOver(id) || admission_.HasQuery(id)) return;
  query_fetch_.OnNamed(in.from, id, /*urgent=*/false);
}

void Replica::On(input::LinkUp& in) {
  reachability_.OnLinkUp(in.peer, now_.monotonic_ms);
  health_.OnLinkUp(in.peer);
  linking_until_ms_ = std::max(linking_until_ms_, now_.monotonic_ms + kLinkingAfterLinkMs);
  members_linking_until_ms_ = std::max(members_linking_until_ms_, linking_until_ms_);
  AbandonUnsent();
  MarkAllSent();
  for (auto& [id, open] : rounds_) open.relinked.Add(in.peer);
  // Before the list of rounds, after which a restarted peer calls its models.
  for (const auto& [id, open] : rounds_) {
    if (open.round.cancellation()) out_.Send(in.peer, exchange::CancellationOf(open.round));
  }
  out_.Send(in.peer, exchange_.HaveAll());
  out_.Send(in.peer, record_server_.NameNewest());
}

void Replica::On(input::LinkDown& in) {
  reachability_.OnLinkDown(in.peer, now_.monotonic_ms);
  record_fetch_.OnLinkDown(in.peer);
  query_fetch_.OnLinkDown(in.peer);
}

void Replica::On(input::Fault& in) {
  if (in.kind == FaultKind::kInvalidRecord) record_fetch_.OnInvalid(in.from, now_.monotonic_ms);
  CountFault(in.from, in.kind);
}

void Replica::CountFault(NodeIndex peer, FaultKind kind) {
  ++faults_[peer][kind];
  out_.Then(action::CountFault{peer, kind});
}

void Replica::On(input::ModelFinished& in) {
  auto it = rounds_.find(in.round);
  const Abstain* abstain = std::get_if<Abstain>(&in.payload);
  if (it == rounds_.end() || (abstain && abstain->reason == AbstainReason::kCancelled)) return;
  OpenRound& open = it->second;
  if (Sheet* sheet = std::get_if<Sheet>(&in.payload)) {
    sheet->answers = open.round.answers_digest();
    SeparateFirstWinner(*sheet);
  }
  // Peers must accept what this node signs, whatever the model returned.
  in.payload = FittedToRoster(std::move(in.payload), roster_);
  const std::string body = EncodeBody(Propose{in.round, in.phase, in.payload});
  if (body.size() > MaxBodyBytes(Kind::kPropose) || !DecodePropose(roster_, body)) {
    in.payload = Abstain{AbstainReason::kReplyUnusable,
                         "the model's reply is too long or not valid UTF-8"};
  }
  Deliver(open, event::ModelFinished{in.phase, std::move(in.payload)});
}

absl::Status Replica::MaySubmit(const Verified<Query>& query) const {
  const int64_t expiry = query->expiry_unix_ms;
  const int64_t latest =
      now_.unix_ms + static_cast<int64_t>(roster_.parameters().longest_lifetime_ms);
  const auto budget = [](const char* of, uint32_t limit, const char* where) {
    return absl::ResourceExhaustedError(
        absl::StrCat("too many open rounds ", of, " this node (limit ", limit, ", set in ", where,
                     "); retry when one has ended"));
  };
  if (!halted_.empty()) return absl::FailedPreconditionError("this node does not vote: " + halted_);
  if (expiry <= now_.unix_ms) {
    return absl::DeadlineExceededError(absl::StrCat(
        "the question expired at ", TimeText(expiry), ", and this node's clock is at ",
        TimeText(now_.unix_ms), "; check the clocks of the client and of this node"));
  }
  if (expiry > latest) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the question expires at ", TimeText(expiry), ", and the roster allows at most ",
        TimeText(latest), "; check the clocks of the client and of this node"));
  }
  if (expiry <= archive_.watermark()) {
    return absl::FailedPreconditionError(absl::StrCat(
        "this node lost its memory and rejects questions that expire before ",
        TimeText(archive_.watermark()), "; ask another node, or wait until then"));
  }
  if (OwnRounds() >= roster_.parameters().rounds_per_sponsor) {
    return budget("sponsored by", roster_.parameters().rounds_per_sponsor, "the roster");
  }
  if (OwnRounds() >= options_.max_own_rounds) {
    return budget("from clients of", options_.max_own_rounds, "node.yaml");
  }
  return absl::OkStatus();
}

void Replica::On(input::GiveUp& in) {
  for (const Deferred& one : std::exchange(deferred_, {})) {
    Reject(one, absl::UnavailableError(in.reason));
  }
  for (auto it = rounds_.begin(); it != rounds_.end();) it = GiveUp(it, in.reason);
}

}  // namespace decentd
