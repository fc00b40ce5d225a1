// The parts of PeerLink that do not depend on incoming messages: dialling, pings, faults, and the
// state.
#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "node/base/log/log.h"
#include "node/transport/peer_link.h"

namespace decentd {

using std::chrono::steady_clock;

namespace {

// The wait if a ping had no room.
constexpr std::chrono::milliseconds kPingAgain{100};

// Larger frames need more than one packet in most networks.
constexpr size_t kLargeFrameBytes = 1'500;

// Longer than the pause between two attempts to dial.
constexpr std::chrono::seconds kRosterClaimLasts{15};

constexpr char kSecondDaemonState[] = "second daemon";

// gRPC wraps the system's error in its own status codes and addresses.
std::string InPlainWords(const std::string& message) {
  constexpr std::pair<const char*, const char*> kCauses[] = {
      {"Connection refused", "connection refused"}, {"No route to host", "no route to this host"},
      {"Network is unreachable", "no route to this network"}, {"FD Shutdown", "no reply"},
      {"Connection reset", "connection closed"}, {"Socket closed", "connection closed"}};
  for (const auto& [phrase, words] : kCauses) {
    if (absl::StrContains(message, phrase)) return absl::StrCat(words, "; check that the node runs");
  }
  const size_t noise = message.find("last error: ");
  return noise == std::string::npos ? message : message.substr(noise + 12);
}

}  // namespace

std::string Printable(const std::string& text, size_t longest) {
  std::string printable = text.substr(0, longest);
  for (char& c : printable) {
    if (c < 0x20 || c > 0x7e) c = '?';
  }
  return printable;
}

bool IsRefusal(grpc::StatusCode code) {
  switch (code) {
    case grpc::StatusCode::UNAUTHENTICATED:
    case grpc::StatusCode::PERMISSION_DENIED:
    case grpc::StatusCode::RESOURCE_EXHAUSTED:
    case grpc::StatusCode::FAILED_PRECONDITION:
    case grpc::StatusCode::INVALID_ARGUMENT:
      return true;
    default:
      return false;
  }
}

void PeerLink::SetState(std::string state, std::string detail, bool expected) {
  const bool was_linked = state_ == "linked";
  // The first failed attempt is logged. The reasons of the next ones often differ without meaning.
  const bool fails_again = state == "connecting" && state_ == state && !detail_.empty();
  state_ = std::move(state);
  detail_ = std::move(detail);
  if (stopping_ || fails_again) return;
  const auto level = expected || state_ == "connecting" ? spdlog::level::info : spdlog::level::warn;
  Log(*env_.options.log, level, {state_, name(), "", /*lasting=*/!was_linked},
      absl::StrCat(name(), ": ", state_, detail_.empty() ? "" : ": ", detail_));
}

grpc::Status PeerLink::RefusalOfCalls(SteadyTime now) const {
  if (stopping_) return {grpc::StatusCode::UNAVAILABLE, "shutting down"};
  if (faults_.Blocked(now)) {
    return {grpc::StatusCode::RESOURCE_EXHAUSTED,
            absl::StrCat("too many faults: blocked for ", faults_.block().count() / 1000, " s")};
  }
  return grpc::Status::OK;
}

void PeerLink::Misuse(const StreamPtr& stream, const std::string& what, Actions& actions) {
  const std::string detail = absl::StrCat("closed the link: ", name(), " sent ", what);
  actions.close.emplace_back(stream, grpc::Status(grpc::StatusCode::INVALID_ARGUMENT, detail));
  if (stream == live_) {
    DropLive("connecting", detail);
  } else {
    if (stream == dialling_) {
      dialling_.reset();
      next_dial_ = steady_clock::now() + backoff_.Next(env_.random());
    }
    if (stream == accepted_) accepted_.reset();
    if (!live_) SetState("connecting", detail);
  }
  CountFaultLocked(actions);
}

void PeerLink::CountFault() {
  Actions actions;
  {
    std::lock_guard lock(mutex_);
    if (!stopping_) CountFaultLocked(actions);
  }
  actions.Run();
}

void PeerLink::CountFaultLocked(Actions& actions) {
  if (!faults_.Count(steady_clock::now())) return;
  const std::string detail =
      absl::StrCat("more than ", env_.options.faults_per_minute,
                   " faults per minute: blocked for ", faults_.block().count() / 1000, " s");
  CloseAll("misbehaved", {grpc::StatusCode::RESOURCE_EXHAUSTED, detail}, actions);
  env_.wake();
}

void PeerLink::CloseAll(const std::string& state, const grpc::Status& status, Actions& actions) {
  for (const StreamPtr& stream : streams_) actions.close.emplace_back(stream, status);
  dialling_.reset();
  accepted_.reset();
  if (live_) {
    DropLive(state, status.error_message());
  } else {
    SetState(state, status.error_message());
  }
}

void PeerLink::SetAddresses(std::vector<std::string> addresses) {
  {
    std::lock_guard lock(mutex_);
    // Otherwise a member that keeps moving would restart the attempts to reach all others.
    if (addresses == addresses_) return;
    addresses_ = std::move(addresses);
    next_address_ = 0;
    endpoints_.clear();
    next_dial_ = steady_clock::now();
    backoff_.Reset();
    if (state_ == "waiting" && !addresses_.empty()) {
      state_ = "connecting";
      detail_.clear();
    }
  }
  env_.wake();
}

void PeerLink::Stop() {
  Actions actions;
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
    CloseAll("closed", RefusalOfCalls(steady_clock::now()), actions);
    for (const StreamPtr& stream : streams_) {
      if (stream->dialled()) actions.cut.push_back(stream);
    }
  }
  actions.Run();
}

void PeerLink::Cut() {
  Actions actions;
  {
    std::lock_guard lock(mutex_);
    actions.cut = streams_;
  }
  actions.Run();
}

bool PeerLink::SendNotice(EncodedFrame frame) {
  {
    std::lock_guard lock(mutex_);
    if (!proven_) return false;
  }
  return Send(std::move(frame));
}

bool PeerLink::Send(EncodedFrame frame) {
  StreamPtr stream;
  {
    std::lock_guard lock(mutex_);
    if (proven_) stream = live_;
    last_sent_ = steady_clock::now();
    // If this frame is lost, the link fails. The frame therefore replaces a test of the path.
    if (frame.bytes.size() > kLargeFrameBytes) next_probe_ = last_sent_ + times_.probe_every;
  }
  if (stream && stream->Send(std::move(frame))) return true;
  ++counters_.frames_dropped;
  return false;
}

void PeerLink::NoteProcess(uint64_t process, SteadyTime now) {
  const bool known = turns_.HasSecondDaemon(now);
  turns_.OnSignOfLife(process, now);
  if (!known && turns_.HasSecondDaemon(now)) LogSecondDaemon(now);
}

// A faulty peer can invent its report, so the node continues to vote.
std::string PeerLink::SecondDaemon(SteadyTime now) const {
  constexpr char kRemedy[] = ": stop one of them, because their votes can contradict each other";
  if (turns_.HasSecondDaemon(now)) {
    return absl::StrCat("two daemons use the key of ", name(), kRemedy);
  }
  if (now >= doubled_until_) return "";
  return absl::StrCat(name(), " sees two daemons with the key of ",
                      env_.options.roster->node(env_.options.self).name, kRemedy);
}

void PeerLink::LogSecondDaemon(SteadyTime now) const {
  const std::string text = SecondDaemon(now);
  if (text.empty()) return;
  Log(*env_.options.log, spdlog::level::warn, {kSecondDaemonState, name(), "", /*lasting=*/true},
      absl::StrCat(name(), ": ", kSecondDaemonState, ": ", text));
}

// A linked peer calls for the other roster of a change, which needs no report.
void PeerLink::OnOtherRoster(const ReportedRoster& roster) {
  std::lock_guard lock(mutex_);
  if (!live_) claim_in_call_ = {.roster = roster, .until = steady_clock::now() + kRosterClaimLasts};
}

std::string PeerLink::OtherRosterInWords(const ReportedRoster& roster) const {
  const Roster& own = *env_.options.roster;
  const ReportedRoster here{own.cluster_id().Hex().substr(0, kShortRosterIdDigits), own.epoch()};
  const bool is_behind = roster.epoch != 0 && roster.epoch < own.epoch();
  return absl::StrCat(
      name(), " reports the roster ", roster.InWords(), ", and this link is for ", here.InWords(),
      is_behind ? "; its operator needs the output of `decentctl roster line`" : "");
}

void PeerLink::AddRosterClaims(SteadyTime now, PeerState& state) const {
  if (live_) return;
  if (now < claim_in_reply_.until) {
    state.reported_epoch = claim_in_reply_.roster.epoch;
    state.reports_unknown_key = claim_in_reply_.unknown_key;
  }
  // The call is the only sign of a peer that this node cannot dial.
  if (now < claim_in_call_.until && state_ != "refused" && state_ != "misbehaved") {
    state.state = "other roster";
    state.detail = OtherRosterInWords(claim_in_call_.roster);
    state.reported_epoch = std::max(state.reported_epoch, claim_in_call_.roster.epoch);
  }
}

PeerState PeerLink::State() const {
  PeerState state;
  state.peer = peer_;
  state.bytes_sent = counters_.bytes_sent;
  state.bytes_received = counters_.bytes_received;
  state.frames_sent = counters_.frames_sent;
  state.frames_received = counters_.frames_received;
  state.frames_dropped = counters_.frames_dropped;
  std::lock_guard lock(mutex_);
  state.losses = loss_count_;
  state.linked = proven_;
  state.state = state_;
  state.detail = detail_;
  if ((proven_ || state_ == "connecting") && losses_.Unstable(steady_clock::now())) {
    state.state = "unstable";
    state.detail = absl::StrCat(
        "lost at least ", LossHistory::kUnstable, " times in ", LossHistory::kWindow.count(),
        " minutes (last reason: ", last_loss_, "): check the path to ", name(),
        " for packet loss, and for a VPN or firewall that closes connections");
  }
  const SteadyTime now = steady_clock::now();
  AddRosterClaims(now, state);
  if (std::string second = SecondDaemon(now); !second.empty()) {
    state.state = kSecondDaemonState;
    state.detail = std::move(second);
  }
  if (clock_) {
    state.clock_unix_ms =
        clock_->unix_ms + std::chrono::duration_cast<milliseconds>(now - clock_->at).count();
  }
  state.address = address_;
  state.version = version_;
  state.answer_provider = answer_provider_;
  state.judge_provider = judge_provider_;
  state.round_trip_ms = round_trip_ms_;
  state.clock_offset_ms = clock_offset_ms_;
  state.last_seen_unix_ms = last_seen_unix_ms_;
  return state;
}

void PeerLink::DialFailed(const grpc::Status& status) {
  dialling_.reset();
  if (!endpoints_.empty()) endpoints_.pop_front();
  const bool last_endpoint = endpoints_.empty();
  if (last_endpoint) ++next_address_;
  next_dial_ = steady_clock::now();
  // The next address is tried soon. The first address is tried again after a longer wait.
  next_dial_ += !last_endpoint || (!addresses_.empty() && next_address_ % addresses_.size() != 0)
                    ? times_.first_backoff
                    : backoff_.Next(env_.random());
  env_.wake();
  if (dial_judged_) endpoint_replied_ = true;
  if (!live_ && !dial_judged_ && !stopping_) DescribeFailedDial(status, last_endpoint);
}

void PeerLink::DescribeRefusal(const grpc::Status& status) {
  const std::string message = Printable(status.error_message(), 300);
  const bool other_roster = status.error_code() == grpc::StatusCode::FAILED_PRECONDITION;
  claim_in_reply_ = {.roster = other_roster ? NewestRosterIn(message) : ReportedRoster{},
                     .unknown_key = message.starts_with(kUnknownKeyReply),
                     .until = steady_clock::now() + kRosterClaimLasts};
  // The advice in such a reply is about a proposal that can have ended long ago.
  const bool is_later = claim_in_reply_.roster.epoch > env_.options.roster->epoch();
  // The peer has not approved the next roster yet, or has already retired the previous one.
  const bool expected = other_roster && env_.options.server->HasSeveralRosters();
  SetState("refused",
           is_later ? OtherRosterInWords(claim_in_reply_.roster)
                    : absl::StrCat(name(), " replied: ", message),
           expected);
}

void PeerLink::DescribeFailedDial(const grpc::Status& status, bool last_endpoint) {
  const std::string message = Printable(status.error_message(), 300);
  const bool replied_before = std::exchange(endpoint_replied_, true);
  if (IsRefusal(status.error_code())) return DescribeRefusal(status);
  switch (status.error_code()) {
    case grpc::StatusCode::ALREADY_EXISTS:  // the pair uses another stream
      return;
    case grpc::StatusCode::OK:
    case grpc::StatusCode::CANCELLED:
      return SetState("connecting", absl::StrCat("the server at ", address_, " sent no hello"));
    case grpc::StatusCode::UNIMPLEMENTED:
      return SetState("refused",
                      absl::StrCat("the server at ", address_, " is not a decentd node"));
    default:
      break;
  }
  // The messages of OpenSSL and BoringSSL.
  if (absl::StrContains(message, "certificate verify failed") ||
      absl::StrContains(message, "CERTIFICATE_VERIFY_FAILED")) {
    const std::string key = env_.options.roster->node(peer_).key.Hex();
    return SetState("wrong key", absl::StrCat("the node at ", address_, " does not have the key ",
                                              key.substr(0, 12), " of ", name(),
                                              ": check the address, compare `decentctl roster "
                                              "show` on both nodes, and let balancers and proxies "
                                              "pass TLS through"));
  }
  // The reply of another address of the name explains more than a failed connection.
  endpoint_replied_ = replied_before;
  if (replied_before || !last_endpoint) return;
  const std::string& proxy = env_.options.proxy;
  SetState("connecting",
           absl::StrCat(address_, proxy.empty() ? "" : " through the proxy ", proxy, ": ",
                        InPlainWords(message)));
}

// Returns false while the lookup runs, and if it has failed. A proxy resolves the peer's name.
bool PeerLink::FindEndpoints(SteadyTime now) {
  const std::string& wanted = env_.options.proxy.empty() ? address_ : env_.options.proxy;
  std::optional<Endpoints> found = resolver_.Poll(wanted);
  if (!resolving_since_) resolving_since_ = now;
  if (!found && now - *resolving_since_ < times_.link_within) return false;
  resolving_since_.reset();
  endpoint_replied_ = false;
  if (!found || !found->ok()) {
    DialFailed({grpc::StatusCode::UNAVAILABLE,
                found ? std::string(found->status().message())
                      : "the name server does not reply; check the network and /etc/resolv.conf"});
    return false;
  }
  endpoints_.assign((*found)->begin(), (*found)->end());
  std::ranges::stable_partition(endpoints_,
                                [&](const std::string& one) { return one == linked_endpoint_; });
  return true;
}

void PeerLink::Dial(SteadyTime now, Actions& actions) {
  address_ = addresses_[next_address_ % addresses_.size()];
  dial_judged_ = false;
  if (endpoints_.empty() && !FindEndpoints(now)) return;
  dialling_since_ = now;
  auto stream = DialledStream::Make(NewStreamContext(), address_,
                                    env_.channel(peer_, address_, endpoints_.front()), env_.cluster,
                                    env_.options.roster->epoch());
  if (!arbiter()) stream->QueueControl(env_.hello);
  dialling_ = stream;
  streams_.push_back(stream);
  actions.start = std::move(stream);
}

// Heartbeats usually show both sides that the link works.
bool PeerLink::NeedsPing(SteadyTime now) const {
  const auto silence = 2 * times_.ping_every;
  // This node's clock was set, or its machine has slept. The clock offset is then outdated.
  const auto jump = (std::chrono::system_clock::now() - ping_sent_by_clock_) - (now - ping_sent_);
  return !proven_ || std::chrono::abs(jump) > std::chrono::seconds(1) ||
         now - live_since_ < silence || sent_second_daemon_ != turns_.HasSecondDaemon(now) ||
         now - std::min(last_frame_, last_sent_) >= silence ||
         now - ping_sent_ >= times_.measure_every || now >= next_probe_;
}

void PeerLink::Ping(SteadyTime now, Actions& actions) {
  next_ping_ = now + times_.ping_every;
  peer::v1::Frame ping;
  ping.mutable_ping()->set_id(++ping_id_);
  sent_second_daemon_ = turns_.HasSecondDaemon(now);
  ping.mutable_ping()->set_second_daemon(sent_second_daemon_);
  if (!proven_ || now >= next_probe_) {
    ping.mutable_ping()->set_padding(std::string(kProbeBytes, '\0'));
    next_probe_ = now + times_.probe_every;
  }
  ping_sent_ = last_sent_ = now;
  ping_sent_by_clock_ = std::chrono::system_clock::now();
  live_->QueueControl(EncodeFrame(ping));
  actions.flush.push_back(live_);
}

void PeerLink::GiveUpLate(SteadyTime now, Actions& actions) {
  if (dialling_ && now - dialling_since_ >= link_within()) {
    const StreamPtr stream = dialling_;
    actions.close.emplace_back(stream, grpc::Status::CANCELLED);
    DialFailed({grpc::StatusCode::DEADLINE_EXCEEDED,
                absl::StrCat("no link within ", link_within().count(), " ms")});
  }
  if (accepted_ && now - accepted_since_ >= link_within()) {
    const std::string detail = absl::StrCat("no hello within ", link_within().count(), " ms");
    actions.close.emplace_back(accepted_,
                               grpc::Status(grpc::StatusCode::DEADLINE_EXCEEDED, detail));
    accepted_.reset();
  }
  // While the receiver processes a frame, no frame is read. This time does not count as silence.
  if (live_ && undelivered_frames_ == 0 && now >= dead_at()) {
    const std::string detail = absl::StrCat("no frame for ", times_.dead_after.count(), " ms");
    actions.close.emplace_back(live_, grpc::Status(grpc::StatusCode::DEADLINE_EXCEEDED, detail));
    DropLive("connecting", detail);
  }
  for (const StreamPtr& stream : streams_) {
    const auto since = stream->closing_since();
    if (since && now - *since >= times_.linger) actions.cut.push_back(stream);
  }
}

SteadyTime PeerLink::Tick(SteadyTime now, bool may_dial, int slowness) {
  Actions actions;
  SteadyTime next = now + times_.ping_every;
  {
    std::lock_guard lock(mutex_);
    if (stopping_) return next;
    slowness_ = slowness;
    ExcuseBacklog(now);
    GiveUpLate(now, actions);
    if (live_ && now >= next_ping_) {
      if (!NeedsPing(now)) {
        next_ping_ = std::min(last_frame_, last_sent_) + 2 * times_.ping_every;
      } else if (live_->control_waiting() == 0) {
        InspectProbe();
        Ping(now, actions);
      } else {
        next_ping_ = now + std::min(times_.ping_every, kPingAgain);
      }
    }
    if (!live_ && !dialling_ && !accepted_ && !addresses_.empty()) {
      const SteadyTime due = std::max(next_dial_, faults_.blocked_until());
      if (now >= due && may_dial) Dial(now, actions);
      if (!dialling_ && may_dial) next = std::min(next, due);  // overdue while a lookup runs
    }
    if (live_) next = std::min({next, next_ping_, dead_at()});
    if (dialling_) next = std::min(next, dialling_since_ + link_within());
    if (accepted_) next = std::min(next, accepted_since_ + link_within());
    for (const StreamPtr& stream : streams_) {
      if (const auto since = stream->closing_since()) next = std::min(next, *since + times_.linger);
    }
  }
  actions.Run();
  // Limits the rate for streams that are overdue, such as a cancelled stream that has not ended
  // yet.
  return std::max(next, now + std::chrono::milliseconds(20));
}

}  // namespace decentd
