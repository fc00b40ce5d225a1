// The options of GrpcLinks, and the times and limits of a link with their reasons.
#pragma once

#include <spdlog/logger.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "crypto/tls_identity.h"
#include "node/core/roster.h"
#include "node/transport/links.h"
#include "node/transport/peer_server.h"
#include "node/transport/resolver.h"

namespace decentd {

// The implemented version of SPEC.md. Nodes of different versions do not link.
inline constexpr uint32_t kProtocolVersion = 2;

// The padding of a ping that tests the path. It needs more than one packet in all common networks,
// including those with jumbo frames of 9,000 bytes.
inline constexpr size_t kProbeBytes = 10'000;

// The names in Hello.features. A node lists all of them, and rejects a peer that lacks one.
inline constexpr std::array kLinkFeatures{"pieces",      "notices",     "drafts",
                                          "firm_drafts", "solo_drafts", "archive"};

// Whether later Envelopes may overtake a notice that waits behind a large frame.
enum class NoticeOrder : uint8_t { kAny, kBeforeEnvelopes };

inline constexpr size_t kMaxNoticeBytes = 256 * 1024;

// A node of a large council does not dial while it has so many handshakes. If it began all
// together, all would end late, and exceed their time limit together.
inline constexpr int kMaxHandshakes = 3;

struct LinkTimes {
  using Milliseconds = std::chrono::milliseconds;
  // The interval of pings on a new link, and while one direction has been silent for twice as long.
  Milliseconds ping_every{2'000};
  // Otherwise, pings only measure the round trip and the peer's clock.
  Milliseconds measure_every{30'000};
  // A link without frames for this time is closed. It has then missed two pings.
  Milliseconds dead_after{8'000};
  // How often a link without large frames tests whether they arrive. An idle link uses 35 bytes
  // per second for this.
  Milliseconds probe_every{1'200'000};
  // The time limit for the peer's hello, on dialled and on accepted streams. This limit and
  // handshake_turn grow up to four times while the node's other handshakes are slow.
  Milliseconds link_within{5'000};
  // After this time, a handshake stops counting for kMaxHandshakes. Silent addresses therefore do
  // not keep this node from the other peers.
  Milliseconds handshake_turn{2'500};
  // A slower handshake suggests a busy machine.
  Milliseconds slow_handshake{1'000};
  // After a link is lost, the lower index dials immediately, and the higher index after this time.
  // This usually avoids a second stream.
  Milliseconds higher_index_waits{250};
  // If a pair opens two streams within this time, both peers have dialled concurrently.
  Milliseconds simultaneous{3'000};
  // If a link existed for this time, its loss is followed by an immediate attempt.
  Milliseconds good_after{2'000};
  Milliseconds first_backoff{100};
  Milliseconds longest_backoff{3'000};  // maximum wait for a peer that returns
  // A closed stream that does not end within this time is cancelled.
  Milliseconds linger{1'000};
};

struct LinkOptions {
  NodeIndex self;
  const Roster* roster = nullptr;  // must outlive the links
  PeerServer* server = nullptr;    // accepts the peers' calls; must outlive the links
  TlsIdentity tls;                 // signed by this node's identity key
  uint64_t boot = 0;               // the start counter of this node
  std::string software_version;
  std::string answer_provider, judge_provider;  // of this node, for its peers
  std::string proxy{};  // host:port of an HTTP proxy for all calls, or empty
  LookUp look_up{};     // replaces the system's resolver in tests
  // The maximum size of the frames that wait for one peer.
  size_t queue_bytes = 64u << 20;
  // After more faults than this, the peer is blocked. Each further block takes twice as long.
  int faults_per_minute = 50;
  std::chrono::milliseconds first_block{10'000};
  std::chrono::milliseconds longest_block{600'000};
  LinkTimes times;
  std::shared_ptr<spdlog::logger> log;
  LinkReceiver* receiver = nullptr;  // must outlive the links; called before Start returns
  // Both are optional, and are called like the receiver. The first one follows its OnLinkUp.
  std::function<void(NodeIndex peer)> on_notice_link{};
  std::function<void(NodeIndex peer, std::string body)> on_notice{};
};

}  // namespace decentd
