// Runs a replica on its own thread: processes inputs in batches, makes the writes durable, and then
// runs the actions (SPEC.md, section 11). Thread-safe: links, models and clients call it from
// any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "node/council/council.h"
#include "node/codec/verifier.h"
#include "node/core/allowance.h"
#include "node/llm/models.h"
#include "node/base/log/log.h"
#include "node/runtime/board.h"
#include "node/runtime/frame_reader.h"
#include "node/runtime/replica.h"
#include "node/runtime/snapshot.h"
#include "node/transport/links.h"
#include "storage/store.h"

namespace decentd {

class Driver final : public LinkReceiver, public Council {
 public:
  enum class Severity { kInfo, kWarning };
  using Log = std::function<void(Severity, const LogFields&, const std::string&)>;  // thread-safe

  // All references must outlive the driver. A model may answer after the driver is destroyed.
  Driver(const Verifier& verifier, Store& store, Models& models, std::string version, Log log);
  ~Driver() override;

  // The current time, which no peer has confirmed.
  static Now Clock();
  // Sets Now::confirmed_unix_ms for the replica.
  void ConfirmTime(int64_t unix_ms) { confirmed_unix_ms_ = unix_ms; }

  // `observe` receives every event of every round, on the driver's thread. It must not block. Call
  // before Start.
  void ObserveEvents(std::function<void(const action::Publish&)> observe) {
    observe_event_ = std::move(observe);
  }
  // `observer_of` returns AnswerRequest::on_text for a round. Call before Start.
  void ObserveWriting(std::function<TextSoFar(const action::StartAnswer&)> observer_of) {
    writing_observer_of_ = std::move(observer_of);
  }
  // `on_halt` runs on the driver's thread if the replica finds that this node must stop voting.
  // Call before Start.
  void ObserveHalt(std::function<void(const std::string& reason)> on_halt) {
    on_halt_ = std::move(on_halt);
  }
  // Call once. `first` is the output of Replica::Recover. The links must exist until Stop has
  // returned.
  void Start(std::unique_ptr<Replica> replica, Output first, Links& links);
  // Writes the pending outputs and ends the thread. Later inputs are ignored. Idempotent.
  void Stop();
  // Gives up all open rounds with this reason, and stops.
  void End(std::string reason);
  // The node must stop voting, for a reason found outside of this driver.
  void Halt(std::string reason);
  // New questions use the next roster, which lacks these members.
  void Switch(const NodeSet& removed) { Push(std::nullopt, {input::Switched{removed}}, 0); }
  // Stores the rounds of this roster that the node lacks. Calls `done` when they are durable.
  void Import(std::vector<CheckedBundle> proofs, const std::function<void(const absl::Status&)>& done);
  // As input::Delete. Calls `done` when the tombstones are durable.
  void Delete(const std::map<RoundId, int64_t>& expiries,
              const std::function<void(const absl::Status&)>& done);

  // LinkReceiver
  void OnLinkUp(NodeIndex peer) override;
  void OnLinkDown(NodeIndex peer) override;
  void OnFrame(NodeIndex peer, peer::v1::Frame frame) override;
  void OnReceiving(NodeIndex peer) override { Push(peer, {input::Receiving{peer}}, 0); }

  // Council
  void Submit(Verified<Query> query, std::function<void(absl::StatusOr<RoundId>)> done) override;
  void Cancel(const Digest& cluster_id, const RoundId& round, const std::string& signature,
              const std::function<void(absl::StatusOr<RoundId>)>& done) override;
  absl::StatusOr<std::unique_ptr<Subscription>> Watch(
      const RoundId& round, uint64_t after_seq,
      std::function<void(const RoundEvent&)> on_event) override;
  absl::StatusOr<RoundSummary> GetRound(const RoundId& round) override;
  void HoldCall(const RoundId& round) override;
  absl::StatusOr<std::vector<RoundSummary>> ListRounds(size_t limit,
                                                       std::optional<RoundId> after) override;
  absl::StatusOr<std::string> GetBundle(const RoundId& round) override;
  NodeStatus Status() override;
  absl::StatusOr<std::vector<StoredEvidence>> ListEvidence() override;
  absl::StatusOr<std::vector<StoredEvidence>> EvidenceOf(const RoundId& round) override;

  // The state after the latest batch.
  std::shared_ptr<const Snapshot> snapshot() const;

 private:
  using SteadyClock = std::chrono::steady_clock;

  // Receives the results of models, also after the driver is destroyed.
  struct ModelAnswers {
    void Take(const RoundId& round, Phase phase, Payload payload);
    std::mutex mutex;
    Driver* driver;  // null after its destruction
  };

  // driver.cc: the thread
  void Run();
  SteadyClock::time_point StepAt() const;  // REQUIRES: mutex_ is held
  void Step(std::unique_lock<std::mutex>& lock);
  void Commit();
  void PublishSnapshot();
  void SendHealth(Health health);  // adds the errors of the models, and a spent limit
  bool WriteUntilDurable(const WriteBatch& writes);
  bool WaitForDisk(bool may_recover);
  void SetDiskProblem(std::string problem);  // empty: none
  std::string LastingDiskProblem();          // empty while it may be brief
  void FailSubmissions(const absl::Status& error);

  // driver_council.cc. Returns 0 if the node accepts no request, after calling `done`.
  uint64_t TicketFor(std::function<void(absl::StatusOr<RoundId>)> done);

  // driver_inputs.cc
  void Push(std::optional<NodeIndex> from, std::vector<Input> inputs, size_t bytes);
  void RewardAssembly(uint64_t query_bytes);  // REQUIRES: mutex_ is held

  // driver_outputs.cc
  void Do(Action& action);
  void Call(ModelCall& call);

  const Verifier& verifier_;
  Store& store_;
  Models& models_;
  const std::string version_;
  const Log log_;
  std::function<void(const action::Publish&)> observe_event_;
  std::function<TextSoFar(const action::StartAnswer&)> writing_observer_of_;
  std::function<void(const std::string&)> on_halt_;
  const int64_t started_unix_ms_;
  Board board_;
  FrameReader reader_;
  Links* links_ = nullptr;
  const std::shared_ptr<ModelAnswers> answers_ = std::make_shared<ModelAnswers>();

  // Only the driver's thread uses these.
  std::unique_ptr<Replica> replica_;
  std::vector<Output> held_;  // not durable yet
  bool held_urgent_ = false;  // pace::IsUrgent of one of them
  SteadyClock::time_point held_since_, stepped_;
  Health sent_health_;
  SteadyClock::time_point health_due_;

  std::mutex mutex_;
  std::condition_variable wakes_;
  bool stopping_ = false;
  std::optional<std::string> give_up_;  // the reason, if all open rounds are given up at the end
  struct Queued {
    std::optional<NodeIndex> from;
    Input input;
    size_t bytes;
  };
  std::vector<Queued> mailbox_;
  std::map<NodeIndex, size_t> mailbox_bytes_;
  // The work of assembling each peer's large Queries: 256 MiB at once, and about 16 MiB in a second.
  std::map<NodeIndex, Allowance<256 << 20, 16 << 10>> assembly_;
  std::string disk_problem_;
  SteadyClock::time_point disk_problem_since_;
  std::map<uint64_t, std::function<void(absl::StatusOr<RoundId>)>> submissions_;
  uint64_t next_ticket_ = 1;

  mutable std::mutex snapshot_mutex_;  // held only to copy the pointer
  std::shared_ptr<const Snapshot> snapshot_ = std::make_shared<Snapshot>();
  std::atomic<SteadyClock::time_point> latest_turn_{SteadyClock::time_point()};
  std::atomic<uint64_t> synced_writes_{0}, bytes_written_{0};
  std::atomic<int64_t> confirmed_unix_ms_{0};
  std::thread thread_;
};

}  // namespace decentd
