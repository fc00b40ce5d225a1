// The result of a round for its client, in no vendor's format. Pure, thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "node/api/error_reply.h"
#include "node/proof/bill.h"
#include "node/proof/delivery.h"
#include "node/questions/asking/inquiry.h"
#include "node/questions/report/json.h"

namespace decentd {

inline constexpr char kConfidenceHeader[] = "Decent-Confidence";

// One round can have two replies: the question to the user, and the approved calls. This function
// turns the id of each reply into the id of the other.
inline RoundId ApprovedId(RoundId id) {
  id.digest.bytes.back() ^= 0xFF;
  return id;
}

struct RoundResult {
  using Ending = Delivery::Ending;  // never an error

  std::shared_ptr<const CheckedBundle> proof;
  ChatMessage message{};  // the answer, or the words of a refusal; its calls have ids
  Ending ending = Ending::kComplete;
  // Of the winner's last attempt. Agents learn from these tokens how full the context is.
  Bill usage{};
  Json extras = Json::object();  // members that each format adds to its reply: "decent", "receipt"
  bool approved = false;         // the user has approved the calls, which were withheld

  RoundId id() const { return approved ? ApprovedId(proof->round) : proof->round; }
};

// The round's Delivery as a result or as an error. The error also has the `extras`.
std::variant<RoundResult, ApiError> ResultOfRound(const InquiryResult& result,
                                                  Json extras = Json::object());

using JudgeErrors = std::map<std::string, std::string>;  // by the judge's name

// The message that asks the user about the round's calls. REQUIRES: they are withheld.
RoundResult QuestionResult(const InquiryResult& result, std::string_view code,
                           Json extras = Json::object(), const JudgeErrors& errors = {});

// The round's calls without the text beside them, which the user has not seen.
// REQUIRES: an answer with calls has won.
RoundResult ApprovedResult(const InquiryResult& result, Json extras = Json::object());

// The reply with this id as a part of a later conversation. A question has no code there.
std::optional<RoundResult> EarlierResult(const InquiryResult& result, const RoundId& id);

}  // namespace decentd
