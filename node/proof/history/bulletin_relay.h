// How checkpoints and cosignatures travel within one roster (SPEC.md, "History"). Each member
// has one bulletin, which a newer one replaces. Pure: the caller sends. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/proof/history/note.h"
#include "node/proof/history/tree.h"

namespace decentd::history {

// A key of the store, beside those of log.h: a limit of the sequences that the node has used.
inline constexpr std::string_view kSequenceKey = "l/s";

// A notice of the kind `history`. Earlier releases ignore it.
struct Bulletin {
  static constexpr std::string_view kStart = "history\n";

  NodeSet linked{};                     // the peers to which the author sends it directly
  std::map<uint64_t, Hashes> proofs{};  // of consistency, from each size that a peer has cosigned
  std::vector<Note> notes{};            // the author's checkpoint, and all that it has cosigned

  // Only Read sets these.
  NodeIndex author{};
  uint64_t sequence = 0;
  std::string bytes{};

  std::string Payload(const Roster& roster) const;
  // Verifies the author's signature, but not the notes. Thread-safe.
  static std::optional<Bulletin> Read(std::string bytes, const Roster& roster);
  bool Replaces(const Bulletin& other) const;
};

// Keeps the newest bulletin of each member, and sends it to the peers that lack it.
class BulletinRelay {
 public:
  // Returns false if the bulletin was not queued.
  using Send = std::function<bool(NodeIndex peer, const std::string& bytes)>;
  struct Kept {
    Bulletin bulletin;
    NodeSet delivered{};
    int64_t held_until_ms = 0;
    std::optional<int64_t> lacked_since_ms{};  // by a peer without a link to the author
  };

  // Returns whether it is news. This node's own bulletin can return, and continues the sequence
  // after a restart.
  bool Offer(Bulletin bulletin);
  // The peer can have restarted, or lost what was sent on the previous link.
  void OnLink(NodeIndex peer);
  // Signs the bulletin if its content has changed, except by fewer proofs.
  void Publish(const Bulletin& own, const Roster& roster, const Signer& self, int64_t unix_ms);
  // Call it before Flush. While links come up, a bulletin names too few of them, and all nodes
  // would forward it to all others. During this wait, the author usually replaces it.
  void DelayForwarding(NodeIndex self, const NodeSet& linked, int64_t monotonic_ms,
                       int64_t wait_ms);
  // Sends each bulletin once on each link, and nothing while nothing changes.
  void Flush(NodeIndex self, const NodeSet& linked, int64_t monotonic_ms, const Send& send);

  const std::map<NodeIndex, Kept>& kept() const { return kept_; }

 private:
  std::map<NodeIndex, Kept> kept_;
};

}  // namespace decentd::history
