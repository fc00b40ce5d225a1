// Converts the frames of peers to verified inputs of the replica, and assembles requested records
// and large Queries from their parts. Verifying signatures needs most of the CPU time, so the
// threads of the links call this class. Thread-safe, if the frames of one peer are read in order.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "decentd/peer/v1/peer.pb.h"
#include "node/codec/verifier.h"
#include "node/runtime/gossip/part_assembly.h"
#include "node/runtime/replica_io.h"

namespace decentd {

class FrameReader {
 public:
  // Both references must outlive this object.
  FrameReader(const Verifier& verifier, const Store& store) : verifier_(verifier), store_(store) {}

  struct Result {
    std::vector<Input> inputs;  // a frame that is not valid gives an input::Fault
    size_t bytes = 0;           // approximate memory of the inputs
    size_t work = 0;            // for assembling and checking large Queries, in bytes
  };
  Result Read(NodeIndex peer, peer::v1::Frame frame);

  // The request for whatever is missing next. The reader then accepts the reply.
  action::FramePtr Ask(const action::AskRecord& ask);
  // Call before asking the peer for this record. Accepts its next part, once, and drops the parts
  // of any other record from this peer. Returns the first byte of the next part.
  uint64_t ExpectRecord(NodeIndex peer, const RoundId& round);
  // This node does not need the record, or its Query, any more.
  void DropRecord(const RoundId& round, bool only_query = false);
  // The link is down. Drops the parts that the peer sent.
  void Forget(NodeIndex peer);

 private:
  struct Assembly {
    RoundId round;
    std::string bytes;
    uint64_t total = 0;  // 0 before the first part
    bool asked = false;  // the peer was asked for the next part
  };

  // A large Query that one peer sends.
  struct Fetch {
    RoundId round;
    std::vector<Digest> wanted{};  // guarded by mutex_
    // Only Read uses these. They are set when the root has arrived.
    std::string rest{};  // the split record, or the signature of the Query
    std::optional<PartAssembly> parts{};
  };
  using Source = std::pair<NodeIndex, bool>;  // the peer, and `only_query`

  // frame_reader_parts.cc
  void ReadOffer(NodeIndex peer, peer::v1::QueryOffer& offer, Result& out);
  void ReadParts(NodeIndex peer, peer::v1::Parts& reply, Result& out);
  void ReadSplitRecord(NodeIndex peer, const RoundId& round, std::string record, Result& out);
  std::shared_ptr<Fetch> FindFetch(const Source& source, const std::string& round_id);
  bool Assemble(const Source& source, Fetch& fetch, Result& out);  // false: parts are missing
  void Continue(const Source& source, const std::shared_ptr<Fetch>& fetch, Result& out);

  void ReadEnvelopes(NodeIndex peer, const peer::v1::Envelopes& envelopes, Result& out) const;
  void ReadCertificate(NodeIndex peer, const peer::v1::Certificate& certificate,
                       Result& out) const;
  void ReadRecord(NodeIndex peer, const peer::v1::Record& part, Result& out);
  void CheckRecord(NodeIndex peer, const RoundId& round, const std::string& bytes,
                   Result& out) const;

  const Verifier& verifier_;
  const Store& store_;
  std::mutex mutex_;
  std::map<NodeIndex, Assembly> assemblies_;  // by peer
  std::map<Source, std::shared_ptr<Fetch>> fetches_;
};

}  // namespace decentd
