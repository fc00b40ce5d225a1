#include "tools/bench/council.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/config/files.h"

namespace decentd::bench {
namespace {

constexpr char kAnswer[] = "answer: \"{{node}} says: forty-two.\"";
constexpr char kEqualAnswer[] = "answer: Forty-two.";

// Rules for the calls of the faulty nodes that answer or score. The last digit of a question tells
// whether its number is even. `reply` belongs to each call that ends.
std::string FaultyRules(const CouncilOptions& options, const std::string& reply) {
  const UsualTimes usual{static_cast<int64_t>(options.delay.constant_ms.value_or(0)),
                         RosterParameters{}.patience_min_ms};
  std::string rules;
  for (int i = 0; i < options.faulty; ++i) {
    for (const int question : {0, 1}) {
      const auto call_ms = CallMs(options.behaviour, question, usual);
      absl::StrAppend(&rules, "  - {nodes: node", i, ", question: {regex: '[",
                      question == 0 ? "02468" : "13579", "][?]$'}, ",
                      call_ms ? absl::StrCat("delay_ms: ", *call_ms, reply) : "fail: timeout",
                      "}\n");
    }
  }
  return rules;
}

// Unless all agree, the scores come from hashes, so that score sheets differ.
std::string Script(const CouncilOptions& options) {
  const bool agree = AllAgree(options.behaviour);
  const char* answer = agree ? kEqualAnswer : kAnswer;
  const std::string answers = FaultyRules(options, absl::StrCat(", ", answer));
  const std::string judging = FaultyRules(options, "");
  return absl::StrCat("seed: 1\ndelay_ms: ", options.delay.script, "\nanswers:\n", answers, "  - {",
                      answer, "}\njudging:\n", judging, "  - {}\nscores:\n  - points: ",
                      agree ? "18" : "hash", "\n");
}

}  // namespace

absl::StatusOr<LocalCouncil> StartCouncil(const CouncilOptions& options,
                                          const Interrupted& interrupted) {
  const uint32_t rounds = std::max(options.max_open_rounds, 64u);
  const std::string script = options.directory + ".script.yaml";
  absl::Status status = CreateFile(script, Script(options));
  if (!status.ok()) return status;
  const auto model = [&](int node, bool judge) -> nlohmann::ordered_json {
    if (!options.model_url) {
      return {{"backend", "scripted"}, {"file", std::filesystem::absolute(script).string()}};
    }
    return {{"backend", "openai"},
            {"url", options.model_url(node, judge)},
            {"model", "stand-in"},
            {"structured_output", "off"},  // a schema has labels, which no cache can reuse
            {"concurrency", 8}};
  };
  std::vector<LocalNode> nodes;
  for (int i = 0; i < options.nodes; ++i) {
    LocalNode node;
    node.entry.name = absl::StrCat("node", i);
    node.program = options.program;
    node.settings = {{"models", {{"answer", model(i, false)}, {"judge", model(i, true)}}},
                     {"limits", {{"max_open_rounds", 4 * rounds}}},
                     {"log", {{"level", "warn"}}}};
    nodes.push_back(std::move(node));
  }
  RosterParameters parameters = options.parameters;
  parameters.rounds_per_sponsor = 2 * rounds;
  absl::StatusOr<LocalCouncil> council = LocalCouncil::Start(options.directory, nodes, parameters);
  if (!council.ok()) return council.status();
  for (size_t i = 0; i < nodes.size(); ++i) {
    status = council->WaitUntil(
        i,
        [&](const CouncilClient& client) {
          const auto node = client.GetStatus();
          return node.ok() && node->voting && node->reachable == options.nodes;
        },
        "reaches all nodes", interrupted);
    if (!status.ok()) return status;
  }
  return council;
}

absl::Status WaitUntilQuiet(LocalCouncil& council, const Interrupted& interrupted) {
  for (size_t i = 0; i < council.clients().size(); ++i) {
    absl::Status status = council.WaitUntil(
        i,
        [](const CouncilClient& client) {
          const auto node = client.GetStatus();
          return node.ok() && node->rounds_open == 0;
        },
        "has no open round", interrupted);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<Counters> ReadCounters(const LocalCouncil& council) {
  Counters sum;
  for (const auto& client : council.clients()) {
    const auto status = client->GetStatus();
    if (!status.ok()) return status.status();
    const auto peers = client->ListPeers();
    if (!peers.ok()) return peers.status();
    sum.signatures_verified += status->signatures_verified;
    sum.synced_writes += status->synced_writes;
    sum.bytes_written += status->bytes_written;
    sum.store_bytes += status->store_bytes;
    sum.rounds_open += status->rounds_open;
    for (const PeerInfo& peer : *peers) sum.bytes_sent += peer.bytes_sent;
  }
  for (const DaemonProcess& daemon : council.daemons()) sum.cpu_seconds += daemon.CpuSeconds();
  return sum;
}

}  // namespace decentd::bench
