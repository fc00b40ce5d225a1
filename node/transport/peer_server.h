// The address at which peers dial this node, for all of its rosters. A node has two rosters while
// its roster changes. A caller names the roster in the metadata of its call. The key of its TLS
// certificate identifies the node.
#pragma once

#include <grpcpp/grpcpp.h>
#include <spdlog/logger.h>

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "crypto/tls_identity.h"
#include "node/core/roster.h"
#include "node/transport/roster_report.h"

namespace decentd {

// Each call names its roster in kClusterMetadata.
// Thread-safe. Must outlive its doors.
class PeerServer {
 public:
  using Call = grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>;
  // Returns the reactor for a call of the peer. Called on any thread.
  using Accept = std::function<Call*(NodeIndex peer, grpc::CallbackServerContext* context)>;
  // The peer has called for a roster that this node does not serve. Called on any thread.
  using OnOtherRoster = std::function<void(NodeIndex peer, const ReportedRoster& roster)>;

  struct Options {
    std::string listen_address;  // host:port; port 0 selects a free port
    TlsIdentity tls;             // signed by the identity key
    std::shared_ptr<spdlog::logger> log;
  };

  // UNAVAILABLE if the address cannot be used.
  static absl::StatusOr<std::unique_ptr<PeerServer>> Start(Options options);
  ~PeerServer();

  int port() const;
  // True while the roster changes. Takes no lock.
  bool HasSeveralRosters() const;

  // Accepts calls of the other nodes of a roster until it is destroyed. After that, the two
  // functions are not running and are never called again.
  class Door {
   public:
    virtual ~Door() = default;
  };
  // `roster` must outlive the door. `self` is this node's index in it.
  std::unique_ptr<Door> Open(const Roster& roster, NodeIndex self, Accept accept,
                             OnOtherRoster on_other_roster);

 private:
  class Impl;
  explicit PeerServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace decentd
