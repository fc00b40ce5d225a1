// A round's result for its client: an answer, tool calls, a refusal or an error.
// Each surface reads this result, and none decides it again. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/core/assurance.h"
#include "node/core/confidence.h"
#include "node/core/veto.h"
#include "node/proof/verify.h"

namespace decentd {

// A member's own words have passed no judge, so they stand only in the report.
inline constexpr char kRefusalText[] = "The council's models declined to answer this request.";

// A round's result for one client. Invariant: `cause` is set exactly if the ending is an error,
// and `reply` then has nothing that the council has refused.
struct Delivery {
  enum class Ending : uint8_t {
    kComplete,
    kToolCalls,
    kTokenLimit,  // also if the models reach the client's limit before their answers begin
    kFiltered,
    kRefusal,  // the round has failed, because the models refuse the question
    // Errors:
    kWithheld,
    kTooLong,
    kPictureUnseen,
    kFailed,
    kLowConfidence,     // the answer has a veto, or is below the client's minimum
    kFirstAnswerStays,  // a second pass without an answer, whose first round is not at hand
  };

  Ending ending = Ending::kComplete;
  Answer reply{};                        // without calls that are withheld
  std::string cause{};                   // of an error, with the next step
  std::optional<Assurance> assurance{};  // of the winner's calls
  bool withheld_by_default = false;      // kLowConfidence, although nobody has set a minimum
  std::optional<Answer> refused{};       // the winner, with kLowConfidence

  std::string Error() const;  // the message for the client; empty for other endings
  // For people, who read a refused text beside its warning. A program must get only `reply`.
  const Answer& shown() const { return refused ? *refused : reply; }
};

// The winners that a client accepts. Without a minimum, these are all that have no veto. The
// minimum `rejected` accepts each winner. Calls, judgements, reviews and checks have their own
// rules.
struct Demand {
  std::optional<ConfidenceLevel> minimum{};
};

// A reader's facts beyond the proof. By default, the round's own query decides.
struct DeliveryTerms {
  // The offer with the requirements for calls, which a query of an older roster cannot carry.
  const ToolOffer* required = nullptr;
  std::optional<Demand> demand{};  // of a later request for the same round
  const CheckedBundle *earlier = nullptr, *later = nullptr;  // the other pass of a merge
};

Delivery DeliveryOf(const CheckedBundle& bundle, const DeliveryTerms& terms = {});
const char* EndingName(Delivery::Ending ending);  // "complete", "tool_calls", ...

// False for reviews and checks. Also for an answer that the request's own token limit has cut,
// because judges dislike the cut.
bool IsSubjectToVeto(const CheckedBundle& bundle);
// The veto against the winning text or JSON value, whatever its client has demanded.
Veto VetoOf(const CheckedBundle& bundle);
const char* VetoName(Veto veto);  // "", "objection" or "outnumbered"

// Whether the answer ends at the query's own token limit, and not at a lower one of its member.
bool IsCutByRequest(const Query& query, const Answer& answer);

// Whether the round has failed, and more members cannot see its picture than can be faulty.
bool FailedWithoutSight(const CheckedBundle& bundle);

// REQUIRES: the round is decided. `position`: in the input of the aggregation.
const Answer& AnswerAt(const CheckedBundle& bundle, size_t position);

// The reply that the verdict signs (node/core/reply.h). Under older rosters, it is the winner. If
// no judge has read it, the text beside its calls remains only if enough members share this text.
// REQUIRES: the round is decided.
Answer DeliveredAnswer(const CheckedBundle& bundle);

// No value unless a member's answer with tool calls has won.
std::optional<Assurance> AssuranceOf(const CheckedBundle& bundle,
                                     const ToolOffer* required = nullptr);

// Whether the answer has this score, also from enough judges that have read all of it.
// REQUIRES: the round is decided.
bool PassesGate(const CheckedBundle& bundle, size_t position, double min_score);

}  // namespace decentd
