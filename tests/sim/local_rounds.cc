#include "tests/sim/local_rounds.h"

#include <map>
#include <utility>
#include <variant>

#include "node/core/check.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/gossip/exchange.h"
#include "tests/sim/puppets.h"

namespace decentd::sim {
namespace {

constexpr char kLocalQuestion[] = "a question of a local round";

// Sends each statement of its twin to all peers, sponsors the queries, and serves the proofs.
class LocalOfferer final : public Puppets {
 public:
  using Puppets::Puppets;

  void Begin() override {
    Puppets::Begin();
    if (!handle_.roster().Allows(Feature::kLoneWorker)) return;
    for (const int own : handle_.own()) {
      if (!handle_.roster().node(Index(own)).worker) continue;
      twins_[own] = std::make_unique<SimTwin>(handle_.plan(), Index(own), handle_.scheduler(),
                                              handle_.random.Fork(static_cast<uint64_t>(own)));
      twins_[own]->on_frame = [this, own](const action::FramePtr& frame) { SendToAll(own, frame); };
      Offer(own);
    }
  }
  void OnFrame(int to, int from, const action::FramePtr& frame) override {
    Puppets::OnFrame(to, from, frame);
    const std::optional<Digest> round = Digest::FromBytes(frame->want().round_id());
    if (!round || !frame->want().record() || !twins_.contains(to)) return;
    const auto proof = archive::ReadBundle(twins_[to]->node().disk(), RoundId{*round});
    if (proof.ok()) handle_.Send(to, from, exchange::RecordPart(frame->want(), *proof));
  }

 private:
  void Offer(int own) {
    const Envelope query = twins_[own]->Ask(/*judged=*/false);
    const RoundId round{Sha256(query.body)};
    const auto frame = std::make_shared<Frame>();
    ToProto(query, frame->mutable_envelopes()->add_envelopes());
    ToProto(*handle_.SignBody(own, Kind::kSponsor, EncodeBody(Sponsor{round})),
            frame->mutable_envelopes()->add_envelopes());
    SendToAll(own, frame);
    closed_.mutable_have()->add_closed(std::string(round.digest.View()));
    SendToAll(own, std::make_shared<Frame>(closed_));
    if (closed_.have().closed_size() < 20) handle_.In(900, [this, own] { Offer(own); });
  }
  void SendToAll(int own, const action::FramePtr& frame) {
    for (int to = 0; to < handle_.roster().n(); ++to) handle_.Send(own, to, frame);
  }

  std::map<int, std::unique_ptr<SimTwin>> twins_;
  Frame closed_;
};

class NoLocalRounds final : public Checker {
 public:
  NoLocalRounds(const World& world, std::vector<Violation>* violations)
      : Checker("no node stores a local round of a peer (SPEC 3)", world, violations),
        is_offered_(std::ranges::count(world.plan().liars, kLocalStrategy, &Liar::strategy) > 0) {}

  void OnWritten(const Node& node, const WriteBatch& writes) override {
    if (!is_offered_) return;
    for (const WriteBatch::Operation& operation : writes.operations()) {
      if (operation.value.find(kLocalQuestion) == std::string::npos) continue;
      return Fail("node " + std::to_string(node.self().value) + " has stored its question");
    }
  }

 private:
  const bool is_offered_;
};

}  // namespace

SimTwin::SimTwin(Cluster twin, const Plan& plan, Scheduler& scheduler, Random random)
    : cluster_(std::move(twin)),
      models_(plan.models, *cluster_.roster().only_voter(), random.Fork(1)),
      node_(cluster_, scheduler, *this, models_,
            {*cluster_.roster().only_voter(), plan.longest_sync_ms, random.Fork(2), {}}) {
  Require(node_.Start().ok(), "a twin starts");
}

Envelope SimTwin::Ask(bool judged) {
  Question options;
  options.members = {node_.self().value};
  options.judges_optional = !judged;
  const int64_t expiry_unix_ms = node_.Clock().unix_ms + 600'000;
  Query query =
      DecodeQuery(cluster_.SignQuery(kLocalQuestion, ++questions_, expiry_unix_ms, options).body)
          .value();
  query.local = true;
  const Envelope envelope = SignQuery(cluster_.client(), cluster_.roster().cluster_id(), query);
  Submit(envelope);
  return envelope;
}

void SimTwin::Submit(const Envelope& query) {
  const AnyVerified verified = std::get<AnyVerified>(node_.verifier().Verify(query));
  node_.Push({input::Submit{std::get<Verified<Query>>(verified), questions_}});
}

void SimTwin::CrashAndStart() {
  node_.Crash();
  Require(node_.Start().ok(), "a twin recovers");
}

std::unique_ptr<Adversary> MakeLocalOfferer(AdversaryHandle handle) {
  return std::make_unique<LocalOfferer>(std::move(handle));
}

void AddLocalCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  out->push_back(std::make_unique<NoLocalRounds>(world, violations));
}

}  // namespace decentd::sim
