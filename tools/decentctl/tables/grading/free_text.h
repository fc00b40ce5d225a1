// Decides whether a free text gives an accepted answer. Pure, thread-safe.
#pragma once

#include <string>
#include <vector>

namespace decentd::evaluation {

bool GivesAnswer(const std::string& text, const std::vector<std::string>& accepted,
                 const std::string& question);

}  // namespace decentd::evaluation
