#include "node/questions/asking/proof_file.h"

#include <memory>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/proof/bundle.h"
#include "node/proof/merge.h"

namespace decentd {

std::string ProofFileOf(const InquiryResult& result) {
  const CheckedBundle& proof = *result.proof;
  if (proof.query.parent && result.earlier) return result.earlier->bytes + proof.bytes;
  return result.later && result.later->query.parent ? proof.bytes + result.later->bytes
                                                    : proof.bytes;
}

absl::StatusOr<InquiryResult> VerifyProofFile(std::string_view bytes, const Roster* trusted) {
  const size_t size = FirstBundleSize(bytes);
  absl::StatusOr<CheckedBundle> first = VerifyBundleOrLocal(bytes.substr(0, size), trusted);
  if (!first.ok()) return first.status();
  if (size == bytes.size()) return ResultOfOneRound(*std::move(first));
  absl::StatusOr<CheckedBundle> second = VerifyBundleOrLocal(bytes.substr(size), trusted);
  if (!second.ok()) return InvalidArgument(second.status().message(), " (in the second bundle)");
  if (first->query.parent) std::swap(first, second);
  return JoinPasses(*std::move(first), *std::move(second));
}

absl::StatusOr<InquiryResult> JoinPasses(CheckedBundle first, CheckedBundle second) {
  if (absl::Status checked = CheckSecondPass(first, second); !checked.ok()) return checked;
  const bool replaced = second.aggregate && !KeepsFirstWinner(second.reply);
  CheckedBundle &delivered = replaced ? second : first, &other = replaced ? first : second;
  if (KnowsMergePrompt(*second.query.parent)) {
    delivered.checks.push_back({"parent", Concat("round ", second.round.Hex(), " quotes round ",
                                                 first.round.Hex(), " exactly")});
  }
  InquiryResult result = ResultOfOneRound(std::move(delivered));
  result.bill += BillOf(other);
  (replaced ? result.earlier_round : result.later_round) = other.round;
  (replaced ? result.earlier : result.later) = std::make_shared<CheckedBundle>(std::move(other));
  result.Derive();
  return result;
}

InquiryResult ResultOfOneRound(CheckedBundle round) {
  return ResultOfOneRound(std::make_shared<CheckedBundle>(std::move(round)));
}

}  // namespace decentd
