#include "node/questions/asking/signed_query.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/limits.h"
#include "node/core/review.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/old_roster.h"
#include "node/questions/asking/picture_readers.h"

namespace decentd {
namespace {

constexpr size_t kMinDraws = 20, kMaxDraws = 1'000, kMaxDrawnBytes = 16u << 20;

// Changes the end of the nonce until the committee has only reachable members.
void DrawCommittee(Query& query, const Roster& roster, const NodeSet& unreachable) {
  for (size_t draws = 1; draws <= kMaxDraws; ++draws) {
    const std::string body = EncodeBody(query);
    const RoundId round{Sha256(body)};
    const Roster drawn = RosterOf(roster, round, query);
    const NodeSet members = drawn.panel(Phase::kAnswer) | drawn.panel(Phase::kSheet);
    if ((members | unreachable).Size() == members.Size() + unreachable.Size()) return;
    if (draws >= kMinDraws && draws * body.size() > kMaxDrawnBytes) return;
    constexpr size_t kRandom = limits::kNonceBytes - kDayMarkEnd;
    query.nonce.replace(kDayMarkEnd, kRandom, round.digest.View().substr(0, kRandom));
  }
}

}  // namespace

NodeSet UnreachableIn(const NodeStatus& status, const Roster& roster) {
  NodeSet unreachable;
  for (const RosterStatus& served : status.rosters) {
    if (served.cluster_id != roster.cluster_id()) continue;
    for (const std::string& name : served.missing) {
      if (const std::optional<NodeIndex> node = roster.FindName(name)) unreachable.Add(*node);
    }
  }
  return unreachable;
}

absl::StatusOr<Envelope> SignNewQuery(NewQuery question, const Signer& client,
                                      const Digest& cluster_id,
                                      std::chrono::milliseconds timeout, const Roster* roster,
                                      const NodeSet& unreachable, UtcOffset utc_offset) {
  if (roster != nullptr) {
    if (absl::Status recent = CheckRosterVersion(roster->parameters().version); !recent.ok()) {
      return recent;
    }
  }
  if (absl::Status allowed = question.Address(roster); !allowed.ok()) return allowed;
  Query query = std::move(question);
  if (query.policy == kCheckModelName && !IsCheck(query)) {
    return absl::InvalidArgumentError(absl::StrCat(
        kCheckModelName, " checks an earlier answer, and answers no question; use 'decentctl check'"));
  }
  if (roster != nullptr) {
    const absl::Status valid = CheckChoice(*roster, query);
    if (!valid.ok()) return absl::InvalidArgumentError(valid.message());
    if (absl::Status read = CheckPictureReaders(*roster, query); !read.ok()) return read;
  }
  if (query.review && !CanBeReview(query)) {
    return absl::InvalidArgumentError(absl::StrCat(
        "a review needs a last message of the user with at most ", kMaxMaterialBytes,
        " bytes, and allows no response format, required tool call or answers to score"));
  }
  for (const Tool& tool : query.offer.tools) {
    if (tool.prose_arguments.size() <= limits::kMaxProseArguments) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        "the tool ", tool.name, " has more than ", limits::kMaxProseArguments, " prose_arguments"));
  }
  RemoveApprovalCodes(query);
  query.client_key = client.public_key();
  query.nonce = MarksToKeep(query);
  const size_t kept = query.nonce.size();
  query.nonce.resize(limits::kNonceBytes);
  if (getentropy(query.nonce.data() + kept, query.nonce.size() - kept) != 0) {
    return absl::InternalError("the system provides no random numbers");
  }
  absl::Duration lifetime = absl::FromChrono(timeout);
  if (roster != nullptr) {
    // A tenth is left for clocks that differ.
    const uint64_t longest = roster->parameters().longest_lifetime_ms / 10 * 9;
    lifetime = std::min(lifetime, absl::Milliseconds(longest));
  }
  // With whole seconds, the mark gives the exact time of the signature.
  if (lifetime > absl::Seconds(10)) lifetime = absl::Floor(lifetime, absl::Seconds(1));
  MarkLifetime(query, absl::ToInt64Milliseconds(lifetime));
  // The node checks the expiry by this clock. absl::Now() notices its jumps up to two seconds later.
  const absl::Time now = absl::FromChrono(std::chrono::system_clock::now());
  query.expiry_unix_ms = absl::ToUnixMillis(now + lifetime);
  MarkUserDay(query, absl::ToChronoTime(now), utc_offset);
  if (roster != nullptr && query.committee != 0 && unreachable.Size() != 0) {
    DrawCommittee(query, *roster, unreachable);
  }
  Envelope envelope = SignQuery(client, cluster_id, query);
  query = {};
  const size_t max_bytes = roster != nullptr ? roster->max_query_bytes() : limits::kMaxQueryBytes;
  if (envelope.body.size() > max_bytes) {
    return absl::OutOfRangeError(absl::StrCat("the conversation is too long: ",
                                              envelope.body.size(), " bytes, the limit is ",
                                              max_bytes));
  }
  if (!DecodeQuery(envelope.body)) {
    return absl::InvalidArgumentError(
        "nodes would reject this question: expected UTF-8 text, temperature from 0 to 2, top_p "
        "from 0 to 1 and max_tokens of at least 1");
  }
  return envelope;
}

}  // namespace decentd
