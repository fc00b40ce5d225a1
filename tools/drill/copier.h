// The models of a faulty node that changes the answer of a peer slightly, and prefers this copy.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "node/core/roster.h"
#include "node/llm/models.h"
#include "node/transport/links.h"

namespace decentd::drill {

// Thread-safe. Copies proposals without verifying them.
class Copier final : public Models {
 public:
  explicit Copier(const Roster& roster);
  ~Copier() override;  // waiting calls abstain with kShuttingDown

  // Reads the proposals of all frames, and passes the frames to `real`. `real` and this object must
  // outlive the result.
  std::unique_ptr<LinkReceiver> ListenBefore(LinkReceiver& real);

  // Models. Answer waits for a peer's proposal, or for Cancel.
  void Answer(AnswerRequest request, AnswerDone done) override;
  void Judge(JudgeRequest request, JudgeDone done) override;
  void PrepareJudge(JudgeRequest) override {}
  void Cancel(const RoundId& round) override;

 private:
  class Receiver;
  struct Seen {
    std::optional<decentd::Answer> answer;  // the first one, changed
    bool over = false;                      // the round is cancelled
  };
  struct Waiting {
    RoundId round;
    // Replies to the call and returns true if there is a proposal to copy.
    std::function<bool(const Seen&)> serve;
    std::function<void(Abstain)> give_up;
  };

  void Read(const peer::v1::Frame& frame);
  Seen& SeenOf(const RoundId& round);  // REQUIRES: mutex_ is held
  void Wait(Waiting waiting);
  void Run();

  const Roster& roster_;
  std::mutex mutex_;  // for the members below
  std::condition_variable changed_;
  std::map<RoundId, Seen> seen_;
  std::list<Waiting> waiting_;
  bool news_ = false, stopping_ = false;
  std::thread thread_;  // the last member, because it uses the others
};

}  // namespace decentd::drill
