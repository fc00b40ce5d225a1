// Derives the verdict of a round from its agreed sets (SPEC.md, sections 8 and 9). Nodes sign
// this verdict, and the verifier compares it with the signed one. Pure.
#pragma once

#include <optional>
#include <vector>

#include "node/core/aggregate.h"
#include "node/core/reply.h"
#include "node/core/verdict.h"

namespace decentd {

template <class T>
struct AgreedSlot {
  NodeIndex author;
  Digest digest;
  const T* payload = nullptr;  // null for an Abstain
};

// Both sets are ascending by author. Each sheet scores exactly the answers that are not Abstains.
struct AgreedSets {
  RoundId round{};
  std::vector<AgreedSlot<Answer>> answers{};
  std::vector<AgreedSlot<Sheet>> sheets{};
  bool has_cancelled_answer = false, has_cancelled_sheet = false;
};

struct Conclusion {
  Verdict verdict{};
  // Empty unless the round is decided:
  std::optional<AggregateInput> input{};
  std::optional<AggregateResult> aggregate{};
  std::optional<CouncilReply> reply{};  // only with Feature::kSignedReply
};

AggregateInput InputOf(const Roster& roster, const Query& query, const AgreedSets& sets);

// `roster` has the panels of the round. Sheets are ignored if phase S does not run. Without sheets,
// the outcome is kTooFewSheets exactly if phase S must run.
Conclusion Conclude(const Roster& roster, const Query& query, AgreedSets sets);

}  // namespace decentd
