// Decides which node runs which model. A model that the council has stays at its node, with its
// key, its rounds and the operator's edits. A node that loses its model stays as a witness while a
// later node has one, because clients know the first node's address.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/up/members.h"
#include "tools/decentctl/up/name_record.h"

namespace decentd::up {

struct PresentNode {
  std::string name{};
  std::string model{};  // ListedModel; empty for a witness, and for a node that has left
  // The council's own files have this model too. In a container, a faulty node could otherwise
  // claim another node's model, and receive its API key.
  bool confirmed = true;
  bool removed = false;  // by a proposal, while its container remains
  ModelRole role = ModelRole::kBoth;
};

// Equal for a node and for the entry of the list that means it. Empty for a witness.
std::string ListedModel(const Site& site, const NodeConfig& config);

// One member for each node of the next roster. `listed`: from ParseLists.
std::vector<Member> PlaceModels(const Site& site, const std::vector<PresentNode>& present,
                                const NameRecord& record, const std::vector<Member>& listed);

// The command line: a whole list, or changes of the stored one.
struct WantedModels {
  std::vector<std::string> list{}, evaluators{}, add{}, remove{};
};
// The members for MakePlan. Empty if nothing is wanted.
absl::StatusOr<std::vector<Member>> PlaceInCouncil(const Site& site, const WantedModels& wanted);

}  // namespace decentd::up
