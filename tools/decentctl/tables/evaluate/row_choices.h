// Finds the options of a multiple-choice question in the layouts of public data sets. Pure.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/tables/cells.h"
#include "tools/decentctl/tables/evaluate/choice_notation.h"

namespace decentd::evaluation {

// The options in the order of the file: from a list, or from a series such as choice0, choice1.
// `columns`: the user's choice, or empty. Without `has_answer`, answer1 and answer2 are no options.
Choices ListedChoices(Cells& cells, const Texts& columns, bool has_answer);

// Options that the file divides into right and wrong ones, or else `listed`. The right one is often
// the first, so their order follows from a hash of `seed` and their texts.
Choices MarkedChoices(Cells& cells, const Cell& answer, Choices listed, const std::string& seed);

// The names of the unused cells that seem to be the options to which `answer` refers.
Texts SuspectedChoices(const std::vector<Cell>& unused, const std::string& answer);

}  // namespace decentd::evaluation
