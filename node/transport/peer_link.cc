#include "node/transport/peer_link.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "node/base/log/log.h"
#include "node/core/council_size.h"
#include "node/transport/frame_parser.h"

namespace decentd {
namespace {

using std::chrono::steady_clock;

constexpr size_t kMaxControlWaiting = 3;
constexpr int64_t kMaxPeerClockMs = INT64_MAX / 2;  // sums with it do not overflow
// A busy machine also replies late. If TCP sees no loss, as behind a proxy, only a repetition shows
// a wrong MTU.
constexpr int kFailedProbesOfSlowPeer = 3;
// A node that starts dials its peers itself, so their repeated calls would only slow it down.
constexpr int64_t kWavesInFirstBackoff = 8;

milliseconds FirstBackoff(const LinkOptions& options) {
  const milliseconds waves(kWavesInFirstBackoff * WaveMs(options.roster->n()));
  return std::max(options.times.first_backoff, std::min(waves, options.times.longest_backoff));
}

std::optional<std::string_view> MissingFeature(const peer::v1::Hello& hello) {
  for (const std::string_view feature : kLinkFeatures) {
    if (std::count(hello.features().begin(), hello.features().end(), feature) == 0) return feature;
  }
  return std::nullopt;
}

// Ends a call with a status and deletes itself.
class Refusal final : public grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
 public:
  explicit Refusal(const grpc::Status& status) { Finish(status); }
  void OnDone() override { delete this; }
};

}  // namespace

void PeerLink::Actions::Run() {
  if (start) start->Start();
  for (const StreamPtr& stream : flush) stream->Flush();
  for (const auto& [stream, status] : close) stream->Close(status);
  for (const StreamPtr& stream : cut) stream->Cut();
}

PeerLink::PeerLink(LinkEnvironment& environment, NodeIndex peer)
    : env_(environment),
      times_(environment.options.times),
      peer_(peer),
      faults_(environment.options.faults_per_minute, environment.options.first_block,
              environment.options.longest_block),
      addresses_(environment.options.roster->node(peer).addresses),
      resolver_(environment.options.look_up),
      backoff_(FirstBackoff(environment.options), times_.longest_backoff),
      state_(addresses_.empty() ? "waiting" : "connecting"),
      detail_(addresses_.empty() ? "no address; waiting for a connection from the peer" : "") {
  next_dial_ = steady_clock::now();
  if (!arbiter()) next_dial_ += times_.higher_index_waits;
}

StreamContext PeerLink::NewStreamContext() {
  return {*this, counters_, env_.options.queue_bytes, env_.lease()};
}

grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>* PeerLink::Accept(
    grpc::CallbackServerContext* context) {
  Actions actions;
  std::shared_ptr<AcceptedStream> stream;
  {
    std::lock_guard lock(mutex_);
    const SteadyTime now = steady_clock::now();
    if (grpc::Status refusal = RefusalOfCalls(now); !refusal.ok()) return new Refusal(refusal);
    stream = AcceptedStream::Make(NewStreamContext(), context);
    if (accepted_) {
      actions.close.emplace_back(accepted_, grpc::Status(grpc::StatusCode::ABORTED,
                                                         "replaced by a newer stream"));
    }
    accepted_ = stream;
    accepted_since_ = now;
    streams_.push_back(stream);
    if (!arbiter()) {
      stream->QueueControl(env_.hello);
      actions.flush.push_back(stream);
    }
  }
  actions.Run();
  stream->ReadNext();
  env_.wake();
  return stream.get();
}

void PeerLink::OnMessage(const StreamPtr& stream, grpc::ByteBuffer message) {
  counters_.bytes_received += message.Length();
  absl::StatusOr<peer::v1::Frame> frame = ParseFrame(message);
  message.Clear();
  if (frame.ok() && frame->has_piece()) {
    auto whole = stream->assembly().Add(frame->piece());
    if (!whole.ok()) {
      frame = whole.status();
    } else if (*whole) {
      frame = std::move(**whole);
    }
  }
  Actions actions;
  bool read_next = true;
  {
    std::lock_guard lock(mutex_);
    if (stopping_ || (stream != live_ && stream != dialling_ && stream != accepted_)) {
      // This side is closing the stream.
    } else if (!frame.ok()) {
      Misuse(stream, std::string(frame.status().message()), actions);
    } else {
      read_next = OnFrame(stream, *std::move(frame), actions);
    }
  }
  actions.Run();
  if (read_next) stream->ReadNext();
  Drain();
}

// Returns false if the receiver gets the frame. The next frame is then read after the receiver has
// returned.
bool PeerLink::OnFrame(const StreamPtr& stream, peer::v1::Frame frame, Actions& actions) {
  const SteadyTime now = steady_clock::now();
  last_seen_unix_ms_ = std::chrono::duration_cast<std::chrono::milliseconds>(
                           std::chrono::system_clock::now().time_since_epoch())
                           .count();
  if (stream != live_) {
    if (!frame.has_hello()) {
      Misuse(stream, "a frame before its hello", actions);
    } else {
      OnHello(stream, frame.hello(), actions);
    }
    return true;
  }
  last_frame_ = now;
  NoteProcess(live_process_, now);
  switch (frame.kind_case()) {
    case peer::v1::Frame::kHello:
      Misuse(stream, "a second hello", actions);
      return true;
    case peer::v1::Frame::kPing:
      // The link can be down at the next ping, so the report outlasts it.
      doubled_until_ = frame.ping().second_daemon() ? now + 2 * times_.measure_every : SteadyTime{};
      LogSecondDaemon(now);
      // Limits the number of waiting pongs, so that a peer that does not read cannot use much
      // memory.
      if (stream->control_waiting() < kMaxControlWaiting) {
        peer::v1::Frame pong;
        pong.mutable_pong()->set_id(frame.ping().id());
        pong.mutable_pong()->set_unix_ms(last_seen_unix_ms_);  // the current time
        pong.mutable_pong()->set_padding(frame.ping().padding().substr(0, kProbeBytes));
        stream->QueueControl(EncodeFrame(pong));
        last_sent_ = now;
        actions.flush.push_back(stream);
        // Both sides measure together, so that a changed clock shows at both. The peer's ping may
        // itself be such a reply.
        const std::chrono::duration<double, std::milli> round_trip(round_trip_ms_);
        if (proven_ && now - ping_sent_ > round_trip + times_.ping_every / 2) Ping(now, actions);
      }
      return true;
    case peer::v1::Frame::kPong:
      if (!proven_) Prove();  // all earlier pings have the padding
      if (frame.pong().id() == ping_id_) {
        round_trip_ms_ = std::chrono::duration<double, std::milli>(now - ping_sent_).count();
        if (frame.pong().unix_ms() > 0) {
          // The peer replied half a round trip ago.
          clock_offset_ms_ = static_cast<double>(frame.pong().unix_ms()) -
                             (static_cast<double>(last_seen_unix_ms_) - round_trip_ms_ / 2);
          clock_ = {std::min(frame.pong().unix_ms(), kMaxPeerClockMs), now};
        }
      }
      return true;
    case peer::v1::Frame::kPiece:  // not the last one
      if (!proven_) Prove();
      if (now >= next_receiving_) {
        next_receiving_ = now + std::chrono::seconds(1);
        events_.push_back({Event::Type::kReceiving, stream, {}});
      }
      return true;
    default:
      if (const size_t size = frame.notice().body().size(); size > kMaxNoticeBytes) {
        Misuse(stream, absl::StrCat("a notice of ", size, " bytes; the limit is ", kMaxNoticeBytes),
               actions);
        return true;
      }
      // A peer sends other frames only after large frames have arrived in both directions.
      if (!proven_) Prove();
      ++counters_.frames_received;
      ++undelivered_frames_;
      events_.push_back({Event::Type::kFrame, stream, std::move(frame)});
      return false;
  }
}

std::string PeerLink::HelloProblem(const peer::v1::Hello& hello, std::string& state) const {
  const std::string& self = env_.options.roster->node(env_.options.self).name;
  if (hello.protocol_version() != kProtocolVersion) {
    state = "other version";
    return absl::StrCat(name(), " uses protocol version ", hello.protocol_version(), " (release ",
                        Printable(hello.software_version(), 64), "), ", self, " uses version ",
                        kProtocolVersion, " (release ", env_.options.software_version,
                        "): install the same release on both");
  }
  const Digest& own = env_.options.roster->cluster_id();
  if (hello.cluster_id() != own.View()) {
    state = "other roster";
    const auto theirs = Digest::FromBytes(hello.cluster_id());
    return absl::StrCat(name(), " has roster ",
                        theirs ? theirs->Hex().substr(0, 12) : "(invalid id)", ", ", self,
                        " has roster ", own.Hex().substr(0, 12),
                        ": compare `decentctl roster show` on both nodes");
  }
  return "";
}

void PeerLink::OnHello(const StreamPtr& stream, const peer::v1::Hello& hello, Actions& actions) {
  std::string state;
  if (const std::string problem = HelloProblem(hello, state); !problem.empty()) {
    if (!live_) SetState(state, problem);
    if (stream == dialling_) dial_judged_ = true;
    if (arbiter()) {
      // The hello allows the other side to name both rosters. The other side then ends the stream.
      // If this side cancelled a dialled stream, the cancellation could arrive before the hello.
      stream->QueueControl(env_.hello);
      actions.flush.push_back(stream);
      if (stream->dialled()) return;
    }
    actions.close.emplace_back(stream,
                               grpc::Status(grpc::StatusCode::FAILED_PRECONDITION, problem));
    return;
  }
  if (const auto missing = MissingFeature(hello)) {
    return RejectOldRelease(stream, hello, *missing, actions);
  }
  NoteProcess(hello.instance(), steady_clock::now());
  if (live_ && hello.boot() < live_boot_) {
    actions.close.emplace_back(
        stream, grpc::Status(grpc::StatusCode::FAILED_PRECONDITION,
                             absl::StrCat("the link belongs to start ", live_boot_,
                                          " of the caller, and this is start ", hello.boot(),
                                          ": a second daemon uses this key, so stop one")));
    return;
  }
  // Both peers dialled at the same time, so the first stream stays. A later stream, or a second
  // stream of the same direction, means that the peer has lost the first one.
  const milliseconds simultaneous = IsLargeCouncil(env_.options.roster->n())
                                        ? kMaxSlowness * times_.link_within  // the longest call
                                        : slowness_ * times_.simultaneous;
  if (arbiter() && live_ && hello.boot() == live_boot_ && live_->dialled() != stream->dialled() &&
      steady_clock::now() - live_since_ < simultaneous) {
    actions.close.emplace_back(
        stream, grpc::Status(grpc::StatusCode::ALREADY_EXISTS, "the pair has another stream"));
    return;
  }
  Adopt(stream, hello, actions);
}

// The peer finds no problem in this node's hello. It would keep the stream, and may have sent its
// first ping already, which is no fault.
void PeerLink::RejectOldRelease(const StreamPtr& stream, const peer::v1::Hello& hello,
                                std::string_view missing_feature, Actions& actions) {
  const grpc::Status status(
      grpc::StatusCode::FAILED_PRECONDITION,
      absl::StrCat(name(), " needs an upgrade to release ", env_.options.software_version,
                   ": its release ", Printable(hello.software_version(), 64),
                   " lacks the link feature '", std::string(missing_feature), "'"));
  if (!live_) SetState("other version", status.error_message());
  actions.close.emplace_back(stream, status);
  if (stream == accepted_) accepted_.reset();
  if (stream == dialling_) {
    dial_judged_ = true;
    DialFailed(status);
  }
}

void PeerLink::Adopt(const StreamPtr& stream, const peer::v1::Hello& hello, Actions& actions) {
  if (live_) {
    actions.close.emplace_back(
        live_, grpc::Status(grpc::StatusCode::ALREADY_EXISTS, "replaced by a newer stream"));
    DropLive("connecting", "replaced by a newer stream");
  }
  if (arbiter()) {
    stream->QueueControl(env_.hello);  // must be the first frame
    actions.flush.push_back(stream);
    if (dialling_ && dialling_ != stream) {
      actions.close.emplace_back(dialling_, grpc::Status::CANCELLED);
      dialling_.reset();
    }
  }
  handshake_ = steady_clock::now() - (stream->dialled() ? dialling_since_ : accepted_since_);
  if (dialling_ == stream) {
    dialling_.reset();
    if (!endpoints_.empty()) linked_endpoint_ = endpoints_.front();
  }
  endpoints_.clear();  // the name may have other addresses when this link ends
  resolving_since_.reset();
  if (accepted_ == stream) accepted_.reset();
  live_ = stream;
  live_boot_ = hello.boot();
  live_process_ = hello.instance();
  live_since_ = last_frame_ = steady_clock::now();
  address_ = stream->address();
  version_ = Printable(hello.software_version(), 64);
  answer_provider_ = Printable(hello.answer_provider(), 128);
  judge_provider_ = Printable(hello.judge_provider(), 128);
  proven_ = probe_lost_ = false;
  Ping(live_since_, actions);
  env_.wake();
}

// Marks the link as usable.
void PeerLink::Prove() {
  proven_ = true;
  failed_probes_ = 0;
  claim_in_reply_ = claim_in_call_ = {};
  handshake_ += steady_clock::now() - live_since_;
  env_.wake();  // the next handshake may begin
  if (proven_boot_ == live_boot_) {  // the peer did not restart
    ++loss_count_;
    losses_.Add(steady_clock::now());
  }
  proven_boot_ = live_boot_;
  events_.push_back({Event::Type::kUp, live_, {}});
  state_ = "linked";
  detail_.clear();
  Log(*env_.options.log, spdlog::level::info, {"linked", name(), ""},
      absl::StrCat(name(), ": linked, ", live_->dialled() ? "dialled at " : "dialled from ",
                   address_, ", version ", version_));
}

void PeerLink::DropLive(const std::string& state, const std::string& detail) {
  const SteadyTime now = steady_clock::now();
  const bool was_good = proven_ && now - live_since_ >= times_.good_after;
  const bool probe_failed = !proven_ && now - live_since_ >= times_.good_after;
  if (probe_failed) ++failed_probes_;
  const bool loses_large =
      probe_failed && (probe_lost_ || !SeemsBusy() || failed_probes_ >= kFailedProbesOfSlowPeer);
  if (std::exchange(proven_, false)) {
    events_.push_back({Event::Type::kDown, live_, {}});
    last_loss_ = detail;
  }
  live_.reset();
  round_trip_ms_ = -1;
  clock_offset_ms_.reset();
  clock_.reset();
  next_dial_ = now;
  if (!arbiter()) next_dial_ += times_.higher_index_waits;
  if (was_good) {
    backoff_.Reset();
  } else {
    next_dial_ += backoff_.Next(env_.random());
  }
  if (loses_large && state == "connecting") {
    SetState("loses large frames",
             absl::StrCat("small frames arrive, but frames of ", kProbeBytes, " bytes do not: "
                          "compare the MTU of the path to ", name(), " (VPN, tunnel) with that of "
                          "the network interface, and allow ICMP \"packet too big\" in all "
                          "firewalls"));
  } else {
    SetState(state, detail);
  }
  env_.wake();
}

void PeerLink::OnStreamDone(const StreamPtr& stream, const grpc::Status& status) {
  {
    std::lock_guard lock(mutex_);
    std::erase(streams_, stream);
    if (stream == accepted_) accepted_.reset();
    if (stream == dialling_) {
      DialFailed(status);
    } else if (stream == live_) {
      // The status of an accepted stream comes from this side, so it does not describe the peer.
      const std::string reason =
          stream->dialled() ? Printable(status.error_message(), 200) : std::string();
      if (stream->dialled() && IsRefusal(status.error_code())) {
        DropLive("refused", absl::StrCat(name(), " replied: ", reason));
      } else {
        DropLive("connecting", absl::StrCat("link lost", reason.empty() ? "" : ": ", reason));
      }
    }
  }
  Drain();
}

void PeerLink::Drain() {
  std::unique_lock lock(mutex_);
  if (draining_) return;
  draining_ = true;
  while (!events_.empty()) {
    Event event = std::move(events_.front());
    events_.pop_front();
    lock.unlock();
    LinkReceiver& receiver = *env_.options.receiver;
    switch (event.type) {
      case Event::Type::kUp:
        receiver.OnLinkUp(peer_);
        if (env_.options.on_notice_link) env_.options.on_notice_link(peer_);
        break;
      case Event::Type::kDown:
        receiver.OnLinkDown(peer_);
        break;
      case Event::Type::kReceiving:
        receiver.OnReceiving(peer_);
        break;
      case Event::Type::kFrame:
        if (!event.frame.has_notice()) {
          receiver.OnFrame(peer_, std::move(event.frame));
        } else if (env_.options.on_notice) {
          env_.options.on_notice(peer_, std::move(*event.frame.mutable_notice()->mutable_body()));
        }
        break;
    }
    lock.lock();
    if (event.type == Event::Type::kFrame) {
      --undelivered_frames_;
      last_frame_ = steady_clock::now();  // the receiver's time does not count as silence
      lock.unlock();
      event.stream->ReadNext();
      event.stream.reset();
      lock.lock();
    }
  }
  draining_ = false;
}

}  // namespace decentd
