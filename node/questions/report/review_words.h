// The words with which displays describe a finding. No proof depends on them. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/core/review.h"

namespace decentd {

// "src/db.py:41" or "line 41", each once. The first is the finding's own.
std::vector<std::string> PlacesOf(const ListedFinding& finding);

// "found by 1 of 3 (alice), confirmed by 2 judges"
std::string CountsOf(const ListedFinding& finding);

// An item of a list.
std::string FindingMarkdown(const ListedFinding& finding);

}  // namespace decentd
