#include "tools/bench/deletion.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <future>

#include "absl/time/clock.h"
#include "node/questions/client/operator_client.h"
#include "tools/bench/load.h"

namespace decentd::bench {
namespace {

// A step of the operator, and the questions that were asked meanwhile.
struct TimedStep {
  double seconds = 0, slowest_round = 0;
};

absl::StatusOr<TimedStep> TimeBesideRounds(LocalCouncil& council,
                                           const std::function<absl::Status()>& step) {
  const auto key = NewEd25519Signer();
  TimedStep timed;
  std::future<absl::Status> done = std::async(std::launch::async, [&] {
    const absl::Time start = absl::Now();
    absl::Status status = step();
    timed.seconds = absl::ToDoubleSeconds(absl::Now() - start);
    return status;
  });
  do {
    const auto load = RunLoad(council, *key, {.rounds = 1}, [] { return false; });
    if (!load.ok()) return load.status();
    timed.slowest_round = std::max(timed.slowest_round, load->latency_ms.front() / 1000);
  } while (done.wait_for(std::chrono::seconds(0)) != std::future_status::ready);
  if (absl::Status status = done.get(); !status.ok()) return status;
  return timed;
}

absl::Status DeleteConversation(const OperatorClient& node, const RoundId& round) {
  const absl::StatusOr<Selection> selection = node.SelectRounds({.ids = {round.Hex()}});
  if (!selection.ok()) return selection.status();
  if (selection->rounds.empty()) return absl::DataLossError("the node has not found the round");
  const absl::Status removed =
      node.RemoveRounds({selection->rounds.begin(), selection->rounds.end()});
  return removed.ok() ? node.Purge() : removed;
}

}  // namespace

absl::StatusOr<DeletionTimes> MeasureDeletion(LocalCouncil& council, const std::string& data,
                                              const RoundId& round) {
  const absl::StatusOr<OperatorClient> node = OperatorClient::For(data);
  if (!node.ok()) return node.status();
  const auto compact = [&] { return node->Compact().status(); };
  // The first compaction also sorts the newly filled store.
  if (absl::Status status = compact(); !status.ok()) return status;
  const auto scan = TimeBesideRounds(
      council, [&] { return node->SelectRounds({.containing = "in no round"}).status(); });
  const auto compaction = TimeBesideRounds(council, compact);
  const auto deletion = TimeBesideRounds(council, [&] { return DeleteConversation(*node, round); });
  for (const auto* step : {&scan, &compaction, &deletion}) {
    if (!step->ok()) return step->status();
  }
  return DeletionTimes{scan->seconds, compaction->seconds, deletion->seconds,
                       deletion->slowest_round};
}

}  // namespace decentd::bench
