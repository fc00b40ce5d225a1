// Chooses and orders the questions of a run.
#pragma once

#include <functional>
#include <vector>

#include "tools/decentctl/tables/evaluate/questions.h"

namespace decentd::evaluation {

using StoredTest = std::function<bool(const Query&)>;

// The default instruction follows from the grading. If a question is stored only with the
// instruction of another grading, it receives that instruction, so that its proof stays in use.
void KeepStoredInstruction(Question& question, const StoredTest& is_stored);

// Keeps `limit` questions (0: all), the stored ones first. The order is otherwise random and fixed,
// because files are often sorted by topic.
void DrawSample(std::vector<Question>& questions, size_t limit, const StoredTest& is_stored);

}  // namespace decentd::evaluation
