// All limits of the protocol, with their reasons. Data of a peer that exceeds a limit is a Fault.
#pragma once

#include <cstddef>
#include <cstdint>

namespace decentd::limits {

// Sets of nodes are fixed bit sets. The cost of agreement grows with n squared, so larger councils
// should use committees.
inline constexpr size_t kMaxNodes = 128;

// Room for the longest answer of a model. Each slot can use this much disk space on all nodes.
inline constexpr size_t kMaxPayloadBytes = 256 * 1024;
// A long conversation with pictures. Roster::max_query_bytes selects the limit.
inline constexpr size_t kMaxQueryBytes = 16u << 20;
inline constexpr size_t kMaxQueryBytesBeforeVersion3 = 512 * 1024;
// Of all open rounds of one sponsor, under version 3. Each node keeps them in memory.
inline constexpr size_t kMaxSponsoredBytes = 64u << 20;
// In one body, at all levels. A field of two bytes can need a hundred bytes of memory.
inline constexpr size_t kMaxFields = kMaxQueryBytesBeforeVersion3 / 2;
// Small, because faulty nodes can fill their Votes with useless data. Each certificate contains q
// Votes, and the bundle contains all certificates. A node that has more to say sends further Votes.
inline constexpr size_t kMaxVotesBytes = 4 * 1024;
inline constexpr size_t kMaxDecisionBytes = 1024;      // a verdict is about 200 bytes
inline constexpr size_t kMaxSmallBodyBytes = 256;      // Sponsor, Heartbeat
inline constexpr size_t kMaxAbstainDetailBytes = 512;  // a sentence for people
inline constexpr size_t kMaxReasonBytes = 400;         // a judge's two sentences about one answer
inline constexpr size_t kMaxClaimBytes = 128;          // an answer's result in a few words
inline constexpr size_t kMaxModelNameBytes = 256;      // also for scorers and finish reasons

inline constexpr size_t kMaxQueryMessages = 16'384;  // two for each step of an agent
inline constexpr size_t kMaxQueryMessagesBeforeVersion3 = 1024;
inline constexpr size_t kMaxStopStrings = 16;      // servers accept 4 to 16
// Limits of response_format, which is JSON from clients. Each answering node parses it and writes
// it again. Unlimited nesting would exhaust the node's stack.
inline constexpr int kMaxResponseFormatDepth = 64;
inline constexpr size_t kMaxResponseFormatProperties = 5'000;  // OpenAI's limit for a schema
inline constexpr size_t kMaxTools = 512;            // OpenAI accepts 128
inline constexpr size_t kMaxToolNameBytes = 128;    // OpenAI accepts 64
inline constexpr size_t kMaxToolCallIdBytes = 256;  // servers use 9 to 64
inline constexpr size_t kMaxToolCalls = 128;        // in one message
inline constexpr size_t kMaxProseArguments = 32;    // of one tool
inline constexpr int kMaxArgumentsDepth = 64;       // deeper arguments are compared as bytes
inline constexpr size_t kMaxCandidates = 32;        // answers in one query, to score
inline constexpr size_t kNonceBytes = 16;          // distinguishes equal questions of one client
inline constexpr uint32_t kMaxDeadlineMs = 24 * 60 * 60 * 1000;  // one day

// A review. Each member has its own share, so a flood displaces no finding of another member.
inline constexpr size_t kMaxFindings = 20;
inline constexpr size_t kMaxFindingBytes = 1'200;
inline constexpr size_t kMaxFindingFileBytes = 1'024;
inline constexpr size_t kMaxFindingQuoteBytes = 300;
inline constexpr uint32_t kMaxReviewers = 24;  // a reason for each finding fits into one sheet
static_assert(kMaxReviewers * kMaxFindings * (kMaxReasonBytes + 64) < kMaxPayloadBytes);

// The names fit into one line of a status page.
inline constexpr size_t kMaxNodeNameBytes = 64;
inline constexpr size_t kMaxLabelBytes = 128;  // an owner, a model family, a criterion
// Keeps expiry times far from an overflow, and limits how long a watermark can block a node.
inline constexpr uint64_t kMaxLifetimeMs = 365ull * 24 * 60 * 60 * 1'000;

inline constexpr size_t kMaxCriteria = 32;
inline constexpr uint32_t kMaxScore = 20000;  // milli-points; 20 points, as in the paper

// The waits double from the fourth round on, and the 24th round waits more than a day. Honest nodes
// therefore never reach the last round, and the memory for votes stays limited.
inline constexpr uint32_t kMaxBinaryRound = 32;

// --- Votes of one author in one round of n nodes.
// The maximum sizes in the encoding (node/codec): a body without votes, an ECHO, any other vote.
inline constexpr size_t kVotesHeadBytes = 38;
inline constexpr size_t kEchoBytes = 42;
inline constexpr size_t kOtherVoteBytes = 12;
inline constexpr size_t kMaxVotesInBody = 96;  // maximum of an honest node

// The accepted number of bodies, which also limits `seq`, and their total size.
constexpr uint64_t MaxVotesBodies(int n) { return 256 * static_cast<uint64_t>(n); }
constexpr size_t MaxVotesBytesPerRound(int n) { return 16 * 1024 * static_cast<size_t>(n); }

// The maximum number of votes of an honest node. It sends ENTER once for each phase. For each of
// the 2n slots, it sends at most one ECHO, one DECIDED, one AUX for each binary round, and both EST
// for each binary round, except EST(1) in the first. It sends a HINT if it is the coordinator, in
// every n-th of the 29 rounds from the fourth on.
//
// This is a theoretical maximum, because late rounds wait for days. MostVotesBytes assumes that
// each vote has its own body.
constexpr uint64_t MostVotes(int n) {
  const uint64_t nodes = static_cast<uint64_t>(n);
  const uint64_t hints = (kMaxBinaryRound - 3 + nodes - 1) / nodes;
  return 2 + 2 * nodes * (2 + (2 * kMaxBinaryRound - 1) + kMaxBinaryRound + hints);
}
constexpr size_t MostVotesBytes(int n) {
  const uint64_t echoes = 2 * static_cast<uint64_t>(n);
  return MostVotes(n) * (kVotesHeadBytes + kOtherVoteBytes) +
         echoes * (kEchoBytes - kOtherVoteBytes);
}

// Limits of the messages for rounds that this node has not joined yet. Enough for many new rounds
// at the same time.
inline constexpr size_t kMaxUnjoinedRounds = 1024;
inline constexpr size_t kMaxUnjoinedBytes = 16u << 20;
inline constexpr size_t kMaxUnjoinedBytesPerRound = 1u << 20;
inline constexpr size_t kMaxEvidencePerAuthor = 4;  // in one round: one of each type, and one more
// For all rounds together; the latest are kept. They show repeated misbehaviour, and use at most
// 16 MiB.
inline constexpr size_t kMaxEvidenceHeldPerAuthor = 32;

// The memory of the verifier's cache. Enough for the votes of a few minutes.
inline constexpr size_t kMaxVerifierCacheBytes = 64u << 20;

// A frame contains at most one payload or certificate, and some votes.
inline constexpr size_t kMaxFrameBytes = 4u << 20;

// --- Sizes that depend on the number of nodes n (SPEC section 1: f and q).
constexpr int Faulty(int n) { return (n - 1) / 3; }
constexpr int Quorum(int n) { return (n + Faulty(n) + 2) / 2; }  // ceil((n + f + 1) / 2)

// The size of an envelope without its body: exact in a bundle, a maximum in a frame.
inline constexpr size_t kEnvelopeBytes = 80;
// The canonical bytes: 512 for each node, the rest for criteria and parameters.
constexpr size_t MaxRosterBytes(int n) { return 8 * 1024 + 512 * static_cast<size_t>(n); }
constexpr size_t MaxCertificateBytes(int n) {
  return static_cast<size_t>(Quorum(n)) * (kMaxVotesBytes + kEnvelopeBytes) + 256;
}
// The maximum of all parts: the roster, the query, two slots with payload and certificate for each
// node, and a Decision of each node. Certificates come from other nodes as a whole, so the limits
// for one author do not apply to them.
constexpr size_t MaxBundleBytes(int n) {
  const size_t slot = kMaxPayloadBytes + kEnvelopeBytes + MaxCertificateBytes(n);
  return MaxRosterBytes(n) + kMaxQueryBytes + kEnvelopeBytes + 256 +
         static_cast<size_t>(n) * (2 * slot + kMaxDecisionBytes + kEnvelopeBytes);
}
inline constexpr size_t kMaxBundleBytes = MaxBundleBytes(kMaxNodes);
inline constexpr size_t kRecordPartBytes = 1u << 20;  // a part of a bundle in one frame

static_assert(kVotesHeadBytes + kMaxVotesInBody * kEchoBytes <= kMaxVotesBytes);
static_assert(MaxCertificateBytes(kMaxNodes) <= kMaxFrameBytes / 2);
static_assert([] {
  for (int n = 1; n <= static_cast<int>(kMaxNodes); ++n) {
    if (MostVotes(n) > MaxVotesBodies(n) || MostVotesBytes(n) > MaxVotesBytesPerRound(n)) {
      return false;
    }
  }
  return true;
}());

}  // namespace decentd::limits
