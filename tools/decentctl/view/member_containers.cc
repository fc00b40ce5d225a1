#include "tools/decentctl/view/member_containers.h"

#include <algorithm>

#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {

std::map<std::string, std::string> ContainersOfMembers(const Roster* roster) {
  std::map<std::string, std::string> containers;
  if (roster == nullptr) return containers;
  for (const RosterNode& node : roster->nodes()) {
    const auto has = [&](const std::string& address) {
      return std::ranges::count(node.addresses, address) > 0;
    };
    for (size_t i = 0; i < up::kMaxMembers; ++i) {
      if (has(up::NameOfNode(i) + ":7400")) containers[node.name] = up::NameOfNode(i);
      if (has(NameOfPod(i) + ".council:7400")) containers[node.name] = NameOfPod(i);
    }
  }
  return containers;
}

std::string DescribeContainers(const Roster* roster, const std::string& label) {
  std::string text;
  for (const auto& [member, container] : ContainersOfMembers(roster)) {
    if (member == container) continue;
    Append(text, label, "the member ", PrintableLine(member), " runs in the ",
           container.starts_with("decentd-") ? "pod " : "service ", container, "\n");
  }
  return text;
}

}  // namespace decentd
