#include "tests/sim/cancellations.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "node/runtime/gossip/exchange.h"
#include "tests/sim/plan_paths.h"
#include "tests/sim/puppets.h"

namespace decentd::sim {
namespace {

// Like all puppets, it forwards no real cancellation, but puts it into its own slot.
class CancellationForger final : public Puppets {
 public:
  using Puppets::Puppets;

  void OnFrame(int to, int from, const action::FramePtr& frame) override {
    if (!seen_) seen_ = FromProto(frame->envelopes().cancellation());
    Puppets::OnFrame(to, from, frame);
  }

 private:
  bool Change(int from, int to, WireEnvelope* envelope) override {
    if (envelope->kind() != types::v1::KIND_PROPOSE) return true;
    std::optional<Propose> propose = DecodePropose(handle_.roster(), envelope->body());
    if (!propose || propose->cancellation() != nullptr) return true;
    // All peers receive the same forgery, so that it could be certified.
    const int way = propose->round.digest.bytes[static_cast<size_t>(propose->phase)] % 4;
    if (way == 0) return true;
    Cancellation forged = SignCancellation(handle_.cluster().signer(Index(from)),
                                           handle_.roster().cluster_id(), propose->round);
    if (way == 1) forged.client_key = handle_.cluster().client().public_key();
    if (way == 2 && seen_) forged = *seen_;  // mostly of another round
    handle_.Send(from, to, CancellationFrame(propose->round, forged));
    propose->payload = Abstain{AbstainReason::kCancelled, "", {}, AbstainCause::kOther, forged};
    Resign(from, Kind::kPropose, EncodeBody(*propose), envelope);
    return true;
  }

  std::optional<Cancellation> seen_;
};

class Cancellations final : public Checker {
 public:
  Cancellations(const World& world, std::vector<Violation>* violations)
      : Checker("only the asker cancels, and this stops calls and chooses no winner (SPEC 3)",
                world, violations) {}

  void OnSent(const Node& node, std::optional<NodeIndex>, const peer::v1::Frame& frame) override {
    const std::optional<RoundId> round = exchange::ToRoundId(frame.envelopes().cancelled_round());
    if (!round || !Trusted(node.self())) return;
    if (!world_.IsCancelled(*round)) Fail("a forgery stops round " + Short(*round));
    known_ms_.emplace(std::pair(node.self(), *round), world_.now_ms());
  }

  void OnCalled(const Node& node, const RoundId& round) override {
    if (known_ms_.contains({node.self(), round})) Fail("a call in cancelled round " + Short(round));
  }

  void OnStop(const Node& node) override { stopped_.Add(node.self()); }

  void OnSaid(const Node& node, const AnyVerified& said) override {
    if (const auto* propose = std::get_if<Verified<Propose>>(&said)) {
      filled_ms_.emplace(Key(node.self(), (*propose)->round, (*propose)->phase), world_.now_ms());
    }
  }

  void OnPublished(const Node& node, const RoundId& round, const RoundEvent& event) override {
    using enum RoundEvent::Type;
    const Key key(node.self(), round, event.phase);
    if (event.type == kPhaseStarted) started_ms_.emplace(key, world_.now_ms());
    if (event.type == kPhaseClosed) filled_ms_.emplace(key, world_.now_ms());
    if (event.type != kCertified) return;
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      filled_ms_.emplace(Key(node.self(), round, phase), world_.now_ms());
    }
    if (!checked_.insert(round).second) return;
    const auto record = VerifyBundle(archive::ReadBundle(node.disk(), round).value_or(""),
                                     &world_.roster(), 0, world_.cluster().scheme());
    if (record.ok()) CheckRecord(*record);  // `Records` reports the others
  }

  // A slot that stays empty would let the others decide without this member.
  void OnEnd(const World& world) override {
    for (const auto& [key, started_ms] : started_ms_) {
      const auto& [node, round, phase] = key;
      const auto known = known_ms_.find({node, round});
      if (known == known_ms_.end() || stopped_.Has(node)) continue;
      if (!world.RosterOf(round).panel(phase).Has(node)) continue;
      if (filled_ms_.contains(key) && filled_ms_[key] <= std::max(started_ms, known->second))
        continue;
      Fail("node " + std::to_string(node.value) + " leaves its slot empty in " + Short(round));
    }
  }

 private:
  using Key = std::tuple<NodeIndex, RoundId, Phase>;

  void CheckRecord(const CheckedBundle& record) {
    const auto cancelled = [](const auto& slot) { return slot.second.cancellation() != nullptr; };
    const bool has_slot = std::ranges::any_of(record.answers, cancelled) ||
                          std::ranges::any_of(record.sheets, cancelled);
    if (has_slot != (record.verdict.outcome == Outcome::kCancelled) ||
        (has_slot && (record.aggregate || !world_.IsCancelled(record.round)))) {
      Fail("round " + Short(record.round) + " ends as " +
           std::string(OutcomeName(record.verdict.outcome)));
    }
  }

  std::map<std::pair<NodeIndex, RoundId>, int64_t> known_ms_;  // durably
  std::map<Key, int64_t> started_ms_, filled_ms_;
  std::set<RoundId> checked_;
  NodeSet stopped_;  // a crash can lose the frame with a proposal
};

}  // namespace

void DrawCancellations(Random random, Plan* plan) {
  plan->parameters.version =
      std::max(plan->parameters.version, RowOf(Feature::kCancellation).since);
  if (!plan->liars.empty() && random.Chance(600)) plan->liars.front().strategy = kCancelStrategy;
  if (plan->n <= 7 && random.Chance(300)) DrawMissingLinks(random.Fork(1), plan);
  for (Question& question : plan->questions) {
    if (random.Chance(300)) continue;
    question.cancel_after_ms =
        random.Between(0, 2 * plan->models.longest_ms + 6 * plan->links.longest_ms);
    const int first = random.Index(plan->n), permille = random.Chance(500) ? 0 : 500;
    for (int node = 0; node < plan->n; ++node) {
      if (node == first || random.Chance(permille)) question.cancel_at.push_back(node);
    }
    if (plan->Faulty().contains(first) || !random.Chance(200)) continue;
    const int64_t crash_ms = question.at_ms + question.cancel_after_ms + random.Between(0, 15);
    plan->faults.push_back({Fault::Type::kCrash, crash_ms, crash_ms + 300, {first}, {}, 0});
  }
}

std::unique_ptr<Adversary> MakeCancellationForger(AdversaryHandle handle) {
  return std::make_unique<CancellationForger>(std::move(handle));
}

void AddCancellationCheckers(const World& world, std::vector<Violation>* violations,
                             Checkers* out) {
  if (!world.roster().Allows(Feature::kCancellation)) return;
  out->push_back(std::make_unique<Cancellations>(world, violations));
}

action::FramePtr CancellationFrame(const RoundId& round, const Cancellation& cancellation) {
  auto frame = std::make_shared<peer::v1::Frame>();
  frame->mutable_envelopes()->set_cancelled_round(std::string(round.digest.View()));
  ToProto(cancellation, frame->mutable_envelopes()->mutable_cancellation());
  return frame;
}

}  // namespace decentd::sim
