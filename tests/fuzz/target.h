// A fuzz target: a reader of untrusted bytes, with its properties and its first inputs.
#pragma once

#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::fuzz {

struct Target {
  void (*run)(std::string_view input);  // ends the process if a property fails
  std::vector<std::string> seeds;
};

Target Codec();
Target Bundles();
Target Requests();
Target ModelOutput();
Target Scores();
Target Schemas();
Target Configuration();
Target Documents();
Target Secrets();

// libFuzzer prints the caller, and keeps the input.
inline void Require(bool property) {
  if (!property) std::abort();
}

// Removes the first line from the input, and returns it.
inline std::string_view TakeLine(std::string_view& input) {
  const std::string_view line = input.substr(0, input.find('\n'));
  input.remove_prefix(line.size() + (line.size() < input.size() ? 1 : 0));
  return line;
}

}  // namespace decentd::fuzz
