// The inputs of a Replica and its outputs. Values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "decentd/peer/v1/peer.pb.h"
#include "node/council/council.h"
#include "node/codec/verifier.h"
#include "node/core/fault.h"
#include "node/llm/models.h"
#include "node/proof/disposition.h"
#include "node/proof/verify.h"
#include "node/runtime/member_health.h"
#include "storage/store.h"

namespace decentd {

// `from` is the peer whose link delivered the input, not the author of the message.
namespace input {
struct Message {
  NodeIndex from;
  AnyVerified message;
};
struct Certificate {
  NodeIndex from;
  VerifiedCertificate certificate;
};
struct Have {
  NodeIndex from;
  peer::v1::HaveBatch batch;
};
struct Want {
  NodeIndex from;
  peer::v1::Want want;
};
// The nodes with which the peer has a link.
struct PeerLinks {
  NodeIndex from;
  NodeSet linked;
};
struct PeerHealth {
  NodeIndex from;
  Health health;
};
// Pieces of a large frame are arriving from the peer.
struct Receiving {
  NodeIndex from;
};
// A complete record that this node asked for.
struct Record {
  NodeIndex from;
  std::shared_ptr<const CheckedBundle> bundle;  // with q Decisions
  Verified<Query> query;                        // of that bundle
};
// A part of such a record or of a large Query, and more parts are missing.
struct RecordPart {
  NodeIndex from;
  RoundId round;
  bool only_query = false;
};
// The peer holds the large Query of the round.
struct QueryOffered {
  NodeIndex from;
  RoundId round;
};
struct LinkUp {
  NodeIndex peer;
};
struct LinkDown {
  NodeIndex peer;
};
// The peer sent bytes that do not decode, or a message that does not verify.
struct Fault {
  NodeIndex from;
  FaultKind kind;
};
struct ModelFinished {
  RoundId round;
  Phase phase;
  Payload payload;  // Answer, Abstain, or a Sheet whose `answers` the replica fills in
};
struct Submit {
  Verified<Query> query;
  uint64_t ticket;  // returned in action::Submitted
};
// A client's request. The replica checks the signature, because it knows the round's asker.
struct Cancel {
  RoundId round;
  std::string signature;
  uint64_t ticket;  // returned in action::Submitted
};
struct PeerCancellation {
  NodeIndex from;
  VerifiedCancellation cancellation;
};
// The node must stop voting, for a reason found outside of this replica.
struct Halt {
  std::string reason;
};
// Gives up all open rounds, because the node leaves this roster.
struct GiveUp {
  std::string reason;
};
// The next roster has begun, so this one is closing.
struct Switched {
  NodeSet removed;  // the members that the next roster lacks
};
// Finished rounds of this roster, which the operator has recovered.
struct Import {
  std::shared_ptr<const std::vector<CheckedBundle>> proofs;
  uint64_t ticket;  // returned in action::Submitted
};
// Ends and discards these rounds, also if they are open or unknown here.
struct Delete {
  std::map<RoundId, int64_t> expiries;  // of their queries
  uint64_t ticket;                      // returned in action::Submitted
};
}  // namespace input
using Input = std::variant<input::Message, input::Certificate, input::Have, input::Want,
                           input::PeerLinks, input::Record, input::RecordPart, input::LinkUp,
                           input::LinkDown, input::Fault, input::ModelFinished, input::Submit, input::Halt,
                           input::GiveUp, input::QueryOffered, input::Receiving, input::PeerHealth,
                           input::Cancel, input::PeerCancellation, input::Switched, input::Import,
                           input::Delete>;

namespace action {
using FramePtr = std::shared_ptr<const peer::v1::Frame>;
struct Send {
  std::optional<NodeIndex> peer;  // not set: all peers
  FramePtr frame;
};
// Asks the peer for the next part of the record. FrameReader then accepts this part.
struct AskRecord {
  NodeIndex peer;
  RoundId round;
  bool only_query = false;  // the large Query of an open round instead
};
// FrameReader drops the parts that it holds of the record.
struct DropRecord {
  RoundId round;
  bool only_query = false;
};
struct StartAnswer {
  AnswerRequest request;
  bool allowed = true;  // false: the node abstains without a call (database/receivers.h)
};
struct StartJudge {
  JudgeRequest request;
  bool allowed = true;
};
struct PrepareJudge {
  JudgeRequest request;
};
struct CancelModels {
  RoundId round;
};
struct LimitRetries {
  RoundId round;
  Phase phase;
};
struct Publish {
  RoundId round;
  RoundEvent event;
  std::shared_ptr<const Answer> answer{};  // the received one; null after a restart
  Disposition disposition = Disposition::kNoAnswer;             // only with the event kCertified
};
struct Submitted {
  uint64_t ticket;
  absl::StatusOr<RoundId> result;
};
struct CountFault {
  NodeIndex peer;
  FaultKind kind;
};
// This replica found that the node must stop voting, and stored the reason.
struct Halted {
  std::string reason;
};
// A line for the log.
struct Report {
  bool serious;
  std::string cause;  // constant for each kind of report
  std::string text;
  std::optional<RoundId> round;
  std::optional<NodeIndex> peer;
};
}  // namespace action
using ModelCall = std::variant<action::StartAnswer, action::StartJudge, action::PrepareJudge,
                               action::CancelModels, action::LimitRetries>;
using Action = std::variant<action::Send, action::AskRecord, action::DropRecord, action::Publish,
                            action::Submitted, action::CountFault, action::Halted, action::Report>;

// The caller runs the actions only when the writes are durable. Model calls may start immediately,
// because they reveal no signed statement. The caller keeps the order within each list, and the
// order of the outputs.
struct Output {
  WriteBatch writes;
  std::vector<ModelCall> model_calls;
  std::vector<Action> actions;
};

}  // namespace decentd
