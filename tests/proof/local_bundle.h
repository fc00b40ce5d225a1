// Creates the proof of a local round, as the member's twin would store it.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/conclusion.h"
#include "node/proof/bundle.h"

namespace decentd::testing {

inline Query AsLocal(Query query, const std::string& member) {
  query.members = {member};
  query.judges_optional = query.local = true;
  return query;
}

// REQUIRES: `signed_query` comes from AsLocal, and `member` has the key of its member.
inline Bundle MakeLocalBundle(const Roster& roster, const Envelope& signed_query,
                              const Signer& member) {
  const Query query = DecodeQuery(signed_query.body).value();
  const RoundId round{Sha256(signed_query.body)};
  const Roster twin = RosterOf(roster, round, query);
  const Slot slot{Phase::kAnswer, twin.only_voter().value()};
  const auto sign = [&](const auto& value) {
    return std::make_shared<const Envelope>(SignStatement(member, twin, slot.author, value));
  };
  const Answer answer{"Lima", "model", "stop", {}};
  const auto proposal = sign(Propose{round, slot.phase, answer});
  const Digest digest = Sha256(proposal->body);
  AgreedSets sets;
  sets.round = round;
  sets.answers.push_back({slot.author, digest, &answer});
  const Verdict verdict = Conclude(twin, query, std::move(sets)).verdict;
  return {roster.CanonicalBytes(),
          std::make_shared<const Envelope>(signed_query),
          {{slot, proposal, {sign(Votes{round, 0, {vote::Echo{slot, digest}}})}}},
          {sign(Decision{round, verdict.Encode(), Closed::kNone, Closed::kNone})}};
}

}  // namespace decentd::testing
