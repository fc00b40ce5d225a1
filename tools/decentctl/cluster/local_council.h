// A council of real daemons on this machine's loopback, for benchmarks and drills: new keys, a roster,
// databases, mutual TLS.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/roster.h"
#include "node/questions/client/council_client.h"
#include "tools/decentctl/cluster/daemon_process.h"
#include "tools/decentctl/cluster/loopback.h"

namespace decentd {

// Whether the user wants to stop.
using Interrupted = std::function<bool()>;

struct LocalNode {
  RosterNode entry;                        // without key and address
  std::string program;                     // the daemon
  std::vector<std::string> arguments = {};  // beside --config
  nlohmann::ordered_json settings;         // of node.yaml: models, limits, log
};

// The settings of node.yaml that follow from the place of a node. Its limits for clients are off.
nlohmann::ordered_json LocalNodeSettings(const std::string& name, int peer_port, int http_port);

// The daemons end with this object. Not thread-safe, except for the clients.
class LocalCouncil {
 public:
  // Creates `directory`, with a folder for each node and roster.yaml, and starts the daemons.
  static absl::StatusOr<LocalCouncil> Start(const std::string& directory,
                                            const std::vector<LocalNode>& nodes,
                                            const RosterParameters& parameters);

  const Roster& roster() const { return roster_; }
  const CouncilClients& clients() const { return clients_; }  // by node
  std::vector<DaemonProcess>& daemons() { return daemons_; }
  const std::vector<DaemonProcess>& daemons() const { return daemons_; }

  // OK while all daemons run. UNAVAILABLE has the last line of the log of a daemon that has ended.
  absl::Status Running();
  // Returns when `ready` is true for this node. CANCELLED, UNAVAILABLE, or DEADLINE_EXCEEDED after two
  // minutes, with `what` was expected.
  absl::Status WaitUntil(size_t node, const std::function<bool(const CouncilClient&)>& ready,
                         const std::string& what, const Interrupted& interrupted);

 private:
  LocalCouncil(std::vector<ReservedPort> ports, Roster roster)
      : ports_(std::move(ports)), roster_(std::move(roster)) {}

  std::vector<ReservedPort> ports_;
  Roster roster_;
  CouncilClients clients_;
  std::vector<std::string> logs_;
  std::vector<DaemonProcess> daemons_;
};

}  // namespace decentd
