// Faulty members that follow the protocol, but deliver late or only sometimes. They try to delay
// the council as long as possible, and the others should still wait for them
// (docs/internals/adr/0019-patience.md).
#include <map>
#include <utility>

#include "tests/sim/puppets.h"

namespace decentd::sim {
namespace {

class LateMembers : public Puppets {
 public:
  using Puppets::Puppets;

 protected:
  // How much later than its model the node delivers in this question, or nothing: never.
  virtual std::optional<int64_t> Delay(int node, int question) = 0;
  int64_t MaximumWaitMs() const { return handle_.plan().parameters.patience_min_ms; }

 private:
  class Models final : public SimModels {
   public:
    Models(std::unique_ptr<SimModels> honest, LateMembers& members, int node)
        : honest_(std::move(honest)), members_(members), node_(node) {}
    std::optional<Reply> Answer(const AnswerRequest& request) override {
      return Late(request.round, honest_->Answer(request));
    }
    std::optional<Reply> Judge(const JudgeRequest& request) override {
      return Late(request.round, honest_->Judge(request));
    }

   private:
    std::optional<Reply> Late(const RoundId& round, std::optional<Reply> reply) {
      const std::optional<int64_t> delay_ms = members_.Delay(node_, members_.QuestionOf(round));
      if (!delay_ms) return std::nullopt;
      if (reply) reply->after_ms += *delay_ms;
      return reply;
    }

    const std::unique_ptr<SimModels> honest_;
    LateMembers& members_;
    const int node_;
  };

  std::unique_ptr<SimModels> MakeModels(int node) override {
    return std::make_unique<Models>(Puppets::MakeModels(node), *this, node);
  }
  // Numbers the questions in their order.
  int QuestionOf(const RoundId& round) {
    return questions_.try_emplace(round, static_cast<int>(questions_.size())).first->second;
  }

  std::map<RoundId, int> questions_;
};

// Delivers every second to fifth time.
class Sometimes final : public LateMembers {
 public:
  using LateMembers::LateMembers;
  std::optional<int64_t> Delay(int node, int question) override {
    if (!period_.contains(node)) period_[node] = 2 + handle_.random.Index(4);
    return question % period_[node] == 0 ? std::optional<int64_t>(0) : std::nullopt;
  }

 private:
  std::map<int, int> period_;
};

// One of them is silent, and each question it is another one.
class TakesTurns final : public LateMembers {
 public:
  using LateMembers::LateMembers;
  std::optional<int64_t> Delay(int node, int question) override {
    const std::vector<int>& own = handle_.own();
    // A single member is silent every second time.
    const auto turn = static_cast<size_t>(question) % std::max<size_t>(2, own.size());
    return turn < own.size() && own[turn] == node ? std::nullopt : std::optional<int64_t>(0);
  }
};

// Delivers as late as the others accept, or a little later.
class Late final : public LateMembers {
 public:
  using LateMembers::LateMembers;
  std::optional<int64_t> Delay(int, int) override {
    return handle_.random.Between(MaximumWaitMs() / 2, MaximumWaitMs() * 11 / 10);
  }
};

}  // namespace

std::unique_ptr<Adversary> MakeSometimes(AdversaryHandle handle) {
  return std::make_unique<Sometimes>(std::move(handle));
}
std::unique_ptr<Adversary> MakeTurnTakers(AdversaryHandle handle) {
  return std::make_unique<TakesTurns>(std::move(handle));
}
std::unique_ptr<Adversary> MakeLate(AdversaryHandle handle) {
  return std::make_unique<Late>(std::move(handle));
}

}  // namespace decentd::sim
