#include "node/api/ask/chat_run.h"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "node/api/ask/progress.h"
#include "node/api/ask/question.h"
#include "node/council/optional_pictures.h"
#include "node/council/council_models.h"
#include "node/proof/delivery.h"
#include "node/report/decent_json.h"
#include "node/report/receipt_json.h"

namespace decentd {
namespace {

// Read and AskCouncil run on a worker, and all other methods on the exchange's thread. The exchange
// keeps this object alive.
class ChatRun : public std::enable_shared_from_this<ChatRun> {
 public:
  ChatRun(const ApiAccess& access, const PublicKey& client, std::shared_ptr<HttpExchange> exchange,
          const Vendor& vendor)
      : access_(access), client_(client), exchange_(std::move(exchange)), vendor_(vendor) {}

  void Start(RequestReader reader) {
    exchange_->OnEnd([self = shared_from_this()] {
      self->subscription_.reset();
      if (!self->finished_) self->AllowJoining();
    });
    exchange_->OnHalfClosed([self = shared_from_this()] { self->AllowJoining(); });
    exchange_->OnStop([self = shared_from_this()] {
      self->Fail(self->WithRound(
          ServerError(503, "node_stopping", "this node stops; the round goes on at the others")));
    });
    exchange_->After(access_.request_timeout, [self = shared_from_this()] { self->TimedOut(); });
    OnWorker([this, reader] { Read(reader); });
  }

 private:
  void OnWorker(std::function<void()> task) {
    const auto run = [self = shared_from_this(), task = std::move(task)] {
      if (!self->exchange_->gone()) task();
    };
    if (!access_.workers.Run(run, Workers::Turn::kFirst)) Fail(TooManyWait());
  }

  void OnExchange(std::function<void()> task) {
    exchange_->Post([self = shared_from_this(), task = std::move(task)] { task(); });
  }

  void Read(RequestReader reader) {
    const Roster roster = access_.roster();
    const RequestKey key(client_, exchange_->request());
    std::variant<ChatRequest, ApiError> read =
        ReadRequest(reader, exchange_->TakeBody(), ContextFor(access_, roster, client_));
    if (const auto* refused = std::get_if<ApiError>(&read)) {
      return OnExchange([this, error = *refused] { Fail(error); });
    }
    ChatRequest& request = std::get<ChatRequest>(read);
    std::vector<ChatMessage> messages = std::exchange(request.messages, {});
    const bool pictures =
        HasNewPictures(messages) && (BeginsWithResult(messages) || !request.asks_about_picture);
    OnExchange([this, key, request, pictures]() mutable {
      optional_pictures_ = pictures;
      key_ = key;
      request_ = std::move(request);
    });
    if (const auto round = access_.repeated->Find(key)) {
      return OnExchange([this, round] { Follow(*round); });
    }
    request.messages = std::move(messages);
    AskCouncil(roster, std::move(request));
  }

  void AskCouncil(const Roster& roster, ChatRequest request) {
    const std::optional<RoundId> asked =
        Ask(access_, roster, client_, std::move(request), exchange_,
            [self = shared_from_this()](const RoundId& round, std::optional<ApiError> error) {
              if (error) return self->Fail(*error);
              self->access_.repeated->Started(*self->key_, round);
              self->Follow(round);
            });
    OnExchange([this, asked] {
      if (!asked_) asked_ = asked;
    });
  }

  // Later rounds of this request stay within the rest of its limits.
  void Charge(const CheckedBundle& round) {
    const Bill spent = BillOf(round);
    auto& [tokens, usd] = request_.cost_limits;
    if (tokens) *tokens -= static_cast<double>(spent.total_tokens());
    if (usd) *usd -= spent.usd().value_or(0);
  }

  void AskWithoutPictures(const Proofs::Bundle& failed) {
    Charge(*failed);
    with_pictures_ = BillOf(*failed);
    if (committee_round_) with_pictures_ += BillOf(*std::exchange(committee_round_, nullptr));
    if (announced_ && !alias_) alias_ = failed->round;
    ShowProgress("Too few members can see the picture, so a note replaces it.\n");
    OnWorker([this, failed, request = request_]() mutable {
      request.messages = failed->query.messages;
      ReplaceNewPictures(request.messages);
      AskCouncil(access_.roster(), std::move(request));
    });
  }

  void AskAllMembers(const Proofs::Bundle& committee_round) {
    committee_round_ = committee_round;
    Charge(*committee_round);
    ChatRequest request = request_;
    request.committee = 0;
    request.fixed_committee = true;
    // Equal answers must not override the doubts of the committee's judges.
    if (committee_round->aggregate) request.judges_optional = false;
    ShowProgress("The committee's result is not certain enough.\n");
    OnWorker([this, committee_round, request]() mutable {
      request.messages = committee_round->query.messages;
      AskCouncil(access_.roster(), std::move(request));
    });
  }

  void Follow(const RoundId& round) {
    if (finished_) return;
    asked_ = round_ = round;
    if (request_.stream && !std::exchange(streaming_, true)) StartStream();
    if (request_.stream && request_.with_progress) {
      progress_.emplace(access_.roster(), access_.council.GetRound(round).value_or(RoundSummary{}));
      ShowProgress(progress_->First());
    }
    auto subscription = access_.council.Watch(
        *round_, 0, [weak = weak_from_this(), exchange = exchange_](const RoundEvent& event) {
          exchange->Post([weak, event] {
            if (const auto self = weak.lock()) self->OnEvent(event);
          });
        });
    if (!subscription.ok()) return Fail(WithRound(FromStatus(subscription.status())));
    subscription_ = *std::move(subscription);
  }

  // Events have the id of the round with the answer. If a second round can follow, they wait for
  // the result. Progress cannot wait, so it gets an alias. Clients reject an id that changes.
  void StartStream() {
    exchange_->StartStream(kStillOpen);
    if (!request_.automatic) return Announce(*round_);
    if (request_.with_progress) Announce(alias_.emplace(RoundId{Sha256(round_->Hex())}));
  }

  void Announce(const RoundId& id) {
    if (std::exchange(announced_, true)) return;
    exchange_->Write(request_.stream->Accepted(id));
    exchange_->OnSilence([self = shared_from_this()] {
      if (!self->finished_) self->exchange_->Write(self->request_.stream->Waiting());
    });
  }

  void ShowProgress(const std::string& lines) {
    if (progress_ && !lines.empty()) exchange_->Write(request_.stream->Progress(lines));
  }

  void OnEvent(const RoundEvent& event) {
    if (finished_) return;
    if (progress_) ShowProgress(progress_->After(event));
    if (event.type == RoundEvent::Type::kGivenUp) {
      return Fail(WithRound(ServerError(
          503, "round_undecided",
          absl::StrCat("this node gave the round up undecided: ", event.detail, "; ask again"))));
    }
    if (event.type == RoundEvent::Type::kCertified) Prove();
  }

  void Prove() {
    const bool queued = access_.proofs->Verify(
        *round_, [self = shared_from_this()](absl::StatusOr<Proofs::Bundle> bundle) {
          self->exchange_->Post([self, bundle = std::move(bundle)] { self->Answer(bundle); });
        });
    if (!queued) {
      Fail(WithRound(FromStatus(absl::UnavailableError(absl::StrCat(
          "too many answers wait here; fetch this one with GET /v1/rounds/", round_->Hex())))));
    }
  }

  void Answer(const absl::StatusOr<Proofs::Bundle>& bundle) {
    if (finished_) return;
    if (absl::IsDataLoss(bundle.status())) {
      return Fail(
          WithRound(ServerError(500, "proof_invalid", std::string(bundle.status().message()))));
    }
    if (!bundle.ok()) return Fail(WithRound(FromStatus(bundle.status())));
    const Proofs::Bundle proof = WithRequirements(access_, client_, *bundle, request_.offer);
    if (progress_) ShowProgress(ProgressLines::Last(*proof));
    if (request_.automatic && proof->query.committee != 0 && !committee_round_ &&
        NeedsAllMembers(*proof)) {
      return AskAllMembers(proof);
    }
    if (!proof->aggregate) {
      access_.repeated->Forget(*key_);
      if (CommitteeSuffices()) return Deliver(committee_round_, proof);
      if (FailedWithoutSight(*proof) && optional_pictures_ && HasNewPictures(proof->query.messages))
        return AskWithoutPictures(proof);
    }
    Deliver(proof, committee_round_);
  }

  // If all members reach no result, the answer of the committee is better than none. A tool call
  // needs more agreement.
  bool CommitteeSuffices() const {
    return committee_round_ && committee_round_->aggregate &&
           DeliveredAnswer(*committee_round_).tool_calls.empty();
  }

  // `other`: a second round that this request has paid for, or null.
  Json Report(const CheckedBundle& proof, const Proofs::Bundle& other) const {
    Json report = DecentJson(proof);
    if (!request_.ignored.empty()) report["ignored"] = request_.ignored;
    if (optional_pictures_ && !HasNewPictures(proof.query.messages)) {
      report["ignored"].push_back("pictures");
    }
    Bill bill = BillOf(proof) += with_pictures_;
    if (other) {
      report[other == committee_round_ ? "earlier_round" : "later_round"] = other->round.Hex();
      bill += BillOf(*other);
    } else if (asked_ && *asked_ != proof.round) {  // the second round has left no proof
      report["later_round"] = asked_->Hex();
      bill += Bill{.tokens_known = false, .cost_known = false};
    }
    SetBill(bill, report);
    return report;
  }

  void Deliver(const Proofs::Bundle& proof, const Proofs::Bundle& other) {
    round_ = proof->round;
    if (alias_) access_.aliases->Add(*alias_, proof->round, sizeof(RoundId));
    Json extras = Json::object();
    if (request_.with_report) extras["decent"] = Report(*proof, other);
    if (request_.with_receipt) extras["receipt"] = ReceiptJson(*proof);
    try {
      Finish(ResultOfRound(proof, std::move(extras)));
    } catch (const Refused& refused) {  // the format cannot use this result
      access_.repeated->Forget(*key_);
      Finish(refused.error);
    }
  }

  // If the client sends the same request again, it joins the round.
  void AllowJoining() {
    if (key_) access_.repeated->Lost(*key_);
  }

  void TimedOut() {
    if (!round_) {
      // It may take it yet.
      return Fail(WithRound(
          ServerError(504, "round_timed_out", "the node did not take the question in time")));
    }
    AllowJoining();
    const absl::StatusOr<RoundSummary> summary = access_.council.GetRound(*round_);
    const std::string waiting_for = summary.ok() ? summary->waiting_for : "";
    Fail(WithRound(ServerError(
        504, "round_timed_out",
        absl::StrCat("the round has not ended in time", waiting_for.empty() ? "" : ": ",
                     waiting_for, "; it may still end: GET /v1/rounds/", round_->Hex()))));
  }

  ApiError WithRound(ApiError error) const {
    error.round = asked_;
    return error;
  }

  void Fail(const ApiError& error) {
    if (finished_) return;
    CommitteeSuffices() ? Deliver(committee_round_, nullptr) : Finish(error);
  }

  void Finish(const std::variant<RoundResult, ApiError>& end) {
    finished_ = true;
    const auto* result = std::get_if<RoundResult>(&end);
    if (streaming_) {
      Announce(*round_);
      exchange_->EndStreamWith(result != nullptr
                                   ? request_.stream->Decided(*result)
                                   : request_.stream->Failed(std::get<ApiError>(end)));
    } else if (result != nullptr) {
      exchange_->Reply({.body = request_.reply(*result) + "\n"});
    } else {
      exchange_->Reply(ErrorReply(std::get<ApiError>(end), vendor_.error));
    }
    subscription_.reset();
  }

  const ApiAccess& access_;
  const PublicKey client_;
  const std::shared_ptr<HttpExchange> exchange_;
  const Vendor& vendor_;
  std::optional<RequestKey> key_;
  ChatRequest request_;                   // without its messages, which can be megabytes
  std::optional<RoundId> asked_, round_;  // on its way to the node; taken by it
  Proofs::Bundle committee_round_;        // of "decent-auto", if it was not enough
  Bill with_pictures_;  // of rounds that failed because of pictures
  std::optional<RoundId> alias_;
  std::optional<ProgressLines> progress_;
  bool optional_pictures_ = false;  // in the request
  bool streaming_ = false, announced_ = false, finished_ = false;
  std::unique_ptr<Subscription> subscription_;
};

}  // namespace

void RunChat(const ApiAccess& access, const PublicKey& client,
             std::shared_ptr<HttpExchange> exchange, const ClientFormat& format) {
  std::make_shared<ChatRun>(access, client, std::move(exchange), *format.vendor)
      ->Start(format.read);
}

}  // namespace decentd
