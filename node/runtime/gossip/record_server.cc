#include "node/runtime/gossip/record_server.h"

#include <algorithm>
#include <string>

#include "node/runtime/database/keys.h"

namespace decentd {

// A peer that was away, or that may not join a round, takes no part in the comparison of the round.
// It learns only here that the round is finished. Rounds are named repeatedly, because a limit may
// have dropped the earlier frame.
RecordServer::Frames RecordServer::NameRecent() {
  constexpr size_t kRepetitions = 3, kThenOnceIn = 60;  // a full list has 35 KB
  const size_t added = archive_.records_added();
  unchanged_calls_ = added == named_ ? unchanged_calls_ + 1 : 0;
  if (unchanged_calls_ > kRepetitions && unchanged_calls_ % kThenOnceIn != 0) return {};
  return Name(std::max(kMaxNamed, added - std::exchange(named_, added)));
}

RecordServer::Frames RecordServer::Name(size_t max_rounds) const {
  const std::vector<RoundId> rounds = archive_.Newest(max_rounds);
  Frames frames;
  for (size_t at = 0; at < rounds.size(); at += kMaxNamed) {
    const auto begin = rounds.begin() + static_cast<std::ptrdiff_t>(at);
    const auto count = static_cast<std::ptrdiff_t>(std::min(kMaxNamed, rounds.size() - at));
    frames.push_back(exchange::NameFinished(std::vector<RoundId>(begin, begin + count)));
  }
  return frames;
}

void RecordServer::OnWant(NodeIndex peer, peer::v1::Want want) {
  const std::pair key(peer, want.record());
  wants_.insert_or_assign(key, std::move(want));
}

std::vector<std::pair<NodeIndex, exchange::FramePtr>> RecordServer::TakeReplies(int64_t now_ms) {
  std::vector<std::pair<NodeIndex, exchange::FramePtr>> replies;
  for (auto& [key, want] : std::exchange(wants_, {})) {
    exchange::ReplyAllowance& allowance = read_[key];
    if (!allowance.HasAny(now_ms)) {
      wants_.emplace(key, std::move(want));
      continue;
    }
    size_t read = 0;
    exchange::FramePtr reply = want.parts().empty() ? RecordFor(want, read) : PartsFor(want, read);
    allowance.Use(read, now_ms);
    if (reply) replies.emplace_back(key.first, std::move(reply));
  }
  return replies;
}

exchange::FramePtr RecordServer::RecordFor(const peer::v1::Want& want, size_t& read) const {
  const auto record = store_.Get(keys::OfRound(keys::kBundle, *exchange::ToRoundId(want.round_id())));
  if (!record.ok()) return nullptr;  // not written yet, or discarded; the peer requests it again
  read += record->size();
  return exchange::RecordPart(want, *record);
}

exchange::FramePtr RecordServer::PartsFor(const peer::v1::Want& want, size_t& read) const {
  auto frame = std::make_shared<peer::v1::Frame>();
  peer::v1::Parts* reply = frame->mutable_parts();
  reply->set_round_id(want.round_id());
  reply->set_record(want.record());
  size_t bytes = 0;
  for (int i = 0; i < std::min<int>(want.parts_size(), parts::kMaxWanted); ++i) {
    const std::optional<Digest> digest = Digest::FromBytes(want.parts(i));
    std::optional<std::string> part = digest ? parts::Read(store_, *digest) : std::nullopt;
    if (!part || bytes + part->size() > parts::kFrameBytes) break;
    bytes += part->size();
    reply->add_parts(*std::move(part));
  }
  read += bytes;
  return bytes > 0 ? frame : nullptr;
}

}  // namespace decentd
