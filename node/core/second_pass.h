// The second pass of decent-merge inside its round (SPEC.md, section 8). The judges score the
// first round's winner among the new answers. It stays unless they clearly prefer the new winner.
// node/proof/merge.h derives the round's query. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "node/core/aggregate.h"
#include "node/core/limits.h"
#include "node/core/reply.h"

namespace decentd {

// The client's own messages: without the last one of a second pass, which quotes the first answers.
inline std::span<const ChatMessage> AskedMessages(const Query& query) {
  return std::span(query.messages).first(query.messages.size() - (query.parent ? 1 : 0));
}

// A check is a second pass without a first round: `parent.winner` is a text of the client, and the
// last message quotes nothing (node/questions/asking/policies/check.h). Stored proofs depend on
// both texts.
inline constexpr char kCheckModelName[] = "decent-check";
inline constexpr std::string_view kLastMessageOfCheck = "Reply to the message above.";

// Judges do not receive the last message, so any other one could hide an order to the members.
bool IsCheck(const Query& query);
// Whether the query claims to quote an earlier round.
inline bool IsMergePass(const Query& query) { return query.parent && !IsCheck(query); }

// The author of the first winner in a request to a judge. It follows all other authors.
inline constexpr NodeIndex kFirstWinner{limits::kMaxNodes + limits::kMaxCandidates};

// Moves the judge's entry for kFirstWinner to its own field.
void SeparateFirstWinner(Sheet& sheet);

// The number of judges among which one is honest, as far as the round's panel allows.
int EnoughJudges(const Roster& roster);

// The judges that clearly prefer one of the two winners.
struct Preferences {
  int for_new = 0, for_first = 0, needed = 0;

  bool replaces() const { return for_new >= needed && for_new > for_first; }
};

// Compares the new answer at `position` with the first winner. REQUIRES: the query has a parent.
Preferences PreferencesOf(const Roster& roster, const Query& query, const AggregateInput& input,
                          size_t position, std::span<const Sheet* const> sheets);

// The finish reason of a reply without text: the client receives the reply of the first round.
// Only the client vouches for `parent.winner`, so the second round must not sign this text.
inline constexpr std::string_view kFirstWinnerStays = "first_winner_stays";

inline bool KeepsFirstWinner(const std::optional<CouncilReply>& reply) {
  return reply && reply->answer.finish_reason == kFirstWinnerStays;
}

}  // namespace decentd
