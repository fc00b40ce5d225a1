#include "node/runtime/frame_reader.h"

#include <algorithm>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/query_weight.h"
#include "node/proof/bundle.h"
#include "node/proof/verify.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/split_record.h"

namespace decentd {
namespace {

// Enough to block the peer. The rest of such a frame is not read.
constexpr size_t kMaxFaultsInFrame = 1'024;

}  // namespace

FrameReader::Result FrameReader::Read(NodeIndex peer, peer::v1::Frame frame) {
  using Kind = peer::v1::Frame;
  Result out;
  switch (frame.kind_case()) {
    case Kind::kEnvelopes:
      ReadEnvelopes(peer, frame.envelopes(), out);
      break;
    case Kind::kHave:
      out.bytes = frame.SpaceUsedLong();
      out.inputs.push_back(input::Have{peer, std::move(*frame.mutable_have())});
      break;
    case Kind::kWant:
      out.bytes = frame.SpaceUsedLong();
      out.inputs.push_back(input::Want{peer, std::move(*frame.mutable_want())});
      break;
    case Kind::kCertificate:
      ReadCertificate(peer, frame.certificate(), out);
      break;
    case Kind::kRecord:
      ReadRecord(peer, frame.record(), out);
      break;
    case Kind::kQueryOffer:
      ReadOffer(peer, *frame.mutable_query_offer(), out);
      break;
    case Kind::kParts:
      ReadParts(peer, *frame.mutable_parts(), out);
      break;
    default:
      out.inputs.push_back(input::Fault{peer, FaultKind::kUndecodable});
  }
  return out;
}

uint64_t FrameReader::ExpectRecord(NodeIndex peer, const RoundId& round) {
  std::lock_guard lock(mutex_);
  Assembly& assembly = assemblies_[peer];
  if (assembly.round != round) assembly = {round, {}, 0, false};
  assembly.asked = true;
  return assembly.bytes.size();
}

void FrameReader::DropRecord(const RoundId& round, bool only_query) {
  std::lock_guard lock(mutex_);
  std::erase_if(fetches_, [&](const auto& one) {
    return one.first.second == only_query && one.second->round == round;
  });
  if (only_query) return;
  std::erase_if(assemblies_, [&](const auto& one) { return one.second.round == round; });
}

void FrameReader::Forget(NodeIndex peer) {
  std::lock_guard lock(mutex_);
  assemblies_.erase(peer);
  std::erase_if(fetches_, [&](const auto& one) { return one.first.first == peer; });
}

void FrameReader::ReadEnvelopes(NodeIndex peer, const peer::v1::Envelopes& envelopes,
                                Result& out) const {
  if (!envelopes.linked().empty()) {
    out.inputs.push_back(
        input::PeerLinks{peer, journal::DecodeNodes(envelopes.linked())});
  }
  if (envelopes.has_health()) {
    out.bytes += envelopes.health().ByteSizeLong();
    out.inputs.push_back(input::PeerHealth{peer, ReadHealth(envelopes.health())});
  }
  if (envelopes.has_cancellation()) {
    const std::optional<Digest> round = Digest::FromBytes(envelopes.cancelled_round());
    const std::optional<Cancellation> plain = FromProto(envelopes.cancellation());
    const auto valid = round && plain ? verifier_.VerifyCancellation({*round}, *plain) : std::nullopt;
    out.inputs.push_back(valid ? Input(input::PeerCancellation{peer, *valid})
                               : input::Fault{peer, FaultKind::kBadSignature});
  }
  size_t faults = 0;
  for (const types::v1::Envelope& proto : envelopes.envelopes()) {
    if (faults == kMaxFaultsInFrame) return;
    std::optional<Envelope> envelope = FromProto(proto);
    if (!envelope) {
      ++faults;
      out.inputs.push_back(input::Fault{peer, FaultKind::kUndecodable});
      continue;
    }
    const size_t bytes = envelope->body.size();
    auto verified = verifier_.Verify(*std::move(envelope));
    if (auto* fault = std::get_if<FaultKind>(&verified)) {
      ++faults;
      out.inputs.push_back(input::Fault{peer, *fault});
    } else {
      const auto* query = std::get_if<Verified<Query>>(&std::get<AnyVerified>(verified));
      out.bytes += query != nullptr ? QueryWeight(*query) : bytes;
      out.inputs.push_back(input::Message{peer, std::get<AnyVerified>(std::move(verified))});
    }
  }
}

void FrameReader::ReadCertificate(NodeIndex peer, const peer::v1::Certificate& proto,
                                  Result& out) const {
  const Roster& roster = verifier_.roster();
  const auto round = Digest::FromBytes(proto.round_id());
  const auto digest = Digest::FromBytes(proto.digest());
  bool decodable = round && digest && proto.phase() <= 1 &&
                   proto.author() < static_cast<uint32_t>(roster.n()) &&
                   proto.votes_size() == roster.quorum();
  std::vector<Envelope> votes;
  size_t bytes = 0;
  for (int i = 0; decodable && i < proto.votes_size(); ++i) {
    std::optional<Envelope> envelope = FromProto(proto.votes(i));
    decodable = envelope.has_value();
    if (!decodable) break;
    bytes += envelope->body.size();
    votes.push_back(*std::move(envelope));
  }
  if (!decodable) {
    out.inputs.push_back(input::Fault{peer, FaultKind::kInvalidCertificate});
    return;
  }
  const Slot slot{static_cast<Phase>(proto.phase()),
                  NodeIndex{static_cast<uint16_t>(proto.author())}};
  auto verified = verifier_.VerifyCertificate(RoundId{*round}, slot, *digest, std::move(votes));
  if (auto* fault = std::get_if<FaultKind>(&verified)) {
    out.inputs.push_back(input::Fault{peer, *fault});
    return;
  }
  out.bytes += bytes;
  out.inputs.push_back(
      input::Certificate{peer, std::get<VerifiedCertificate>(std::move(verified))});
}

// Ignores a part that was not requested. It is no fault: the peer may have sent it before this node
// received the record from another peer.
void FrameReader::ReadRecord(NodeIndex peer, const peer::v1::Record& part, Result& out) {
  const auto id = Digest::FromBytes(part.round_id());
  if (!id) {
    out.inputs.push_back(input::Fault{peer, FaultKind::kUndecodable});
    return;
  }
  const RoundId round{*id};
  std::string bytes;
  {
    std::lock_guard lock(mutex_);
    const auto it = assemblies_.find(peer);
    if (it == assemblies_.end()) return;
    Assembly& assembly = it->second;
    const uint64_t held = assembly.bytes.size();
    if (!assembly.asked || assembly.round != round || part.offset() != held) return;
    if (held == 0) assembly.total = part.total();
    // Every part but the last has the full length, so that a record cannot have millions of parts.
    if (part.total() != assembly.total ||
        assembly.total > limits::MaxBundleBytes(verifier_.roster().n()) ||
        held >= assembly.total ||
        part.part().size() != std::min<uint64_t>(limits::kRecordPartBytes, assembly.total - held)) {
      assemblies_.erase(it);
      out.inputs.push_back(input::Fault{peer, FaultKind::kInvalidRecord});
      return;
    }
    assembly.asked = false;
    assembly.bytes += part.part();
    if (assembly.bytes.size() < assembly.total) {
      out.inputs.push_back(input::RecordPart{peer, round});
      return;
    }
    bytes = std::move(assembly.bytes);
    assemblies_.erase(it);
  }
  if (verifier_.roster().Allows(Feature::kLargeQueries) && split_record::RootOf(bytes)) {
    return ReadSplitRecord(peer, round, std::move(bytes), out);
  }
  CheckRecord(peer, round, bytes, out);
}

// The bytes of the record are not counted, because this node requested them, one record per peer.
void FrameReader::CheckRecord(NodeIndex peer, const RoundId& round, const std::string& bytes,
                              Result& out) const {
  const Roster& roster = verifier_.roster();
  const auto refuse = [&] {
    out.inputs.push_back(input::Fault{peer, FaultKind::kInvalidRecord});
  };
  auto checked = VerifyBundle(bytes, &roster, roster.quorum(), verifier_.scheme());
  if (!checked.ok() || !checked->authenticated || checked->round != round) return refuse();
  auto bundle = DecodeBundle(bytes);
  if (!bundle.ok()) return refuse();
  auto query = verifier_.Verify(*bundle->query);
  if (std::holds_alternative<FaultKind>(query)) return refuse();
  out.inputs.push_back(
      input::Record{peer, std::make_shared<const CheckedBundle>(*std::move(checked)),
                    std::get<Verified<Query>>(std::get<AnyVerified>(std::move(query)))});
}

}  // namespace decentd
