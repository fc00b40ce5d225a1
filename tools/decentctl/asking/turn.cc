#include "tools/decentctl/asking/turn.h"

#include <utility>

#include "node/api/held_calls.h"
#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/after_turn.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/asking/terminal_observer.h"

namespace decentd {
namespace {

// The result stores this question's round and answer, or nothing.
LastConversation BeginTurn(const Asking& asking, const PlannedTurn& turn) {
  if (turn.history == History::kUnchanged) return {};
  LastConversation last = asking.last;
  const bool is_stored = turn.history == History::kStored;
  const absl::Status begun = last.Begin(is_stored ? turn.before : StoredTurns());
  if (!is_stored) return {};
  if (!begun.ok())
    asking.context.Warn("cannot store this question for later commands: " + MessageOf(begun));
  return last;
}

// Returns whether the session's place has the turns.
bool StoreTurns(const Context& context, const LastConversation& last, const StoredTurns& turns) {
  const absl::Status saved = last.Store(turns);
  if (!saved.ok() && !absl::IsAborted(saved)) {
    context.Warn("cannot store this turn for later commands: " + MessageOf(saved));
  }
  return saved.ok();
}

void AdviseAfterStop(const Asking& asking, const Audience& audience, bool has_text) {
  const Context& context = asking.context;
  const std::string question = FollowUpFlag(asking.setup.trusted(), audience) + " QUESTION";
  context.err << "The conversation keeps your question"
              << (has_text ? " and the stopped text.\n" : ".\n")
              << "  follow up:   " << context.invocation.Advised("ask -c" + question) << "\n"
              << "  replace it:  " << context.invocation.Advised("ask --replace" + question) << "\n"
              << "  remove it:   " << context.invocation.Advised("ask --forget") << "\n";
}

// Makes the question the last turn. `before`: the receivers of the conversation that it has
// followed.
StoredTurns KeepStopped(const Asking& asking, const LastConversation& last, const PlannedTurn& turn,
                        const std::optional<Audience>& before, const StoppedTurn& stopped) {
  const Audience audience = AudienceAfter(
      before, {SentTurn::Kind::kStopped, AudienceOf(asking.setup.roster.value(), stopped.query)});
  const StoredTurns turns{
      turn.before.answered,
      EncodeWithCheck({EncodeStopped(stopped.body, audience, stopped.text), {turn.consented}})};
  if (StoreTurns(asking.context, last, turns) && !asking.display.in_chat) {
    AdviseAfterStop(asking, audience, !stopped.text.empty());
  }
  return turns;
}

// The members that an answer to this request would leave as the conversation's receivers.
Audience AudienceOfRequest(const Roster* roster, NewQuery query) {
  if (roster == nullptr || !query.Address(roster).ok()) return {};
  return AudienceOf(*roster, query);
}

}  // namespace

AskedTurn AskTurn(Asking& asking, PlannedTurn turn) {
  Require(!asking.only_estimates, "an estimate asks no question");
  const Context& context = asking.context;
  const LastConversation last = BeginTurn(asking, turn);
  InquiryRequest& request = turn.request;
  const std::optional<Audience> before = request.receivers();
  const CostLimits limits = request.cost_limits;
  const bool keeps_stop =
      !IsCheck(request) && !request.revises && asking.setup.roster && IsRunByPerson(asking.display);
  std::vector<ChatMessage> text = std::exchange(request.EditText(), {});  // too long for a copy
  const Audience asked = AudienceOfRequest(asking.setup.trusted(), request);
  request.EditText() = std::move(text);
  const auto on_round = [&](const RoundId& round) {
    last.NoteRound(round);
    turn.on_round(round);
  };
  TerminalObserver observer(
      context, {asking.display, turn.detaches, turn.needs_proof, turn.prints_signed_text},
      {asking.deadline, on_round});
  AskedTurn result{asking.client.Ask(std::move(request), observer)};

  if (const auto* failure = std::get_if<Failure>(&result.end)) {
    if (failure->kind == Failure::Kind::kCancelled) last.NoteRound(std::nullopt);
    if (keeps_stop && observer.stopped_turn()) {
      result.turns = KeepStopped(asking, last, turn, before, *observer.stopped_turn());
    }
    if (failure->kind == Failure::Kind::kLeft && turn.history == History::kStored &&
        !asking.display.in_chat) {
      const std::string ask = "ask --continue" + FollowUpFlag(asking.setup.trusted(), asked);
      context.err << "  a follow-up:  " << context.invocation.Advised(ask + " QUESTION") << "\n";
    }
    return result;
  }
  auto& answered = std::get<Answered>(result.end);
  result.shows_text = observer.ShowsTextOf(answered.proof->round);
  WarnOfUnpriced(context, limits, answered);
  if (before && answered.delivery.assurance) answered.delivery = DeliveryToUser(answered);
  InquiryResult seen = answered;
  // A follow-up means this question, also if an option has hidden its withheld answer.
  if (seen.delivery.withheld_by_default) seen.delivery = {.reply = seen.delivery.shown()};
  result.turns = TurnsAfter(turn.before, seen, turn.consented);
  if (result.turns) {
    StoreTurns(context, last, *result.turns);
  } else {
    last.NoteRound(std::nullopt);
  }
  return result;
}

std::optional<StoredTurns> TurnsAfter(const StoredTurns& before, const InquiryResult& result,
                                      const MemberList& consented) {
  const bool failed = !result.delivery.cause.empty() && !AwaitsUser(result.delivery);
  if (!result.proof->aggregate || failed) return std::nullopt;
  const auto earlier = result.later ? DecodeConversation(before) : std::nullopt;
  if (earlier && earlier->round == result.proof->round) return before;
  return StoredTurns{EncodeWithCheck({result.proof->bytes, {consented}})};
}

void MarkLongQuestion(std::vector<ChatMessage>& messages) {
  constexpr size_t kMinMarkedBytes = 8'192;
  size_t bytes = 0;
  for (const ChatMessage& message : messages) bytes += message.content.size();
  messages.back().cache_mark |= bytes >= kMinMarkedBytes;
}

}  // namespace decentd
