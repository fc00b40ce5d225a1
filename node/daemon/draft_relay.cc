#include "node/daemon/draft_relay.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

constexpr size_t kMaxRelayedRounds = 64;
// Each shown update copies the text, so a faulty member gets little more than an honest one needs.
constexpr std::chrono::milliseconds kTimePerDraftUpdate{25};
constexpr int64_t kSpareDraftUpdates = 20;

// The change of one text. SPEC.md has the encodings.
struct TextChange {
  size_t kept = 0;  // all bytes of the earlier text, or none
  std::string_view more{};

  static TextChange Between(std::string_view before, std::string_view text) {
    const size_t kept = text.starts_with(before) ? before.size() : 0;
    return {kept, Utf8Prefix(text.substr(kept), DraftRelay::kMaxTextBytes)};
  }
  static TextChange Read(ByteReader& in) {
    const size_t kept = in.U32();
    return {kept, in.Raw(in.U32())};
  }
  void Write(ByteWriter& out) const {
    out.U32(static_cast<uint32_t>(kept));
    out.U32(static_cast<uint32_t>(more.size()));
    out.Raw(more);
  }
  size_t size() const { return kept + more.size(); }
  // False if an update was lost.
  bool Follows(std::string_view text) const {
    return (kept == 0 || kept == text.size()) && IsValidUtf8(more);
  }
  void ApplyTo(std::string& text) const { text.replace(kept, text.npos, more); }
};

// Each update begins with its request.
std::string DraftRequest(const RoundId& round) {
  return Concat(DraftRelay::kStart, round.digest.View());
}

}  // namespace

void DraftRelay::SendWith(Send send) {
  const std::lock_guard lock(send_mutex_);
  send_ = std::move(send);
}

bool DraftRelay::SendTo(NodeIndex peer, std::string notice, NoticeOrder order) {
  const std::lock_guard lock(send_mutex_);
  return send_ && send_(peer, std::move(notice), order);
}

bool DraftRelay::Receive(NodeIndex peer, std::string_view notice) {
  ByteReader in(notice);
  in.Raw(kStart.size());
  const RoundId round{in.ReadDigest()};
  const std::lock_guard lock(mutex_);
  if (in.AtEnd()) {
    std::deque<Watcher>& wanted = wanted_[peer];
    wanted.push_back({round});
    if (wanted.size() > kMaxRelayedRounds) wanted.pop_front();
    return true;
  }
  const TextChange text = TextChange::Read(in);
  const TextChange thoughts = TextChange::Read(in);
  SoloSoFar solo;
  solo.error = in.String();
  solo.continues_if_stopped = in.U8() != 0;
  if (!in.AtEnd() || text.size() > limits::kMaxPayloadBytes || thoughts.size() > kMaxThoughtBytes) {
    return false;
  }
  std::deque<Awaited>& of_peer = awaited_[peer];
  const auto awaited = std::ranges::find(of_peer, round, &Awaited::round);
  if (awaited == of_peer.end()) return true;
  if (!text.Follows(awaited->text) || !thoughts.Follows(awaited->solo.thoughts)) return true;
  text.ApplyTo(awaited->text);
  thoughts.ApplyTo(awaited->solo.thoughts);
  awaited->solo.error = OneLine(solo.error, limits::kMaxAbstainDetailBytes);
  awaited->solo.continues_if_stopped = solo.continues_if_stopped;
  awaited->has_update = true;
  Show(*awaited);
  return true;
}

void DraftRelay::Show(Awaited& awaited) {
  const auto age = std::chrono::steady_clock::now() - awaited.since;
  if (!awaited.show || awaited.updates > kSpareDraftUpdates + age / kTimePerDraftUpdate) return;
  ++awaited.updates;
  AnswerSoFar so_far{awaited.text};
  const SoloState& solo = awaited.solo;
  if (awaited.role == Role::kSolo) {
    so_far.solo = SoloSoFar{solo.thoughts, solo.error, solo.continues_if_stopped};
  }
  awaited.show(so_far);
}

void DraftRelay::Request(const RoundId& round, NodeIndex member, Role role) {
  if (!Shares(member, role)) return;
  {
    const std::lock_guard lock(mutex_);
    std::deque<Awaited>& of_member = awaited_[member];
    if (std::ranges::count(of_member, round, &Awaited::round) > 0) return;
    of_member.push_back({round, role, std::chrono::steady_clock::now()});
    if (of_member.size() > kMaxRelayedRounds) of_member.pop_front();
  }
  SendTo(member, DraftRequest(round), NoticeOrder::kBeforeEnvelopes);
}

void DraftRelay::OnEvent(const RoundId& round, const RoundEvent& event) {
  const std::lock_guard lock(mutex_);
  for (auto& [member, of_member] : awaited_) {
    const auto awaited = std::ranges::find(of_member, round, &Awaited::round);
    if (awaited == of_member.end()) continue;
    const bool has_answered =
        event.type == RoundEvent::Type::kAnswerReceived && event.node == member;
    if (event.last() || has_answered) {
      of_member.erase(awaited);
    } else if (event.type == RoundEvent::Type::kAdmitted) {
      awaited->show = board_->Writer(round, member);
      if (awaited->has_update) Show(*awaited);
    }
  }
}

void DraftRelay::Update(NodeIndex peer, const AnswerSoFar& so_far, Watcher& watcher) {
  const SoloSoFar solo = so_far.solo.value_or(SoloSoFar());
  const auto text =
      TextChange::Between(watcher.text, Utf8Prefix(so_far.text, limits::kMaxPayloadBytes));
  const auto thoughts = TextChange::Between(watcher.thoughts, solo.thoughts);
  ByteWriter out;
  out.Raw(DraftRequest(watcher.round));
  text.Write(out);
  thoughts.Write(out);
  out.String(solo.error);
  out.U8(solo.continues_if_stopped ? 1 : 0);
  if (!SendTo(peer, out.bytes(), NoticeOrder::kAny)) return;
  text.ApplyTo(watcher.text);
  thoughts.ApplyTo(watcher.thoughts);
}

TextSoFar DraftRelay::WithWatchers(const RoundId& round, Role role, TextSoFar own) {
  const auto watchers = std::make_shared<std::map<NodeIndex, Watcher>>();
  const std::lock_guard lock(mutex_);
  for (auto& [peer, wanted] : wanted_) {
    const auto request = std::ranges::find(wanted, round, &Watcher::round);
    if (request == wanted.end()) continue;
    if (Shares(peer, role)) watchers->emplace(peer, *request);
    wanted.erase(request);
  }
  if (watchers->empty()) return own;
  return [relay = shared_from_this(), watchers, own = std::move(own)](const AnswerSoFar& so_far) {
    if (own) own(so_far);
    for (auto& [peer, watcher] : *watchers) relay->Update(peer, so_far, watcher);
  };
}

}  // namespace decentd
