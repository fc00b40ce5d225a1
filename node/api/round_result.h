// The result of a round for its client, in no vendor's format. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>

#include "node/api/error_reply.h"
#include "node/proof/bill.h"
#include "node/proof/verify.h"
#include "node/report/json.h"

namespace decentd {

struct RoundResult {
  enum class Ending : uint8_t { kComplete, kToolCalls, kTokenLimit, kFiltered, kRefusal };

  std::shared_ptr<const CheckedBundle> proof;
  ChatMessage message{};  // the answer, or the words of a refusal; its calls have ids
  Ending ending = Ending::kComplete;
  // Of the winner's last attempt. Agents learn from these tokens how full the context is.
  Bill usage{};
  Json extras = Json::object();  // members that each format adds to its reply: "decent", "receipt"
};

// Whether the round has failed, and more members cannot see its picture than can be faulty.
bool FailedWithoutSight(const CheckedBundle& proof);

// An error if the round has failed, or if the winner's calls are withheld. The error also has the
// `extras`. A round that has failed because the models refuse the question is a refusal. If they
// reach the client's token limit before their answers, the result is empty and cut.
std::variant<RoundResult, ApiError> ResultOfRound(const std::shared_ptr<const CheckedBundle>& proof,
                                                  Json extras = Json::object());

}  // namespace decentd
