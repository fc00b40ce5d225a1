// decentd_bench_audit: measures `decentctl audit` of four real daemons with long histories.
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <random>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "node/base/json/reader.h"
#include "node/base/process/run_program.h"
#include "node/base/process/scratch_directory.h"
#include "node/base/text/text.h"
#include "node/core/verdict.h"
#include "node/daemon/round_cache.h"
#include "node/proof/history/log.h"
#include "node/proof/members_tally.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "storage/rocksdb_store.h"
#include "tools/bench/council.h"
#include "tools/decentctl/cluster/find_program.h"

namespace decentd::bench {
namespace {

struct AuditBenchOptions {
  uint64_t rounds = 1'000'000;
  double max_seconds = 60;
  std::string directory;
};

// One round in each second.
struct PastRounds {
  Digest cluster_id;
  uint64_t count = 0;
  int64_t end_unix_ms = 0;

  // A tenth has records, as default retention leaves of a million.
  uint64_t records() const { return count / 10; }
  history::Leaf LeafOf(uint64_t number) const {
    const auto hash = [&](const char* of) { return Sha256(Concat(of, number)); };
    const Verdict verdict{
        Outcome::kDecided,   hash("winner"), hash("answers"), hash("sheets"), 4, 4, 4, 4,
        Rule::kMembersFirst, hash("result")};
    const int64_t unix_ms = end_unix_ms - 1000 * static_cast<int64_t>(count - number);
    return {history::Leaf::Type::kRound, cluster_id,      {hash("round")}, unix_ms,
            unix_ms + 600'000,           verdict.Encode()};
  }
};

// The audit reads no proof that f + 1 logs confirm, so random bytes of the usual size replace it.
void AddPastRecord(const history::Leaf& leaf, size_t proof_bytes, Archive& archive,
                   WriteBatch& writes) {
  std::mt19937_64 random(leaf.unix_ms);
  std::string proof;
  while (proof.size() < proof_bytes) {
    proof += keys::BigEndian(random() & (proof.size() < 2000 ? ~0ull : 0x0f0f0f0f0f0f0f0f));
  }
  store::v1::RoundSummary summary;
  summary.set_round_id(std::string(leaf.round.digest.View()));
  summary.set_started_unix_ms(leaf.unix_ms - 900);
  summary.set_finished_unix_ms(leaf.unix_ms + 5);
  summary.set_expiry_unix_ms(leaf.expiry_unix_ms);
  summary.set_question(leaf.Id().Hex());
  summary.set_outcome(static_cast<uint32_t>(Outcome::kDecided));
  summary.set_bundle_bytes(proof.size());
  for (uint32_t seq = 1; seq <= 25; ++seq) {
    store::v1::StoredEvent& event = *summary.add_events();
    event.set_seq(seq);
    event.set_type(1 + seq % 8);
    event.set_node(seq % 4);
    event.set_unix_ms(leaf.unix_ms - static_cast<int64_t>(random() % 900));
  }
  archive.AddRecord(leaf.round, summary, leaf.expiry_unix_ms, std::move(proof), &writes);
  if (proof_bytes == 0) return;
  const int64_t finished = summary.finished_unix_ms();
  writes.Put(keys::ByTime(finished, leaf.round, keys::kTally), members::EncodeTally({}));
  writes.Put(keys::ByTime(finished, leaf.round, keys::kOrigin), std::string(round_cache::kVersion));
}

// Returns the disk bytes for each leaf, measured before the first record.
absl::StatusOr<double> FillHistory(const std::string& path, const history::Origin& origin,
                                   const PastRounds& past) {
  RocksDbOptions database;
  database.path = path;
  const auto store = OpenRocksDbStore(database);
  if (!store.ok()) return store.status();
  absl::StatusOr<Archive> archive = Archive::Open(**store);
  auto log = history::Log::Open(**store, origin.owner, origin.database, 0);
  if (!archive.ok() || !log.ok()) return log.ok() ? archive.status() : log.status();
  // Retention turns the older of these records into tombstones, and raises the watermark.
  const uint64_t first_record = past.count - 2 * past.records() - 1;
  const Retention retention{.rounds = past.records(), .age_ms = 0, .tombstones = past.records()};
  double bytes_for_leaf = 0;
  for (uint64_t number = 0; number < past.count;) {
    const uint64_t end = std::min(number + 1000, number < first_record ? first_record : past.count);
    std::vector<history::Leaf> leaves;
    WriteBatch writes;
    for (; number < end; ++number) {
      leaves.push_back(past.LeafOf(number));
      const size_t proof_bytes = number + past.records() < past.count ? 0 : 5500;
      if (number >= first_record) AddPastRecord(leaves.back(), proof_bytes, *archive, writes);
    }
    archive->Retain(retention, absl::ToUnixMillis(absl::Now()), &writes);
    absl::Status status = log->Append(leaves, std::move(writes));
    if (status.ok() && end == first_record) {
      status = (*store)->Compact();
      bytes_for_leaf = static_cast<double>((*store)->ApproximateBytes()) / static_cast<double>(end);
    }
    if (!status.ok()) return status;
  }
  return bytes_for_leaf;
}

absl::StatusOr<history::Origin> OriginOfNode(const CouncilClient& client) {
  const absl::StatusOr<std::string> text = client.Get("/v1/history/checkpoint?fresh=true");
  if (!text.ok()) return text.status();
  const auto notes = history::ParseNotes(*text);
  if (!notes || notes->empty()) return absl::DataLossError("a node's checkpoint does not parse");
  return notes->front().checkpoint.origin;
}

// Restarts the daemons with full databases. Returns when they have checked their stored rounds.
absl::Status RestartWithHistory(LocalCouncil& council, const CouncilOptions& setup,
                                const PastRounds& past, double& bytes_for_leaf) {
  const auto folder = [&](size_t node) { return Concat(setup.directory, "/node", node); };
  std::vector<history::Origin> origins;
  for (const auto& client : council.clients()) {
    const absl::StatusOr<history::Origin> origin = OriginOfNode(*client);
    if (!origin.ok()) return origin.status();
    origins.push_back(*origin);
  }
  council.daemons().clear();
  for (size_t node = 0; node < origins.size(); ++node) {
    const absl::StatusOr<double> bytes = FillHistory(folder(node) + "/data", origins[node], past);
    if (!bytes.ok()) return bytes.status();
    bytes_for_leaf = *bytes;
    auto daemon = DaemonProcess::Start(setup.program, folder(node) + "/node.yaml",
                                       folder(node) + "/daemon.log");
    if (!daemon.ok()) return daemon.status();
    council.daemons().push_back(*std::move(daemon));
  }
  const auto ready = [&](const CouncilClient& client) {
    const auto node = client.GetStatus();
    return node.ok() && node->reachable == setup.nodes && OriginOfNode(client).ok();
  };
  absl::Status status;
  for (size_t node = 0; node < origins.size() && status.ok(); ++node) {
    status = council.WaitUntil(node, ready, "serves its history", [] { return false; });
  }
  return status;
}

absl::Status TimeAudit(const std::vector<std::string>& command, const LocalCouncil& council,
                       const PastRounds& past, double max_seconds) {
  const auto cpu_of_nodes = [&] {
    double seconds = 0;
    for (const DaemonProcess& daemon : council.daemons()) seconds += daemon.CpuSeconds();
    return seconds;
  };
  rusage before{}, after{};
  getrusage(RUSAGE_CHILDREN, &before);
  const double cpu_before = cpu_of_nodes();
  const absl::Time start = absl::Now();
  const auto audit = RunProgram(command, "", {std::chrono::minutes(20), 1 << 20});
  const double seconds = absl::ToDoubleSeconds(absl::Now() - start);
  if (!audit.ok()) return audit.status();
  getrusage(RUSAGE_CHILDREN, &after);
  const auto cpu_of = [](const rusage& usage) {
    return absl::DurationFromTimeval(usage.ru_utime) + absl::DurationFromTimeval(usage.ru_stime);
  };
  // The kernel reports the largest of all ended children, and of this program at their start.
  std::cout << absl::StrFormat(
      "| audit | %.1f s |\n| CPU of the auditor | %.1f s |\n| CPU of all nodes | %.1f s |\n"
      "| memory of the auditor, at most | %d MiB |\n",
      seconds, absl::ToDoubleSeconds(cpu_of(after) - cpu_of(before)), cpu_of_nodes() - cpu_before,
      after.ru_maxrss / 1024);
  const auto report = ParseJson<nlohmann::json>(audit->output);
  const auto witnessed = [](const nlohmann::json& log) { return log.value("witnessed", false); };
  if (!audit->failure.empty() || !report.is_object() || report.at("rounds") != past.count ||
      report.at("discarded_proofs") != past.count - past.records() ||
      !std::all_of(report.at("logs").begin(), report.at("logs").end(), witnessed)) {
    return absl::DataLossError(Concat("the audit is incomplete: ", audit->errors, audit->output));
  }
  if (seconds <= max_seconds) return absl::OkStatus();
  return absl::DeadlineExceededError(Concat("the audit needed more than ", max_seconds, " s"));
}

absl::Status MeasureAudit(const AuditBenchOptions& options) {
  const auto daemon = FindProgram("decentd", ""), auditor = FindProgram("decentctl/decentctl", "");
  if (!daemon.ok() || !auditor.ok()) return daemon.ok() ? auditor.status() : daemon.status();
  const auto directory = ScratchDirectory::Make(options.directory, "decentd-bench-", false);
  if (!directory.ok()) return directory.status();
  CouncilOptions setup;
  setup.delay = *ParseDelay("constant:0ms");
  setup.program = *daemon;
  setup.directory = (*directory)->path() + "/council";
  auto council = StartCouncil(setup, [] { return false; });
  if (!council.ok()) return council.status();
  const PastRounds past{council->roster().cluster_id(), options.rounds,
                        absl::ToUnixMillis(absl::Now() - absl::Hours(1))};
  double bytes_for_leaf = 0;
  if (auto status = RestartWithHistory(*council, setup, past, bytes_for_leaf); !status.ok()) {
    return status;
  }
  std::cout << absl::StrFormat(
      "| %d rounds in %d logs, %d with records | |\n|---|---|\n| disk for each leaf | %.0f bytes "
      "|\n",
      past.count, setup.nodes, past.records(), bytes_for_leaf);
  std::vector<std::string> command{*auditor, "audit", "--json", "--roster",
                                   setup.directory + "/roster.yaml"};
  for (const auto& client : council->clients()) command.push_back("--node=" + client->url());
  return TimeAudit(command, *council, past, options.max_seconds);
}

}  // namespace
}  // namespace decentd::bench

int main(int argc, char** argv) {
  decentd::bench::AuditBenchOptions options;
  CLI::App app("Measures decentctl audit. Exit status 1: an error, or the audit was too slow.");
  app.add_option("--rounds", options.rounds, "Rounds in each log; a million need 4 GB of disk")
      ->check(CLI::Range(uint64_t{10}, options.rounds));
  app.add_option("--max-seconds", options.max_seconds, "The limit for the audit");
  app.add_option("--dir", options.directory, "The parent of the temporary folder");
  CLI11_PARSE(app, argc, argv);
  const absl::Status status = decentd::bench::MeasureAudit(options);
  if (!status.ok()) std::cerr << "error: " << status.message() << std::endl;
  return status.ok() ? 0 : 1;
}
