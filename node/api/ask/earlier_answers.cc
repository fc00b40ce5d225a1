#include "node/api/ask/earlier_answers.h"

#include <algorithm>
#include <utility>

#include "node/api/client_format.h"
#include "node/api/error_reply.h"
#include "node/api/held_calls.h"
#include "node/api/json_request.h"
#include "node/api/reply_notes.h"
#include "node/api/round_result.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/after_turn.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

size_t BytesOfEarlierAnswer(const EarlierAnswer& answer) {
  size_t bytes = answer.message.content.size() + answer.declined_calls.size();
  for (const ToolCall& call : answer.message.tool_calls) {
    bytes += sizeof call + call.arguments.size();
  }
  return bytes + WithCheckers(answer.receivers).size() * sizeof(WantedMember);
}

}  // namespace

void RoundsOfRequest::BeginStep(const Sources& sources) {
  if (bytes_ >= kMaxBytes) {
    throw Refused{FromStatus(absl::UnavailableError(
        Concat("the conversation refers to stored rounds with more than ", kMaxBytes,
               " bytes; repeat the request, so that the node reads the others")))};
  }
  if (bytes_ >= kQuickBytes) sources.before_slow_step();
  bytes_ += kBytesOfLookup;
}

Proofs::Bundle RoundsOfRequest::ReadProof(const Sources& sources, const RoundId& round) {
  if (const auto kept = proofs_.find(round); kept != proofs_.end()) return kept->second;
  const uint64_t size = sources.council.GetRound(round).value_or(RoundSummary()).bundle_bytes;
  bytes_ += std::max(size, kMinBytesOfProof);
  return sources.proofs.Read(round).value_or(nullptr);
}

std::shared_ptr<const EarlierAnswer> RoundsOfRequest::ReadReplies(const Sources& sources,
                                                                  const RoundId& round,
                                                                  const RoundId& wanted) {
  const Proofs::Bundle proof = ReadProof(sources, round);
  if (!proof) {  // an open round gets its proof later, so only this request remembers it
    digests_[round] = digests_[ApprovedId(round)] = std::nullopt;
    return nullptr;
  }
  const InquiryResult ended = ResultOfOneRound(proof);
  const bool is_summary = AskedMessages(proof->query).back().content == kAskForSummary;
  std::shared_ptr<const EarlierAnswer> found;
  for (const RoundId& reply : {round, ApprovedId(round)}) {
    std::optional<RoundResult> result = EarlierResult(ended, reply);
    const auto digests = result ? std::optional(NotedRoundOf(*result)) : std::nullopt;
    digests_[reply] = digests;
    // Most rounds have no second reply, and such entries would displace others.
    if (result || reply == round || reply == wanted) sources.caches.digests.Add(reply, digests, 0);
    if (!result) continue;
    EarlierAnswer answer{std::move(result->message),
                         is_summary ? NoteOfDeclinedCalls(proof->query) : "",
                         AudienceAfterRound(proof->roster, proof->query)};
    const size_t bytes = BytesOfEarlierAnswer(answer);
    auto cached = sources.caches.answers.Add(reply, std::move(answer), bytes);
    if (reply == wanted) found = std::move(cached);
  }
  return found;
}

Proofs::Bundle RoundsOfRequest::Proof(const Sources& sources, const RoundId& round) {
  if (!proofs_.contains(round)) BeginStep(sources);
  Proofs::Bundle proof = ReadProof(sources, round);
  proofs_[round] = proof;
  return proof;
}

std::shared_ptr<const EarlierAnswer> RoundsOfRequest::Answer(const Sources& sources,
                                                             const RoundId& reply) {
  if (const auto known = answers_.find(reply); known != answers_.end()) return known->second;
  if (const auto known = digests_.find(reply); known != digests_.end() && !known->second) {
    return nullptr;
  }
  BeginStep(sources);
  const RoundId round = sources.council.GetRound(reply).ok() ? reply : ApprovedId(reply);
  std::shared_ptr<const EarlierAnswer>& answer = answers_[reply];
  if (!sources.council.GetRound(round).ok()) return nullptr;  // retention also applies to the cache
  const auto digests = sources.caches.digests.Find(reply);
  if (digests && !digests->has_value()) return nullptr;
  answer = sources.caches.answers.Find(reply);
  if (!answer) answer = ReadReplies(sources, round, reply);
  // A reference to one small call keeps the whole answer in memory.
  constexpr size_t kMaxBytesOfAnswers = 2 * limits::kMaxQueryBytes;
  if (answer) bytes_of_answers_ += BytesOfEarlierAnswer(*answer);
  if (bytes_of_answers_ <= kMaxBytesOfAnswers) return answer;
  throw Refused{{.message = Concat(kPromptTooLong, "the referenced answers have more than ",
                                   kMaxBytesOfAnswers, " bytes"),
                 .code = "context_length_exceeded"}};
}

std::optional<NotedRound> RoundsOfRequest::Noted(const Sources& sources, const RoundId& round) {
  if (const auto known = digests_.find(round); known != digests_.end()) return known->second;
  if (const auto cached = sources.caches.digests.Find(round)) return digests_[round] = *cached;
  BeginStep(sources);
  ReadReplies(sources, round, round);
  return digests_.at(round);
}

const std::vector<RoundId>& RoundsOfRequest::WithPrefix(
    const Sources& sources, const std::string& prefix,
    const std::function<std::vector<RoundId>()>& find) {
  if (const auto known = prefixes_.find(prefix); known != prefixes_.end()) return known->second;
  BeginStep(sources);
  return prefixes_[prefix] = find();
}

}  // namespace decentd
