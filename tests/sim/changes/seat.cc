#include "tests/sim/changes/seat.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/runtime/database/archive.h"

namespace decentd::sim::changes {
namespace {

// The peers of each roster dial again after a pause of their own.
constexpr int64_t kMaxRedialMs = 4'000;
// Fits each roster's longest_lifetime, although the clocks differ.
constexpr int64_t kQuestionLifetimeMs = 85'000;

}  // namespace

SimSeat::SimSeat(Site& site, int machine, const Roster& roster)
    : site_(site),
      machine_(machine),
      arena_(site.ArenaOf(roster)),
      self_(IndexIn(roster, machine).value()),
      models_(site.script.plan.models, self_, Random(site.random.Next())),
      node_(arena_.cluster, site.scheduler, *this, models_,
            {self_, site.script.plan.longest_sync_ms, Random(site.random.Next()), {}}) {
  arena_.seats[self_.value] = this;
}

void SimSeat::Start(NoticeBoard* notices, std::optional<NodeSet> removed) {
  notices_ = notices;
  Require(node_.Start(removed).ok(), "a seat recovers");
  const int64_t pause_ms = site_.random.Chance(500) ? site_.random.Between(0, kMaxRedialMs) : 0;
  site_.scheduler.In(pause_ms, [this, boot = node_.boot()] {
    if (up() && node_.boot() == boot) arena_.network.SetUp(self_.value, true);
  });
}

void SimSeat::Crash() {
  node_.Crash();
  arena_.network.SetUp(self_.value, false);
}

void SimSeat::End() {
  node_.End("this node has retired the round's roster");
  arena_.network.SetUp(self_.value, false);
}

RoundId SimSeat::Ask(bool submits) {
  const Envelope query = arena_.cluster.SignQuery("a question", site_.random.Next(),
                                                  node_.Clock().unix_ms + kQuestionLifetimeMs);
  const RoundId round{Sha256(query.body)};
  if (notices_ != nullptr) site_.questions.emplace(round, Asked{round, machine_, &arena_});
  site_.Trace(machine_, Concat("asks ", round.Hex().substr(0, 6), " in epoch ", roster().epoch()));
  if (!submits) {
    Advance(round, Asked::State::kRefused);
    return round;
  }
  tickets_.push_back(round);
  const AnyVerified verified = std::get<AnyVerified>(node_.verifier().Verify(query));
  node_.Push({input::Submit{std::get<Verified<Query>>(verified), tickets_.size() - 1}});
  return round;
}

void SimSeat::AskLocally() {
  if (!roster().node(self_).worker || roster().parameters().longest_lifetime_ms < 600'000) return;
  if (!twin_) {
    twin_ = std::make_unique<SimTwin>(Cluster(roster().Twin(self_)), site_.script.plan,
                                      site_.scheduler, Random(site_.random.Next()));
  }
  local_questions_.push_back(twin_->Ask(/*judged=*/false));
}

// A client repeats a question that the node may have lost before its acknowledgement.
void SimSeat::RestartTwin() {
  if (!twin_) return;
  twin_->CrashAndStart();
  for (const Envelope& query : local_questions_) twin_->Submit(query);
}

size_t SimSeat::UnfinishedLocalRounds() {
  return std::ranges::count_if(local_questions_, [this](const Envelope& query) {
    return !archive::ReadSummary(twin_->node().disk(), RoundId{Sha256(query.body)}).ok();
  });
}

void SimSeat::SendNotice(NodeIndex peer, const std::string& bytes) {
  const auto frame = std::make_shared<peer::v1::Frame>();
  frame->mutable_notice()->set_body(bytes);
  arena_.network.Send(self_.value, peer.value, frame);
}

void SimSeat::OnFrame(NodeIndex from, const peer::v1::Frame& frame) {
  if (!frame.has_notice()) return node_.OnFrame(from, frame);
  if (!up() || notices_ == nullptr) return;
  Require(notices_->Receive(roster(), frame.notice().body()), "each notice has a valid form");
}

void SimSeat::OnLink(NodeIndex peer, bool linked) {
  node_.OnLink(peer, linked);
  if (linked && up() && notices_ != nullptr) notices_->OnLink(roster(), peer);
}

NodeStatus SimSeat::Status() const {
  NodeStatus status;
  node_.replica().FillStatus(node_.Clock(), &status);
  return status;
}

void SimSeat::OnSend(Node& /*node*/, std::optional<NodeIndex> to, const action::FramePtr& frame) {
  for (int peer = 0; peer < roster().n(); ++peer) {
    if (!to || to->value == peer) arena_.network.Send(self_.value, peer, frame);
  }
}

void SimSeat::OnPublish(Node& /*node*/, const action::Publish& published) {
  using Type = RoundEvent::Type;
  const Type type = published.event.type;
  if (type == Type::kDecided) Advance(published.round, Asked::State::kDecided);
  if (type == Type::kFailed) Advance(published.round, Asked::State::kFailed);
  if (type == Type::kGivenUp) Advance(published.round, Asked::State::kAbandoned);
}

void SimSeat::OnSubmitted(Node& /*node*/, const action::Submitted& submitted) {
  Advance(tickets_.at(submitted.ticket),
          submitted.result.ok() ? Asked::State::kOpen : Asked::State::kRefused);
}

void SimSeat::OnFaultCounted(Node& /*node*/, NodeIndex peer, FaultKind kind) {
  if (site_.script.faulty.contains(MachineOf(roster().node(peer)))) return;
  site_.Fail("no honest node is blamed", Concat(MachineName(machine_), " counts ", FaultName(kind),
                                                " against ", roster().node(peer).name));
}

void SimSeat::Advance(const RoundId& round, Asked::State state) {
  constexpr std::array kWords = {"submitted", "refused", "open", "decided", "failed", "abandoned"};
  const auto found = site_.questions.find(round);
  if (found == site_.questions.end()) return;
  Asked& asked = found->second;
  if (asked.machine != machine_ || asked.ended()) return;
  asked.state = state;
  site_.Trace(machine_,
              Concat("has ", round.Hex().substr(0, 6), " ", kWords.at(static_cast<size_t>(state))));
}

}  // namespace decentd::sim::changes
