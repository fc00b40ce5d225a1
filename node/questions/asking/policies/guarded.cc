#include "node/questions/asking/policies/guarded.h"

#include "node/questions/asking/policy.h"

namespace decentd {
namespace {

// A tool that already has a guard keeps it, because the operator may allow missing judges.
void GuardAllTools(const Roster&, InquiryRequest& request) {
  for (Tool& tool : request.offer.tools) {
    if (tool.guard == Guard::kNone) tool.guard = Guard::kAllJudges;
  }
}

}  // namespace

extern const Policy kGuarded{kGuardedModelName, GuardAllTools, AskOnlyOnce};

}  // namespace decentd
