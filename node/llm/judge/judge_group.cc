#include "node/llm/judge/judge_group.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "node/base/mutex_lock.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/review.h"
#include "node/llm/answering.h"
#include "node/llm/judge/score_parser.h"
#include "node/llm/output/cut_prompt.h"

namespace decentd::llm {
namespace {

// The maximum of unusable replies to prompts with the same answers: first, and then during the
// search for the responsible answers, with and without scores.
constexpr int kMaxUnusable = 3;
constexpr int kMaxUnusableRows = 2;
constexpr int kMaxUnusableProbes = 1;
constexpr uint32_t kMaxServerFailures = 3;
constexpr uint64_t kTokensPerScore = 24;
constexpr uint64_t kTokensPerReason = 120;  // with the result
constexpr uint32_t kMoreTokensBy = 16;      // one step from the default to long thoughts
constexpr uint64_t kMaxTokens = 100'000;    // so that no answer makes the judge write endlessly
constexpr uint64_t kMinThinkingTokens = 2'048;
constexpr size_t kShownReplyBytes = 60;  // in an abstention's reason
constexpr const char* kPlaceholder = "(no answer)";

// Only claims join the findings of different members. Without them, a fault that all members have
// found would be folded as several lone findings.
bool LacksNeededClaim(const JudgeRequest& request, const std::vector<ScoreRow>& rows) {
  if (!request.conversation->review) return false;
  if (request.answers.front().author == request.answers.back().author) return false;
  return std::ranges::any_of(rows, [](const ScoreRow& row) {
    return row.scores.front() > 1000 * kMaxRefutingPoints && ClaimKey(row).empty();
  });
}

}  // namespace

std::string ClaimKey(const ScoreRow& row) {
  static const re2::RE2 punctuation(R"([[:punct:]\pP\pZ\p{Cc}]+)");
  std::string key = row.has_claim ? FoldedText(row.result) : "";
  re2::RE2::GlobalReplace(&key, punctuation, "");
  return key == "na" || key == "none" || key == "null" ? "" : key;
}

JudgeGroup::JudgeGroup(JudgeContext* context, Excerpt excerpt, uint32_t extra_tokens)
    : context_(context),
      excerpt_(std::move(excerpt)),
      extra_tokens_(extra_tokens),
      search_(excerpt_.answers.size()),
      findings_(excerpt_.answers.size()) {}

ModelCall JudgeGroup::Call() {
  const JudgeRequest& request = context_->request;
  std::vector<size_t> answers = search_.step().answers;
  // With one answer, 15 of 100 looks like 15 of 20. A second answer reveals the scale.
  if (other_scale_ && answers.size() == 1) answers.push_back(answers[0] == 0 ? 1 : 0);
  Excerpt shown{excerpt_.question, excerpt_.range, {}, excerpt_.in_parts};
  for (const size_t answer : answers) shown.answers.push_back(excerpt_.answers[answer]);
  if (shown.answers.empty()) shown.answers.emplace_back(kPlaceholder);
  if (suspect_tokens_) shown.padding = PromptPadding();
  std::string each = Concat(++context_->calls);
  for (const CandidateAnswer& answer : request.answers) each += answer.digest.View();
  prompt_ =
      MakeJudgePrompt(*context_->prompts, request, shown, context_->secret.View(), each, problem_);

  ModelCall call;
  call.round = request.round;
  call.asked = request.conversation;
  Conversation& conversation = *prompt_.conversation;
  const uint64_t row = prompt_.form.criteria.size() * kTokensPerScore + kTokensPerReason;
  uint64_t limit = prompt_.order.size() * row + extra_tokens_;
  const int raises = context_->tokens_left > 0 ? context_->cut_replies : 0;
  for (int i = 0; i < raises && limit < kMaxTokens; ++i)
    limit = std::min(limit * kMoreTokensBy, kMaxTokens);
  conversation.sampling.max_tokens = std::max(limit, context_->memory->tokens.load());
  conversation.sampling.temperature = kJudgeTemperature;
  conversation.sampling.cache_key = request.conversation->sampling.cache_key;
  call.conversation = prompt_.conversation;
  prompt_.task.without_form =
      without_form_ || context_->server_failed || context_->memory->omits_form();
  call.judge = prompt_.task;
  // With only the placeholder, the server fails for other reasons than the answers.
  call.max_failures = answers.empty() ? 0 : kMaxServerFailures;
  call.max_replies = 1;
  call.round_started_unix_ms = request.schedule.round_started_unix_ms;
  call.deadline = context_->deadline;
  return call;
}

JudgeGroup::Step JudgeGroup::Next(CallResult result) {
  auto* failure = std::get_if<CallFailure>(&result);
  Usage& usage = failure != nullptr ? failure->usage : std::get<Completion>(result).usage;
  const Usage spent = std::exchange(usage, KeptTokens(usage));
  used_reply_ = false;
  Step next = failure != nullptr ? AfterFailure(std::move(*failure))
                                 : AfterReply(std::get<Completion>(result));
  // A call that ends in the queue has no usage.
  if (failure == nullptr || spent.prompt_tokens)
    AddUsage(used_reply_ ? spent : Discarded(spent), context_->usage);
  return next;
}

JudgeGroup::Step JudgeGroup::AfterFailure(CallFailure failure) {
  switch (failure.kind) {
    case FailureKind::kTokenLimit:
      return AfterCut(failure.usage);
    case FailureKind::kFailing:
      context_->server_failed = true;
      [[fallthrough]];
    case FailureKind::kRefused:
      if (failure.abstain.reason == AbstainReason::kDeclined ||
          excerpt_.bytes() <= kLongPromptBytes) {
        return Refused(failure.abstain);
      }
      break;  // shorter prompts help more than a search
    case FailureKind::kNoText:
      lost_text_ |= !std::exchange(without_form_, true);
      [[fallthrough]];
    case FailureKind::kNoReply:
      return Unusable(std::move(failure.abstain.detail));
    case FailureKind::kPromptTooLong:
      return TooLong(std::move(failure.abstain.detail));
    case FailureKind::kNoLikelihood:
    case FailureKind::kOther:
      break;
  }
  if (!problem_.empty()) Append(failure.abstain.detail, "; an earlier reply failed: ", problem_);
  return GiveUp(failure.abstain);
}

JudgeGroup::Step JudgeGroup::AfterReply(const Completion& completion) {
  context_->model = completion.model;
  reply_ = OneLine(completion.text, kShownReplyBytes);
  if (completion.finish_reason == "length") return AfterCut(completion.usage);
  if (std::exchange(lost_text_, false)) ++context_->memory->lost_texts;
  if (const uint64_t used = completion.usage.completion_tokens.value_or(0);
      used >= kMinThinkingTokens)
    context_->memory->tokens = std::clamp(2 * used, context_->memory->tokens.load(), kMaxTokens);
  const uint64_t tokens = completion.usage.prompt_tokens.value_or(0);
  if (suspect_tokens_) {
    if (IgnoresPadding(*suspect_tokens_, tokens)) {
      return TooLong(Concat("the model server reads only ", tokens,
                            " tokens of a prompt; raise the server's context length"));
    }
    if (tokens > *suspect_tokens_) {  // a lower count only shows a cache
      const MutexLock lock(context_->memory->mutex);
      context_->memory->uncut.Add(prompt_.conversation->messages[1].content, *suspect_tokens_);
    }
  } else if (NeedsPaddedTest(tokens)) {
    suspect_tokens_ = tokens;
    return Call();
  }
  return AfterVerdict(completion.text);
}

bool JudgeGroup::NeedsPaddedTest(uint64_t tokens) const {
  const std::string& prompt = prompt_.conversation->messages[1].content;
  if (!MayBeCutPrompt(prompt, tokens)) return false;
  const MutexLock lock(context_->memory->mutex);
  return !context_->memory->uncut.HasSimilar(prompt, tokens);
}

JudgeGroup::Step JudgeGroup::AfterVerdict(const std::string& reply) {
  ScoreReading reading = ReadScores(reply, prompt_.form);
  const bool scores = search_.step().scores;
  const bool confirmed = zero_to_one_ || !scores;
  zero_to_one_ = reading.problem == ScoreProblem::kZeroToOne;
  const std::vector<size_t>& answers = search_.step().answers;
  if (reading.problem != ScoreProblem::kNone && !(zero_to_one_ && confirmed)) {
    other_scale_ =
        other_scale_ || (reading.problem == ScoreProblem::kOtherScale && answers.size() > 1);
    without_form_ = true;
    return Unusable(std::move(reading.detail));
  }
  if (scores && LacksNeededClaim(context_->request, reading.rows)) return AfterMissingClaim();
  for (size_t shown = 0; scores && shown < prompt_.order.size(); ++shown) {
    if (prompt_.order[shown] >= answers.size()) continue;  // only for comparison
    ScoreRow& row = reading.rows[shown];
    row.reason = WithoutLabels(std::move(row.reason), prompt_, shown);
    findings_[answers[prompt_.order[shown]]] = {std::move(row)};
  }
  used_reply_ = scores;
  // The server works again, so its restart or the form may have been the cause.
  if (answers.empty() && context_->server_failed) {
    search_.Again();
  } else {
    search_.Accepted();
  }
  return Continue();
}

JudgeGroup::Step JudgeGroup::AfterMissingClaim() {
  problem_ = "a finding has no CLAIM";
  if (++unusable_ < kMaxUnusable) return Call();
  context_->calls_left = 0;  // smaller prompts cannot compare the findings
  return GiveUp({AbstainReason::kReplyUnusable, "the judge's reply cannot be used: " + problem_});
}

JudgeGroup::Step JudgeGroup::AfterCut(const Usage& usage) {
  const uint64_t limit = *prompt_.conversation->sampling.max_tokens;
  const uint64_t written = usage.completion_tokens.value_or(limit);
  context_->tokens_left -= std::min(written, context_->tokens_left);
  if (written < limit * 9 / 10 && usage.prompt_tokens.value_or(0) > 2 * written &&
      excerpt_.bytes() > kLongPromptBytes / 4) {
    return TooLong("the prompt leaves no room for the reply; raise the server's context length");
  }
  ++context_->cut_replies;
  without_form_ = false;
  return Unusable(Concat("it was cut at its limit of ", limit, " tokens"));
}

JudgeGroup::Step JudgeGroup::Unusable(std::string problem) {
  problem_ = std::move(problem);
  if (--context_->calls_left <= 0)
    return GiveUp({AbstainReason::kReplyUnusable, Concat("too many unusable replies: ", problem_)});
  const int in_search = search_.step().scores ? kMaxUnusableRows : kMaxUnusableProbes;
  if (++unusable_ < (searching_ ? in_search : kMaxUnusable)) return Call();
  std::string detail = Concat("the judge's reply cannot be used: ", problem_);
  if (!reply_.empty()) Append(detail, "; it begins with \"", reply_, "\"");
  if (context_->cut_replies > 0) {
    detail += "; if the model needs longer, raise models.judge.extra_tokens";
  }
  return Refused({AbstainReason::kReplyUnusable, std::move(detail)});
}

JudgeGroup::Step JudgeGroup::Refused(const Abstain& cause) {
  searching_ = true;
  context_->cut_replies = std::min(context_->cut_replies, 1);
  for (const size_t answer : search_.step().answers) {  // until a later prompt scores the answer
    findings_[answer].failure = {AbstainReason::kDeclined, cause.detail};
    findings_[answer].filtered = cause.reason == AbstainReason::kDeclined;
  }
  return search_.Refused() ? Continue() : GiveUp(cause);
}

JudgeGroup::Step JudgeGroup::Continue() {
  unusable_ = 0;
  problem_.clear();
  zero_to_one_ = without_form_ = lost_text_ = false;
  suspect_tokens_.reset();
  if (search_.done()) return std::nullopt;
  return Call();
}

JudgeGroup::Step JudgeGroup::TooLong(std::string detail) {
  too_long_ = true;
  context_->cut_replies = 0;  // a raised limit can be the cause
  return GiveUp({AbstainReason::kModelFailed, std::move(detail)});
}

JudgeGroup::Step JudgeGroup::GiveUp(const Abstain& cause) {
  for (Finding& finding : findings_) {
    if (finding.row.scores.empty()) finding = {{}, cause, cause.reason == AbstainReason::kDeclined};
  }
  return std::nullopt;
}

}  // namespace decentd::llm
