#include "node/daemon/archive_exchange.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd {
namespace {

constexpr size_t kArchiveNumberBytes = 8;
// The request for a part is an offset and a round, so it is as long as a position.
constexpr size_t kArchivePlaceBytes = ArchiveExchange::kPositionBytes;
// A peer drops its reply until its own end of a new link works, and until it has switched to a
// roster with this node. So the request is repeated after each of these waits, except the last.
constexpr std::chrono::seconds kWaitsForArchiveReply[] = {
    std::chrono::seconds(2), std::chrono::seconds(6), std::chrono::seconds(12)};
constexpr std::chrono::seconds kKeepOpenProof{20};
constexpr std::chrono::minutes kArchiveProofWithin{10};

absl::StatusOr<std::string> PositionsFor(Store& store, const PublicKey& member,
                                         const std::string& after) {
  const auto seats = seat_table::Read(store);
  if (!seats.ok()) return seats.status();
  std::set<std::string> oldest;
  for (const SeatRecord& seat : *seats) {
    if (!seat.roster.FindKey(member)) continue;
    const std::string list = Concat(seat.keyspace, keys::kByTime);
    size_t count = 0;
    const auto add = [&](std::string_view key, std::string_view) {
      oldest.emplace(key.substr(list.size()));
      if (oldest.size() > ArchiveExchange::kMaxListed) oldest.erase(std::prev(oldest.end()));
      return ++count < ArchiveExchange::kMaxListed;
    };
    absl::Status status = store.Scan(list + after + '\0', PrefixEnd(list), false, add);
    if (!status.ok()) return status;
  }
  return Join(oldest, "");
}

// Empty if the round is unknown, or if the member may not read it.
absl::StatusOr<std::string> ProofFor(Store& store, const PublicKey& member, const RoundId& round) {
  const auto seats = seat_table::Read(store);
  if (!seats.ok()) return seats.status();
  for (const SeatRecord& seat : *seats) {
    if (!seat.roster.FindKey(member)) continue;
    absl::StatusOr<std::string> bytes = archive::ReadBundle(Keyspace(store, seat.keyspace), round);
    if (absl::IsNotFound(bytes.status())) continue;
    const absl::StatusOr<Bundle> bundle = bytes.ok() ? DecodeBundle(*bytes) : bytes.status();
    if (!bundle.ok()) return bundle.status();
    // The first keyspace of an old database can hold the rounds of several rosters.
    const std::optional<Roster> roster = Roster::FromCanonicalBytes(bundle->roster);
    if (roster && roster->FindKey(member)) return bytes;
  }
  return std::string();
}

}  // namespace

// The clock keeps a late reply from matching a request after a restart.
ArchiveExchange::ArchiveExchange(Store& store)
    : store_(store), next_number_(static_cast<uint64_t>(absl::ToUnixMicros(absl::Now()))) {}

std::string ArchiveExchange::Message::Encode() const {
  ByteWriter head;
  head.U8(static_cast<uint8_t>(type));
  head.U64(number);
  return Concat(kStart, head.bytes(), body);
}

std::jthread ArchiveExchange::Start(Send send, Handler of_deletions) {
  send_ = std::move(send);
  of_deletions_ = std::move(of_deletions);
  std::jthread thread([this](const std::stop_token& stop) { Serve(stop); });
  stop_ = thread.get_stop_token();
  return thread;
}

bool ArchiveExchange::Receive(const PublicKey& member, std::string_view notice) {
  constexpr size_t kHeadBytes = kStart.size() + 1 + kArchiveNumberBytes;
  if (notice.size() < kHeadBytes) return false;
  ByteReader head(notice.substr(kStart.size()));
  Message message{static_cast<Type>(head.U8()), head.U64(), std::string(notice.substr(kHeadBytes))};
  const bool is_request = message.type == Type::kList || message.type == Type::kPart;
  const bool is_reply = message.type == Type::kReply || message.type == Type::kError;
  const std::lock_guard lock(mutex_);
  if (message.type == Type::kDeletion ||
      (is_request && message.body.size() == kArchivePlaceBytes)) {
    requests_[member] = std::move(message);
  } else if (is_reply) {
    const auto waiting = replies_.find({member, message.number});
    if (waiting != replies_.end()) waiting->second = std::move(message);
  } else {
    return false;
  }
  changed_.notify_all();
  return true;
}

void ArchiveExchange::Serve(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    changed_.wait_for(lock, stop, kKeepOpenProof, [&] { return !requests_.empty(); });
    const std::map<PublicKey, Message> requests = std::exchange(requests_, {});
    lock.unlock();
    const auto start = std::chrono::steady_clock::now();
    for (const auto& [member, request] : requests) send_(member, ReplyTo(member, request).Encode());
    std::erase_if(open_,
                  [&](const auto& one) { return start - one.second.last_read >= kKeepOpenProof; });
    lock.lock();
    // A member that keeps asking gets at most half of one processor.
    changed_.wait_for(lock, stop, std::chrono::steady_clock::now() - start, [] { return false; });
  }
}

absl::StatusOr<std::string> ArchiveExchange::BodyOfReply(const PublicKey& member,
                                                         const Message& request) {
  if (request.type == Type::kList) return PositionsFor(store_, member, request.body);
  if (request.type == Type::kPart) return ReadPart(member, request.body);
  if (!of_deletions_) return absl::UnimplementedError("this node deletes no rounds");
  return of_deletions_(member, request.body);
}

ArchiveExchange::Message ArchiveExchange::ReplyTo(const PublicKey& member, const Message& request) {
  absl::StatusOr<std::string> body = BodyOfReply(member, request);
  if (!body.ok()) return {Type::kError, request.number};
  return {Type::kReply, request.number, *std::move(body)};
}

absl::StatusOr<std::string> ArchiveExchange::ReadPart(const PublicKey& member,
                                                      std::string_view request) {
  ByteReader in(request);
  const uint64_t offset = in.U64();
  const RoundId round{in.ReadDigest()};
  auto open = open_.find(member);
  if (offset == 0 || open == open_.end() || open->second.round != round) {
    open_.erase(member);
    absl::StatusOr<std::string> proof = ProofFor(store_, member, round);
    if (!proof.ok()) return proof;
    open = open_.emplace(member, OpenProof{round, *std::move(proof)}).first;
  }
  open->second.last_read = std::chrono::steady_clock::now();
  const std::string& bytes = open->second.bytes;
  return bytes.substr(std::min<uint64_t>(offset, bytes.size()), kPartBytes);
}

absl::StatusOr<std::string> ArchiveExchange::Call(const PublicKey& peer, Type type,
                                                  std::string body,
                                                  const std::stop_token& unwanted) {
  if (stop_.stop_requested()) return absl::CancelledError("this node is shutting down");
  if (unwanted.stop_requested()) return absl::CancelledError("the reply is no longer needed");
  const std::stop_callback wake(unwanted, [this] {
    const std::lock_guard lock(mutex_);
    changed_.notify_all();
  });
  std::unique_lock lock(mutex_);
  const Message request{type, next_number_++, std::move(body)};
  const auto waiting = replies_.try_emplace({peer, request.number}).first;
  const auto has_ended = [&] { return waiting->second.has_value() || unwanted.stop_requested(); };
  bool sent = false;
  for (const std::chrono::seconds wait : kWaitsForArchiveReply) {
    lock.unlock();
    sent |= send_(peer, request.Encode());
    lock.lock();
    if (!sent || changed_.wait_for(lock, stop_, wait, has_ended) || stop_.stop_requested()) break;
  }
  std::optional<Message> reply = std::move(waiting->second);
  replies_.erase(waiting);
  if (!sent) {
    return absl::UnavailableError("it is offline, or has no direct link");
  }
  if (!reply) return absl::DeadlineExceededError("it did not reply in time");
  if (reply->type == Type::kError) return absl::DataLossError("it cannot use its database");
  return std::move(reply->body);
}

absl::StatusOr<std::vector<std::string>> ArchiveExchange::List(const PublicKey& peer,
                                                               const std::string& after) {
  std::string last = after;
  last.resize(kArchivePlaceBytes);
  const absl::StatusOr<std::string> reply = Call(peer, Type::kList, last);
  if (!reply.ok()) return reply.status();
  std::vector<std::string> positions;
  for (ByteReader in(*reply); !in.AtEnd(); last = positions.back()) {
    positions.emplace_back(in.Raw(kArchivePlaceBytes));
    if (!in.ok() || positions.back() <= last || positions.size() > kMaxListed) {
      return absl::DataLossError("it sent an invalid list of rounds");
    }
  }
  return positions;
}

absl::StatusOr<std::string> ArchiveExchange::Fetch(const PublicKey& peer, const RoundId& round,
                                                   size_t max_bytes,
                                                   const std::stop_token& unwanted) {
  const auto deadline = std::chrono::steady_clock::now() + kArchiveProofWithin;
  for (std::string proof; std::chrono::steady_clock::now() < deadline;) {
    const absl::StatusOr<std::string> part = Call(
        peer, Type::kPart, Concat(keys::BigEndian(proof.size()), round.digest.View()), unwanted);
    if (!part.ok()) return part.status();
    proof += *part;
    if (proof.empty()) return absl::NotFoundError("it does not have the round");
    if (proof.size() > max_bytes) return absl::DataLossError("it sent a proof that is too large");
    if (part->size() < kPartBytes) return proof;
  }
  return absl::DeadlineExceededError("it sends a proof too slowly");
}

}  // namespace decentd
