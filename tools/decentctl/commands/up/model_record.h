// Chooses the roster's name for a node's models. Conversations, batches and the hook recognise a
// member by this name. It therefore changes whenever a model or its server does, and it returns
// when they do. A file beside node.yaml records each name that the node has had.
#pragma once

#include <optional>
#include <string>

#include "tools/decentctl/commands/up/plan.h"

namespace decentd::up {

struct NamedModels {
  std::string name;
  FileChange record;
};

// `present`: the name in the stored roster, unless the node joins. `name`: for models that the node
// has not had. If it is taken, it gets a mark.
NamedModels NameModels(const Site& site, size_t node, const NodeConfig& planned,
                       const std::optional<std::string>& present, std::string name);

}  // namespace decentd::up
