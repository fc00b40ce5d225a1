#include "node/llm/judge/judging.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "node/base/mutex_lock.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/answering.h"
#include "node/llm/judge/tool_judging.h"

namespace decentd::llm {
namespace {

constexpr int kMaxHalvings = 9;             // at most 512 parts for one answer
constexpr size_t kMinHalvedBytes = 1'024;   // shorter parts have no meaning
constexpr size_t kBytesPerExtraToken = 16;  // a short reply gets about a fifth of the context

uint64_t TotalOf(const ScoreRow& row) {
  return std::accumulate(row.scores.begin(), row.scores.end(), uint64_t{0});
}

// A part that is worse than all earlier ones gives the reason. The last part gives the result.
void AddPart(const ScoreRow& part, ScoreRow& whole) {
  if (whole.scores.empty()) whole = part;
  if (TotalOf(part) < TotalOf(whole)) whole.reason = part.reason;
  for (size_t i = 0; i < part.scores.size(); ++i) {
    whole.scores[i] = std::min(whole.scores[i], part.scores[i]);
  }
  whole.result = part.result;
  whole.has_claim = part.has_claim;
}

// Only rows share the labels of their prompts, so other questions cannot reveal each other's.
std::optional<TextPlace> CommonEndOfRow(const JudgeRequest& request, JudgeMemory& memory) {
  const CallSchedule& schedule = request.schedule;
  if (!schedule.background || IsLikelyContinued(*request.conversation)) return std::nullopt;
  const MutexLock lock(memory.mutex);
  const auto common =
      memory.rows.Add(*request.conversation, schedule.sponsor, schedule.round_started_unix_ms);
  return common ? std::optional(common->end) : std::nullopt;
}

}  // namespace

ScoreJudging::ScoreJudging(const PromptSet* prompts, const JudgeConfig* options,
                           const Digest& secret, JudgeRequest request, Clock::time_point deadline,
                           JudgeMemory* memory)
    : options_(options),
      context_{prompts, secret, std::move(request), deadline, memory},
      findings_{std::vector<Finding>(context_.request.answers.size())} {}

ModelCall ScoreJudging::FirstCall() {
  question_.emplace(*context_.request.conversation, context_.secret.View(),
                    CommonEndOfRow(context_.request, *context_.memory));
  Task all{{}, question_->whole()};
  for (const CandidateAnswer& answer : context_.request.answers) {
    all.answers.push_back(texts_.size());
    texts_.push_back(DescribeAnswer(context_.request.conversation->offer, answer));
  }
  tasks_ = {all};
  return std::get<ModelCall>(StartTask());
}

JudgeRun::Step ScoreJudging::Next(CallResult result) {
  if (auto call = group_->Next(std::move(result))) return *std::move(call);
  EndTask();
  return StartTask();
}

JudgeRun::Step ScoreJudging::StartTask() {
  const auto failed = [&](size_t answer) { return findings_.answers[answer].failure.has_value(); };
  while (!tasks_.empty()) {
    task_ = std::move(tasks_.back());
    tasks_.pop_back();
    std::erase_if(task_.answers, failed);
    if (task_.answers.empty()) continue;
    Excerpt excerpt = ExcerptOf(task_);
    const size_t bytes = excerpt.bytes();
    const auto known = too_long_.find(task_.answers);
    if (known != too_long_.end() && bytes >= known->second * 19 / 20 && Divide(task_)) continue;
    size_t extra = options_->extra_tokens;
    if (task_.short_reply) extra = std::min(extra, bytes / kBytesPerExtraToken);
    group_ = std::make_unique<JudgeGroup>(&context_, std::move(excerpt), extra);
    return group_->Call();
  }
  findings_.scorer = Scorer();
  findings_.usage = context_.usage;
  return std::move(findings_);
}

void ScoreJudging::EndTask() {
  const std::vector<Finding>& found = group_->findings();
  Task rest = task_;
  rest.answers.clear();
  Abstain cause;
  for (size_t i = 0; i < task_.answers.size(); ++i) {
    Finding& whole = findings_.answers[task_.answers[i]];
    if (!found[i].failure) {
      AddPart(found[i].row, whole.row);
    } else if (found[i].filtered) {
      whole = found[i];
    } else {
      rest.answers.push_back(task_.answers[i]);
      cause = *found[i].failure;
    }
  }
  if (rest.answers.empty()) return;
  const size_t bytes = ExcerptOf(rest).bytes();
  const bool too_long = group_->too_long();
  if (too_long && !std::exchange(rest.short_reply, true) && bytes <= kLongPromptBytes) {
    return tasks_.push_back(rest);  // the token limit alone can be the cause
  }
  const bool slow = cause.reason == AbstainReason::kModelTimedOut;
  const bool by_length =
      too_long || (bytes > kLongPromptBytes && (slow || DependsOnContent(cause.reason)));
  if (by_length || slow) too_long_[rest.answers] = bytes;
  const bool may_go_on = context_.calls_left > 0 && Clock::now() < context_.deadline;
  if (by_length && may_go_on && Divide(rest)) return;
  for (const size_t answer : rest.answers) findings_.answers[answer].failure = cause;
}

bool ScoreJudging::Divide(Task task) {
  findings_.divided = true;
  const size_t answers = BytesOfAnswers(task), question = task.question.size();
  const bool can_halve =
      task.halvings < kMaxHalvings && std::max(answers, question) >= kMinHalvedBytes;
  std::array<Task, 2> halves = {task, task};
  // Whole texts are better than parts, but separating short answers saves no room.
  if (task.answers.size() > 1 && (answers > question / 4 || !can_halve)) {
    halves[1].answers.clear();
    do {
      halves[1].answers.insert(halves[1].answers.begin(), halves[0].answers.back());
      halves[0].answers.pop_back();
    } while (halves[0].answers.size() > 1 && BytesOfAnswers(halves[0]) > answers / 2);
  } else if (can_halve) {
    for (size_t i = 0; i < halves.size(); ++i) {
      ++halves[i].halvings;
      if (answers > question) {
        halves[i].part = task.part.value_or(TextRange{0, answers}).Halves()[i];
      } else {
        halves[i].question = task.question.Halves(IsLikelyContinued(*context_.request.conversation))[i];
      }
    }
  } else {
    return false;
  }
  tasks_.insert(tasks_.end(), halves.rbegin(), halves.rend());
  return true;
}

size_t ScoreJudging::BytesOfAnswers(const Task& task) const {
  if (task.part) return task.part->size();
  size_t bytes = 0;
  for (const size_t answer : task.answers) bytes += texts_[answer].size();
  return bytes;
}

Excerpt ScoreJudging::ExcerptOf(const Task& task) const {
  Excerpt excerpt{&*question_, task.question, {}, task.halvings > 0};
  for (const size_t answer : task.answers) {
    excerpt.answers.push_back(task.part ? TextPart(texts_[answer], *task.part) : texts_[answer]);
  }
  return excerpt;
}

std::string ScoreJudging::Scorer() const {
  const std::string prompt =
      Concat(" ", context_.prompts->version,
             options_->method == JudgeMethod::kPerAnswer ? ".per_answer" : ".all_at_once");
  return Concat(OneLine(context_.model, limits::kMaxModelNameBytes - prompt.size()), prompt);
}

}  // namespace decentd::llm
