// decentd_bench_memory: shows where a node's memory stops growing with the number of rounds.
//
// Real rounds would need hours. This program passes made-up rounds through the parts that remember
// something of each round: the archive, the history's log, the database, and the API's cache of
// levels. `simulate_soak` covers the protocol's own state.
#include <malloc.h>

#include <algorithm>
#include <array>
#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "node/api/ask/round_cache.h"
#include "node/base/process/scratch_directory.h"
#include "node/base/text/text.h"
#include "node/proof/history/log.h"
#include "node/runtime/database/archive.h"
#include "storage/rocksdb_store.h"

namespace decentd::bench {
namespace {

constexpr int64_t kRounds = 300'000, kRoundsPerLine = 25'000, kRoundsPerWrite = 250;
constexpr uint64_t kRetainedRounds = 1'000;
constexpr size_t kProofBytes = 5'500;

double HeapMiB() {
  const struct mallinfo2 heap = mallinfo2();
  return static_cast<double>(heap.uordblks + heap.hblkhd) / (1 << 20);
}

// The parts of a node that outlive a round.
struct Remembering {
  Archive archive;
  history::Log log;
  RoundCache<std::array<std::string, 2>> levels{};  // as in Proofs

  // The number of a round is also its time.
  absl::Status AddRounds(int64_t first) {
    WriteBatch writes;
    std::vector<history::Leaf> leaves;
    for (int64_t number = first; number < first + kRoundsPerWrite; ++number) {
      const RoundId round{Sha256(Concat(number))};
      store::v1::RoundSummary summary;
      summary.set_finished_unix_ms(number);
      archive.AddRecord(round, summary, number, std::string(kProofBytes, 'p'), &writes);
      leaves.push_back({.round = round, .unix_ms = number, .verdict = round.Hex()});
      levels.Add(round, {"high", "answer"}, 0);
    }
    const Retention retention{.rounds = kRetainedRounds, .age_ms = 0};
    archive.DiscardRecords(retention, first, &writes);
    if (first % (10 * kRoundsPerWrite) == 0) archive.Retain(retention, first, &writes);
    return log.Append(leaves, std::move(writes));
  }
};

absl::Status MeasureMemory() {
  const auto directory = ScratchDirectory::Make("", "decentd-bench-", false);
  if (!directory.ok()) return directory.status();
  RocksDbOptions database;
  database.path = (*directory)->path() + "/data";
  const auto store = OpenRocksDbStore(database);
  if (!store.ok()) return store.status();
  absl::StatusOr<Archive> archive = Archive::Open(**store);
  absl::StatusOr<history::Log> log = history::Log::Open(**store, {}, 1, 0);
  if (!archive.ok() || !log.ok()) return log.ok() ? archive.status() : log.status();
  Remembering node{*std::move(archive), *std::move(log)};

  // The write buffers fill and empty, so each line has the mean since the previous one.
  std::cout << "| rounds | mean heap | largest heap |\n|---|---|---|\n";
  std::vector<double> means;
  for (int64_t done = 0; done < kRounds;) {
    double mean = 0, largest = 0;
    for (const int64_t end = done + kRoundsPerLine; done < end; done += kRoundsPerWrite) {
      if (absl::Status status = node.AddRounds(done); !status.ok()) return status;
      const double heap = HeapMiB();
      mean += heap * kRoundsPerWrite / kRoundsPerLine;
      largest = std::max(largest, heap);
    }
    means.push_back(mean);
    std::cout << absl::StrFormat("| %d | %.1f MiB | %.1f MiB |\n", done, mean, largest)
              << std::flush;
  }
  if (means.back() <= 1.15 * means[means.size() / 2]) return absl::OkStatus();
  return absl::ResourceExhaustedError("the memory still grows in the second half");
}

}  // namespace
}  // namespace decentd::bench

int main() {
  const absl::Status status = decentd::bench::MeasureMemory();
  if (!status.ok()) std::cerr << "error: " << status.message() << std::endl;
  return status.ok() ? 0 : 1;
}
