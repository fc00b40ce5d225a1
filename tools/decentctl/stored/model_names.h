// Up to release 0.5, `up` has kept no record of names, and a node has kept its name with each new
// model. These functions read the traces of the former models in the node's folder.
#pragma once

#include <cstddef>
#include <vector>

#include "tools/decentctl/base/site.h"
#include "tools/decentctl/up/name_record.h"

namespace decentd::up {

// From the list of the models that `up` has applied. They have no `member`.
std::vector<NamedModel> FormerModels(const Site& site, size_t node);

// Retires the names in the numbered copies of node.yaml.
void RetireCopies(const Site& site, size_t node, NameRecord& record);

}  // namespace decentd::up
