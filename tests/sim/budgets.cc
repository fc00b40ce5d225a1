#include "tests/sim/budgets.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "node/base/text/text.h"
#include "tests/sim/cancellations.h"
#include "tests/sim/puppets.h"

namespace decentd::sim {
namespace {

constexpr int64_t kAskingMs = 4'500;
constexpr int kGreedyQuestions = 8;
constexpr int64_t kHeadStartMs = 40;  // of a faulty Sponsor before the honest one

// Asks its own questions, and sponsors those of others before their honest sponsor is heard.
class GreedyAsker final : public Puppets {
 public:
  using Puppets::Puppets;

  void Begin() override {
    Puppets::Begin();
    handle_.HoldUp([this](int from, int to, const Frame&) {
      return handle_.IsOwn(from) || handle_.IsOwn(to) ? 0 : kHeadStartMs;
    });
    for (int number = 0; number < kGreedyQuestions; ++number) {
      handle_.In(handle_.random.Between(100, kAskingMs), [this, number] {
        const int64_t expiry = kEpochMs + handle_.plan().keep.lifetime_ms;
        Spread(handle_.cluster().SignQuery("greedy", 1'000 + number, expiry));
      });
    }
  }

  void OnFrame(int to, int from, const action::FramePtr& frame) override {
    for (const WireEnvelope& envelope : frame->envelopes().envelopes()) {
      if (envelope.kind() == types::v1::KIND_QUERY) Spread(*FromProto(envelope));
    }
    Puppets::OnFrame(to, from, frame);
  }

 private:
  void Spread(const Envelope& query) {
    const RoundId round{Sha256(query.body)};
    if (!sponsored_.insert(round).second) return;
    const int self = handle_.own().front();
    auto frame = std::make_shared<Frame>();
    ToProto(query, frame->mutable_envelopes()->add_envelopes());
    ToProto(*handle_.SignBody(self, Kind::kSponsor, EncodeBody(Sponsor{round})),
            frame->mutable_envelopes()->add_envelopes());
    for (int to = 0; to < handle_.roster().n(); ++to) {
      if (to != self && handle_.random.Chance(800)) handle_.Send(self, to, frame);
    }
  }

  std::set<RoundId> sponsored_;
};

// Counts as a provider would, without the node's ledger.
class Payments final : public Checker {
 public:
  Payments(const World& world, std::vector<Violation>* violations)
      : Checker("a node pays within its limits, and not for removed members (SPEC 1, 3)", world,
                violations) {}

  void OnDelivered(const Node&, NodeIndex, const peer::v1::Frame& frame) override {
    for (const types::v1::Envelope& envelope : frame.envelopes().envelopes()) {
      if (envelope.kind() != types::v1::KIND_QUERY) continue;
      began_ms_.emplace(RoundId{Sha256(envelope.body())}, world_.now_ms());
    }
  }

  void OnCalled(const Node& node, const RoundId& round) override {
    if (FollowsRemoval(node, round)) Blame(node, "pays for a removed member", round);
  }

  void OnBilled(const Node& node, const RoundId& round, int64_t tokens) override {
    const MoneyPlan& money = MoneyOf(node);
    const int64_t total = *money.TokensAt(world_.now_ms());
    Spent& spent = spent_[node.self()];
    spent.in_all += tokens;
    if (spent.in_all > total) Blame(node, "exceeds its total", round);
    if (world_.IsOfHonestClient(round)) return;
    // If a Sponsor is lost, the round uses the allowance of those without one. One of the two can
    // have been spent before a reload.
    const int64_t share = std::max(total, *money.tokens_per_day) / world_.roster().n();
    spent.for_liars += tokens;
    if (spent.for_liars > share + share / 4) Blame(node, "exceeds a share", round);
  }

  void OnStepWaited(const Node& node) override {
    Fail(Concat("node ", node.self().value, " waits for its ledger instead of voting"));
  }

  void OnSaid(const Node& node, const AnyVerified& said) override {
    const auto* propose = std::get_if<Verified<Propose>>(&said);
    if (propose == nullptr || !world_.IsOfHonestClient((*propose)->round)) return;
    const auto* abstain = std::get_if<Abstain>(&(*propose)->payload);
    if (abstain == nullptr || abstain->reason != AbstainReason::kOverBudget) return;
    if (world_.plan().sponsors_are_punctual && !MoneyOf(node).tokens_per_day) {
      Blame(node, "lets a removed member silence a question", (*propose)->round);
    }
  }

  void OnPublished(const Node& node, const RoundId& round, const RoundEvent& event) override {
    if (event.type != RoundEvent::Type::kAdmitted || !FollowsRemoval(node, round)) return;
    NodeStatus status;
    node.replica().FillStatus(node.Clock(), &status);
    const auto is_honest = [&](const RoundSummary& one) { return world_.IsOfHonestClient(one.id); };
    const auto honest =
        std::ranges::count_if(node.replica().OpenSummaries(node.Clock()), is_honest);
    if (std::cmp_greater(status.awaited_open, honest)) {
      Blame(node, "keeps its old roster for a removed member", round);
    }
  }

 private:
  struct Spent {
    int64_t in_all = 0, for_liars = 0;
  };

  const MoneyPlan& MoneyOf(const Node& node) const {
    return world_.plan().money_of.at(node.self().value);
  }
  // Whether a removed member has begun the round after the node's switch.
  bool FollowsRemoval(const Node& node, const RoundId& round) const {
    const std::optional<int64_t> switch_ms = MoneyOf(node).switch_ms;
    return switch_ms && !world_.IsOfHonestClient(round) && began_ms_.at(round) > *switch_ms;
  }
  void Blame(const Node& node, const char* what, const RoundId& round) {
    Fail(Concat("node ", node.self().value, " ", what, " in ", Short(round)));
  }

  std::map<RoundId, int64_t> began_ms_;
  std::map<NodeIndex, Spent> spent_;
};

void MakeSponsorsPunctual(Plan* plan) {
  plan->sponsors_are_punctual = true;
  plan->faults.clear();
  plan->links = {.longest_ms = 10};
  plan->longest_sync_ms = 3;
  const RosterParameters usual;
  plan->parameters.patience_min_ms = usual.patience_min_ms;
  plan->parameters.answer = usual.answer;
  plan->parameters.sheet = usual.sheet;
}

// A share pays a few short calls, or a few long ones.
void DrawLimit(Random random, int nodes, MoneyPlan& money) {
  const auto draw = [&] {
    return random.Between(1, nodes * (random.Chance(500) ? 8'000 : 150'000));
  };
  money.tokens_per_day = draw();
  if (random.Chance(300)) {
    money.reload_ms = random.Between(1, kAskingMs);
    money.reloaded_tokens = draw();
  }
  if (random.Chance(300)) {
    money.locked_from_ms = random.Between(0, kAskingMs);
    money.locked_until_ms = money.locked_from_ms + random.Between(1, 60'000);
  }
}

}  // namespace

void DrawBudgets(Random random, Plan* plan) {
  plan->liars.clear();
  plan->real_signatures = false;
  plan->keep = {};
  if (random.Chance(300)) {
    MakeSponsorsPunctual(plan);
  } else if (random.Chance(500)) {
    DrawCancellations(random.Fork(100), plan);
  }
  NodeSet removed;
  if (std::ssize(plan->Faulty()) < (plan->n - 1) / 3) {
    const int asker = random.Index(plan->n);
    plan->liars.push_back({kAskingStrategy, {asker}});
    plan->missing_links.clear();  // otherwise, the honest nodes' only path can lead through it
    plan->held_up_until_ms = kAskingMs;
    if (random.Chance(600)) removed.Add(Index(asker));
  }
  for (int node = 0; node < plan->n; ++node) {
    MoneyPlan& money = plan->money_of[node];
    if (random.Chance(600)) DrawLimit(random.Fork(static_cast<uint64_t>(node)), plan->n, money);
    if (!removed.Empty()) money.switch_ms = random.Between(0, kAskingMs / 2);
    money.removed = removed;
  }
}

std::unique_ptr<Adversary> MakeGreedyAsker(AdversaryHandle handle) {
  return std::make_unique<GreedyAsker>(std::move(handle));
}

void AddBudgetCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  if (!world.plan().money_of.empty()) out->push_back(std::make_unique<Payments>(world, violations));
}

}  // namespace decentd::sim
