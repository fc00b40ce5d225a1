#include "tools/bench/virtual/simulated_council.h"

#include <string>

#include "node/core/check.h"
#include "node/core/limits.h"
#include "node/runtime/database/archive.h"

namespace decentd::bench {
namespace {

// The scores are random, so each missing score sheet can change the winner. This is the worst case:
// nodes wait for a missing sheet only if it matters. See AllAgree for the exception.
class TimedModels final : public sim::SimModels {
 public:
  TimedModels(const Members& members, int self)
      : members_(members), self_(self), random_(static_cast<uint64_t>(self)) {}

  std::optional<sim::Reply> Answer(const AnswerRequest& request) override {
    const std::string name = "member " + std::to_string(self_);
    const std::string text = members_.all_agree() ? "the answer" : "answer of " + name;
    return After(request.conversation->messages, 0, decentd::Answer{text, name, "stop", {}});
  }
  std::optional<sim::Reply> Judge(const JudgeRequest& request) override {
    const int64_t lowest = members_.all_agree() ? limits::kMaxScore * 9 / 10 : 0;
    Sheet sheet{{}, {}, "simulated", {}};
    for (const CandidateAnswer& candidate : request.answers) {
      SheetEntry& entry = sheet.entries.emplace_back(SheetEntry{candidate.author, {}});
      for (size_t i = 0; i < request.criteria.size(); ++i) {
        entry.scores.push_back(static_cast<uint32_t>(random_.Between(lowest, limits::kMaxScore)));
      }
    }
    return After(request.conversation->messages, 1, std::move(sheet));
  }

 private:
  std::optional<sim::Reply> After(const std::vector<ChatMessage>& messages, int call,
                                  Payload payload) const {
    const auto time_ms = members_.CallMs(self_, std::stoi(messages.back().content), call);
    if (!time_ms) return std::nullopt;
    return sim::Reply{*time_ms, std::move(payload)};
  }

  const Members& members_;
  const int self_;
  sim::Random random_;
};

}  // namespace

SimulatedCouncil::SimulatedCouncil(const Members& members)
    : members_(members),
      cluster_(members.plan()),
      network_(members.n(), members.plan().links, scheduler_, *this, sim::Random(1)) {
  sim::Node::Outside& outside = *this;
  for (int i = 0; i < members.n(); ++i) {
    models_.push_back(std::make_unique<TimedModels>(members, i));
    nodes_.push_back(std::make_unique<sim::Node>(
        cluster_, scheduler_, outside, *models_.back(),
        sim::Node::Options{sim::Index(i), members.plan().longest_sync_ms,
                           sim::Random(static_cast<uint64_t>(i)), members.plan().keep}));
  }
  for (int i = 0; i < members.n(); ++i) {
    Require(nodes_[static_cast<size_t>(i)]->Start().ok(), "a node starts with an empty disk");
    network_.SetUp(i, true);
  }
  while (scheduler_.RunNext(kLinksUpMs)) {
  }
}

Decided SimulatedCouncil::Ask(int question) {
  asked_ = members_.Asked(question);
  sim::Node& node = *nodes_[static_cast<size_t>(asked_)];
  const int64_t start_ms = scheduler_.now_ms();
  const Envelope query =
      cluster_.SignQuery(std::to_string(question), static_cast<uint64_t>(question),
                         sim::kEpochMs + start_ms + members_.plan().keep.lifetime_ms);
  auto verified = node.verifier().Verify(query);
  round_ = RoundId{Sha256(query.body)};
  certified_ = false;
  node.Push({input::Submit{std::get<Verified<Query>>(std::get<AnyVerified>(verified)),
                           static_cast<uint64_t>(question)}});
  while (!certified_ && scheduler_.RunNext(start_ms + kMaxQuestionMs)) {
  }
  const auto summary = archive::ReadSummary(node.disk(), round_);
  Require(summary.ok(), "the council decides each question");
  return {scheduler_.now_ms() - start_ms, static_cast<int>(summary->answers()),
          static_cast<int>(summary->sheets())};
}

void SimulatedCouncil::OnSend(sim::Node& node, std::optional<NodeIndex> to,
                              const action::FramePtr& frame) {
  const int from = node.self().value;
  if (to) return network_.Send(from, to->value, frame);
  for (int i = 0; i < members_.n(); ++i) network_.Send(from, i, frame);
}

void SimulatedCouncil::OnPublish(sim::Node& node, const action::Publish& publish) {
  certified_ |= node.self().value == asked_ && publish.round == round_ &&
                publish.event.type == RoundEvent::Type::kCertified;
}

void SimulatedCouncil::OnFrame(int to, int from, const action::FramePtr& frame) {
  nodes_[static_cast<size_t>(to)]->OnFrame(sim::Index(from), *frame);
}

void SimulatedCouncil::OnLink(int node, int peer, bool up) {
  nodes_[static_cast<size_t>(node)]->OnLink(sim::Index(peer), up);
}

}  // namespace decentd::bench
