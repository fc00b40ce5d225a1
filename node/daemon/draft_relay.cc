#include "node/daemon/draft_relay.h"

#include <algorithm>
#include <utility>

#include "node/core/bytes.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// A request is kStart and the round. An update also has the number of bytes that stay, and the
// text that follows them.
constexpr size_t kDraftUpdateHead = DraftRelay::kStart.size() + Digest::kSize + sizeof(uint32_t);
constexpr size_t kMaxRelayedRounds = 64;
// Each shown update copies the text, so a faulty member gets little more than an honest one needs.
constexpr std::chrono::milliseconds kTimePerDraftUpdate{25};
constexpr int64_t kSpareDraftUpdates = 20;

std::string DraftRequest(const RoundId& round) {
  return Concat(DraftRelay::kStart, round.digest.View());
}

std::string DraftUpdate(const RoundId& round, std::string_view before, std::string_view text) {
  const size_t kept = text.starts_with(before) ? before.size() : 0;
  ByteWriter out;
  out.Raw(DraftRequest(round));
  out.U32(static_cast<uint32_t>(kept));
  out.Raw(text.substr(kept));
  return out.bytes();
}

}  // namespace

void DraftRelay::SendWith(Send send) {
  const std::lock_guard lock(send_mutex_);
  send_ = std::move(send);
}

bool DraftRelay::SendTo(NodeIndex peer, std::string notice, bool firm) {
  const std::lock_guard lock(send_mutex_);
  return send_ && send_(peer, std::move(notice), firm);
}

bool DraftRelay::Receive(NodeIndex peer, std::string_view notice) {
  ByteReader in(notice);
  in.Raw(kStart.size());
  const RoundId round{in.ReadDigest()};
  const std::lock_guard lock(mutex_);
  if (in.AtEnd()) {
    std::deque<RoundId>& wanted = wanted_[peer];
    wanted.push_back(round);
    if (wanted.size() > kMaxRelayedRounds) wanted.pop_front();
    return true;
  }
  const size_t kept = in.U32();
  if (!in.ok()) return false;
  const std::string_view more = notice.substr(kDraftUpdateHead);
  if (kept + more.size() > kMaxTextBytes) return false;
  const auto awaited = std::ranges::find(awaited_, round, &Awaited::round);
  if (awaited == awaited_.end() || awaited->member != peer) return true;
  if (kept == 0) awaited->text.clear();
  if (kept != awaited->text.size() || !IsValidUtf8(more)) return true;  // an update was lost
  awaited->text += more;
  Show(*awaited);
  return true;
}

void DraftRelay::Show(Awaited& awaited) {
  const auto age = std::chrono::steady_clock::now() - awaited.since;
  if (!awaited.show || awaited.updates > kSpareDraftUpdates + age / kTimePerDraftUpdate) return;
  ++awaited.updates;
  awaited.show(awaited.text);
}

void DraftRelay::Request(const RoundId& round, NodeIndex member, bool firm) {
  {
    const std::lock_guard lock(mutex_);
    if (std::ranges::count(awaited_, round, &Awaited::round) > 0) return;
    awaited_.push_back({round, member, std::chrono::steady_clock::now()});
    if (awaited_.size() > kMaxRelayedRounds) awaited_.pop_front();
  }
  SendTo(member, DraftRequest(round), firm);
}

void DraftRelay::OnEvent(const RoundId& round, const RoundEvent& event) {
  const std::lock_guard lock(mutex_);
  const auto awaited = std::ranges::find(awaited_, round, &Awaited::round);
  if (awaited == awaited_.end()) return;
  if (event.last() || event.type == RoundEvent::Type::kAnswerReceived) {
    awaited_.erase(awaited);
  } else if (event.type == RoundEvent::Type::kAdmitted) {
    awaited->show = board_->Writer(round, awaited->member);
    if (!awaited->text.empty()) Show(*awaited);
  }
}

TextSoFar DraftRelay::WithWatchers(const RoundId& round, TextSoFar own) {
  const auto sent = std::make_shared<std::map<NodeIndex, std::string>>();  // to each watcher
  const std::lock_guard lock(mutex_);
  for (auto& [peer, wanted] : wanted_) {
    if (std::erase(wanted, round) > 0) sent->try_emplace(peer);
  }
  if (sent->empty()) return own;
  return [relay = shared_from_this(), round, sent, own = std::move(own)](std::string_view whole) {
    if (own) own(whole);
    const std::string_view text = Utf8Prefix(whole, kMaxTextBytes);
    for (auto& [peer, before] : *sent) {
      if (text != before && relay->SendTo(peer, DraftUpdate(round, before, text))) before = text;
    }
  };
}

}  // namespace decentd
