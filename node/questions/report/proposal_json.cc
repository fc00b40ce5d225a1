#include "node/questions/report/proposal_json.h"

namespace decentd {

Json ToJson(const RosterProposal& proposal) {
  return {{"id", proposal.id},
          {"epoch", proposal.epoch},
          {"changes", proposal.changes},
          {"warnings", proposal.warnings},
          {"proposers", proposal.proposers},
          {"approvals", proposal.approvals},
          {"approvals_needed", proposal.approvals_needed},
          {"approved", proposal.approved},
          {"removes_this_node", proposal.removes_this_node},
          {"members_needed", proposal.members_needed},
          {"missing_members", proposal.missing_members},
          {"needs_retire", proposal.needs_retire},
          {"awaited_members", proposal.awaited_members},
          {"refusal", proposal.refusal},
          {"line", proposal.line}};
}

absl::StatusOr<RosterProposal> ProposalFromJson(const Json& json) {
  RosterProposal proposal;
  try {
    json.at("id").get_to(proposal.id);
    json.at("epoch").get_to(proposal.epoch);
    json.at("changes").get_to(proposal.changes);
    json.at("proposers").get_to(proposal.proposers);
    json.at("approvals").get_to(proposal.approvals);
    json.at("approvals_needed").get_to(proposal.approvals_needed);
    json.at("approved").get_to(proposal.approved);
    json.at("removes_this_node").get_to(proposal.removes_this_node);
    json.at("line").get_to(proposal.line);
    json.at("members_needed").get_to(proposal.members_needed);
    json.at("missing_members").get_to(proposal.missing_members);
    json.at("needs_retire").get_to(proposal.needs_retire);
    proposal.awaited_members = json.value("awaited_members", proposal.awaited_members);
    proposal.warnings = json.value("warnings", proposal.warnings);
    proposal.refusal = json.value("refusal", proposal.refusal);
  } catch (const Json::exception& error) {
    return absl::InternalError(std::string("invalid proposal in the reply: ") + error.what());
  }
  return proposal;
}

}  // namespace decentd
