// Finds the rounds that belong together, from their proofs alone (SPEC.md, "Deletion"). Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/proof/verify.h"

namespace decentd {

// REQUIRES: all rounds have one signer and one API key.
class ConversationLinks {
 public:
  struct Times {
    int64_t started_unix_ms = 0, finished_unix_ms = 0;
  };

  // `proof`: null if the round is open. The links keep neither the query nor the proof.
  void Add(const RoundId& round, const Query& query, const CheckedBundle* proof, Times times);

  // Both results contain the round, which must have been added.
  std::set<RoundId> ConversationOf(const RoundId& round) const;
  // The rounds that one request has started.
  std::set<RoundId> PassesOf(const RoundId& round) const;

 private:
  // An answer, or its copy in a later query. Clients change white space and the ids of calls.
  struct Reply {
    Digest text{};  // zeros without a text
    std::string calls{};
    bool stopped = false;  // the user has not waited for the answer

    bool Repeats(const Reply& answer) const;
  };
  // An earlier turn in a query: the digest of the messages before a reply, and this reply.
  struct Step {
    Digest asked;
    Reply reply;
  };
  struct Round {
    RoundId id;
    Times times;
    std::optional<RoundId> parent{};
    std::vector<Step> steps{};     // oldest first
    std::vector<Reply> answers{};  // empty unless the round is decided
    bool is_merge = false;
    bool is_automatic = false, has_committee = false;
    bool withholds_call = false;
  };
  using Links = std::vector<std::pair<RoundId, RoundId>>;

  static Reply ReplyOf(const std::string& text, const std::vector<ToolCall>& calls);
  static bool IsFurtherPass(const Round& earlier, const Round& later);
  static std::set<RoundId> ReachedFrom(const RoundId& round, const Links& links);
  const Round* SourceOf(const Step& step, const Round& follower) const;
  std::optional<RoundId> PredecessorOf(const Round& round) const;

  // By the digest of the messages before the answer; oldest first.
  std::map<Digest, std::vector<Round>> rounds_;
};

}  // namespace decentd
