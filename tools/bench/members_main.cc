// decentd_bench_members: measures GET /v1/members, lists, the search and a deletion with many
// stored rounds.
#include <algorithm>
#include <array>
#include <cmath>
#include <iostream>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <thread>

#include "CLI/CLI.hpp"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "node/base/process/scratch_directory.h"
#include "node/base/text/text.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"
#include "storage/rocksdb_store.h"
#include "tests/proof/members_rounds.h"
#include "tools/bench/council.h"
#include "tools/bench/deletion.h"
#include "tools/bench/load.h"
#include "tools/decentctl/cluster/find_program.h"

namespace decentd::bench {
namespace {

struct MembersOptions {
  uint64_t rounds = 100'000;
  int nodes = 4;
  double max_seconds = 1, max_search_seconds = 2, max_delay = 1.1, max_deletion = 2;
  std::string directory, bin;
};

// Words of 2 to 9 letters from a vocabulary of 50,000, with the frequencies of Zipf's law.
std::string RandomProse(std::mt19937_64& random, size_t bytes) {
  std::string text;
  while (text.size() < bytes) {
    const double rank = std::pow(50'000, std::uniform_real_distribution<>()(random));
    std::minstd_rand letters(static_cast<uint32_t>(rank));
    text += ' ';
    for (auto n = 2 + letters() % 8; n > 0; --n) text += static_cast<char>('a' + letters() % 26);
  }
  return text;
}

// Members give one of three results. In half of the rounds, the last judge is absent.
testing::RoundPlan RandomRound(const testing::TestCluster& cluster, uint64_t number) {
  std::mt19937_64 random(number);
  const auto usage = [&] {
    return Usage{random() % 4000, random() % 1000, random() % 20'000, random() % 9000};
  };
  testing::RoundPlan plan{cluster.MakeQuery(Concat("Question ", number, RandomProse(random, 200),
                                                   number == 1 ? " Москва 在东京吗" : "?"))};
  std::array<std::string, 3> results;
  for (std::string& result : results) result = RandomProse(random, 1000);
  const int n = cluster.roster().n();
  for (int node = 0; node < n; ++node) {
    plan.answers[node] = {results[random() % 3], Concat("provider/a-usual-model-name-", node),
                          "stop", usage()};
    if (node == n - 1 && number % 2 == 0) continue;
    plan.judge_models[node] = plan.answers[node].model;
    for (int i = 0; i < n; ++i)
      plan.points[node].push_back(static_cast<uint32_t>(8 + random() % 13));
  }
  plan.sheet_usage = usage();
  return plan;
}

// Writes records without tallies, as an earlier release does. They cover the last 60 days.
absl::Status FillStore(const std::string& path, const MembersOptions& options) {
  RocksDbOptions database;
  database.path = path;
  const auto store = OpenRocksDbStore(database);
  if (!store.ok()) return store.status();
  Keyspace keyspace(**store, seat_table::KeyspaceOf(1));
  absl::StatusOr<Archive> archive = Archive::Open(keyspace);
  if (!archive.ok()) return archive.status();
  const testing::TestCluster cluster(
      options.nodes, 1, [](auto&, RosterParameters& rules) { rules = NewRosterParameters(); });
  const absl::Duration step = absl::Hours(60 * 24) / static_cast<int64_t>(options.rounds);
  absl::Time finished = absl::Now() - absl::Hours(60 * 24);
  WriteBatch writes;
  for (uint64_t number = 1; number <= options.rounds; ++number) {
    const testing::RoundPlan plan = RandomRound(cluster, number);
    const RoundId round = testing::RoundOf(plan);
    std::string proof = testing::PlannedRound(cluster, plan).Bytes();
    store::v1::RoundSummary summary;
    summary.set_round_id(std::string(round.digest.View()));
    summary.set_finished_unix_ms(absl::ToUnixMillis(finished += step));
    summary.set_outcome(static_cast<uint32_t>(Outcome::kDecided));
    summary.set_bundle_bytes(proof.size());
    archive->AddRecord(round, summary, 0, std::move(proof), &writes);
    if (number % 1000 != 0 && number != options.rounds) continue;
    if (absl::Status status = keyspace.WriteSynced(writes); !status.ok()) return status;
    writes = {};
  }
  // Peers do not fetch the rounds of a retired roster.
  seat_table::Put({cluster.roster(), seat_table::KeyspaceOf(1), SeatRecord::State::kRetired},
                  &writes);
  return (*store)->WriteSynced(writes);
}

double SecondsSince(absl::Time start) { return absl::ToDoubleSeconds(absl::Now() - start); }

void PrintMeasure(const char* what, double seconds) {
  std::cout << absl::StrFormat("| %s | %.3f |", what, seconds) << std::endl;
}

struct TimedReply {
  double seconds;
  uint64_t rounds;
};

absl::StatusOr<TimedReply> RequestMembers(const CouncilClient& client) {
  const absl::Time start = absl::Now();
  const auto reply = client.GetMembers();
  if (!reply.ok()) return reply.status();
  return TimedReply{SecondsSince(start), reply->value("rounds", uint64_t{0})};
}

absl::StatusOr<DaemonProcess> StartAlone(const std::string& program, const std::string& folder,
                                         const CouncilClient& client) {
  auto daemon = DaemonProcess::Start(program, folder + "/node.yaml", folder + "/daemon.log");
  while (daemon.ok() && !client.GetStatus().ok()) {
    if (absl::Status status = daemon->Running(); !status.ok()) return status;
    absl::SleepFor(absl::Milliseconds(10));
  }
  return daemon;
}

// Returns the time of the slowest reply. Stops if the node makes no progress for a minute.
absl::StatusOr<double> WaitUntilCounted(const CouncilClient& client, uint64_t rounds) {
  double slowest = 0;
  uint64_t counted = 0;
  for (absl::Time progress = absl::Now(); SecondsSince(progress) < 60;) {
    const absl::StatusOr<TimedReply> reply = RequestMembers(client);
    if (!reply.ok()) return reply.status();
    slowest = std::max(slowest, reply->seconds);
    if (reply->rounds == rounds) return slowest;
    if (reply->rounds > counted) progress = absl::Now();
    counted = std::max(counted, reply->rounds);
    absl::SleepFor(absl::Seconds(2));
  }
  return absl::DeadlineExceededError(
      Concat("the node counted ", counted, " of ", rounds, " rounds"));
}

// The node's CPU time for the list that `decentctl rounds ls` requests.
absl::StatusOr<double> CpuOfList(const CouncilClient& client, const DaemonProcess& node,
                                 uint64_t rounds) {
  const double before = node.CpuSeconds();
  const auto found = client.FindRounds({.limit = rounds, .fold = true});
  if (!found.ok()) return found.status();
  if (found->rounds.size() != rounds) return absl::DataLossError("the list is incomplete");
  return node.CpuSeconds() - before;
}

// The page that `decentctl rounds ls` shows by default.
absl::StatusOr<double> TimeFirstPages(const CouncilClient& client) {
  const absl::Time start = absl::Now();
  for (int i = 0; i < 1000; ++i) {
    if (const auto found = client.FindRounds({.fold = true}); !found.ok()) return found.status();
  }
  return SecondsSince(start);
}

// Only the oldest round matches, so the node reads all of them.
absl::StatusOr<double> TimeSearch(const CouncilClient& client) {
  const absl::Time start = absl::Now();
  const auto found = client.FindRounds({.search = "QUESTION МОСКВА 东京", .fold = true});
  if (!found.ok()) return found.status();
  if (!found->complete || found->rounds.size() != 1) return absl::DataLossError("a wrong result");
  return SecondsSince(start);
}

// Alternates rounds with and without searches, so that other load affects both alike. The searching
// node receives each question.
absl::Status MeasureSearch(LocalCouncil& council, const MembersOptions& options) {
  const auto key = NewEd25519Signer();
  std::vector<double> searches, alone, beside;
  absl::Status status;
  for (int turn = 0; turn < 42 && status.ok(); ++turn) {
    const bool searching = turn % 2 == 1;
    const std::jthread searcher([&](const std::stop_token& stop) {
      while (searching && status.ok() && !stop.stop_requested()) {
        const absl::StatusOr<double> seconds = TimeSearch(*council.clients().front());
        status = seconds.status();
        searches.push_back(seconds.value_or(0));
      }
    });
    const auto load = RunLoad(council, *key, {.rounds = 1}, [] { return false; });
    if (!load.ok()) return load.status();
    (searching ? beside : alone).push_back(load->latency_ms.front() / 1000);
  }
  if (!status.ok()) return status;
  const auto median = [](std::vector<double> values) {
    std::ranges::sort(values);
    return values[values.size() / 2];
  };
  const double slowest = std::ranges::max(searches), delay = median(beside) / median(alone);
  PrintMeasure("search, median", median(searches));
  PrintMeasure("search, slowest", slowest);
  PrintMeasure("round with model calls of 100 ms, median of 21", median(alone));
  PrintMeasure("the same during continuous searches", median(beside));
  PrintMeasure("ratio of both", delay);
  if (slowest <= options.max_search_seconds && delay <= options.max_delay) return absl::OkStatus();
  return absl::DeadlineExceededError("the search exceeds --max-search-seconds or --max-delay");
}

absl::Status PrintDeletion(LocalCouncil& council, const std::string& data,
                           const MembersOptions& options) {
  const auto found = council.clients().front()->FindRounds({.search = "МОСКВА"});
  if (!found.ok()) return found.status();
  const absl::StatusOr<DeletionTimes> times =
      MeasureDeletion(council, data, found->rounds.at(0).id);
  if (!times.ok()) return times.status();
  const double ratio = times->deletion / (times->scan + times->compaction);
  PrintMeasure("scan of all proofs", times->scan);
  PrintMeasure("compaction", times->compaction);
  PrintMeasure("deletion of the oldest conversation", times->deletion);
  PrintMeasure("its ratio to both", ratio);
  PrintMeasure("slowest round during the deletion", times->slowest_round);
  if (ratio <= options.max_deletion) return absl::OkStatus();
  return absl::DeadlineExceededError("the deletion exceeds --max-deletion");
}

absl::Status MeasureMembers(const MembersOptions& options) {
  const auto program = FindProgram("decentd", options.bin);
  if (!program.ok()) return program.status();
  const auto directory = ScratchDirectory::Make(options.directory, "decentd-bench-", false);
  if (!directory.ok()) return directory.status();
  CouncilOptions setup;
  setup.delay = *ParseDelay("constant:100ms");
  setup.program = *program;
  setup.directory = (*directory)->path() + "/council";
  auto council = StartCouncil(setup, [] { return false; });
  if (!council.ok()) return council.status();
  council->daemons().front().Kill();
  const std::string folder = setup.directory + "/node0";
  const CouncilClient& client = *council->clients().front();

  std::cout << "| " << options.rounds << " rounds of " << options.nodes
            << " members | seconds |\n|---|---|" << std::endl;
  absl::Time start = absl::Now();
  if (absl::Status status = FillStore(folder + "/data", options); !status.ok()) return status;
  PrintMeasure("filling the store", SecondsSince(start));

  auto first = StartAlone(*program, folder, client);
  if (!first.ok()) return first.status();
  start = absl::Now();
  const absl::StatusOr<double> while_counting = WaitUntilCounted(client, options.rounds);
  if (!while_counting.ok()) return while_counting.status();
  PrintMeasure("counting the rounds of an earlier release, once", SecondsSince(start));
  PrintMeasure("slowest reply during this time", *while_counting);
  first->Kill();

  auto second = StartAlone(*program, folder, client);
  if (!second.ok()) return second.status();
  std::array<double, 11> seconds{};
  for (double& one : seconds) {
    const absl::StatusOr<TimedReply> reply = RequestMembers(client);
    if (!reply.ok()) return reply.status();
    if (reply->rounds != options.rounds) return absl::DataLossError("a reply is incomplete");
    one = reply->seconds;
  }
  PrintMeasure("first reply after a crash and a restart", seconds.front());
  std::ranges::sort(seconds);
  PrintMeasure("median of 11 replies", seconds[seconds.size() / 2]);
  const absl::StatusOr<double> listing = CpuOfList(client, *second, options.rounds);
  if (!listing.ok()) return listing.status();
  PrintMeasure("CPU of the node for the first list of all rounds", *listing);
  const absl::StatusOr<double> pages = TimeFirstPages(client);
  if (!pages.ok()) return pages.status();
  PrintMeasure("1,000 lists of the newest rounds", *pages);
  std::vector<DaemonProcess> running;
  running.push_back(*std::move(second));
  for (DaemonProcess& peer : std::span(council->daemons()).subspan(1))
    running.push_back(std::move(peer));
  council->daemons().swap(running);
  absl::Status status = MeasureSearch(*council, options);
  status.Update(PrintDeletion(*council, folder + "/data", options));
  if (!status.ok()) return status;
  if (std::max(seconds.back(), *while_counting) <= options.max_seconds) return absl::OkStatus();
  return absl::DeadlineExceededError(
      Concat("a reply needed more than ", options.max_seconds, " s"));
}

}  // namespace
}  // namespace decentd::bench

int main(int argc, char** argv) {
  decentd::bench::MembersOptions options;
  CLI::App app(
      "Measures GET /v1/members, lists, the search and a deletion. Exit status 1: an error, or a "
      "reply was too slow.");
  app.add_option("--rounds", options.rounds, "Stored rounds")
      ->check(CLI::Range(uint64_t{1}, decentd::Retention{}.rounds));
  app.add_option("--nodes", options.nodes, "Members of each round")->check(CLI::Range(4, 128));
  app.add_option("--max-seconds", options.max_seconds, "The limit for each reply");
  app.add_option("--max-search-seconds", options.max_search_seconds, "The limit for each search");
  app.add_option("--max-delay", options.max_delay, "The limit for the ratio of the rounds' times");
  app.add_option("--max-deletion", options.max_deletion, "The limit for the deletion's ratio");
  app.add_option("--dir", options.directory, "The parent of the temporary folder");
  app.add_option("--bin", options.bin, "The folder of decentd");
  CLI11_PARSE(app, argc, argv);
  const absl::Status status = decentd::bench::MeasureMembers(options);
  if (!status.ok()) std::cerr << "error: " << status.message() << std::endl;
  return status.ok() ? 0 : 1;
}
