#include "node/llm/backends/exec/exec.h"

#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/llm/backends/call_queue.h"
#include "node/base/process/child_process.h"
#include "node/llm/backends/exec/agent.h"
#include "node/llm/backends/exec/exec_wire.h"
#include "node/llm/backends/metering.h"
#include "node/llm/backends/prompt.h"
#include "node/llm/output/without_keys.h"
#include "node/llm/usage.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

constexpr size_t kMaxShownErrorBytes = 300;
// After temporary failures. An agent has already repeated its request for some seconds.
constexpr std::chrono::seconds kAgentPauses[] = {std::chrono::seconds(2), std::chrono::seconds(10)};
// The interval of checks whether a process has ended, on kernels without pidfd_open.
constexpr std::chrono::milliseconds kEndPoll{20};
constexpr std::chrono::milliseconds kIdleWait{60'000};  // the maximum; events end the wait earlier

// The program inherits the node's environment, and its errors can quote the keys in it.
std::string WithoutInheritedKeys(std::string text) {
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    const size_t equals = variable.find('=');
    if (ContainsAny(variable.substr(0, equals), {"KEY", "TOKEN", "SECRET", "PASSWORD"}))
      text = WithoutKey(text, variable.substr(equals + 1));
  }
  return WithoutLikelyKeys(std::move(text));
}

class ProgramRunner final : public Backend {
 public:
  ProgramRunner(const ExecBackend& options, const LiveSetting<uint32_t>& max_waiting_calls,
                std::pair<Descriptor, Descriptor> wake)
      : options_(options),
        model_(options.model.empty() ? options.command[0] : options.model),
        wake_(std::move(wake)),
        calls_({options.concurrency, max_waiting_calls}, [this] { Wake(); }),
        thread_([this] { Serve(); }) {}

  ~ProgramRunner() override {
    calls_.Stop();
    thread_.join();
  }

  void Complete(CallId id, ModelCall call, CallDone done) override {
    calls_.Submit(id, std::move(call), std::move(done));
  }
  void Cancel(CallId id) override { calls_.Cancel(id); }
  void LimitRetries(CallId id) override { calls_.LimitRetries(id); }
  bool IsQueued(CallId id) override { return calls_.IsQueued(id); }
  void Hold(CallId id) override { calls_.Hold(id); }

 private:
  struct Run {
    std::unique_ptr<ScratchDirectory> home;  // of an agent; removed after the program has ended
    std::unique_ptr<ChildProcess> program;
    Clock::time_point ends_by;
    bool reads_catalog = false;
    size_t pauses = 0;
    MeteredRequest metered;
  };
  using Queue = CallQueue<Run>;

  void Wake() {
    const char byte = 0;
    // If the pipe is full, the thread wakes up anyway.
    [[maybe_unused]] const ssize_t size = ::write(wake_.second.get(), &byte, 1);
  }

  // Everything below runs on the backend's thread.

  void Serve() {
    sigset_t pipe_signal;
    sigemptyset(&pipe_signal);
    sigaddset(&pipe_signal, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &pipe_signal, nullptr);  // writes return EPIPE instead
    while (calls_.Turn()) {
      calls_.EndIf(
          [](const Queue::Call& call) {
            return call.limits_retries && call.work.program == nullptr && call.work.pauses > 1;
          },
          [](const Queue::Call& call) { return *call.at_deadline; });
      StartCalls();
      if (!AdvanceCalls()) Wait();
    }
  }

  void StartCalls() {
    while (Queue::Call* call = calls_.StartNext()) {
      if (auto unseen = options_.images ? std::nullopt : UnseenPicture(call->call)) {
        if (options_.agent.empty()) {
          unseen->abstain.detail += "; if the program reads pictures, set images: true";
        }
        calls_.End(*call, *std::move(unseen));
        continue;
      }
      const PlanAgent* agent = PlanAgentNamed(options_.agent);
      if (agent == nullptr || DialectOf(*agent).catalog_arguments.empty()) catalog_ = "";
      call->work.reads_catalog = !catalog_;
      Coverage coverage = Covered{};
      if (catalog_) coverage = call->work.metered.Begin(call->call, UnlimitedRequest(call->call));
      if (auto* refusal = std::get_if<CallFailure>(&coverage)) {
        calls_.End(*call, std::move(*refusal));
        continue;
      }
      if (std::holds_alternative<AwaitsMoney>(coverage)) {
        calls_.AwaitMoney(*call);
        continue;
      }
      call->has_paid = true;
      auto child =
          options_.agent.empty()
              ? ChildProcess::Start(options_.command,
                                    ExecRequest(call->call, options_.images, options_.verbatim),
                                    options_.output_limit)
              : StartAgent(options_, call->call, catalog_, call->work.home);
      if (child.ok()) {
        call->work.program = *std::move(child);
        call->work.ends_by = Clock::now() + std::chrono::milliseconds(options_.timeout_ms);
        // A second copy of another program could exhaust this machine's memory.
        if (agent != nullptr) call->heard = call->sent = Clock::now();
      } else {
        call->work.metered.End(Unbilled());
        calls_.End(*call,
                   Failure(AbstainReason::kModelFailed, std::string(child.status().message())));
      }
    }
  }

  // True if a call ended, so that the next one can start immediately.
  bool AdvanceCalls() {
    bool any = false;
    for (auto next = calls_.running().begin(); next != calls_.running().end();) {
      Queue::Call& call = *next++;
      ChildProcess& program = *call.work.program;
      program.Advance();
      if (!program.ended() && !program.too_long() && Clock::now() < call.work.ends_by) continue;
      any = true;
      if (call.work.reads_catalog && program.ended()) {
        catalog_ = program.output();
        StartAgain(call, Clock::now());
      } else {
        EndRun(call, Result(call));
      }
    }
    return any;
  }

  void StartAgain(Queue::Call& call, Clock::time_point when) {
    call.work.program.reset();
    calls_.PutBack(call, when);
  }

  void EndRun(Queue::Call& call, CallResult result) {
    auto* failure = std::get_if<CallFailure>(&result);
    if (failure != nullptr) {
      call.work.metered.End(failure->usage);
    } else {
      const Completion& reply = std::get<Completion>(result);
      call.work.metered.End(reply.usage, WrittenTokens(reply.text, reply.tool_calls));
    }
    if (failure == nullptr) return calls_.End(call, std::move(result));
    failure->abstain.detail = WithoutInheritedKeys(std::move(failure->abstain.detail));
    catalog_.reset();  // it can be incomplete, or older than the agent
    const bool temporary = failure->kind == FailureKind::kFailing;
    if (temporary) failure->kind = FailureKind::kOther;
    // The next attempt would pay for the same tokens again.
    if (!temporary || failure->usage.prompt_tokens || call.work.pauses == std::size(kAgentPauses))
      return calls_.End(call, std::move(result));
    if (call.call.on_retry) call.call.on_retry(failure->abstain);
    call.at_deadline = *failure;
    StartAgain(call, Clock::now() + kAgentPauses[call.work.pauses++]);
  }

  CallResult Result(const Queue::Call& call) const {
    const ChildProcess& child = *call.work.program;
    if (child.too_long()) {
      return Failure(
          AbstainReason::kReplyUnusable,
          Concat("the model program's output is longer than ", options_.output_limit,
                 " bytes (output_limit)"));
    }
    std::string why = LastOneLine(Trim(child.error_text()), kMaxShownErrorBytes);
    if (!child.ended()) {
      return Failure(AbstainReason::kModelTimedOut,
                     Concat("the model program did not end within ", options_.timeout_ms,
                            " ms (timeout)", why.empty() ? "" : ": ", why));
    }
    std::string failure = child.Failure();
    if (!options_.agent.empty()) {
      if (auto result = ReadAgentReply(options_, call.call, child.output())) return *std::move(result);
      if (failure.empty()) failure = "no result";
    }
    if (!failure.empty()) {
      if (why.empty()) why = LastOneLine(Trim(child.output()), kMaxShownErrorBytes);
      return Failure(AbstainReason::kModelFailed, Concat("the model program ended with ", failure,
                                                         why.empty() ? "" : ": ", why));
    }
    return ParseExecReply(child.output(), call.call, model_, options_.verbatim);
  }

  void Wait() {
    auto next = calls_.NextTurn(Clock::now() + kIdleWait);
    std::vector<pollfd> polls = {{wake_.first.get(), POLLIN, 0}};
    for (const Queue::Call& call : calls_.running()) {
      call.work.program->AddPolls(polls);
      next = std::min(next, call.work.ends_by);
      if (!call.work.program->watchable()) next = std::min(next, Clock::now() + kEndPoll);
    }
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(next - Clock::now());
    ::poll(polls.data(), polls.size(), std::max(0, static_cast<int>(wait.count())));
    char drained[256];
    while (::read(wake_.first.get(), drained, sizeof drained) > 0) {
    }
  }

  const ExecBackend options_;
  const std::string model_;
  const std::pair<Descriptor, Descriptor> wake_;
  std::optional<std::string> catalog_;  // of an agent's models
  Queue calls_;
  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<Backend>> MakeExec(const ExecBackend& options,
                                                  const LiveSetting<uint32_t>& max_waiting_calls) {
  auto wake = MakePipe();
  if (!wake.ok()) return wake.status();
  SetNonBlocking(wake->first);
  SetNonBlocking(wake->second);
  return std::make_shared<ProgramRunner>(options, max_waiting_calls, *std::move(wake));
}

}  // namespace decentd::llm
