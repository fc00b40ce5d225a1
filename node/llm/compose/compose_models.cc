#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "node/core/long_answers.h"
#include "node/llm/answering.h"
#include "node/llm/judge/judge_sheet.h"
#include "node/llm/judge/judgement_parts.h"
#include "node/llm/judge/judging.h"
#include "node/llm/judge/likelihood_judging.h"
#include "node/llm/compose/latest_errors.h"
#include "node/llm/compose/make_models.h"
#include "node/llm/timer_queue.h"
#include "node/llm/output/tool_reply.h"
#include "node/llm/review/review_sheet.h"
#include "node/llm/review/reviewing.h"

namespace decentd::llm {
namespace {

// Further answers are judged only when Judge is called. Open rounds have far fewer answers.
constexpr size_t kMaxPrepared = 4096;

// Whether writing a judge's prompt would delay the caller, which is the thread of the protocol.
bool IsLongConversation(const Conversation& conversation) {
  constexpr size_t kLongBytes = 65'536;
  size_t bytes = 0;
  for (const ChatMessage& message : conversation.messages) {
    bytes += message.content.size();
    for (const ToolCall& call : message.tool_calls) bytes += call.arguments.size();
  }
  return bytes > kLongBytes;
}

size_t BytesOfFirstAnswer(const JudgeRequest& request) {
  return AnswerBytes(request.answers[0].text, request.answers[0].tool_calls);
}

uint64_t MillisecondsSince(Clock::time_point start) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - start).count();
}

void ScheduleCall(const CallSchedule& schedule, ModelCall& call) {
  call.background = schedule.background;
  call.local = schedule.local;
  call.sponsor = schedule.sponsor;
  call.meter = schedule.meter;
}

// The usage of a round's finished judgements, also of those that the score sheet does not need.
// Guarded by ComposedModels::mutex_.
using RoundUsage = std::shared_ptr<std::optional<Usage>>;

// A running or finished judgement. ComposedModels::mutex_ guards the fields below `start`.
struct Judging {
  const RoundId round;
  std::unique_ptr<JudgeRun> run;  // used by one call at a time; null after the last
  const size_t answers;
  const size_t bytes;  // of the first answer
  const bool is_long;  // its conversation
  const std::shared_ptr<Clock::time_point> start;  // moves on by each call's time in the queue
  RoundUsage round_usage{};  // of prepared judgements
  CallId call = 0;
  bool cancelled = false, limits_retries = false;
  CallSchedule schedule{};
  std::optional<Findings> result{};
  std::vector<std::function<void(const Findings&)>> waiters{};
};

Clock::duration TimeInQueue(const CallResult& result) {
  const auto* completion = std::get_if<Completion>(&result);
  return completion != nullptr ? completion->queued : Clock::duration();
}

struct PreparedRound {
  std::map<Digest, std::shared_ptr<Judging>> by_text;
  RoundUsage usage = std::make_shared<std::optional<Usage>>();
};

class ComposedModels final : public Models {
 public:
  ComposedModels(std::shared_ptr<Backend> answer, std::shared_ptr<Backend> judge,
                 std::string system_prompt, JudgeConfig judging, PromptSet prompts,
                 const Digest& judge_secret, ModelRetried on_retry)
      : system_prompt_(std::move(system_prompt)),
        options_(std::move(judging)),
        prompts_(std::move(prompts)),
        judge_secret_(judge_secret),
        errors_(std::move(on_retry)),
        answer_(std::move(answer)),
        judge_(std::move(judge)) {}

  ~ComposedModels() override {
    {
      std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    answer_.reset();  // ends all calls, which use the other members
    judge_.reset();
  }

  void Answer(AnswerRequest request, AnswerDone done) override {
    const Clock::time_point start = Clock::now();
    const RoundId round = request.round;
    std::lock_guard lock(mutex_);
    if (stopping_ || answer_ == nullptr) {
      callbacks_.Post([done = std::move(done), abstain = Refusal("answering")] { done(abstain); });
      return;
    }
    const CallSchedule schedule = request.schedule;
    const auto reviewed = request.conversation->review ? request.conversation : nullptr;
    if (reviewed) request.conversation = ReviewerPrompt(*reviewed);
    ModelCall call = MakeAnswerCall(std::move(request), system_prompt_);
    call.round_started_unix_ms = schedule.round_started_unix_ms;
    call.deadline = start + schedule.time_limit;
    ScheduleCall(schedule, call);
    call.on_retry = ErrorRecorder(Phase::kAnswer, schedule.local);
    const CallId id = next_call_++;
    answers_[round].insert(id);
    answer_->Complete(id, std::move(call),
                      [this, round, id, start, reviewed, local = schedule.local,
                       done = std::move(done)](CallResult result) {
                        {
                          std::lock_guard lock(mutex_);
                          EraseOne(answers_, round, id);
                        }
                        const Clock::duration queued = TimeInQueue(result);
                        auto finished = FinishAnswer(std::move(result));
                        if (auto* answer = std::get_if<decentd::Answer>(&finished)) {
                          answer->usage.elapsed_ms = MillisecondsSince(start + queued);
                          if (reviewed) finished = ReadFindings(*reviewed, std::move(*answer));
                        }
                        errors_.OnEnd(Phase::kAnswer, std::get_if<Abstain>(&finished), local);
                        done(std::move(finished));
                      });
  }

  void Judge(JudgeRequest request, JudgeDone done) override {
    std::lock_guard lock(mutex_);
    if (stopping_ || judge_ == nullptr || request.answers.empty() || request.criteria.empty()) {
      callbacks_.Post([done = std::move(done), abstain = Refusal("judging")] { done(abstain); });
      return;
    }
    if (request.conversation->review) return JudgeReview(std::move(request), std::move(done));
    const bool local = request.schedule.local;
    const JudgeSheet sheet(request);
    const auto fill = std::bind_front(&JudgeSheet::Fill, sheet);
    if (request.answers.empty()) {
      callbacks_.Post([done = std::move(done)] {
        done(
            Abstain{AbstainReason::kDeclined, "the client allows none of the answers' tool calls"});
      });
      return;
    }
    if (options_.method == JudgeMethod::kAllAtOnce) {
      auto judging = NewJudging(std::move(request));
      judging->waiters.push_back(Finisher(fill, judging->start, local, std::move(done)));
      Start(judging);
      return;
    }
    const size_t count = request.answers.size();
    std::vector<std::shared_ptr<Judging>> judgings;
    std::shared_ptr<const Clock::time_point> start;
    for (CandidateAnswer& answer : std::exchange(request.answers, {})) {
      request.answers = {std::move(answer)};
      judgings.push_back(Prepared(request));
      if (!start || *judgings.back()->start < *start) start = judgings.back()->start;
    }
    auto whole = std::make_shared<JudgementParts>(
        count, [this, usage = judgings[0]->round_usage,
                finish = Finisher(fill, start, local, std::move(done))](Findings findings) {
          {
            std::lock_guard lock(mutex_);
            findings.usage = *usage;
          }
          finish(findings);
        });
    for (size_t i = 0; i < count; ++i) {
      auto take = [whole, i](const Findings& result) { whole->Take(i, result); };
      if (judgings[i]->result.has_value()) {
        callbacks_.Post([take, result = *judgings[i]->result] { take(result); });
      } else {
        judgings[i]->waiters.push_back(take);
      }
    }
  }

  void PrepareJudge(JudgeRequest one_answer) override {
    if (options_.method == JudgeMethod::kAllAtOnce || one_answer.answers.size() != 1 ||
        !CallProblem(one_answer.conversation->offer, one_answer.answers[0].tool_calls).empty()) {
      return;
    }
    // Only the other answers show whether a longer one is too long.
    if (BytesOfFirstAnswer(one_answer) > kAlwaysReadBytes) return;
    std::lock_guard lock(mutex_);
    if (stopping_ || judge_ == nullptr || one_answer.criteria.empty()) return;
    if (prepared_count_ >= kMaxPrepared) return;
    Prepared(std::move(one_answer));
  }

  void Cancel(const RoundId& round) override {
    std::lock_guard lock(mutex_);
    if (stopping_) return;
    if (auto calls = answers_.find(round); calls != answers_.end()) {
      for (CallId id : calls->second) answer_->Cancel(id);
    }
    if (auto judgings = judgings_.find(round); judgings != judgings_.end()) {
      for (const auto& judging : judgings->second) {
        judging->cancelled = true;
        judge_->Cancel(judging->call);
      }
    }
    if (auto prepared = prepared_.find(round); prepared != prepared_.end()) {
      prepared_count_ -= prepared->second.by_text.size();
      prepared_.erase(prepared);
    }
  }

  void LimitRetries(const RoundId& round, Phase phase) override {
    std::lock_guard lock(mutex_);
    if (stopping_) return;
    if (phase == Phase::kAnswer && answers_.contains(round)) {
      for (CallId id : answers_[round]) answer_->LimitRetries(id);
    }
    if (phase == Phase::kSheet && judgings_.contains(round)) {
      for (const auto& judging : judgings_[round]) {
        judging->limits_retries = true;
        judge_->LimitRetries(judging->call);
      }
    }
  }

  bool IsQueued(const RoundId& round) override {
    std::lock_guard lock(mutex_);
    return !stopping_ && answers_.contains(round) && answer_->IsQueued(*answers_[round].begin());
  }

  void Hold(const RoundId& round) override {
    std::lock_guard lock(mutex_);
    if (!stopping_ && answers_.contains(round)) answer_->Hold(*answers_[round].begin());
  }

  std::vector<std::string> adaptations() const override {
    std::vector<std::string> lines;
    if (answer_ != nullptr) lines = answer_->adaptations();
    if (judge_ != nullptr && judge_ != answer_) {
      for (std::string& line : judge_->adaptations()) lines.push_back(std::move(line));
    }
    const auto* server = std::get_if<OpenAiBackend>(&options_.backend);
    if (memory_.omits_form() && server && server->structured_output == StructuredOutput::kAuto)
      lines.push_back(server->model + ": response_format: omitted (the judge's replies were empty)");
    return lines;
  }

  ModelErrors errors() const override { return errors_.Get(); }

 private:
  // Private methods REQUIRE mutex_, except for Continue.

  Abstain Refusal(const std::string& role) const {
    if (stopping_) return ShuttingDown().abstain;
    return {AbstainReason::kNotConfigured, "no " + role + " model is configured on this node"};
  }

  // Under each method, one prompt shows all findings, because the judge must compare them.
  void JudgeReview(JudgeRequest request, JudgeDone done) {
    JudgeRequest findings = FindingsAsAnswers(request);
    const size_t count = findings.answers.size();
    const bool local = request.schedule.local;
    const auto judging = count == 0 ? nullptr : NewJudging(std::move(findings));
    auto finish = Finisher(std::bind_front(FillReviewSheet, std::move(request)),
                           judging ? judging->start : std::make_shared<Clock::time_point>(Clock::now()),
                           local, std::move(done));
    if (count == 0) return callbacks_.Post([finish] { finish({{}, "", Unbilled()}); });
    judging->waiters.push_back(std::move(finish));
    Start(judging);
  }

  std::function<void(const Abstain&)> ErrorRecorder(Phase phase, bool local) {
    return [this, phase, local](const Abstain& why) { errors_.OnRetry(phase, why, local); };
  }

  std::function<void(const Findings&)> Finisher(std::function<JudgeResult(const Findings&)> fill,
                                                std::shared_ptr<const Clock::time_point> start,
                                                bool local, JudgeDone done) {
    return [this, fill = std::move(fill), start = std::move(start), local,
            done = std::move(done)](const Findings& findings) {
      JudgeResult result = fill(findings);
      if (auto* judgement = std::get_if<Judgement>(&result)) {
        judgement->usage.elapsed_ms = MillisecondsSince(*start);
      }
      errors_.OnEnd(Phase::kSheet, std::get_if<Abstain>(&result), local);
      done(std::move(result));
    };
  }

  template <class Key>
  static void EraseOne(std::map<RoundId, std::set<Key>>& rounds, const RoundId& round,
                       const Key& key) {
    auto found = rounds.find(round);
    if (found == rounds.end()) return;
    found->second.erase(key);
    if (found->second.empty()) rounds.erase(found);
  }

  std::shared_ptr<Judging> NewJudging(JudgeRequest request) {
    const Clock::time_point start = Clock::now();
    const Clock::time_point deadline = start + request.schedule.time_limit;
    const RoundId round = request.round;
    const size_t answers = request.answers.size(), bytes = BytesOfFirstAnswer(request);
    const bool is_long = IsLongConversation(*request.conversation);
    const CallSchedule schedule = request.schedule;
    std::unique_ptr<JudgeRun> run;
    const bool review = request.conversation->review;
    const PromptSet* prompts = review ? &ReviewPrompts() : &prompts_;
    if (options_.method == JudgeMethod::kLikelihood && !review) {
      run = std::make_unique<LikelihoodJudging>(std::move(request), system_prompt_, deadline);
    } else {
      run = std::make_unique<ScoreJudging>(prompts, &options_, judge_secret_, std::move(request),
                                           deadline, &memory_);
    }
    std::shared_ptr<Judging> judging(
        new Judging{round, std::move(run), answers, bytes, is_long,
                    std::make_shared<Clock::time_point>(start)});
    judging->schedule = schedule;
    return judging;
  }

  void Start(const std::shared_ptr<Judging>& judging) {
    judgings_[judging->round].insert(judging);
    if (!judging->is_long) return Call(judging, judging->run->FirstCall());
    callbacks_.Post([this, judging] { Continue(judging, judging->run->FirstCall()); });
  }

  void Call(const std::shared_ptr<Judging>& judging, ModelCall call) {
    judging->call = next_call_++;
    ScheduleCall(judging->schedule, call);
    call.on_retry = ErrorRecorder(Phase::kSheet, call.local);
    judge_->Complete(judging->call, std::move(call), [this, judging](CallResult result) {
      if (std::holds_alternative<Completion>(result)) errors_.OnSuccess(Phase::kSheet);
      {
        std::lock_guard lock(mutex_);
        *judging->start += TimeInQueue(result);
      }
      Continue(judging, judging->run->Next(std::move(result)));
    });
    if (judging->limits_retries) judge_->LimitRetries(judging->call);
  }

  // The running, finished or new judgement of one answer. Starts again after a temporary failure,
  // and for a shorter form of the answer.
  std::shared_ptr<Judging> Prepared(JudgeRequest one_answer) {
    const Digest text = JudgedDigest(one_answer.answers[0].text, one_answer.answers[0].tool_calls);
    PreparedRound& round = prepared_[one_answer.round];
    std::shared_ptr<Judging>& slot = round.by_text[text];
    if (slot == nullptr) ++prepared_count_;
    const std::optional<Abstain> failed =
        slot != nullptr && slot->result ? slot->result->answers[0].failure : std::nullopt;
    if (slot == nullptr || BytesOfFirstAnswer(one_answer) < slot->bytes ||
        (failed && failed->reason != AbstainReason::kReplyUnusable &&
         failed->reason != AbstainReason::kDeclined)) {
      slot = NewJudging(std::move(one_answer));
      slot->round_usage = round.usage;
      Start(slot);
    }
    return slot;
  }

  void Continue(const std::shared_ptr<Judging>& judging, JudgeRun::Step next) {
    std::vector<std::function<void(const Findings&)>> waiters;
    {
      std::lock_guard lock(mutex_);
      if (auto* call = std::get_if<ModelCall>(&next)) {
        if (!stopping_ && !judging->cancelled) {
          Call(judging, std::move(*call));
          return;
        }
        const Finding ended{{}, (stopping_ ? ShuttingDown() : Cancelled()).abstain};
        next = Findings{std::vector(judging->answers, ended)};
      }
      judging->result = std::get<Findings>(next);
      if (judging->round_usage && judging->result->usage) {
        AddUsage(*judging->result->usage, *judging->round_usage);
      }
      waiters = std::move(judging->waiters);
      EraseOne(judgings_, judging->round, judging);
    }
    judging->run.reset();
    for (const auto& waiter : waiters) waiter(std::get<Findings>(next));
  }

  const std::string system_prompt_;
  const JudgeConfig options_;
  const PromptSet prompts_;
  const Digest judge_secret_;

  LatestErrors errors_;
  JudgeMemory memory_;
  std::mutex mutex_;
  bool stopping_ = false;
  CallId next_call_ = 1;
  std::map<RoundId, std::set<CallId>> answers_;                     // running
  std::map<RoundId, std::set<std::shared_ptr<Judging>>> judgings_;  // running
  std::map<RoundId, PreparedRound> prepared_;
  size_t prepared_count_ = 0;

  std::shared_ptr<Backend> answer_, judge_;
  TimerQueue callbacks_;  // last, because its tasks use the other members
};

}  // namespace

std::unique_ptr<Models> ComposeModels(std::shared_ptr<Backend> answer,
                                      std::shared_ptr<Backend> judge, std::string system_prompt,
                                      JudgeConfig judging, PromptSet prompts,
                                      const Digest& judge_secret, ModelRetried on_retry) {
  return std::make_unique<ComposedModels>(std::move(answer), std::move(judge),
                                          std::move(system_prompt), std::move(judging),
                                          std::move(prompts), judge_secret, std::move(on_retry));
}

}  // namespace decentd::llm
