// "decent-merge" asks again with the first round's answers, so that each member can combine them.
#include "node/proof/merge.h"

#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

void AskAsUsual(const Roster&, InquiryRequest&) {}

bool AskSecondPass(std::span<const SharedProof> rounds, const InquiryRequest& request, Step& step) {
  const CheckedBundle& last = *rounds.back();
  if (last.query.parent || WhyNoMerge(last)) return false;
  step.query.Become(last.roster, SecondQuery(last));
  step.query.nonce = request.nonce;
  step.fixed_committee = true;
  step.reason = "Second pass: each member reads the answers, and writes a new one.";
  return true;
}

}  // namespace

extern const Policy kMerge{kMergeModelName, AskAsUsual, AskSecondPass};

}  // namespace decentd
