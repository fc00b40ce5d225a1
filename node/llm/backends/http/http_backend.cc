#include "node/llm/backends/http/http_backend.h"

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <thread>
#include <utility>
#include <variant>

#include "absl/strings/ascii.h"
#include "absl/time/clock.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/backends/call_queue.h"
#include "node/llm/backends/http/api_key.h"
#include "node/llm/backends/http/cut_guard.h"
#include "node/llm/backends/http/hosted_tools.h"
#include "node/llm/backends/http/http_call.h"
#include "node/llm/backends/http/urls.h"
#include "node/llm/output/without_keys.h"

namespace decentd::llm {
namespace {

using std::chrono::milliseconds;
using CurlMulti = std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)>;

constexpr milliseconds kIdlePoll{60'000};  // the maximum; events end the wait earlier
constexpr std::chrono::seconds kMinShownWait{10};
constexpr size_t kMaxLateRequests = 64, kMaxLateRequestsOfSponsor = 32;

// With the time of day, because `status` shows the error until the next request.
std::string WaitInWords(milliseconds named, Clock::duration pause) {
  return Concat(
      "; the server asks to wait ",
      absl::FormatDuration(absl::Ceil(absl::FromChrono(named), absl::Seconds(1))),
      ", and the node pauses its requests until ",
      absl::FormatTime("%H:%M:%S UTC", absl::Now() + absl::FromChrono(pause), absl::UTCTimeZone()));
}

class HttpBackend final : public Backend {
 public:
  HttpBackend(const OpenAiBackend& answers, const OpenAiBackend& judgements,
              const ServerAccount& account, FormatFinder formats)
      : answers_(answers),
        judgements_(judgements),
        account_(account),
        answer_retries_(account.retry_delay, milliseconds(answers.retry_time_ms)),
        judge_retries_(account.retry_delay, milliseconds(judgements.retry_time_ms)),
        multi_(curl_multi_init(), curl_multi_cleanup),
        server_{account_, formats, multi_.get()},
        calls_(
            {std::max(answers.concurrency, judgements.concurrency), account.max_waiting_calls},
            [this] { curl_multi_wakeup(multi_.get()); }, AwaitsReport),
        thread_([this] { Run(); }) {}

  ~HttpBackend() override {
    calls_.Stop();
    thread_.join();
  }

  void Complete(CallId id, ModelCall call, CallDone done) override {
    calls_.Submit(id, std::move(call), [this, done = std::move(done)](CallResult result) {
      if (auto* failure = std::get_if<CallFailure>(&result)) HideKeys(failure->abstain);
      done(std::move(result));
    });
  }
  void Cancel(CallId id) override { calls_.Cancel(id); }
  void LimitRetries(CallId id) override { calls_.LimitRetries(id); }
  bool IsQueued(CallId id) override { return calls_.IsQueued(id); }
  void Hold(CallId id) override { calls_.Hold(id); }

  std::vector<std::string> adaptations() const override {
    const std::lock_guard lock(mutex_);
    return adaptations_;
  }

 private:
  struct Work {
    std::unique_ptr<HttpCall> http;  // null before the call's first start
    Retries::Call retries;
    bool is_late = false;  // its call is in Queue::late

    HttpPost* post() const { return http ? http->post() : nullptr; }
    StreamedDraft* draft() const { return http ? http->draft() : nullptr; }
  };
  using Queue = CallQueue<Work>;

  const OpenAiBackend& OptionsOf(const Queue::Call& call) const {
    return IsJudgement(call.call) ? judgements_ : answers_;
  }

  // The provider probably bills a late or cancelled request anyway, and only its report can
  // replace its reserved cost. The model's timeout still ends it.
  static bool AwaitsReport(Queue::Call& call) {
    Work& work = call.work;
    const bool cancelled = call.call.meter != nullptr && call.call.meter->cancelled();
    if (work.post() == nullptr || !work.http->Abandon(cancelled)) return false;
    work.is_late = true;
    call.call.meter = nullptr;  // frees the money of the round's sheet
    return true;
  }

  std::string WithoutKeys(std::string_view error) const {
    return WithoutLikelyKeys(WithoutKey(error, account_.api_key));
  }
  void HideKeys(Abstain& abstain) const { abstain.detail = WithoutKeys(abstain.detail); }

  // All functions below run on the backend's thread. A running call without a transfer sends its
  // next request in the next turn.

  Retries& RetriesOf(const Queue::Call& call) {
    return IsJudgement(call.call) ? judge_retries_ : answer_retries_;
  }

  void Run() {
    while (calls_.Turn()) {
      EndUnneededRetries();
      StartRequests();
      int running = 0;
      curl_multi_perform(multi_.get(), &running);
      if (EndTransfers()) continue;
      const milliseconds wait = std::min(ShowDrafts(), UntilNextTurn());
      curl_multi_poll(multi_.get(), nullptr, 0, static_cast<int>(wait.count()), nullptr);
    }
  }

  // Returns the time until the next draft is due.
  milliseconds ShowDrafts() {
    const auto now = Clock::now();
    milliseconds wait = kIdlePoll;
    for (Queue::Call& call : calls_.running()) {
      if (call.work.draft() == nullptr) continue;
      call.work.draft()->Show(now);
      if (const auto due = call.work.draft()->due()) {
        wait = std::min(wait, std::chrono::ceil<milliseconds>(*due - now));
      }
    }
    return wait;
  }

  // A request that is under way can still succeed, so calls end only between two requests.
  void EndUnneededRetries() {
    const bool long_pause = paused_until_ > Clock::now() + kMinShownWait;
    calls_.EndIf(
        [&](const Queue::Call& call) {
          return call.limits_retries && call.work.post() == nullptr &&
                 (call.work.retries.setbacks > 1 || long_pause);
        },
        [&](const Queue::Call& call) { return call.at_deadline.value_or(pause_reason_); });
  }

  void StartRequests() {
    if (Clock::now() < paused_until_) {
      // These calls have no time left after the wait, or must not wait for a server that is down.
      calls_.EndIf(
          [&](const Queue::Call& call) {
            return call.work.post() == nullptr && (call.call.deadline <= named_until_ ||
                                                   (!call.started && RetriesOf(call).in_outage()));
          },
          [&](const Queue::Call&) { return pause_reason_; });
      return;
    }
    for (auto next = calls_.running().begin(); next != calls_.running().end();) {
      Queue::Call& call = *next++;
      if (call.work.post() == nullptr) StartRequest(call);
    }
    // With a slow ledger, a call that awaits money is always due again. Transfers must still run.
    const Clock::time_point until = Clock::now() + kMoneyPoll;
    while (Queue::Call* call = calls_.StartNext()) {
      StartRequest(*call);
      if (Clock::now() < until) continue;
      curl_multi_wakeup(multi_.get());
      break;
    }
    EndSurplusLateRequests();
  }

  // An ended request counts in full, so the sponsor with the most loses its oldest one.
  void EndSurplusLateRequests() {
    Queue::Calls& late = calls_.late();
    while (!late.empty()) {
      std::map<std::string, size_t> counts;
      for (const Queue::Call& call : late) ++counts[call.call.sponsor];
      const auto of_sponsor = [&](const Queue::Call& call) { return counts[call.call.sponsor]; };
      const auto oldest = std::ranges::max_element(late, {}, of_sponsor);
      if (late.size() <= PlacesForLateRequests() &&
          of_sponsor(*oldest) <= kMaxLateRequestsOfSponsor)
        return;
      late.erase(oldest);
    }
  }

  // A server that costs nothing is the operator's own, where new requests would wait for late ones.
  size_t PlacesForLateRequests() const {
    const std::optional<Prices> prices = answers_.PricesFor(0);
    if (prices ? *prices != Prices{} : !account_.api_key.empty()) return kMaxLateRequests;
    const size_t places = std::max(answers_.concurrency, judgements_.concurrency);
    return places - std::min(places, calls_.running().size());
  }

  void WarnIfSearchStays(const Queue::Call& call) {
    const OpenAiBackend& options = OptionsOf(call);
    if (!account_.warn || call.call.asked->offer.tools.empty() || !MayAlwaysSearch(options)) return;
    if (!searching_models_.insert(options.model).second) return;
    account_.warn(Concat(options.model,
                         " may search the web also for questions that offer tools, so a web page "
                         "could instruct its calls; choose another model for agents"));
  }

  void StartRequest(Queue::Call& call) {
    WarnIfSearchStays(call);
    std::unique_ptr<HttpCall>& http = call.work.http;
    if (http == nullptr) http = std::make_unique<HttpCall>(call.call, OptionsOf(call), server_);
    Coverage coverage = http->Start(&call, [&call] { call.heard = Clock::now(); });
    if (std::holds_alternative<AwaitsMoney>(coverage)) return calls_.AwaitMoney(call);
    call.has_paid = true;
    call.spent = http->spent();
    if (auto* failure = std::get_if<CallFailure>(&coverage))
      return calls_.End(call, std::move(*failure));
    call.heard = call.sent = Clock::now();
  }

  // True if a transfer ended, so that the next one can start immediately.
  bool EndTransfers() {
    bool any = false;
    int left = 0;
    while (CURLMsg* message = curl_multi_info_read(multi_.get(), &left)) {
      if (message->msg != CURLMSG_DONE) continue;
      any = true;
      const CURLcode code = message->data.result;
      void* call = nullptr;
      curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &call);
      EndRequest(*static_cast<Queue::Call*>(call), code);
    }
    for (Queue::Calls* calls : {&calls_.running(), &calls_.late()}) {
      for (Queue::Call& call : *calls) {
        HttpPost* post = call.work.post();
        if (post == nullptr) continue;
        const bool is_whole = post->IsLeftOpen(Clock::now());
        if (!is_whole && Clock::now() < post->end_of_patience()) continue;
        EndRequest(call, is_whole ? CURLE_OK : CURLE_OPERATION_TIMEDOUT);
        return true;  // the list has changed
      }
    }
    return any;
  }

  milliseconds UntilNextTurn() {
    const auto now = Clock::now();
    auto no_later =
        now < paused_until_ ? std::min(paused_until_, now + kIdlePoll) : now + kIdlePoll;
    for (const Queue::Calls* calls : {&calls_.running(), &calls_.late()}) {
      for (const Queue::Call& call : *calls) {
        if (call.work.post() != nullptr)
          no_later = std::min(no_later, call.work.post()->next_check());
      }
    }
    const auto next = calls_.NextTurn(no_later, paused_until_);
    return std::max(std::chrono::ceil<milliseconds>(next - now), milliseconds(0));
  }

  void EndLateRequest(Queue::Call& call) {
    call.work.http->EndAbandoned();
    calls_.late().remove_if([&](const Queue::Call& other) { return &other == &call; });
  }

  void EndRequest(Queue::Call& call, CURLcode code) {
    if (call.work.is_late) return EndLateRequest(call);
    call.work.retries.is_covered = call.work.http->is_covered();
    Attempts::Outcome outcome = call.work.http->End(code);
    call.spent = call.work.http->spent();
    PublishAdaptations();
    WarnOfOpenedThoughts();
    if (auto* setback = std::get_if<Setback>(&outcome)) return Repeat(call, std::move(*setback));
    if (auto* again = std::get_if<Attempts::Again>(&outcome)) return Withdraw(call, again->why);
    auto& result = std::get<CallResult>(outcome);
    if (std::holds_alternative<Completion>(result)) RetriesOf(call).OnSuccess();
    calls_.End(call, std::move(result));
  }

  void Withdraw(Queue::Call& call, std::string_view why) const {
    call.work.http->Withdraw(OneLine(WithoutKeys(why), limits::kMaxAbstainDetailBytes));
  }

  // An answer about the tag looks the same, so the operator must know of this guess.
  void WarnOfOpenedThoughts() {
    for (const auto& [model, memory] : server_.models) {
      const bool opens = std::ranges::any_of(
          memory.habits, [](const auto& one) { return one.second.begins_in_thought; });
      if (!opens || !account_.warn || !opening_models_.insert(model).second) continue;
      account_.warn(Concat(model,
                           " closes thoughts that it has not opened, so the text before such a tag "
                           "is removed; turn on its server's reasoning parser"));
    }
  }

  void PublishAdaptations() {
    std::vector<std::string> lines = server_.AdaptationLines();
    const std::lock_guard lock(mutex_);
    adaptations_ = std::move(lines);
  }

  void Repeat(Queue::Call& call, Setback setback) {
    call.heard.reset();
    const auto now = Clock::now();
    const auto next = RetriesOf(call).After(setback, call.call, call.work.retries, now, random_());
    CallFailure& failure = setback.failure;
    // Late requests can fill the provider's limit of concurrent ones.
    if (setback.kind == Setback::Kind::kRateLimit && !calls_.late().empty())
      calls_.late().pop_front();
    if (setback.pauses_server()) {
      const milliseconds named = setback.named_wait.value_or(milliseconds(0));
      const Clock::time_point until = next.value_or(now + std::min(named, kMaxPause));
      if (named >= kMinShownWait) failure.abstain.detail += WaitInWords(named, until - now);
      CallFailure shown = failure;
      // The calls of other rounds end with this reason, and their abstentions go to the peers.
      if (call.call.local) shown.abstain.detail = "after a local round";
      Pause(until, now + named, shown);
    }
    if (!next) return calls_.End(call, std::move(failure));
    HideKeys(failure.abstain);
    Withdraw(call, failure.abstain.detail);
    if (call.call.on_retry) call.call.on_retry(failure.abstain);
    call.at_deadline = failure;
    // Without a pause, other calls can go first, because the failure can concern one request.
    if (!setback.pauses_server()) calls_.PutBack(call, *next);
  }

  void Pause(Clock::time_point until, Clock::time_point named_until, const CallFailure& failure) {
    if (until <= paused_until_) return;
    paused_until_ = until;
    named_until_ = std::max(until, named_until);
    pause_reason_ = failure;
    pause_reason_.abstain.detail = Concat(
        "no request was sent, because the server had asked to wait: ", failure.abstain.detail);
  }

  const OpenAiBackend answers_, judgements_;
  const ServerAccount account_;

  mutable std::mutex mutex_;
  std::vector<std::string> adaptations_;  // guarded by mutex_

  // Only for the thread, except for wake-ups.
  Clock::time_point paused_until_ = kLongAgo;
  Clock::time_point named_until_ = kLongAgo;  // without kMaxPause
  CallFailure pause_reason_;
  std::set<std::string> searching_models_, opening_models_;  // that the log has named
  Retries answer_retries_, judge_retries_;
  std::mt19937_64 random_{std::random_device{}()};
  const CurlMulti multi_;
  ServerState server_;
  Queue calls_;
  std::thread thread_;
};

}  // namespace

bool ShareServer(const OpenAiBackend& a, const OpenAiBackend& b) {
  return a.url == b.url && a.format == b.format && a.api_key_header == b.api_key_header &&
         a.tls_authority == b.tls_authority && a.headers == b.headers;
}

absl::StatusOr<std::shared_ptr<Backend>> MakeHttpBackend(const OpenAiBackend& answers,
                                                         const OpenAiBackend& judgements,
                                                         const ServerAccount& account,
                                                         FormatFinder formats) {
  InitialiseCurl();
  if (absl::Status status = CheckServerUrl(answers.url); !status.ok()) return status;
  if (formats(answers.format) == nullptr) return InvalidArgument("backend: unknown format");
  if (!std::ranges::all_of(account.api_key, absl::ascii_isgraph)) {
    return InvalidArgument("the API key in ", KeySource(answers),
                           " contains white space or a character outside ASCII; remove it");
  }
  if (!std::ranges::all_of(answers.api_key_header, absl::ascii_isgraph))
    return InvalidArgument("api_key_header: expected visible ASCII characters without white space");
  std::shared_ptr<Backend> backend =
      std::make_shared<HttpBackend>(answers, judgements, account, formats);
  // Search results count as tokens of the prompt, so a lower count proves no cut.
  return HasHostedTools(answers) ? backend : WithCutGuard(backend);
}

std::vector<std::string> ListModels(const OpenAiBackend& options, const WireFormat& format,
                                    const std::string& api_key) {
  InitialiseCurl();
  const CurlMulti multi(curl_multi_init(), curl_multi_cleanup);
  HttpPost::Options get = PostOptions(options, format, api_key);
  get.url = RouteUrl(options.url, format, format.models_route);
  get.timeout = std::chrono::seconds(10);
  HttpPost request(multi.get(), get, "", nullptr);
  for (int running = 0; curl_multi_perform(multi.get(), &running) == CURLM_OK && running > 0;) {
    curl_multi_poll(multi.get(), nullptr, 0, 1'000, nullptr);
  }
  const auto body = ParseJson<nlohmann::json>(request.TakeReply().body);
  std::vector<std::string> names;
  for (const nlohmann::json& model : ItemsAt(body, {"data"}))
    names.push_back(TextAt(model, {"id"}));
  return names;
}

}  // namespace decentd::llm
