// The values of a deletion on the operator's socket. The readers take a missing field as empty.
#pragma once

#include <vector>

#include "node/council/deletion.h"
#include "node/questions/report/json.h"

namespace decentd {

Json ToJson(const DeletionWish& wish);
DeletionWish WishFromJson(const Json& json);

Json ToJson(const std::vector<RoundToDelete>& rounds);
std::vector<RoundToDelete> RoundsToDeleteFromJson(const Json& json);

Json ToJson(const Selection& selection);
Selection SelectionFromJson(const Json& json);

}  // namespace decentd
