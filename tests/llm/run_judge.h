// A judgement without a backend: the test replies to each call.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "node/llm/judge/judge_sheet.h"
#include "node/llm/judge/judging.h"
#include "node/llm/judge/tool_judging.h"
#include "tests/llm/testing.h"

namespace decentd::llm {

struct Judged {
  JudgeResult result;
  std::vector<std::string> labels;  // of the first prompt
  int calls = 0;
};

inline Judged RunJudge(const std::string& secret, JudgeRequest request,
                       const std::function<CallResult(const ModelCall&)>& reply,
                       const PromptSet& prompts = BuiltInPrompts(), JudgeMemory* earlier = nullptr) {
  const JudgeSheet sheet(request);
  const JudgeConfig options;
  JudgeMemory memory;
  ScoreJudging run(&prompts, &options, Sha256(secret), request,
                   Clock::time_point::max(), earlier != nullptr ? earlier : &memory);
  Judged judged;
  JudgeRun::Step step = run.FirstCall();
  while (auto* call = std::get_if<ModelCall>(&step)) {
    if (++judged.calls == 1) {
      for (const ShownAnswer& shown : call->judge->answers) judged.labels.push_back(shown.id);
    }
    step = run.Next(reply(*call));
  }
  judged.result = sheet.Fill(std::get<Findings>(step));
  return judged;
}

// The prompt with all texts of the request.
inline JudgePrompt PromptOf(const JudgeRequest& request, const std::string& secret = "secret",
                            const std::string& call = "") {
  const JudgedQuestion question(*request.conversation, secret);
  Excerpt excerpt{&question, question.whole(), {}};
  for (const CandidateAnswer& answer : request.answers) {
    excerpt.answers.push_back(DescribeAnswer(request.conversation->offer, answer));
  }
  return MakeJudgePrompt(BuiltInPrompts(), request, excerpt, secret, call, "");
}

inline CallResult Says(std::string text) { return Completion{std::move(text), "judge", "stop", {}}; }

}  // namespace decentd::llm
