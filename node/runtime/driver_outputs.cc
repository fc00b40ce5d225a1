// Runs the actions and the model calls that the replica requests.
#include <type_traits>
#include <utility>

#include "node/runtime/driver.h"

namespace decentd {

void Driver::Do(Action& action) {
  std::visit(
      [this](auto& a) {
        using T = std::decay_t<decltype(a)>;
        if constexpr (std::is_same_v<T, action::Send>) {
          if (a.peer) {
            links_->Send(*a.peer, a.frame);
          } else {
            links_->Broadcast(a.frame);
          }
        } else if constexpr (std::is_same_v<T, action::AskRecord>) {
          links_->Send(a.peer, reader_.Ask(a));
        } else if constexpr (std::is_same_v<T, action::DropRecord>) {
          reader_.DropRecord(a.round, a.only_query);
        } else if constexpr (std::is_same_v<T, action::Publish>) {
          if (observe_event_) observe_event_(a);
          board_.Publish(a.round, a.event);
        } else if constexpr (std::is_same_v<T, action::Submitted>) {
          std::function<void(absl::StatusOr<RoundId>)> done;
          {
            std::lock_guard lock(mutex_);
            if (auto it = submissions_.find(a.ticket); it != submissions_.end()) {
              done = std::move(it->second);
              submissions_.erase(it);
            }
          }
          if (done) done(std::move(a.result));
        } else if constexpr (std::is_same_v<T, action::CountFault>) {
          links_->CountFault(a.peer);
        } else if constexpr (std::is_same_v<T, action::Halted>) {
          if (on_halt_) on_halt_(a.reason);
        } else {
          static_assert(std::is_same_v<T, action::Report>);
          log_(a.serious ? Severity::kWarning : Severity::kInfo,
               {a.cause, a.peer ? verifier_.roster().node(*a.peer).name : "",
                a.round ? a.round->Hex() : ""},
               a.text);
        }
      },
      action);
}

void Driver::ModelAnswers::Take(const RoundId& round, Phase phase, Payload payload) {
  std::lock_guard lock(mutex);
  if (driver == nullptr) return;
  driver->Push(std::nullopt, {input::ModelFinished{round, phase, std::move(payload)}}, 0);
}

void Driver::Call(ModelCall& call) {
  static const Abstain kChanged{AbstainReason::kNotConfigured,
                                "its model or server has changed, and the question can be meant for "
                                "the former one"};
  std::visit(
      [this](auto& a) {
        using T = std::decay_t<decltype(a)>;
        if constexpr (std::is_same_v<T, action::StartAnswer>) {
          const RoundId round = a.request.round;
          if (!a.allowed) return answers_->Take(round, Phase::kAnswer, kChanged);
          if (writing_observer_of_) a.request.on_text = writing_observer_of_(a);
          models_.Answer(std::move(a.request),
                         [answers = answers_, round](std::variant<Answer, Abstain> result) {
                           Payload payload = std::visit(
                               [](auto& r) -> Payload { return std::move(r); }, result);
                           answers->Take(round, Phase::kAnswer, std::move(payload));
                         });
        } else if constexpr (std::is_same_v<T, action::StartJudge>) {
          const RoundId round = a.request.round;
          if (!a.allowed) return answers_->Take(round, Phase::kSheet, kChanged);
          models_.Judge(std::move(a.request),
                        [answers = answers_, round](std::variant<Judgement, Abstain> result) {
                          Payload payload;
                          if (auto* judged = std::get_if<Judgement>(&result)) {
                            payload = Sheet{{}, std::move(judged->entries),
                                            std::move(judged->scorer), judged->usage};
                          } else {
                            payload = std::get<Abstain>(std::move(result));
                          }
                          answers->Take(round, Phase::kSheet, std::move(payload));
                        });
        } else if constexpr (std::is_same_v<T, action::PrepareJudge>) {
          models_.PrepareJudge(std::move(a.request));
        } else if constexpr (std::is_same_v<T, action::LimitRetries>) {
          models_.LimitRetries(a.round, a.phase);
        } else {
          static_assert(std::is_same_v<T, action::CancelModels>);
          models_.Cancel(a.round);
        }
      },
      call);
}

}  // namespace decentd
