// The questions of an evaluation, from the columns that CLI.md lists. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "tools/decentctl/tables/grading/grading.h"
#include "tools/decentctl/tables/question_options.h"

namespace decentd::evaluation {

struct Question {
  size_t line = 0;
  nlohmann::ordered_json row{};  // only for a grader
  Query query{};
  Reference reference{};
  bool other_instruction = false;  // the query is a stored one, which was made for another grading

  Query WithInstruction(const std::string& instruction) const;
};

struct Questions {
  std::vector<Question> list{};                     // with distinct queries
  std::vector<std::string> problems{}, warnings{};  // those of rows begin with "line N: "
};

Questions ReadQuestions(const std::string& text, const QuestionOptions& options);

// The accepted answers or calls, for people.
std::string Expected(const Reference& reference);

}  // namespace decentd::evaluation
