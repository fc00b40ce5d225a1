// Reads the labels in a cell of the answer column. Users' files can have "Team: bug" or
// "bug (a crash)", and must keep their meaning. These forms are frozen: add no word to them, and
// apply them to no reply of a model. Pure.
#pragma once

#include <string>

#include "tools/decentctl/tables/row_prompt.h"

namespace decentd::evaluation {

// The PlainValue of the labels. Throws BadRow for other texts. REQUIRES: the form has labels.
std::string RightLabels(const AnswerForm& form, const std::string& cell);

}  // namespace decentd::evaluation
