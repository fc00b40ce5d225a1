#include "node/llm/judge/likelihood_judging.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/answering.h"
#include "node/llm/output/tool_text.h"

namespace decentd::llm {
namespace {

constexpr size_t kCountedTokens = 8;
constexpr char kScorer[] = " likelihood.1";  // the number changes with the formula

}  // namespace

uint32_t LikelihoodScore(std::vector<double> log_probabilities) {
  const size_t counted = std::min(kCountedTokens, log_probabilities.size());
  const auto end = log_probabilities.begin() + static_cast<std::ptrdiff_t>(counted);
  std::partial_sort(log_probabilities.begin(), end, log_probabilities.end());
  const double mean = std::accumulate(log_probabilities.begin(), end, 0.0) / counted;
  return static_cast<uint32_t>(std::lround(limits::kMaxScore / (1 - std::min(mean, 0.0))));
}

LikelihoodJudging::LikelihoodJudging(JudgeRequest request, const std::string& system_prompt,
                                     Clock::time_point deadline)
    : criteria_(request.criteria.size()),
      call_(MakeAnswerCall({.round = request.round,
                            .conversation = request.conversation,
                            .user_day = request.user_day},
                           system_prompt)) {
  std::string answer = request.answers[0].text;
  for (const ToolCall& call : request.answers[0].tool_calls) {
    Append(answer, answer.empty() ? "" : "\n", CallAsText(call.name, call.arguments));
  }
  repeats_question_ = LowerCase(Trim(answer)) == LowerCase(LastQuestion(call_.asked->messages));
  call_.likelihood_of = std::move(answer);
  call_.round_started_unix_ms = request.schedule.round_started_unix_ms;
  call_.deadline = deadline;
}

JudgeRun::Step LikelihoodJudging::Next(CallResult result) {
  if (auto* failure = std::get_if<CallFailure>(&result)) {
    Abstain& abstain = failure->abstain;
    if (failure->kind == FailureKind::kNoLikelihood) {
      abstain.reason = AbstainReason::kNotConfigured;
      abstain.detail += "; choose another models.judge.method, such as all_at_once";
    }
    Findings failed{{Finding{{}, abstain, abstain.reason == AbstainReason::kDeclined}}};
    if (failure->usage.prompt_tokens) failed.usage = Discarded(failure->usage);
    return failed;
  }
  auto& completion = std::get<Completion>(result);
  const uint32_t score =
      repeats_question_ ? 0 : LikelihoodScore(std::move(completion.log_probabilities));
  Findings findings{{Finding{{std::vector<uint32_t>(criteria_, score)}}}};
  findings.scorer =
      Concat(OneLine(completion.model, limits::kMaxModelNameBytes - (sizeof kScorer - 1)), kScorer);
  findings.usage = completion.usage;
  return findings;
}

}  // namespace decentd::llm
