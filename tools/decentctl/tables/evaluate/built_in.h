// The questions of deploy/examples/questions.jsonl, for an evaluation without a file.
#pragma once

#include <string>
#include <string_view>

namespace decentd::evaluation {

inline constexpr std::string_view kBuiltInName = "the built-in sample";
inline constexpr std::string_view kBuiltInCaveat =
    "A language model wrote the questions of this sample, and they are too few to rank models. "
    "'decentctl evaluate --print-sample' prints them as a template for your own.";

std::string_view BuiltInQuestions();

// The folder for their proofs. It is the same in each working directory, so that a second run is
// free. Creates its parent.
std::string BuiltInState();

}  // namespace decentd::evaluation
