#include "tools/decentctl/asking/open_conversation.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/questions/client/round_fetch.h"
#include "tools/decentctl/asking/stored_round.h"
#include "tools/decentctl/asking/turn.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// OK if a node has the proof. NOT_FOUND if the nodes that reply have lost or abandoned the round.
absl::Status AwaitProof(const Context& context, const OnlineSetup& setup, const RoundId& round,
                        absl::Time deadline, std::string_view question) {
  absl::Status problem;
  bool lost = false, announced = false;
  for (const auto& client : setup.clients) {
    const absl::StatusOr<RoundSummary> summary = client->GetRound(round);
    if (summary.ok() && (summary->cancelled || !summary->obstacle.code.empty())) {
      return absl::NotFoundError("the round will have no answer");
    }
    if (summary.ok() && summary->state == RoundSummary::State::kRunning &&
        !std::exchange(announced, true)) {
      context.err << "Waiting for the answer to " << question << "." << std::endl;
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

// Adds the answer of the file's open round to its turns. kOk also if the round has none. After an
// error, a later call can still get the answer.
ExitCode CatchUp(Asking& asking, ConversationFile& file) {
  const Context& context = asking.context;
  OnlineSetup& setup = asking.setup;
  PutSilentNodesLast(setup);
  const RoundId& round = file.round.value();
  const absl::Status ended =
      AwaitProof(context, setup, round, asking.deadline, "your last question");
  if (absl::IsNotFound(ended)) return ExitCode::kOk;
  if (absl::IsDeadlineExceeded(ended)) {
    return context.Fail(ExitCode::kTimedOut,
                        "your last question had no decision within --timeout, so this one was not "
                        "asked; try again, or ask without --continue");
  }
  if (!ended.ok()) return FailOfCouncil(ended, context);
  const OrFailure<Answered> fetched = asking.client.Fetch(round, [](const std::string&) {});
  if (const auto* failure = std::get_if<Failure>(&fetched)) {
    const bool invalid = failure->kind == Failure::Kind::kInvalidProof;
    return context.Fail(
        invalid ? ExitCode::kProofInvalid : ExitCode::kError,
        "cannot get the answer to your last question: " + PrintableLine(failure->message));
  }
  const std::optional<StoredTurns> answered = TurnsAfter(
      file.turns, std::get<Answered>(fetched), SplitCheck(file.turns.last()).check.consented);
  const LastConversation of_question = asking.last.InPlaceOf(file);
  if (answered) file.turns = *answered;
  // After an error, the next command fetches the round again.
  of_question.Store(file.turns).IgnoreError();
  return ExitCode::kOk;
}

}  // namespace

std::optional<ExitCode> RefuseOtherCouncil(const Context& context, const LastConversation& last) {
  const std::optional<LastCouncil> other = last.OtherCouncil();
  if (!other) return std::nullopt;
  if (other->flags.empty()) {
    return context.Fail(ExitCode::kNotFound, "your last conversation is gone; ask a new question");
  }
  return context.Fail(ExitCode::kError,
                      "your last conversation is with another council, so no model was asked\n  "
                      "To continue it, run: " +
                          context.invocation.Retyped(other->flags));
}

ConversationOrExit OpenLastConversation(Asking& asking) {
  const auto fail = [&](const absl::Status& status) {
    return asking.context.Fail(absl::IsNotFound(status) ? ExitCode::kNotFound : ExitCode::kError,
                               status);
  };
  if (const auto refused = RefuseOtherCouncil(asking.context, asking.last)) return *refused;
  absl::StatusOr<ConversationFile> file = asking.last.Read();
  if (!file.ok()) return fail(file.status());
  if (file->round) {
    if (const ExitCode ended = CatchUp(asking, *file); ended != ExitCode::kOk) return ended;
  }
  absl::StatusOr<EarlierConversation> conversation = asking.last.Decode(std::move(file->turns));
  if (!conversation.ok()) return fail(conversation.status());
  return *std::move(conversation);
}

std::variant<SharedProof, ExitCode> FetchRoundOfFlag(Asking& asking, const char* flag,
                                                     const std::string& id) {
  const Reporter reporter(asking.context);
  if (id.empty() || id == kLastRound) {
    return reporter.Fail(ExitCode::kUsage,
                         Concat(flag, " needs the id that stands below an answer"));
  }
  PutSilentNodesLast(asking.setup);
  OrFailure<Answered> fetched = FetchNamedRound(reporter, asking.setup, asking.client, id);
  const auto* open = std::get_if<Failure>(&fetched);
  if (open != nullptr && open->kind == Failure::Kind::kUnfinished) {
    const RoundId round = open->state.value().id;
    // If the round has no proof after the wait, the second fetch reports its state.
    AwaitProof(asking.context, asking.setup, round, asking.deadline, "that question").IgnoreError();
    fetched = FetchNamedRound(reporter, asking.setup, asking.client, round.Hex());
  }
  if (const auto* failure = std::get_if<Failure>(&fetched)) return reporter.Fail(*failure);
  return std::get<Answered>(fetched).proof;
}

std::optional<EarlierConversation> StoredCopyOf(const LastConversation& last,
                                                const RoundId& round) {
  absl::StatusOr<EarlierConversation> stored = last.Load(LastConversation::Consent::kOfAnySession);
  if (!stored.ok() || stored->round != round) return std::nullopt;
  return *std::move(stored);
}

std::string TitleOf(const std::vector<ChatMessage>& messages) {
  const auto first = std::ranges::find(messages, "user", &ChatMessage::role);
  return first == messages.end() ? "" : Shorten(PrintableLine(Utf8Prefix(first->content, 400)), 60);
}

}  // namespace decentd
