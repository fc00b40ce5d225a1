// A proposed roster, as a node reports it (API.md, GET /v1/roster/proposals).
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace decentd {

struct RosterProposal {
  std::string id{};  // the code of the roster
  uint32_t epoch = 0;
  std::string line{};  // the roster, for a newcomer's `decentctl join`
  std::vector<std::string> changes{};
  std::vector<std::string> warnings{};  // about the change, and not about the new roster itself
  std::vector<std::string> proposers{}, approvals{};  // names of present members
  int approvals_needed = 0;
  bool approved = false;  // by this node's operator
  bool removes_this_node = false;
  int members_needed = 0;                      // that must serve the new roster
  std::vector<std::string> missing_members{};  // of the new roster, while too few serve it
  // Enough members serve the new roster, but too few of the present one are left to approve it.
  bool needs_retire = false;
  std::vector<std::string> awaited_members{};  // the switch waits until these newcomers run
  // The error for new questions, if the others have moved to this roster without this node.
  std::string refusal{};

  bool HasQuorum() const { return std::cmp_greater_equal(approvals.size(), approvals_needed); }
  bool HasRemovedThisNode() const { return removes_this_node && HasQuorum(); }
};

}  // namespace decentd
