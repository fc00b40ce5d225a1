// "decent-review" lists the faults that the members find in the last message.
#include <algorithm>

#include "node/core/limits.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

// Each judge reads all findings, so the cost grows with the square of this number.
constexpr uint32_t kUsualReviewers = 7;

void AskForFindings(const Roster& roster, InquiryRequest& request) {
  request.review = true;
  request.wait_for_all = true;  // the slowest member's findings count too
  request.judges_optional = false;
  request.min_confidence.reset();  // each finding has its own level
  // Chat programs offer their tools with every message.
  if (request.offer.use != ToolUse::kRequired) request.offer = {};
  const uint32_t size = std::clamp(2 * static_cast<uint32_t>(roster.faulty_members()) + 1,
                                   kUsualReviewers, limits::kMaxReviewers);
  if (request.committee == 0 && LargestCommittee(roster) >= size) request.committee = size;
}

}  // namespace

extern const Policy kReviewPolicy{kReviewModelName, AskForFindings, AskOnlyOnce};

}  // namespace decentd
