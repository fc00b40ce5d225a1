// Decides which answers to a question are right (CLI.md). Pure, thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/core/message.h"

namespace decentd::evaluation {

enum class Grading { kChoice, kNumber, kFormula, kText, kExact, kToolCall, kRegex, kFindings };
const std::map<std::string, Grading>& GradingsByName();

struct Reference {
  Grading grading = Grading::kText;
  std::vector<std::string> accepted{};  // for choices: capital letters; for findings: all of them
  std::string question{};
  std::vector<std::string> options{};
  std::vector<ToolCall> calls{};  // in any order; empty if a right answer calls no tool
  bool needs_all = false;         // for texts and patterns: one accepted answer is not enough
};

struct Grade {
  bool right = false;
  // The answer's vote for plurality, or empty. It does not depend on the accepted answers.
  std::string result{};
  bool comparable = true;  // otherwise `result` only identifies the text, and plurality is unknown
  double found = 0;        // for kFindings: the share of them that the answer names
};

// `offer` names the prose arguments.
std::vector<Grade> GradeAnswers(const Reference& reference, const std::vector<Answer>& answers,
                                const ToolOffer& offer = {});

// Whether the right answer is yes, no, true or false.
bool IsClosed(const Reference& reference);

}  // namespace decentd::evaluation
