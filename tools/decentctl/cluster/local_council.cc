#include "tools/decentctl/cluster/local_council.h"

#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "crypto/ed25519_signer.h"
#include "crypto/keyfile.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/core/candidates.h"
#include "tools/decentctl/cluster/background_process.h"
#include "tools/decentctl/cluster/loopback.h"

namespace decentd {
namespace {

using Json = nlohmann::ordered_json;

constexpr absl::Duration kPatience = absl::Minutes(2);
constexpr absl::Duration kPoll = absl::Milliseconds(50);

absl::Status MakeFolder(const std::filesystem::path& path) {
  std::error_code error;
  if (std::filesystem::create_directories(path, error)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "cannot create ", path.string(), ": ", error ? error.message() : "it already exists"));
}

// Creates a node's folder with its key, and completes its entry in the roster.
absl::Status MakeNode(const std::filesystem::path& folder, int peer_port, RosterNode& entry) {
  const auto identity = NewEd25519Signer();
  entry.key = identity->public_key();
  entry.addresses = {Loopback(peer_port)};
  const absl::Status status = MakeFolder(folder);
  return status.ok() ? CreateKeyFile((folder / "identity.key").string(), *identity, "") : status;
}

absl::Status WriteSettings(const std::filesystem::path& folder, const LocalNode& node, int peer_port,
                           int http_port, const Roster& roster) {
  Json settings = LocalNodeSettings(node.entry.name, peer_port, http_port);
  settings.update(node.settings);
  // Otherwise the rounds would be local. Benchmarks also run releases that reject the setting.
  if (OnlyMember(roster, {})) {
    for (const RosterNode& own : roster.nodes()) settings["peers"]["own"].push_back(own.key.Hex());
  }
  // JSON is YAML with simple rules for quoting.
  return CreateFile((folder / "node.yaml").string(), settings.dump(2) + "\n");
}

}  // namespace

Json LocalNodeSettings(const std::string& name, int peer_port, int http_port) {
  return {{"name", name},
          {"identity_key", "identity.key"},
          {"data_directory", "data"},
          {"roster", "../roster.yaml"},
          {"peers", {{"listen", Loopback(peer_port)}}},
          {"http",
           {{"listen", Loopback(http_port)}, {"max_requests_per_minute", 0}, {"max_open_rounds", 0}}}};
}

absl::StatusOr<LocalCouncil> LocalCouncil::Start(const std::string& directory,
                                                 const std::vector<LocalNode>& nodes,
                                                 const RosterParameters& parameters) {
  const std::filesystem::path root = directory;
  auto ports = ReservedPort::Find(2 * nodes.size());
  if (!ports.ok()) return ports.status();
  if (absl::Status status = MakeFolder(root); !status.ok()) return status;
  std::vector<RosterNode> entries(nodes.size());
  for (size_t i = 0; i < nodes.size(); ++i) {
    entries[i] = nodes[i].entry;
    absl::Status status = MakeNode(root / entries[i].name, (*ports)[2 * i].number(), entries[i]);
    if (!status.ok()) return status;
  }
  if (const std::string problem = Roster::Problem(entries, parameters); !problem.empty()) {
    return absl::InvalidArgumentError(problem);
  }
  LocalCouncil council(*std::move(ports), Roster(1, std::move(entries), parameters));
  absl::Status status =
      CreateFile((root / "roster.yaml").string(), RenderRoster(council.roster()));
  if (!status.ok()) return status;
  for (size_t i = 0; i < nodes.size(); ++i) {
    const std::filesystem::path folder = root / nodes[i].entry.name;
    status = WriteSettings(folder, nodes[i], council.ports_[2 * i].number(),
                           council.ports_[2 * i + 1].number(), council.roster());
    if (!status.ok()) return status;
    council.logs_.push_back((folder / "daemon.log").string());
    auto daemon = DaemonProcess::Start(nodes[i].program, (folder / "node.yaml").string(),
                                       council.logs_.back(), nodes[i].arguments);
    if (!daemon.ok()) return daemon.status();
    council.daemons_.push_back(*std::move(daemon));
    const absl::StatusOr<NodeAddress> address =
        NodeAddress::Parse(Loopback(council.ports_[2 * i + 1].number()));
    if (!address.ok()) return address.status();
    council.clients_.push_back(std::make_unique<CouncilClient>(*address, HttpClientOptions{}));
  }
  return council;
}

absl::Status LocalCouncil::Running() {
  for (size_t i = 0; i < daemons_.size(); ++i) {
    if (daemons_[i].Running().ok()) continue;
    return absl::UnavailableError(absl::StrCat(roster_.nodes()[i].name, " has ended: ",
                                               LastLogLine(logs_[i]),
                                               "; --keep keeps the logs of all nodes"));
  }
  return absl::OkStatus();
}

absl::Status LocalCouncil::WaitUntil(size_t node,
                                     const std::function<bool(const CouncilClient&)>& ready,
                                     const std::string& what, const Interrupted& interrupted) {
  const absl::Time deadline = absl::Now() + kPatience;
  while (!ready(*clients_[node])) {
    if (interrupted()) return absl::CancelledError("interrupted");
    if (absl::Status status = Running(); !status.ok()) return status;
    if (absl::Now() > deadline) {
      return absl::DeadlineExceededError(absl::StrCat("waited ", absl::FormatDuration(kPatience),
                                                      " until ", roster_.nodes()[node].name, " ",
                                                      what, "; --keep keeps its log"));
    }
    absl::SleepFor(kPoll);
  }
  return absl::OkStatus();
}

}  // namespace decentd
