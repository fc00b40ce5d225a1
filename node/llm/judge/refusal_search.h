// Finds the answers that a judge cannot process, so that it can score the others. Either its server
// refuses such an answer, or its replies are unusable. f such answers of n need at most
// 2 + f * (log2(n) + 2) prompts. Pure.
#pragma once

#include <cstddef>
#include <vector>

namespace decentd::llm {

// The first prompt shows every answer. REQUIRES: Refused or Accepted after each prompt until
// done().
class RefusalSearch {
 public:
  explicit RefusalSearch(size_t answers);

  struct Step {
    std::vector<size_t> answers;  // to show together; empty: the question with a placeholder
    bool scores = true;           // the scores count; false: only the answers to blame are searched
  };
  const Step& step() const { return step_; }
  bool done() const { return step_.scores && step_.answers.empty(); }

  // False if the question itself is refused. The search gives an answer up only after a refused
  // prompt that showed no other answer.
  bool Refused();
  void Accepted();
  // In place of Accepted for the question alone: shows all open answers together once more.
  void Again();

 private:
  static void Remove(const std::vector<size_t>& answers, std::vector<size_t>& from);
  void Choose();

  std::vector<size_t> open_;       // neither scored nor given up
  std::vector<size_t> suspects_;   // at least one of these is refused
  bool suspects_refused_ = false;  // by a prompt that showed just them
  bool question_accepted_ = false;
  Step step_;
};

}  // namespace decentd::llm
