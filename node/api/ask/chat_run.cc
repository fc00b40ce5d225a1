#include "node/api/ask/chat_run.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "node/api/ask/approvals.h"
#include "node/api/ask/cancelling.h"
#include "node/api/ask/cost_warnings.h"
#include "node/api/ask/guard_warnings.h"
#include "node/api/ask/live_text.h"
#include "node/api/ask/member_warnings.h"
#include "node/api/ask/progress.h"
#include "node/api/ask/question.h"
#include "node/api/ask/rights.h"
#include "node/api/reply_notes.h"
#include "node/council/error_codes.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"
#include "node/questions/asking/unpriced.h"
#include "node/questions/report/decent_json.h"
#include "node/questions/report/early_report.h"
#include "node/questions/report/low_confidence.h"
#include "node/questions/report/receipt_json.h"

namespace decentd {
namespace {

using End = RepeatedRequests::End;
using ChatClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kChatTick{250};
constexpr std::chrono::seconds kMaxWaitForQuorum{6};  // a returning link needs up to 3 s

// Read and Take run on a worker, and all other methods on the exchange's thread. The exchange
// keeps this object alive.
class ChatRun : public std::enable_shared_from_this<ChatRun> {
 public:
  ChatRun(const ApiAccess& access, const PublicKey& client, std::shared_ptr<HttpExchange> exchange,
          const Vendor& vendor)
      : access_(access), client_(client), exchange_(std::move(exchange)), vendor_(vendor) {}

  void Start(RequestReader reader) {
    exchange_->OnEnd([self = shared_from_this()] {
      self->subscription_.reset();
      self->drafts_.reset();
      self->CancelIfLeft();
    });
    exchange_->OnStop([self = shared_from_this()] {
      self->Fail(ServerError(503, "node_stopping",
                             self->IsLocal() ? "this node stops; the round continues after its restart"
                                             : "this node stops; the round goes on at the others"));
    });
    ScheduleTick();
    OnWorker([this, reader] {
      access_.pdfs->Run(exchange_, std::bind_front(&ChatRun::Read, shared_from_this(), reader));
    });
  }

 private:
  void OnWorker(std::function<void()> task) {
    const auto run = [self = shared_from_this(), task = std::move(task)] {
      if (!self->exchange_->gone()) task();
    };
    if (!access_.workers.Run(run, Workers::Turn::kFirst)) Fail(TooManyWait(), End::kLost);
  }

  void OnExchange(std::function<void()> task) {
    exchange_->Post([self = shared_from_this(), task = std::move(task)] { task(); });
  }

  void ScheduleTick() {
    const std::chrono::milliseconds tick = std::min(time_left_, kChatTick);
    time_left_ -= tick;
    exchange_->After(tick, [self = shared_from_this()] { self->Tick(); });
  }

  // Checks for the changes that have no event.
  void Tick() {
    if (finished_) return;
    if (time_left_.count() == 0) return TimedOut();
    ScheduleTick();
    CancelIfLeft();
    if (finished_) return;
    if (held_step_) return OnWorker(std::exchange(held_step_, nullptr));
    if (!round_) return;
    const RoundSummary round = access_.council.GetRound(*round_).value_or(RoundSummary{});
    if (!round.obstacle.code.empty()) FailEarly(round);
  }

  // The round stays open, and the members pay for it when they return. A marked repetition
  // therefore shares it. A request without a mark can follow a repair, and gets a new round.
  void FailEarly(const RoundSummary& round) {
    if (round.cancelled) return Fail(CancelledError());
    ApiError error = ErrorOfObstacle(round.obstacle);
    if (error.status == 503) return Fail(error, End::kLost);  // the round can still succeed
    if (request_.with_report && round.obstacle.so_far) {
      Json& report = error.details["decent"] = EarlyReport::Of(*round.obstacle.so_far);
      if (!request_.ignored.empty()) report["ignored"] = request_.ignored;
      if (!warnings_.empty()) report["warnings"] = warnings_;
    }
    if (!inquiry_->Result()) rounds_->SetBlocked(round.id);
    Fail(error, End::kReplied);
  }

  // If the client already has the failure of a round that has ended since, it gets a new one.
  std::shared_ptr<SharedRounds> JoinRounds(const RequestKey& key) {
    using enum RoundSummary::State;
    std::shared_ptr<SharedRounds> rounds = access_.repeated->Join(key, exchange_);
    const std::optional<RoundId> blocked = rounds->blocked();
    if (!blocked) return rounds;
    const absl::StatusOr<RoundSummary> round = access_.council.GetRound(*blocked);
    if (round.ok() && (round->state == kRunning || round->state == kDecided)) return rounds;
    access_.repeated->Leave(key, rounds, *exchange_, End::kFailed);
    return access_.repeated->Join(key, exchange_);
  }

  bool IsLocal() const {
    return round_ && access_.council.GetRound(*round_).value_or(RoundSummary{}).local;
  }

  bool HasClosedStream() {
    if (!request_.stream) return false;
    return round_ && !only_reads_ ? exchange_->hung_up() : exchange_->gone();
  }

  // The Stop of most chat programs only closes the stream. A client with an idempotency key
  // intends to return.
  void CancelIfLeft() {
    if (finished_ || !rounds_ || rounds_->cancelled()) return;
    const bool always = access_.limits->LimitsOf(client_).cancel_on_disconnect;
    if (always ? !exchange_->hung_up() : !HasClosedStream()) return;
    if (always || streams_solo_) return CancelOwnRound(access_, rounds_->CancelIfUnwanted());
    if (!exchange_->request().idempotency_key.empty()) return;
    access_.repeated->Abandon(rounds_);
    if (!exchange_->gone()) Finish(CancelledError(), End::kLost);  // so that it takes no next step
  }

  void Read(RequestReader reader, const RequestAttempt& attempt) {
    const Roster roster = access_.roster();
    const RequestKey key(client_, exchange_->request());
    const HttpRequest& http = exchange_->request();
    std::variant<ChatRequest, ApiError> read = ReadRequest(
        reader, http.body, ContextFor(access_, roster, client_, http, attempt), http.query);
    exchange_->TakeBody();
    if (const auto* refused = std::get_if<ApiError>(&read)) {
      return OnExchange([this, error = *refused] { Fail(error); });
    }
    const std::variant<UtcOffset, ApiError> offset = UtcOffsetOf(exchange_->request());
    if (const auto* refused = std::get_if<ApiError>(&offset)) {
      return OnExchange([this, error = *refused] { Fail(error); });
    }
    utc_offset_ = std::get<UtcOffset>(offset);
    ChatRequest& request = std::get<ChatRequest>(read);
    if (request.with_receipt && access_.own_nodes.NeedsLocal(roster, request)) {
      return OnExchange([this] { Fail(NoReceiptError()); });
    }
    if (const SharedProof approved = ApprovedRound(access_, client_, request)) {
      return OnExchange([this, approved, request = std::move(request)]() mutable {
        request_ = std::move(request);
        DeliverApproved(approved);
      });
    }
    AddPolicies(access_, client_, request);
    const std::string notice = NoticeToUser(request);
    const std::optional<LiveText> live = LiveText::For(request, notice);
    watched_ = live || WantsDrafts(exchange_->request());
    OnExchange([this, warnings = GuardWarnings(request, request.approval), notice, live,
                streams_solo = IsSolo(request) && request.stream] {
      warnings_ = warnings;
      notice_ = notice;
      live_ = live;
      streams_solo_ = streams_solo;
    });
    const CostLimits limits = request.cost_limits;
    Inquiry inquiry(std::exchange<InquiryRequest>(request, {}), &roster);
    request.cost_limits = limits;
    Step step = inquiry.First();
    const std::shared_ptr<SharedRounds> rounds = JoinRounds(key);
    OnExchange([this, key, rounds, request = std::move(request), inquiry = std::move(inquiry)]() mutable {
      key_ = key;
      rounds_ = rounds;
      request_ = std::move(request);
      warnings_.insert(warnings_.end(), request_.warnings.begin(), request_.warnings.end());
      inquiry_ = std::move(inquiry);
    });
    Take(roster, std::move(step), 0, rounds);
  }

  // Follows the round of the step. Another request may have started it.
  void Take(const Roster& roster, Step step, size_t number,
            const std::shared_ptr<SharedRounds>& rounds,
            ChatClock::time_point latest = ChatClock::now() + kMaxWaitForQuorum) {
    const bool may_wait = ChatClock::now() < latest;
    const std::string cause = WhyRoundWouldWait(access_, step.query);
    const bool lacks_quorum = may_wait && !cause.empty();
    std::function<void()> again;  // empty if the step cannot wait for missing nodes
    if (lacks_quorum || (may_wait && !step.query.asked().empty())) {
      again = [=, this, held = std::make_shared<Step>(step)] {
        Take(roster, std::move(*held), number, rounds, latest);
      };
    }
    if (lacks_quorum) return OnExchange([this, again] { held_step_ = again; });
    const auto follow = [self = shared_from_this(), again](const RoundId& round,
                                                           const std::optional<ApiError>& error) {
      self->OnExchange([self, round, error, again] {
        if (again && error && error->code == "member_unavailable") {
          self->held_step_ = again;
          return;
        }
        self->settled_ += 1;
        if (!error) return self->Follow(round);
        self->inquiry_->Sent(error->round);
        if (error->code == "cost_limit_exceeded" || error->code == "insufficient_quota" ||
            error->code == kBudgetReserved) {
          self->inquiry_->OverLimit();
        }
        self->Fail(*error);
      });
    };
    if (exchange_->gone() || !rounds->Claim(number, follow)) return;
    const std::optional<RoundId> sent =
        Ask(access_, roster, client_, std::move(step), /*one_round=*/false, rounds, watched_,
            utc_offset_);
    OnExchange([this, number, sent] {
      if (settled_ == number) inquiry_->Sent(sent);
    });
  }

  void Follow(const RoundId& round) {
    if (finished_) return;
    if (!round_) only_reads_ = exchange_->hung_up();
    round_ = round;
    inquiry_->Sent(round);
    if (request_.stream && !std::exchange(streaming_, true)) StartStream();
    // The dashboard follows each round, although the events wait for the id of the last one.
    // No empty line follows, as after kStillOpen.
    if (streaming_ && !announced_) exchange_->Write(absl::StrCat(": round ", round.Hex(), "\n"));
    if (request_.stream && request_.with_progress) {
      progress_.emplace(NewProgress());
      ShowProgress(progress_->First());
    }
    auto subscription = access_.council.Watch(
        *round_, 0, [weak = weak_from_this(), exchange = exchange_](const RoundEvent& event) {
          exchange->Post([weak, event] {
            if (const auto self = weak.lock()) self->OnEvent(event);
          });
        });
    if (!subscription.ok()) return FailToRead(subscription.status());
    subscription_ = *std::move(subscription);
    if (live_) WatchDrafts(round);
  }

  void WatchDrafts(const RoundId& round) {
    drafts_ = access_.drafts->Watch(
        round, [weak = weak_from_this(), exchange = exchange_](const Draft& draft) {
          exchange->Post([weak, draft] {
            if (const auto self = weak.lock()) self->ShowDraft(draft);
          });
        });
  }

  void ShowDraft(const Draft& draft) {
    if (finished_ || !drafts_) return;
    ShowThoughts(live_->AddThoughts(draft));
    const std::string more = live_->Add(draft);
    if (more.empty()) return;
    progress_.reset();  // it has its place before the text
    exchange_->Write(request_.stream->Text(more));
  }

  // The node recognises returned thoughts only after its own first line.
  void ShowThoughts(std::string lines) {
    if (lines.empty()) return;
    if (!request_.with_progress && !std::exchange(has_sent_thoughts_, true)) {
      lines.insert(0, NewProgress().First());
    }
    exchange_->Write(request_.stream->Progress(lines));
  }

  ProgressLines NewProgress() const {
    return {access_.roster(), access_.council.GetRound(*round_).value_or(RoundSummary{})};
  }

  bool has_sent_text() const { return live_ && live_->begun(); }

  // Events have the id of the round with the answer. If a second round can follow, they wait for
  // the result. Progress cannot wait, so it gets an alias. Clients reject an id that changes.
  void StartStream() {
    exchange_->StartStream(kStillOpen);
    const bool guarded = SplitSuffixes(request_.model).name == kGuardedModelName;
    if (!inquiry_->has_policy() || guarded || streams_solo_) return Announce(*round_);
    if (request_.with_progress) Announce(RoundId{Sha256(round_->Hex())});
  }

  void Announce(const RoundId& id) {
    if (announced_) return;
    announced_ = id;
    exchange_->Write(request_.stream->Accepted(id));
    exchange_->OnSilence([self = shared_from_this()] {
      if (!self->finished_) self->exchange_->Write(self->request_.stream->Waiting());
    });
  }

  void ShowProgress(const std::string& lines) {
    if (!progress_ || lines.empty()) return;
    exchange_->Write(request_.stream->Progress((live_ ? live_->EndThoughts() : "") + lines));
  }

  void OnEvent(const RoundEvent& event) {
    if (finished_) return;
    if (progress_) ShowProgress(progress_->After(event));
    if (event.type == RoundEvent::Type::kGivenUp) {
      return Fail(ServerError(
          503, "round_undecided",
          absl::StrCat("this node gave the round up undecided: ", event.detail, "; ask again")));
    }
    if (event.type == RoundEvent::Type::kCertified) Prove();
  }

  void Prove() {
    const bool queued = access_.proofs->Verify(
        *round_, [self = shared_from_this()](absl::StatusOr<Proofs::Bundle> bundle) {
          self->exchange_->Post([self, bundle = std::move(bundle)] { self->Answer(bundle); });
        });
    if (!queued) {
      Fail(FromStatus(absl::UnavailableError(absl::StrCat(
               "too many answers wait here; fetch this one with GET /v1/rounds/", round_->Hex()))),
           End::kLost);
    }
  }

  void Answer(const absl::StatusOr<Proofs::Bundle>& proof) {
    if (finished_) return;
    if (absl::IsDataLoss(proof.status())) {
      return Fail(ServerError(500, "proof_invalid", std::string(proof.status().message())));
    }
    if (!proof.ok()) return FailToRead(proof.status());
    if (progress_) ShowProgress(ProgressLines::Last(**proof));
    drafts_.reset();
    std::optional<Step> step = inquiry_->Next(*proof);
    // Another round would write another text.
    complete_ = !step || has_sent_text();
    if (complete_) {
      inquiry_->End();
      return Deliver(inquiry_->Result().value());
    }
    ShowProgress(step->reason + "\n");
    OnWorker([this, step = std::make_shared<Step>(*std::move(step)), number = settled_] {
      Take(access_.roster(), std::move(*step), number, rounds_);
    });
  }

  void Deliver(const InquiryResult& result) {
    // The cancellation came too late for one round, but it must not select this round's answer.
    if (rounds_->cancelled() && (!complete_ || result.later_round)) {
      ApiError error = CancelledError();
      error.round = round_;
      return Finish(error, End::kFailed);
    }
    if (progress_) ShowProgress(ProgressLines::OfResult(ReportOf(result)));
    level_ = result.confidence.level;
    const SharedProof& proof = result.proof;
    round_ = proof->round;
    // If only the second pass shows why this answer is withheld, it becomes the stored response.
    if (result.delivery.refused) round_ = RoundOfRefusal(ReportOf(result));
    if (round_ != proof->round) access_.aliases->Add(proof->round, *round_, sizeof(RoundId));
    if (announced_ && announced_ != round_) {
      access_.aliases->Add(*announced_, *round_, sizeof(RoundId));
    }
    if (const auto unpriced = UnpricedMembers(result); !unpriced.empty()) {
      const Json of_cost = CostWarnings(access_, client_, request_.cost_limits, unpriced);
      warnings_.insert(warnings_.end(), of_cost.begin(), of_cost.end());
    }
    const Json failing = MemberWarnings(StatusFor(access_, client_), *proof);
    warnings_.insert(warnings_.end(), failing.begin(), failing.end());
    if (const auto cut = live_ ? live_->CutWarning(result) : std::nullopt) warnings_.push_back(*cut);
    const OnWithheld on_withheld = has_sent_text() ? OnWithheld::kError : request_.on_withheld;
    const End end = !only_reads_ && exchange_->hung_up() ? End::kLost : End::kReplied;
    try {
      auto reply = ResultForClient(access_, client_, on_withheld, result, ExtrasOf(result));
      if (auto* answer = std::get_if<RoundResult>(&reply)) {
        std::string& text = answer->message.content.insert(0, notice_);
        if (request_.with_notes) text = WithNotes(std::move(text), ReportOf(result));
      }
      // Most clients show only the message. Agents search that of other statuses for phrases.
      if (auto* error = std::get_if<ApiError>(&reply); error != nullptr && error->status == 502) {
        error->message += MemberErrorsInWords(failing);
      }
      if (live_) reply = live_->Check(std::move(reply));
      Finish(reply, proof->aggregate ? end : End::kFailed);
    } catch (const Refused& refused) {  // the format cannot use this result
      Finish(refused.error, End::kFailed);
    }
  }

  // No model is asked, so the bill is empty.
  void DeliverApproved(const SharedProof& proof) {
    if (finished_) return;
    InquiryResult ended = ResultOfOneRound(proof);
    ended.bill = {};
    const RoundResult result = ApprovedResult(ended, ExtrasOf(ended));
    level_ = ended.confidence.level;
    round_ = result.id();
    streaming_ = request_.stream != nullptr;
    if (streaming_) exchange_->StartStream(kStillOpen);
    try {
      Finish(result, End::kReplied);
    } catch (const Refused& refused) {
      Finish(refused.error, End::kFailed);
    }
  }

  Json ExtrasOf(const InquiryResult& result) const {
    Json extras = Json::object();
    if (request_.with_report) extras["decent"] = DecentJson(ReportOf(result, request_.ignored));
    if (request_.with_report && !warnings_.empty()) extras["decent"]["warnings"] = warnings_;
    // The roster or the key's limit can have changed since the request was read.
    const bool has_receipt = request_.with_receipt && !result.proof->query.local;
    if (has_receipt) extras["receipt"] = ReceiptJson(*result.proof);
    return extras;
  }

  void TimedOut() {
    std::string message = "the node did not take the question in time";  // it may take it yet
    if (round_) {
      const absl::StatusOr<RoundSummary> summary = access_.council.GetRound(*round_);
      const std::string waiting_for = summary.ok() ? summary->waiting_for : "";
      const std::string errors =
          summary.ok() ? MemberErrorsInWords(MemberWarnings(StatusFor(access_, client_), *summary)) : "";
      message = absl::StrCat("the round has not ended in time", waiting_for.empty() ? "" : ": ",
                             waiting_for, errors, "; it may still end: GET /v1/rounds/", round_->Hex());
    }
    Fail(ServerError(504, "round_timed_out", std::move(message)), End::kLost);
  }

  // The round is paid, so a repeated request joins it unless the node has lost it.
  void FailToRead(const absl::Status& status) {
    const bool gone = absl::IsNotFound(status) || absl::IsFailedPrecondition(status);
    Fail(FromStatus(status), gone ? End::kFailed : End::kLost);
  }

  void Fail(ApiError error, End end = End::kFailed) {
    if (finished_) return;
    if (const auto result = inquiry_ ? inquiry_->Result() : std::nullopt) return Deliver(*result);
    if (inquiry_) error.round = inquiry_->open();
    Finish(error, end);
  }

  void Finish(const std::variant<RoundResult, ApiError>& reply, End end) {
    finished_ = true;
    if (key_) access_.repeated->Leave(*key_, rounds_, *exchange_, end);
    const auto* result = std::get_if<RoundResult>(&reply);
    const std::string warning = WarningHeader(warnings_);
    if (streaming_) {
      Announce(*round_);
      // The headers are gone. No empty line follows, as after kStillOpen.
      if (!warning.empty()) exchange_->Write(absl::StrCat(": ", kWarningHeader, ": ", warning, "\n"));
      exchange_->EndStreamWith(result != nullptr
                                   ? request_.stream->Decided(*result)
                                   : request_.stream->Failed(std::get<ApiError>(reply)));
    } else {
      HttpReply whole = result != nullptr ? HttpReply{.body = request_.reply(*result) + "\n"}
                                          : ErrorReply(std::get<ApiError>(reply), vendor_.error);
      if (!warning.empty()) whole.headers.emplace_back(kWarningHeader, warning);
      if (level_) whole.headers.emplace_back(kConfidenceHeader, ConfidenceName(*level_));
      exchange_->Reply(std::move(whole));
    }
    subscription_.reset();
    drafts_.reset();
  }

  const ApiAccess& access_;
  const PublicKey client_;
  const std::shared_ptr<HttpExchange> exchange_;
  const Vendor& vendor_;
  UtcOffset utc_offset_;  // of the user; Read sets it before the first step
  std::optional<RequestKey> key_;
  std::shared_ptr<SharedRounds> rounds_;
  ChatRequest request_;  // only the form of the reply, and the cost limits
  std::optional<Inquiry> inquiry_;
  size_t settled_ = 0;  // steps that the node has accepted or rejected
  std::optional<RoundId> round_, announced_;
  std::optional<ProgressLines> progress_;
  std::optional<LiveText> live_;
  std::optional<ConfidenceLevel> level_;
  Json warnings_ = Json::array();
  std::string notice_;  // precedes the answer
  bool only_reads_ = false;  // some clients close their half of the connection after the request
  bool watched_ = false;     // the members write drafts; Read sets it before the first Take
  bool streaming_ = false, streams_solo_ = false, finished_ = false;
  bool has_sent_thoughts_ = false;
  bool complete_ = false;  // the inquiry has taken all its steps
  std::chrono::milliseconds time_left_ = access_.request_timeout;  // after the next tick
  std::function<void()> held_step_;  // waits for a quorum, or for its chosen members
  std::unique_ptr<Subscription> subscription_, drafts_;
};

}  // namespace

void RunChat(const ApiAccess& access, const PublicKey& client,
             std::shared_ptr<HttpExchange> exchange, const ClientFormat& format) {
  std::make_shared<ChatRun>(access, client, std::move(exchange), *format.vendor)
      ->Start(format.read);
}

}  // namespace decentd
