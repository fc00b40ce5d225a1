#include "tools/decentctl/tables/evaluate/sample.h"

#include <map>
#include <utility>

#include "tools/decentctl/tables/evaluate/default_grading.h"

namespace decentd::evaluation {

void KeepStoredInstruction(Question& question, const StoredTest& is_stored) {
  if (!question.reference.options.empty() || is_stored(question.query)) return;
  std::vector<Reference> kinds = {{Grading::kText, {"yes"}}};
  for (const auto& [name, grading] : GradingsByName()) kinds.push_back({grading});
  for (const Reference& kind : kinds) {
    Query other = question.WithInstruction(InstructionFor(kind));
    if (!is_stored(other)) continue;
    question.query = std::move(other);
    question.other_instruction = true;
    return;
  }
}

void DrawSample(std::vector<Question>& questions, size_t limit, const StoredTest& is_stored) {
  std::multimap<std::pair<bool, Digest>, Question> sorted;
  for (Question& question : questions) {
    const std::pair rank(!is_stored(question.query), Sha256(question.reference.question));
    sorted.emplace(rank, std::move(question));
  }
  questions.clear();
  for (auto& [rank, question] : sorted) {
    if (limit == 0 || questions.size() < limit) questions.push_back(std::move(question));
  }
}

}  // namespace decentd::evaluation
