// One judgement by written scores (SPEC.md, section 7). If a prompt is too long for the model,
// it is divided into two: by answers, or by halves of the question or of one answer. Each part of
// an answer meets each part of the question, and the lowest scores count.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/llm/judge/judge_group.h"
#include "node/llm/judge/judge_run.h"
#include "node/llm/judge/judge_texts.h"
#include "node/llm/model_options.h"

namespace decentd::llm {

class ScoreJudging final : public JudgeRun {
 public:
  // `secret` is the node's own (judge_labels.h). REQUIRES: the pointers outlive the run, and the
  // request has criteria and answers, sorted by length.
  ScoreJudging(const PromptSet* prompts, const JudgeConfig* options, const Digest& secret,
               JudgeRequest request, Clock::time_point deadline, JudgeMemory* memory);

  ModelCall FirstCall() override;
  Step Next(CallResult result) override;

 private:
  // The content of one prompt.
  struct Task {
    std::vector<size_t> answers;
    TextRange question;
    std::optional<TextRange> part{};  // of the only answer
    int halvings = 0;
    // Some servers count the reply's token limit as a part of the context.
    bool short_reply = false;
  };

  Step StartTask();
  void EndTask();
  // Adds smaller tasks with the same content. False if the task is too small.
  bool Divide(Task task);
  size_t BytesOfAnswers(const Task& task) const;
  Excerpt ExcerptOf(const Task& task) const;
  std::string Scorer() const;

  const JudgeConfig* options_;
  JudgeContext context_;
  std::optional<JudgedQuestion> question_;  // from the first call on
  std::vector<std::string> texts_;  // of the answers

  std::vector<Task> tasks_;  // the last one is next
  Task task_;
  std::unique_ptr<JudgeGroup> group_;  // of task_
  // The bytes of the latest prompt that was too long. Separate for each set of answers, because
  // an author chooses how many tokens its bytes need.
  std::map<std::vector<size_t>, size_t> too_long_;
  Findings findings_;
};

}  // namespace decentd::llm
