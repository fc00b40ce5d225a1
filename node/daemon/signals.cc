#include "node/daemon/signals.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "node/daemon/service_manager.h"

namespace decentd {
namespace {

constexpr std::chrono::milliseconds kMaintainEvery{1'000};
constexpr std::chrono::milliseconds kCheckDrainEvery{200};
// systemd, Compose and Kubernetes kill the node after 30 s. The last replies need 2 s of the rest.
constexpr std::chrono::seconds kMaxDrainTime{25};
// After a round's last event, a client needs a further request for the proof.
constexpr std::chrono::seconds kTimeForNextRequest{2};

// Returns SIGINT, SIGTERM, or 0. Also notifies systemd's watchdog while the node responds.
int NextStopSignal(const RunningNode& node, std::chrono::milliseconds patience) {
  const sigset_t signals = DaemonSignals();
  const std::optional<std::chrono::milliseconds> interval = WatchdogInterval();
  patience = std::min(interval.value_or(patience), patience);
  const timespec wait{patience.count() / 1'000, patience.count() % 1'000 * 1'000'000};
  const int signal = sigtimedwait(&signals, nullptr, &wait);
  if (signal == SIGINT || signal == SIGTERM) return signal;
  if (signal == SIGHUP) node.reloader.Reload().IgnoreError();
  node.maintain();
  if (interval && node.council.Status().responding) NotifyWorking();
  return 0;
}

bool HasOpenLocalRound(Council& council, const NodeStatus& status) {
  const auto rounds = council.ListRounds(status.rounds_open, std::nullopt);  // open ones come first
  return rounds.ok() && std::ranges::any_of(*rounds, [](const RoundSummary& round) {
           return round.local && round.state == RoundSummary::State::kRunning;
         });
}

bool CanAnswerWaitingClients(const RunningNode& node) {
  const NodeStatus status = node.council.Status();
  if (!status.responding || !node.clients.Any()) return false;
  return status.reachable >= status.n - status.f || HasOpenLocalRound(node.council, status);
}

// A second SIGTERM does not end the wait, because some supervisors signal a process and its group.
void DrainClients(const RunningNode& node) {
  // The client of a local round can be between two requests, and no other node can answer it.
  if (!CanAnswerWaitingClients(node) && !HasOpenLocalRound(node.council, node.council.Status()))
    return;
  node.logger.info("answers the waiting clients for at most {} s; SIGINT stops immediately",
                   kMaxDrainTime.count());
  const auto start = std::chrono::steady_clock::now();
  auto last_needed = start;
  while (NextStopSignal(node, kCheckDrainEvery) != SIGINT) {
    const auto now = std::chrono::steady_clock::now();
    if (CanAnswerWaitingClients(node)) last_needed = now;
    if (now - last_needed >= kTimeForNextRequest) return;
    if (now - start >= kMaxDrainTime) return node.logger.warn("stops although clients still wait");
  }
}

}  // namespace

sigset_t DaemonSignals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, signal);
  return signals;
}

void ServeUntilStopped(const RunningNode& node) {
  int signal = 0;
  while (signal == 0) signal = NextStopSignal(node, kMaintainEvery);
  node.clients.Close();
  NotifyStopping();
  node.logger.info("stops on {}", signal == SIGTERM ? "SIGTERM" : "SIGINT");
  if (signal == SIGTERM) DrainClients(node);
}

}  // namespace decentd
