#include "node/questions/asking/policies/solo.h"

#include "node/questions/asking/policy.h"

namespace decentd {
namespace {

// A tool call still gets the member's own judge (core/equal_answers.h).
void SkipJudgeOfText(const Roster&, InquiryRequest& request) {
  request.judges_optional = request.candidates.empty();
}

}  // namespace

extern const Policy kSolo{kSoloModelName, SkipJudgeOfText, AskOnlyOnce};

}  // namespace decentd
