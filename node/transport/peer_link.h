// The link to one peer. Decides which stream is used and when to dial, and reports the state.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/transport/link_options.h"
#include "node/transport/sockets.h"
#include "node/transport/stream.h"

namespace decentd {

// Shared by all links of a node. Must outlive them.
struct LinkEnvironment {
  const LinkOptions& options;
  EncodedFrame hello;
  std::string cluster;  // hex cluster_id, sent as kClusterMetadata
  // Creates a channel that accepts only the peer's identity key. It connects to `endpoint`, a
  // numeric address of the peer or of the proxy.
  std::function<LentChannel(NodeIndex, const std::string& address, const std::string& endpoint)>
      channel;
  std::function<void()> wake;                    // requests a Tick soon
  std::function<std::shared_ptr<void>()> lease;  // each stream keeps one
  std::function<double()> random;                // uniform in [0, 1)
};

// Thread-safe. One queue contains all calls to the receiver, in order, and one thread at a time
// processes it. The receiver therefore gets exactly one OnLinkDown for each OnLinkUp, and no frames
// after it. A slow receiver only delays the frames of this peer.
class PeerLink final : public StreamOwner {
 public:
  PeerLink(LinkEnvironment& environment, NodeIndex peer);

  // Accepts a call. The caller has verified that the peer made it.
  grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>* Accept(
      grpc::CallbackServerContext* context);
  // The peer has called for a roster that this node does not serve.
  void OnOtherRoster(const ReportedRoster& roster);

  // Returns false if the frame is dropped.
  bool Send(EncodedFrame frame);
  // The same, but a notice without a link does not count as a dropped frame.
  bool SendNotice(EncodedFrame frame);
  void CountDropped() { ++counters_.frames_dropped; }
  void CountFault();
  void SetAddresses(std::vector<std::string> addresses);
  PeerState State() const;

  // Dials, sends pings and closes late streams. Returns the time of the next call.
  SteadyTime Tick(SteadyTime now, bool may_dial, int slowness);
  // The time that the link needed to come up, if this was within the last minute.
  std::optional<milliseconds> RecentHandshake(SteadyTime now) const;
  // Whether the link counts for kMaxHandshakes.
  bool InHandshake(SteadyTime now) const;
  // This process did not run for this time, which therefore does not count against the peer.
  void OnStall(SteadyTime::duration stall);
  // Closes all streams and opens no new ones.
  void Stop();
  // Cancels the streams that did not end after Stop.
  void Cut();

 private:
  struct Event {
    enum class Type { kUp, kDown, kReceiving, kFrame } type;
    StreamPtr stream;
    peer::v1::Frame frame;
  };
  // Operations on streams that must wait until the lock is released, because gRPC may call back
  // immediately.
  struct Actions {
    std::vector<StreamPtr> flush;
    std::vector<std::pair<StreamPtr, grpc::Status>> close;
    std::shared_ptr<DialledStream> start;
    std::vector<StreamPtr> cut;
    void Run();
  };

  void OnMessage(const StreamPtr& stream, grpc::ByteBuffer message) override;
  void OnStreamDone(const StreamPtr& stream, const grpc::Status& status) override;
  void Drain();

  // The functions below REQUIRE that the caller holds mutex_.
  bool OnFrame(const StreamPtr& stream, peer::v1::Frame frame, Actions& actions);
  void OnHello(const StreamPtr& stream, const peer::v1::Hello& hello, Actions& actions);
  std::string HelloProblem(const peer::v1::Hello& hello, std::string& state) const;
  void RejectOldRelease(const StreamPtr& stream, const peer::v1::Hello& hello,
                        std::string_view missing_feature, Actions& actions);
  void Adopt(const StreamPtr& stream, const peer::v1::Hello& hello, Actions& actions);
  void NoteProcess(uint64_t process, SteadyTime now);
  std::string SecondDaemon(SteadyTime now) const;  // empty without one
  void LogSecondDaemon(SteadyTime now) const;
  void Prove();
  void DropLive(const std::string& state, const std::string& detail);
  void Misuse(const StreamPtr& stream, const std::string& what, Actions& actions);
  void CountFaultLocked(Actions& actions);
  void CloseAll(const std::string& state, const grpc::Status& status, Actions& actions);
  void DialFailed(const grpc::Status& status);
  void DescribeFailedDial(const grpc::Status& status, bool last_endpoint);
  void DescribeRefusal(const grpc::Status& status);
  std::string OtherRosterInWords(const ReportedRoster& roster) const;
  void AddRosterClaims(SteadyTime now, PeerState& state) const;
  bool FindEndpoints(SteadyTime now);
  void Dial(SteadyTime now, Actions& actions);
  void GiveUpLate(SteadyTime now, Actions& actions);
  void Ping(SteadyTime now, Actions& actions);
  bool NeedsPing(SteadyTime now) const;
  SteadyTime dead_at() const;  // REQUIRES: live_
  bool SeemsBusy() const;
  void ExcuseBacklog(SteadyTime now);
  void InspectProbe();        // REQUIRES: live_
  RemoteEnd LiveEnd() const;  // REQUIRES: live_
  milliseconds link_within() const { return slowness_ * times_.link_within; }
  void SetState(std::string state, std::string detail, bool expected = false);
  grpc::Status RefusalOfCalls(SteadyTime now) const;
  bool arbiter() const { return env_.options.self < peer_; }
  const std::string& name() const { return env_.options.roster->node(peer_).name; }
  StreamContext NewStreamContext();

  LinkEnvironment& env_;
  const LinkTimes& times_;
  const NodeIndex peer_;
  LinkCounters counters_;

  mutable std::mutex mutex_;
  bool stopping_ = false;
  FaultBudget faults_;

  std::vector<StreamPtr> streams_;  // all open streams
  StreamPtr dialling_, accepted_;   // streams without a completed hello
  SteadyTime dialling_since_, accepted_since_;
  bool dial_judged_ = false;  // the state already describes the problem of dialling_

  StreamPtr live_;
  bool proven_ = false;  // large frames arrive on live_, and the receiver knows the link
  SteadyTime::duration handshake_{};  // how long live_ needed until its hello, or until proven
  int slowness_ = 1;                  // of the latest Tick
  int failed_probes_ = 0;             // streams in a row that ended before they were proven
  bool probe_lost_ = false;           // TCP cannot deliver the first ping of live_
  uint64_t live_boot_ = 0, proven_boot_ = 0;
  SteadyTime live_since_, last_frame_, next_ping_, next_probe_, ping_sent_;
  SteadyTime last_sent_, next_receiving_;
  std::chrono::system_clock::time_point ping_sent_by_clock_;
  uint64_t ping_id_ = 0;

  std::vector<std::string> addresses_;
  size_t next_address_ = 0;
  Resolver resolver_;
  std::optional<SteadyTime> resolving_since_;
  std::deque<std::string> endpoints_;  // of the current address; those that have not failed yet
  std::string linked_endpoint_;        // of the latest link that this node dialled
  bool endpoint_replied_ = false;      // the state has the reply of an endpoint of this address
  SteadyTime next_dial_;
  Backoff backoff_;

  std::deque<Event> events_;
  size_t undelivered_frames_ = 0;
  bool draining_ = false;

  DaemonTurns turns_;
  uint64_t live_process_ = 0;
  bool sent_second_daemon_ = false;  // in the latest ping
  SteadyTime doubled_until_{};       // the peer sees a second daemon with this node's key

  // The peer's recent claim about its roster. Each further attempt renews it.
  struct RosterClaim {
    ReportedRoster roster{};
    bool unknown_key = false;
    SteadyTime until{};
  };
  RosterClaim claim_in_reply_, claim_in_call_;

  LossHistory losses_;
  uint64_t loss_count_ = 0;
  std::string last_loss_;  // the reason of the last loss

  std::string state_, detail_, address_, version_, answer_provider_, judge_provider_;
  double round_trip_ms_ = -1;
  std::optional<double> clock_offset_ms_;
  // A reading of the peer's clock, and its arrival.
  struct ClockReading {
    int64_t unix_ms;
    SteadyTime at;
  };
  std::optional<ClockReading> clock_;
  int64_t last_seen_unix_ms_ = 0;
};

// Returns printable ASCII text with at most `longest` characters, for log lines and terminals.
std::string Printable(const std::string& text, size_t longest);

// True for the codes with which a peer rejects a stream.
bool IsRefusal(grpc::StatusCode code);

}  // namespace decentd
