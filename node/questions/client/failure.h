// Why a question has no result. A front end turns it into words, and into an exit status.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "absl/status/status.h"
#include "node/council/council.h"
#include "node/questions/client/round_fetch.h"

namespace decentd {

// The end of a call without a result. Invariant: kDetached and kLeft have a `round`, and
// kUnfinished has a `state`.
struct Failure {
  enum class Kind : uint8_t {
    kInvalidRequest,  // no node was asked
    kOverLimit,       // of the request's cost
    kNoKey,           // to sign the question with
    kRefused,         // by the nodes, or by the limit of an API key
    kNoQuorum,
    kUnreachable,
    kNotFound,
    kUnfinished,  // a fetched round has no proof
    kInvalidProof,
    kGivenUp,
    kTimedOut,
    kRoundFailed,  // for certain, although it has no proof yet
    kCancelled,
    kDetached,  // as the observer has planned, after a node has accepted the question
    kLeft,      // the observer has stopped waiting, and the round continues
    kError,
  };

  Kind kind;
  std::string message;  // can have words of nodes, so it is not safe to print
  std::optional<RoundId> round{};
  std::string node{};                   // for kNoQuorum: the address that has reported it
  std::optional<RoundSummary> state{};  // as one node reports it
};

template <class T>
using OrFailure = std::variant<T, Failure>;

// For an error of a CouncilClient.
Failure FailureOf(const absl::Status& status);
Failure FailureOf(const FetchFailure& failure);

}  // namespace decentd
