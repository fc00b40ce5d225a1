// decentd_bench: measures the throughput, latency and cost of rounds with real daemons.
#include <signal.h>

#include <atomic>
#include <iostream>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "node/core/limits.h"
#include "tools/bench/agent_loop.h"
#include "tools/bench/report.h"
#include "tools/decentctl/cluster/find_program.h"
#include "node/base/process/scratch_directory.h"

namespace decentd::bench {
namespace {

constexpr char kExamples[] = R"(Examples:
  decentd_bench                                        4 nodes, 1 round at a time, 10 s
  decentd_bench --concurrency 1,8,32 --seconds 20      throughput and latency under load
  decentd_bench --delay constant:1s --rounds 20        overhead of the protocol
  decentd_bench --nodes 7 --delay exponential:400ms --concurrency 16 --json
  decentd_bench --delay constant:1s --faulty silent --warm-up 3 --rounds 9
  decentd_bench --concurrency 1,1,1 --previous DIR     three pairs of this and an earlier release
  decentd_bench --agent-loop --previous DIR            long agent runs, beside an earlier release

The table has a column for each combination of --delay and --concurrency. Each uses a new council.
With --faulty, it also has a column for each number of faulty nodes that the council tolerates.
Exit status: 0 success, 1 error or a round without a winner, 64 invalid command line,
130 interrupted.
)";

std::atomic<bool> interrupted{false};
void OnSignal(int) { interrupted = true; }

struct Options {
  int nodes = 4;
  std::vector<int> concurrency = {1};
  std::vector<std::string> delays = {"constant:0ms"};
  std::string faulty;
  uint64_t rounds = 0, warm_up = 0;
  double seconds = 10, idle = 5;
  std::string directory, bin;
  bool json = false, keep = false;
  bool agent_loop = false, small = false;
  std::vector<int> steps = {100, 1000};
  std::string model = "decent-auto", previous;
};

Setting MakeSetting(const Options& options, const Delay& delay, int concurrency) {
  Setting setting;
  setting.council.nodes = options.nodes;
  setting.council.delay = delay;
  setting.council.max_open_rounds = static_cast<uint32_t>(concurrency);
  setting.load.concurrency = concurrency;
  setting.load.rounds = options.rounds;
  if (options.rounds == 0) setting.load.time = absl::Seconds(options.seconds);
  setting.warm_up_rounds = options.warm_up;
  setting.idle = absl::Seconds(options.idle);
  return setting;
}

// One setting for each combination. Without a behaviour, no node is faulty.
std::vector<Setting> MakeSettings(const Options& options, const std::vector<Delay>& delays,
                                  const std::optional<Faulty>& faulty) {
  std::vector<Setting> settings;
  for (const Delay& delay : delays) {
    for (const int concurrency : options.concurrency) {
      for (int count = 0; count <= (faulty ? limits::Faulty(options.nodes) : 0); ++count) {
        settings.push_back(MakeSetting(options, delay, concurrency));
        settings.back().council.faulty = count;
        settings.back().council.behaviour = faulty.value_or(Faulty{});
        if (options.previous.empty()) continue;
        settings.push_back(settings.back());
        settings.back().previous = true;
      }
    }
  }
  return settings;
}

absl::Status Run(const Options& options, std::vector<Setting> settings) {
  const auto progress = [](const std::string& line) { std::cerr << line << std::endl; };
  for (Setting& setting : settings) {
    const auto program = FindProgram("decentd", setting.previous ? options.previous : options.bin);
    if (!program.ok()) return program.status();
    setting.council.program = *program;
  }
  const auto directory = ScratchDirectory::Make(options.directory, "decentd-bench-", options.keep);
  if (!directory.ok()) return directory.status();
  if (options.keep) progress("files: " + (*directory)->path());
  progress("measuring signatures and syncs");
  const absl::StatusOr<Baseline> baseline = MeasureBaseline((*directory)->path());
  if (!baseline.ok()) return baseline.status();
  std::vector<Measurement> measurements;
  for (Setting& setting : settings) {
    setting.council.directory = absl::StrCat((*directory)->path(), "/council", measurements.size());
    const auto measured = Measure(setting, *baseline, progress, [] { return interrupted.load(); });
    if (!measured.ok()) return measured.status();
    if (setting.previous) {
      Measurement& own = measurements.back();
      own.speed_against_previous = own.rounds_per_second / measured->rounds_per_second;
    }
    measurements.push_back(*measured);
  }
  std::cout << (options.json ? ToJson(*baseline, measurements) : ToTable(*baseline, measurements))
            << std::flush;
  if (!std::cout) return absl::DataLossError("cannot write the result to standard output");
  for (const Measurement& m : measurements) {
    if (m.failed_rounds > 0) {
      return absl::InternalError("some rounds had no winner, so the measurements are not valid");
    }
  }
  return absl::OkStatus();
}

absl::Status RunAgentLoops(const Options& options) {
  const auto directory = ScratchDirectory::Make(options.directory, "decentd-bench-", options.keep);
  if (!directory.ok()) return directory.status();
  if (options.keep) std::cerr << "files: " << (*directory)->path() << std::endl;
  nlohmann::ordered_json columns = nlohmann::ordered_json::array();
  for (const int steps : options.steps) {
    for (const bool previous : {true, false}) {
      if (previous && options.previous.empty()) continue;
      const auto program = FindProgram("decentd", previous ? options.previous : options.bin);
      if (!program.ok()) return program.status();
      AgentLoop loop{previous ? "previous" : "this", {}, options.model, steps, !options.small};
      loop.council.nodes = options.nodes;
      loop.council.program = *program;
      loop.council.directory = absl::StrCat((*directory)->path(), "/council", columns.size());
      std::cerr << loop.release << " release: " << steps << " steps" << std::endl;
      const auto column = MeasureAgentLoop(loop, [] { return interrupted.load(); });
      if (!column.ok()) return column.status();
      columns.push_back(*column);
    }
  }
  std::cout << (options.json ? columns.dump(2) + "\n" : AgentLoopTable(columns)) << std::flush;
  if (!std::cout) return absl::DataLossError("cannot write the result to standard output");
  return absl::OkStatus();
}

int Main(int argc, char** argv) {
  Options options;
  CLI::App app(
      "Measures a council of real daemons with scripted models on this machine.",
      "decentd_bench");
  app.add_option("--nodes", options.nodes, "Number of nodes")
      ->check(CLI::Range(1, 128))
      ->capture_default_str();
  app.add_option("--concurrency", options.concurrency, "Number of concurrent rounds, as a list")
      ->delimiter(',')
      ->check(CLI::Range(1, 1024))
      ->capture_default_str();
  app.add_option("--delay", options.delays,
                 "Duration of a model call, as a list: constant:1s, uniform:200ms-900ms, "
                 "exponential:400ms")
      ->delimiter(',')
      ->capture_default_str();
  app.add_option("--faulty", options.faulty,
                 "Behaviour of faulty nodes: silent, slow:9, late or flapping. Measures councils "
                 "with 0 to f such nodes, and requires --delay constant");
  auto* rounds = app.add_option("--rounds", options.rounds, "Number of measured rounds")
                     ->check(CLI::Range(1, 10'000'000));
  app.add_option("--seconds", options.seconds, "Duration of the measurement")
      ->check(CLI::Range(0.1, 86'400.0))
      ->excludes(rounds)
      ->capture_default_str();
  app.add_option("--warm-up", options.warm_up, "Number of rounds before the measurement")
      ->check(CLI::Range(0, 1'000'000))
      ->default_val(20);
  app.add_option("--idle", options.idle, "Seconds before the idle memory is measured")
      ->check(CLI::Range(0.0, 3'600.0))
      ->capture_default_str();
  app.add_option("--dir", options.directory,
                 "Folder for the databases, on the disk to measure (default: the system's folder "
                 "for temporary files)");
  app.add_option("--bin", options.bin, "Folder of decentd (default: that of this build)");
  app.add_flag("--json", options.json, "Print the result as JSON");
  app.add_flag("--keep", options.keep, "Keep the files and logs of the councils");
  auto* agent = app.add_flag("--agent-loop", options.agent_loop,
                             "Measure tokens, traffic, disk and memory of long agent runs instead")
                    ->excludes("--concurrency", "--delay", "--faulty", "--rounds", "--seconds");
  app.add_option("--steps", options.steps, "Number of the agent's steps, as a list")
      ->delimiter(',')
      ->check(CLI::Range(1, 10'000))
      ->needs(agent)
      ->capture_default_str();
  app.add_option("--model", options.model, "Model that the agent asks")
      ->check(CLI::IsMember({"decent-auto", "decent"}))
      ->needs(agent)
      ->capture_default_str();
  app.add_option("--previous", options.previous, "Folder of an earlier decentd, to compare with");
  app.add_flag("--small", options.small, "Leave out the rows for memory and the longest conversation")
      ->needs(agent);
  app.footer(kExamples);
  std::vector<Delay> delays;
  std::optional<Faulty> faulty;
  try {
    app.parse(argc, argv);
    for (const std::string& text : options.delays) {
      const absl::StatusOr<Delay> delay = ParseDelay(text);
      if (!delay.ok()) throw CLI::ValidationError("--delay", std::string(delay.status().message()));
      if (!options.faulty.empty() && !delay->constant_ms) {
        throw CLI::ValidationError("--faulty",
                                   "requires --delay constant, for example constant:1s");
      }
      delays.push_back(*delay);
    }
    if (!options.faulty.empty()) {
      const absl::StatusOr<Faulty> parsed = ParseFaulty(options.faulty);
      if (!parsed.ok()) {
        throw CLI::ValidationError("--faulty", std::string(parsed.status().message()));
      }
      faulty = *parsed;
    }
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 64;
  }
  struct sigaction action {};
  action.sa_handler = OnSignal;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaction(number, &action, nullptr);

  const absl::Status status = options.agent_loop
                                  ? RunAgentLoops(options)
                                  : Run(options, MakeSettings(options, delays, faulty));
  if (status.ok()) return 0;
  if (absl::IsCancelled(status)) return 130;
  std::cerr << "decentd_bench: error: " << status.message() << std::endl;
  return 1;
}

}  // namespace
}  // namespace decentd::bench

int main(int argc, char** argv) {
  try {
    return decentd::bench::Main(argc, argv);
  } catch (const std::exception& error) {
    std::cerr << "decentd_bench: error: " << error.what() << std::endl;
    return 1;
  }
}
