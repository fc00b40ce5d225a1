#include "tests/sim/history/machine.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/runtime/database/keys.h"
#include "tests/sim/history/site.h"

namespace decentd::sim {
namespace {

constexpr int64_t kKeeperPauseMs = 100, kKeeperIdleMs = 1'000;

}  // namespace

Machine::Machine(Site& site, int id, Role role, Random random)
    : site_(site),
      id_(id),
      role_(role),
      random_(random),
      identity_(IdentityOf(static_cast<uint64_t>(id))) {
  if (role == Role::kForges) forger_.emplace(*identity_, site.oracle, random.Fork(1));
}

void Machine::Save(WriteBatch writes) {
  writes.Put(std::string(keys::kBinding), binding_);
  for (const auto& [term, seat] : seats_) seat_table::Put(seat.record, &writes);
  Require(disk_.WriteSynced(writes).ok(), "a store in memory can be written");
}

void Machine::Adopt(size_t term) {
  site_.Tell(id_, Concat("adopts roster ", term));
  const Term& of = *site_.terms[term];
  const SeatRecord record{of.cluster.roster(), seat_table::KeyspaceOf(seats_.size())};
  Seat& seat = seats_.emplace(term, Seat{record}).first->second;
  Store& store = *this;
  Node::Outside& outside = *this;
  const NodeIndex self = Index(id_ - of.first);
  seat.store = std::make_unique<Keyspace>(store, record.keyspace);
  seat.models = std::make_unique<SeededModels>(site_.plan.models, self, random_.Fork(2));
  // The same random numbers give all seats the same clock.
  seat.node = std::make_unique<Node>(
      of.cluster, site_.scheduler, outside, *seat.models,
      Node::Options{self, 20, random_.Fork(3), site_.plan.keep, seat.store.get()});
  seat.node->JumpClock(-clock_back_ms_);
  Save({});
  if (up_ || seats_.size() == 1) Start();
}

void Machine::RetireIfIdle(size_t term) {
  if (!Serves(term) || seats_.size() == 1) return;
  Seat& seat = seats_.at(term);
  if (seat.node->replica().open_rounds() > 0) return;
  site_.oracle.Reach("a roster is retired");
  seat.record.state = SeatRecord::State::kRetired;
  seat.node->Crash();
  Save({});
  site_.Unlink();
}

void Machine::Start() {
  if (seats_.empty()) return;
  up_ = true;
  for (auto& [term, seat] : seats_) {
    if (seat.node->up() || !seat.record.live()) continue;
    if (const absl::Status status = seat.node->Start(); !status.ok()) {
      site_.oracle.Fail("a node starts after a crash", status.ToString());
    }
  }
  Wake(kKeeperPauseMs);
}

// Can be called within a write, so the objects end later. Nothing leaves the machine meanwhile.
void Machine::Crash(int64_t down_ms) {
  if (!std::exchange(up_, false)) return;
  site_.Tell(id_, "crashes");
  site_.scheduler.In(0, [this] {
    for (auto& [term, seat] : seats_) seat.node->Crash();
    historian_.reset();
    inbox_.clear();
    site_.Unlink();
  });
  site_.scheduler.In(down_ms, [this] { Start(); });
}

void Machine::Forget() {
  if (seats_.empty()) return;
  site_.Tell(id_, "accepts a lost database");
  Crash(1'000);
  binding_ = "second 2\n";
  WriteBatch writes;
  writes.DeleteRange(std::string(history::kWitnessKeys), PrefixEnd(history::kWitnessKeys));
  Save(std::move(writes));
  site_.oracle.OnForgot(key());
}

void Machine::SetClockBack(int64_t by_ms) {
  site_.Tell(id_, Concat("sets its clock back by ", by_ms, " ms"));
  clock_back_ms_ += by_ms;
  for (auto& [term, seat] : seats_) seat.node->JumpClock(-by_ms);
}

absl::Status Machine::WriteSynced(const WriteBatch& batch) {
  if (!up_) return absl::UnavailableError("the machine has crashed");
  const bool of_history = std::ranges::any_of(batch.operations(), [](const auto& operation) {
    const size_t keyspace = operation.key.starts_with(keys::kKeyspace) ? 10 : 0;
    return operation.key.starts_with(keys::kHistory) ||
           std::string_view(operation.key).substr(keyspace).starts_with(keys::kQueued);
  });
  Site::Write fate = full_ ? Site::Write::kRefused : Site::Write::kSucceeds;
  if (!full_ && of_history && !forger_) fate = site_.NextWrite(id_);
  if (fate == Site::Write::kRefused) {
    if (of_history) site_.oracle.Reach("a full disk refuses a write of the history");
    return absl::ResourceExhaustedError("the disk is full");
  }
  if (fate != Site::Write::kCrashesBefore) {
    Require(disk_.WriteSynced(batch).ok(), "a store in memory can be written");
    site_.oracle.OnDurable(key(), batch);
  }
  if (fate == Site::Write::kSucceeds) return absl::OkStatus();
  Crash(1'500);
  return absl::UnavailableError("the machine has crashed");
}

bool Machine::Serves(size_t term) const {
  return up_ && seats_.contains(term) && seats_.at(term).node->up();
}

size_t Machine::TermOf(const Node& node) const {
  return (seats_.begin()->second.node.get() == &node ? *seats_.begin() : *seats_.rbegin()).first;
}

void Machine::Ask(uint64_t number) {
  if (!up_) return;
  const auto& [term, seat] = *seats_.rbegin();
  const auto verified = seat.node->verifier().Verify(site_.terms[term]->cluster.SignQuery(
      Concat("question ", number), number,
      kEpochMs + site_.scheduler.now_ms() + site_.plan.keep.lifetime_ms));
  seat.node->Push(
      {input::Submit{std::get<Verified<Query>>(std::get<AnyVerified>(verified)), number}});
}

void Machine::OnSend(Node& node, std::optional<NodeIndex> to, const action::FramePtr& frame) {
  const size_t term = TermOf(node);
  seats_.at(term).linked.ForEach([&](NodeIndex peer) {
    if (to && *to != peer) return;
    site_.Send(term, node.self(), peer, [term, from = node.self(), frame](Machine& receiver) {
      receiver.OnFrame(term, from, *frame);
    });
  });
}

void Machine::OnPublish(Node& node, const action::Publish& publish) {
  if (publish.event.type == RoundEvent::Type::kCertified) {
    site_.OnCertified(id_, TermOf(node), publish.round);
  }
}

void Machine::OnFrame(size_t term, NodeIndex from, const peer::v1::Frame& frame) {
  seats_.at(term).node->OnFrame(from, frame);
}

void Machine::OnLink(size_t term, NodeIndex peer, bool up) {
  Seat& seat = seats_.at(term);
  seat.node->OnLink(peer, up);
  if (!up) return seat.linked.Remove(peer);
  seat.linked.Add(peer);
  if (historian_) historian_->OnLink(seat.record.roster.cluster_id(), peer);
  Wake(kKeeperPauseMs);
}

void Machine::OnBulletin(size_t term, const std::string& bytes) {
  const Roster& roster = seats_.at(term).record.roster;
  std::optional<history::Bulletin> bulletin = history::Bulletin::Read(bytes, roster);
  if (!bulletin) return site_.oracle.Fail("each bulletin has its author's signature", bytes);
  if (forger_) return forger_->Hear(roster, *bulletin);
  inbox_.emplace_back(roster.cluster_id(), *std::move(bulletin));
  Wake(kKeeperPauseMs);
}

void Machine::Wake(int64_t in_ms) {
  const int64_t time = site_.scheduler.now_ms() + in_ms;
  if (forger_ || (wake_ms_ && *wake_ms_ <= time)) return;
  wake_ms_ = time;
  site_.scheduler.At(time, [this, time] {
    if (wake_ms_ != time) return;
    wake_ms_.reset();
    if (!up_) return;
    StepHistorian();
    Wake(historian_ && historian_->busy() ? kKeeperPauseMs : kKeeperIdleMs);
  });
}

void Machine::StepHistorian() {
  if (!historian_) {
    auto opened = Historian::Open(
        *this, *identity_,
        {.rounds = site_.plan.keep.retention.rounds, .leaves = site_.plan.max_leaves}, Clock());
    if (!opened.ok()) return;
    historian_.emplace(*std::move(opened));
  }
  for (auto& [cluster_id, bulletin] : std::exchange(inbox_, {})) {
    historian_->OnBulletin(cluster_id, std::move(bulletin));
  }
  std::vector<Historian::Served> served;
  for (const auto& [term, seat] : seats_) {
    if (!seat.record.live()) continue;
    served.push_back(
        {&seat.record.roster, seat.linked, std::bind_front(&Machine::SendBulletin, this, term)});
  }
  if (served.size() == 2) site_.oracle.Reach("a node has two seats");
  const absl::Status status = historian_->Step(served, Clock());
  if (!status.ok() && up_ && !absl::IsResourceExhausted(status)) {
    site_.oracle.Fail("the Historian fails only with its disk", status.ToString());
  }
}

bool Machine::SendBulletin(size_t term, NodeIndex peer, const std::string& bytes) {
  if (!up_ || site_.QueueIsFull()) return false;
  const Seat& seat = seats_.at(term);
  site_.Send(term, seat.node->self(), peer,
             [term, bytes](Machine& receiver) { receiver.OnBulletin(term, bytes); });
  if (forger_) return true;
  site_.last_bulletin_ms = site_.scheduler.now_ms();
  if (std::exchange(last_sent_[term], bytes) == bytes) return true;
  const history::Bulletin bulletin = history::Bulletin::Read(bytes, seat.record.roster).value();
  if (bulletin.author != seat.node->self()) {
    site_.oracle.Reach("a bulletin is forwarded");
    return true;
  }
  std::string text = Concat("signs in roster ", term, ", number ", bulletin.sequence, ":");
  for (const history::Note& note : bulletin.notes) {
    site_.oracle.OnSigned(key(), note.checkpoint);
    text += " " + Named(note.checkpoint);
  }
  site_.Tell(id_, text);
  return true;
}

std::vector<history::Leaf> Machine::Queued() {
  std::vector<history::Leaf> leaves;
  const auto add = [&](std::string_view, std::string_view value) {
    leaves.push_back(history::Leaf::Decode(value).value());
    return true;
  };
  for (const auto& [term, seat] : seats_) {
    Require(seat.store->Scan(keys::kQueued, PrefixEnd(keys::kQueued), false, add).ok(),
            "a store in memory can be read");
  }
  return leaves;
}

void Machine::Forge(bool only_replay) {
  if (!only_replay) forger_->Act(Queued());
  for (const auto& entry : seats_) {
    const Roster& roster = entry.second.record.roster;
    entry.second.linked.ForEach([&](NodeIndex peer) {
      if (!only_replay) SendBulletin(entry.first, peer, forger_->BulletinFor(roster, peer));
      if (const auto old = forger_->Replay(roster)) SendBulletin(entry.first, peer, *old);
    });
  }
}

absl::StatusOr<std::string> Machine::Reply(const std::string& path) {
  const absl::Status down = absl::UnavailableError("the node is down");
  if (forger_) return forger_->Get(path);
  if (!up_ || !historian_) return down;
  if (path.ends_with("/bundle")) {
    const RoundId round{Digest::FromHex(Split(path, '/')[3]).value()};
    for (const auto& [term, seat] : seats_) {
      if (auto bundle = archive::ReadBundle(*seat.store, round); bundle.ok()) return bundle;
    }
    return absl::NotFoundError("no proof");
  }
  Wake(kKeeperPauseMs);
  absl::StatusOr<std::string> reply = AskHistorian(*historian_, path, Clock());
  return up_ ? reply : down;
}

std::optional<Historian::Standing> Machine::standing() const {
  return historian_ ? std::optional(historian_->standing()) : std::nullopt;
}

}  // namespace decentd::sim
