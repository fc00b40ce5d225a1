// Links over gRPC (SPEC.md, section 10). Each pair of peers of a roster has one bidirectional
// stream. Mutual TLS authenticates both sides by their identity keys.
//
// Both peers dial, so that a node also gets links if it only allows outgoing connections. The lower
// index decides which stream is used. On each stream, the higher index sends its hello first. The
// lower index closes all other streams and replies with its own hello. Both sides therefore always
// use the same stream, whatever the order of events is.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/transport/link_options.h"
#include "node/transport/links.h"

namespace decentd {

// Thread-safe.
class GrpcLinks final : public Links {
 public:
  // Accepts peers and starts to dial. INVALID_ARGUMENT if the options are invalid.
  static absl::StatusOr<std::unique_ptr<GrpcLinks>> Start(LinkOptions options);
  ~GrpcLinks() override;  // calls Close

  // Closes all links and calls OnLinkDown for each. After the function returns, no callback runs.
  // Later frames are dropped. Can be called repeatedly, but not from a callback.
  void Close();

  void Send(NodeIndex peer, FramePtr frame) override;
  void Broadcast(FramePtr frame) override;
  // One state for each other node of the roster, by index.
  std::vector<PeerState> States() const override;
  void CountFault(NodeIndex peer) override;

  // Sends a message to the peer's `on_notice`. Returns false if the peer is not linked or has
  // a full queue, or if the body exceeds kMaxNoticeBytes.
  bool SendNotice(NodeIndex peer, std::string body, NoticeOrder order = NoticeOrder::kAny);

  // Sets new addresses of a peer. If the peer is not linked, the first address is dialled
  // immediately.
  void SetAddresses(NodeIndex peer, std::vector<std::string> addresses);

 private:
  class Impl;
  explicit GrpcLinks(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace decentd
