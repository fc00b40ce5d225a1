#include "node/runtime/gossip/round_exchange.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "node/core/council_size.h"

namespace decentd {
namespace {

// Interval between two Haves of a round to all peers.
constexpr int64_t kChangedMs = 1000;
constexpr int64_t kUnchangedMs = 3000;
// Two nodes that each lack something answer each other, at most this often.
constexpr int64_t kAnswerAgainMs = 200;
constexpr size_t kFrameBytes = 1u << 20;  // a frame is sent when it has reached this size
constexpr size_t kReplyOverhead = 512;    // the memory of a frame beyond its encoding

// In large councils. While messages keep arriving, the missing ones are probably on their way.
// A comparison during a wave would request them, and so lengthen the wave.
constexpr int64_t kQuietMs = 500, kMaxPostponedMs = 3000;
constexpr int64_t kLargeAnswerAgainMs = 3000;
constexpr int kCertificatesBesideVotes = 2;

// A certificate repeats q Votes, and the requested Votes usually complete it. A few requests stay,
// because a faulty author can keep Votes missing.
void OmitMostCertificates(peer::v1::Want& want) {
  if (want.votes().empty()) return;
  int certificates = 0;
  for (peer::v1::SlotWanted& slot : *want.mutable_slots()) {
    if (slot.certificate()) slot.set_certificate(++certificates <= kCertificatesBesideVotes);
  }
}

// Requests what a node needs to join: the Query, and a Sponsor or statements of f + 1 nodes.
peer::v1::Want WantToJoin(const Roster& roster, const Admission& admission, const RoundId& id,
                          NodeIndex peer, const peer::v1::Have& have) {
  peer::v1::Want want;
  want.set_round_id(have.round_id());
  want.set_query(!admission.HasQuery(id) || (have.sponsored() && !admission.HasSponsor(id)));
  want.add_votes()->set_author(peer.value);
  if (!admission.HasQuery(id)) return want;
  // The Query was not enough, and this peer can be the only path to the other authors.
  const NodeSet known = admission.Authors(id);
  for (uint16_t author = 0; author < std::min(have.votes_held_size(), roster.n()); ++author) {
    if (author == peer.value || have.votes_held(author) == 0 || known.Has(NodeIndex{author})) continue;
    if (want.votes_size() <= roster.f()) want.add_votes()->set_author(author);
  }
  return want;
}

}  // namespace

void RoundExchange::Add(const Round& round, int64_t first_have_ms) {
  const int64_t latest_ms = first_have_ms + StretchedMs(kMaxPostponedMs, roster_.n());
  rounds_.insert_or_assign(round.id(), Entry{&round, first_have_ms, true, {}, latest_ms});
}

void RoundExchange::OnChange(const RoundId& round, int64_t now_ms) {
  Entry& entry = rounds_.at(round);
  entry.changed = true;
  if (!IsLargeCouncil(roster_.n())) return;
  entry.next_have_ms = std::clamp(now_ms + StretchedMs(kQuietMs, roster_.n()), entry.next_have_ms,
                                  entry.latest_have_ms);
}

// Each linked peer has one turn in a cycle. The order differs by node and round, so that the nodes
// do not all choose the same peer. REQUIRES: a link.
NodeIndex RoundExchange::TakeTurn(Entry& entry, NodeIndex self, const NodeSet& linked) {
  if (entry.compared.ContainsAll(linked)) entry.compared = {};
  std::vector<NodeIndex> peers;
  (linked - entry.compared).ForEach([&](NodeIndex peer) { peers.push_back(peer); });
  const size_t random = entry.round->id().digest.bytes[peers.size() % Digest::kSize];
  const NodeIndex peer = peers[(random + self.value) % peers.size()];
  entry.compared.Add(peer);
  return peer;
}

std::vector<RoundExchange::Announcement> RoundExchange::TakeDue(NodeIndex self,
                                                                const NodeSet& linked,
                                                                int64_t now_ms) {
  std::map<std::optional<NodeIndex>, std::vector<const Round*>> due;
  for (auto& [id, entry] : rounds_) {
    if (now_ms < entry.next_have_ms) continue;
    if (!IsLargeCouncil(roster_.n())) {
      due[std::nullopt].push_back(entry.round);
      entry.next_have_ms = now_ms + (entry.changed ? kChangedMs : kUnchangedMs);
      entry.changed = false;
      continue;
    }
    entry.next_have_ms = now_ms + StretchedMs(kChangedMs, roster_.n());
    entry.latest_have_ms = entry.next_have_ms + StretchedMs(kMaxPostponedMs, roster_.n());
    if (linked.Empty()) continue;
    const NodeIndex peer = TakeTurn(entry, self, linked);
    entry.answered_ms[peer] = now_ms;  // the peer's reply needs no reply
    due[peer].push_back(entry.round);
  }
  std::vector<Announcement> announcements;
  for (const auto& [peer, rounds] : due) announcements.push_back({peer, Haves(rounds)});
  return announcements;
}

std::optional<int64_t> RoundExchange::NextDueMs() const {
  const auto next = std::ranges::min_element(
      rounds_, {}, [](const auto& round) { return round.second.next_have_ms; });
  if (next == rounds_.end()) return std::nullopt;
  return next->second.next_have_ms;
}

RoundExchange::Frames RoundExchange::HaveAll() const {
  std::vector<const Round*> rounds;
  for (const auto& [id, entry] : rounds_) rounds.push_back(entry.round);
  return Haves(rounds);
}

bool RoundExchange::Answer(NodeIndex peer, const peer::v1::HaveBatch& theirs, int64_t now_ms,
                           Frames* replies) {
  exchange::ReplyAllowance& allowance = replies_[peer];
  const bool large = IsLargeCouncil(roster_.n());
  const int64_t again_ms = large ? kLargeAnswerAgainMs : kAnswerAgainMs;
  const auto want = [&](peer::v1::Want message) {
    if (large) OmitMostCertificates(message);
    allowance.Use(message.ByteSizeLong() + kReplyOverhead, now_ms);
    auto frame = std::make_shared<peer::v1::Frame>();
    *frame->mutable_want() = std::move(message);
    replies->push_back(std::move(frame));
  };
  std::vector<const Round*> more;  // this node holds more of them than the peer
  std::vector<RoundId> finished;
  for (const peer::v1::Have& have : theirs.open()) {
    const std::optional<RoundId> id = exchange::ToRoundId(have.round_id());
    if (!id) return false;
    if (!allowance.HasAny(now_ms)) break;
    if (const auto it = rounds_.find(*id); it != rounds_.end()) {
      Entry& entry = it->second;
      if (entry.round->cancellation()) {  // the peer can have missed it
        allowance.Use(kReplyOverhead, now_ms);
        replies->push_back(exchange::CancellationOf(*entry.round));
      }
      if (auto lacks = exchange::Compare(roster_, *entry.round, have)) want(*std::move(lacks));
      const auto answered = entry.answered_ms.find(peer);
      const bool again =
          answered == entry.answered_ms.end() || now_ms - answered->second >= again_ms;
      if (again && exchange::HoldsMore(roster_, *entry.round, have)) {
        entry.answered_ms[peer] = now_ms;
        more.push_back(entry.round);
      }
    } else if (archive_.HasRecord(*id)) {
      finished.push_back(*id);
    } else if (have.query() && !archive_.IsOver(*id)) {
      want(WantToJoin(roster_, admission_, *id, peer, have));
    }
  }
  std::ranges::move(Haves(more), std::back_inserter(*replies));
  if (!finished.empty()) replies->push_back(exchange::NameFinished(finished));
  return true;
}

RoundExchange::Frames RoundExchange::Serve(NodeIndex peer, const Round& round,
                                           const peer::v1::Want& want,
                                           const std::optional<Digest>& root, int64_t now_ms) {
  exchange::ReplyAllowance& allowance = replies_[peer];
  if (!allowance.HasAny(now_ms)) return {};
  Frames frames = exchange::Serve(round, want, root);
  // It precedes the Query, so that the peer joins without a call to its model.
  if (want.query() && round.cancellation()) {
    frames.insert(frames.begin(), exchange::CancellationOf(round));
  }
  for (const auto& frame : frames) allowance.Use(frame->ByteSizeLong() + kReplyOverhead, now_ms);
  return frames;
}

RoundExchange::Frames RoundExchange::Haves(const std::vector<const Round*>& rounds) const {
  Frames frames;
  std::shared_ptr<peer::v1::Frame> frame;
  size_t bytes = 0;
  for (const Round* round : rounds) {
    if (!frame) frame = std::make_shared<peer::v1::Frame>();
    peer::v1::Have* have = frame->mutable_have()->add_open();
    *have = exchange::MakeHave(roster_, *round);
    bytes += have->ByteSizeLong();
    if (bytes < kFrameBytes) continue;
    frames.push_back(std::exchange(frame, nullptr));
    bytes = 0;
  }
  if (frame) frames.push_back(std::move(frame));
  return frames;
}

}  // namespace decentd
