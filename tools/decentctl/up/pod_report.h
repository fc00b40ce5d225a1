// A pod's report for deploy/kubernetes/up, which cannot read its volumes. The text has lines of
// three kinds:
//
//   decentd-card/...            the pod's present key, from its log
//   decentd-roster/...          NodeRosters::switched; the images of all releases can print one
//   adopted decentd-roster/...  NodeRosters::adopted
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/decentctl/up/node_rosters.h"

namespace decentd::up {

struct PodReport {
  std::optional<RosterNode> card{};
  NodeRosters rosters{};
};

std::string RenderPodRosters(const NodeRosters& rosters);
// Ignores damaged lines, so that one pod cannot block the repair of the others.
PodReport ParsePodReport(std::string_view text);

}  // namespace decentd::up
