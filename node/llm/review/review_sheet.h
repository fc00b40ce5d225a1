// A judge's part in a review. Each finding is scored like an answer, so it gets a secret label, a
// random position, a reason and a claim. Pure.
#pragma once

#include "node/llm/judge/judge_sheet.h"
#include "node/llm/judge/prompts.h"

namespace decentd::llm {

const PromptSet& ReviewPrompts();

// The same request with one answer for each finding. It has none if no member found anything.
JudgeRequest FindingsAsAnswers(const JudgeRequest& request);

// The entries for `request`. `scored` belongs to FindingsAsAnswers(request).
JudgeResult FillReviewSheet(const JudgeRequest& request, const Findings& scored);

}  // namespace decentd::llm
