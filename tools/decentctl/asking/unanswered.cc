#include "tools/decentctl/asking/unanswered.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "node/api/held_calls.h"
#include "node/base/text/text.h"
#include "node/questions/asking/after_turn.h"
#include "node/questions/asking/signed_query.h"
#include "node/questions/client/round_fetch.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// OK if a node has the proof. NOT_FOUND if the nodes that reply have lost or abandoned the round.
absl::Status AwaitProof(const Context& context, const OnlineSetup& setup, const RoundId& round,
                        absl::Time deadline) {
  absl::Status problem;
  bool lost = false, announced = false;
  for (const auto& client : setup.clients) {
    const absl::StatusOr<RoundSummary> summary = client->GetRound(round);
    if (summary.ok() && (summary->cancelled || !summary->obstacle.code.empty())) {
      return absl::NotFoundError("the round will have no answer");
    }
    if (summary.ok() && summary->state == RoundSummary::State::kRunning &&
        !std::exchange(announced, true)) {
      context.err << "Waiting for the answer to your last question." << std::endl;
    }
    bool certified = false;
    const absl::Status status = client->Watch(round, 0, deadline, [&](const RoundEvent& event) {
      certified = event.type == RoundEvent::Type::kCertified;
    });
    if (certified) return absl::OkStatus();
    if (absl::Now() >= deadline) return absl::DeadlineExceededError("timed out");
    lost |= status.ok() || absl::IsNotFound(status) || absl::IsFailedPrecondition(status);
    problem = absl::Status(status.code(), JoinReasons({{client->url(), status}}));
  }
  return lost ? absl::NotFoundError("no node has the round") : problem;
}

// The consent to checks lasts as long as the conversation, so the query must repeat all of it.
MemberList ConsentThatLasts(const LastConversation& last, const Query& query) {
  if (std::ranges::count(query.messages, "assistant", &ChatMessage::role) == 0) return {};
  const absl::StatusOr<EarlierConversation> earlier = last.Load();
  if (!earlier.ok()) return {};
  constexpr auto kText = &ChatMessage::content;
  const auto ends = std::ranges::mismatch(earlier->messages(), query.messages, {}, kText, kText);
  return ends.in1 == earlier->messages().end() ? earlier->check.consented : MemberList();
}

}  // namespace

void Remember(const Context& context, const LastConversation& last, const InquiryResult& result) {
  const bool failed = !result.delivery.cause.empty() && !AwaitsUser(result.delivery);
  if (!result.proof->aggregate || failed) return last.NoteRound(std::nullopt);
  const absl::Status saved =
      last.Store(result.proof->bytes, {ConsentThatLasts(last, result.proof->query)});
  // Without an earlier conversation, --continue reports the problem itself.
  if (saved.ok() || absl::IsAborted(saved) || !last.Exists()) return;
  context.Warn(Concat("--continue will not know this answer: ", MessageOf(saved)));
}

void RememberStopped(const Context& context, const LastConversation& last, const Roster& roster,
                     const std::optional<Audience>& before, const StoppedTurn& turn) {
  const Audience audience =
      AudienceAfter(before, {SentTurn::Kind::kStopped, AudienceOf(roster, turn.query)});
  const absl::Status saved = last.Store(EncodeStopped(turn.body, audience, turn.text),
                                        {ConsentThatLasts(last, turn.query)}, /*is_stopped=*/true);
  if (!saved.ok()) {
    return context.Warn(Concat("--continue will not know this question: ", MessageOf(saved)));
  }
  const std::string question = audience.members.empty() ? "-m MODEL QUESTION" : "QUESTION";
  context.err << "The conversation keeps your question"
              << (turn.text.empty() ? ".\n" : " and the stopped text.\n")
              << "  follow up:   " << context.invocation.Advised("ask -c " + question) << "\n"
              << "  replace it:  " << context.invocation.Advised("ask --replace " + question)
              << "\n"
              << "  remove it:   " << context.invocation.Advised("ask --forget") << "\n";
}

ExitCode CatchUp(const Context& context, OnlineSetup& setup, const LastConversation& last,
                 absl::Time deadline) {
  const std::optional<OpenQuestion> open = last.FindOpenQuestion();
  if (!open) return ExitCode::kOk;
  PutSilentNodesLast(setup);
  const RoundId& round = open->round;
  const absl::Status ended = AwaitProof(context, setup, round, deadline);
  if (absl::IsNotFound(ended)) return ExitCode::kOk;
  if (absl::IsDeadlineExceeded(ended)) {
    return context.Fail(ExitCode::kTimedOut,
                        "your last question had no decision within --timeout, so this one was not "
                        "asked; try again, or ask without --continue");
  }
  if (!ended.ok()) return FailOfCouncil(ended, context);
  std::set<size_t> distrusted;
  auto fetched = FetchChecked(setup.clients, 0, round, setup.TrustedFor(round), distrusted,
                              [](const std::string&) {});
  if (const auto* failure = std::get_if<FetchFailure>(&fetched)) {
    const bool invalid = failure->kind == FetchFailure::Kind::kInvalidProof;
    return context.Fail(invalid ? ExitCode::kProofInvalid : ExitCode::kError,
                        Concat("cannot get the answer to your last question: ",
                               PrintableLine(MessageOf(failure->status))));
  }
  const InquiryResult result = ResultOfOneRound(
      std::make_shared<CheckedBundle>(std::move(std::get<FetchedBundle>(fetched).bundle)));
  Remember(context, last.InPlaceOf(*open), result);
  return ExitCode::kOk;
}

}  // namespace decentd
