#include "node/questions/asking/unpriced.h"

#include <variant>

#include "node/base/text/text.h"
#include "node/proof/bill.h"

namespace decentd {

std::set<std::string> UnpricedMembers(const CheckedBundle& proof) {
  std::set<std::string> names;
  for (NodeIndex member{0}; member.value < proof.roster.n(); ++member.value) {
    if (BillOf(proof, member).in_plan) names.insert(proof.roster.node(member).name);
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      const Propose* propose = ProposalOf(proof, phase, member);
      if (propose == nullptr) continue;
      const Usage usage = ReportedUsage(*propose);
      const bool billed =
          !std::holds_alternative<Abstain>(propose->payload) || usage.prompt_tokens > 0u;
      if (billed && !usage.cost_micro_usd) names.insert(proof.roster.node(member).name);
    }
  }
  return names;
}

std::set<std::string> UnpricedMembers(const InquiryResult& result) {
  std::set<std::string> names;
  for (const SharedProof& proof : {result.earlier, result.proof, result.later}) {
    if (proof != nullptr) names.merge(UnpricedMembers(*proof));
  }
  return names;
}

std::string UnpricedWarning(std::string_view limit, const std::set<std::string>& members) {
  if (members.empty()) {
    return Concat(limit, " cannot be checked before this question, because recent rounds do not ",
                  "show the members' prices");
  }
  return Concat(limit, " does not count the calls of ", Join(members, ", "),
                ", whose cost is unknown or in a plan, which can bill them; limit the tokens, ",
                "or set a server's prices in its node.yaml");
}

}  // namespace decentd
