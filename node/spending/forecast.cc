#include "node/spending/forecast.h"

namespace decentd::spending {
namespace {

// The built-in prompt of a judge, the frame of each answer in it, and its scores with a reason.
constexpr double kJudgePromptTokens = 600, kAnswerFrameTokens = 25, kScoreTokens = 40;

}  // namespace

Tokens UsualSheet(int answers, double answer_tokens) {
  return {kJudgePromptTokens + answers * (kAnswerFrameTokens + answer_tokens),
          answers * kScoreTokens};
}

}  // namespace decentd::spending
