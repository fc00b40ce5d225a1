#include "node/daemon/history_keeper.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/council_size.h"
#include "node/daemon/seats.h"
#include "node/questions/report/json.h"

namespace decentd {
namespace {

// The pause collects the bulletins of several peers for one write, and bounds a faulty peer's
// writes.
constexpr std::chrono::milliseconds kPauseOfKeeper{100}, kIdleOfKeeper{900};
// A bulletin has n notes, so it costs as much as several votes.
constexpr int64_t kWavesInPauseOfKeeper = 8;
// Links are still coming up if the latest one is so recent. This covers a failed call and the next.
constexpr std::chrono::seconds kLinksSettleAfter{15}, kLinksSettleWithin{60};

bool LacksLinksOfLargeCouncil(const Seats::Served& served) {
  return IsLargeCouncil(served.roster.n()) &&
         !std::ranges::all_of(served.seat->Peers(), &PeerInfo::linked);
}

}  // namespace

std::jthread HistoryKeeper::Start(const Seats& seats) {
  return std::jthread([this, &seats](const std::stop_token& stop) { Run(seats, stop); });
}

bool HistoryKeeper::Receive(const Roster& roster, std::string bytes) {
  std::optional<history::Bulletin> bulletin = history::Bulletin::Read(std::move(bytes), roster);
  if (!bulletin) return false;
  const std::lock_guard lock(inbox_mutex_);
  history::Bulletin& kept = inbox_.bulletins[{roster.cluster_id(), bulletin->author}];
  if (bulletin->Replaces(kept)) kept = *std::move(bulletin);
  inbox_.wake = true;
  woken_.notify_one();
  return true;
}

void HistoryKeeper::OnLink(const Roster& roster, NodeIndex peer) {
  const std::lock_guard lock(inbox_mutex_);
  inbox_.links.emplace(roster.cluster_id(), peer);
  inbox_.wake = true;
  woken_.notify_one();
}

absl::Status HistoryKeeper::OpenOnce() {
  if (!historian_.ok()) historian_ = Historian::Open(store_, self_, retention_, Driver::Clock());
  return historian_.status();
}

absl::Status HistoryKeeper::Step(const Seats& seats) {
  const std::lock_guard lock(mutex_);
  std::unique_lock inbox_lock(inbox_mutex_, std::defer_lock);
  if (absl::Status status = OpenOnce(); !status.ok()) return status;
  inbox_lock.lock();
  Inbox inbox = std::exchange(inbox_, {});
  inbox_lock.unlock();
  for (auto& [author, bulletin] : inbox.bulletins)
    historian_->OnBulletin(author.first, std::move(bulletin));
  for (const auto& [cluster_id, peer] : inbox.links) historian_->OnLink(cluster_id, peer);
  const std::vector<Seats::Served> serving = seats.Serving();
  std::vector<Historian::Served> served;
  for (const Seats::Served& one : serving) {
    NodeSet linked;
    for (const PeerInfo& peer : one.seat->Peers()) {
      if (peer.linked) linked.Add(peer.index);
    }
    served.push_back({&one.roster, linked, std::bind_front(&Seat::SendNotice, one.seat.get())});
  }
  absl::Status status = historian_->Step(served, Driver::Clock());
  for (const PublicKey& owner : historian_->standing().rewritten) {
    if (!reported_.insert(owner).second) continue;
    logger_->warn("the member with the key {} has rewritten its log; run 'decentctl audit'",
                  owner.Hex());
  }
  inbox_lock.lock();
  inbox_.wake |= historian_->busy();
  return status;
}

void HistoryKeeper::Run(const Seats& seats, const std::stop_token& stop) {
  for (bool failing = false; !stop.stop_requested();) {
    const absl::Status status = Step(seats);
    if (!status.ok() && !failing)
      logger_->warn("cannot extend the history, will retry: {}", MessageOf(status));
    failing = !status.ok();
    const std::chrono::milliseconds waves(kWavesInPauseOfKeeper * WaveMs(seats.present().n()));
    std::unique_lock lock(inbox_mutex_);
    woken_.wait_for(lock, stop, std::max(kPauseOfKeeper, waves), [] { return false; });
    woken_.wait_for(lock, stop, kIdleOfKeeper, [&] { return inbox_.wake && !failing; });
    lock.unlock();
    AwaitLinks(seats, stop);
  }
}

// Each new link changes the bulletin, and all peers forward a bulletin that names too few links.
// This work would delay the remaining links.
void HistoryKeeper::AwaitLinks(const Seats& seats, const std::stop_token& stop) {
  const auto end = std::chrono::steady_clock::now() + kLinksSettleWithin;
  for (size_t links = 0; std::ranges::any_of(seats.Serving(), LacksLinksOfLargeCouncil);) {
    std::unique_lock lock(inbox_mutex_);
    if (inbox_.audited || inbox_.links.size() == links) return;
    links = inbox_.links.size();
    const auto settled = std::min(end, std::chrono::steady_clock::now() + kLinksSettleAfter);
    woken_.wait_until(lock, stop, settled,
                      [&] { return inbox_.audited || inbox_.links.size() > links; });
  }
}

absl::StatusOr<std::string> HistoryKeeper::Serve(const std::string& what,
                                                 const std::string& query) {
  const std::lock_guard lock(mutex_);
  if (absl::Status status = OpenOnce(); !status.ok()) return status;
  absl::StatusOr<std::string> body = historian_->Serve(what, query, Driver::Clock());
  const std::lock_guard inbox_lock(inbox_mutex_);
  inbox_.wake = inbox_.audited = true;
  woken_.notify_one();
  return body;
}

absl::StatusOr<std::string> HistoryKeeper::Standing(const Roster& roster) {
  const std::lock_guard lock(mutex_);
  if (absl::Status status = OpenOnce(); !status.ok()) return status;
  const Historian::Standing standing = historian_->standing();
  const auto names = [&](const std::set<PublicKey>& keys) {
    Json list = Json::array();
    for (const RosterNode& node : roster.nodes()) {
      if (keys.contains(node.key)) list.push_back(node.name);
    }
    return list;
  };
  return Dump({{"object", "history"},
               {"origin", standing.checkpoint.origin.Text()},
               {"size", standing.checkpoint.size},
               {"witnessed_size", standing.witnessed_size},
               {"pruned", standing.pruned},
               {"rewritten", names(standing.rewritten)},
               {"reset", names(standing.reset)}}) +
         "\n";
}

}  // namespace decentd
