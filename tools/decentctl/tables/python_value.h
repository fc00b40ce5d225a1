// Reads lists and dictionaries as Python or NumPy print them, which pandas writes into cells. Pure.
#pragma once

#include <string>

namespace decentd::evaluation {

// The same value as JSON. For other texts, the result is not valid JSON.
std::string PythonAsJson(const std::string& text);

}  // namespace decentd::evaluation
