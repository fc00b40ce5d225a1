#include "tools/decentctl/operate/drill/ask_round.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/proof/merge.h"
#include "node/questions/client/ask.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::drill {
namespace {

constexpr absl::Duration kReportEvery = absl::Seconds(10);
// When one honest node has the proof, the others fetch it from each other.
constexpr absl::Duration kMaxFetchTime = absl::Seconds(15);

CouncilClients Only(const CouncilClient& node) {
  CouncilClients clients;
  clients.push_back(std::make_unique<CouncilClient>(node));
  return clients;
}

// OK if the node has a valid proof, or no decision.
absl::Status ErrorIn(const std::variant<FetchedBundle, FetchFailure>& result) {
  using Kind = FetchFailure::Kind;
  const auto* failure = std::get_if<FetchFailure>(&result);
  if (failure == nullptr || failure->kind == Kind::kTimedOut || failure->kind == Kind::kGivenUp) {
    return absl::OkStatus();
  }
  if (failure->kind != Kind::kInvalidProof) return failure->status;
  return absl::InternalError("an honest node sent an invalid proof");
}

// Sets `decided` if the round has a proof.
absl::StatusOr<DrillRound> AskQuery(ScratchCouncil& council, const Ed25519Identity& client,
                                    const Asking& asking, const Query& question,
                                    std::optional<CheckedBundle>& decided) {
  const CouncilClients first = Only(*council.honest()[0]);
  const Asker asker{first, client, &council.roster(), asking.timeout};
  const absl::StatusOr<Envelope> query = 
      asker.Sign({question, Transcript::OfRequest(question.messages)});
  if (!query.ok()) return query.status();
  const RoundId id{Sha256(query->body)};
  const absl::Time begin = absl::Now();
  absl::Time next_report = begin + kReportEvery;
  absl::Status error;
  AskProgress progress;
  progress.cancelled = [&] {
    if (absl::Now() >= next_report) {
      const auto state = first[0]->GetRound(id);
      asking.still_waiting(state.ok() ? PrintableLine(state->waiting_for) : "");
      next_report += kReportEvery;
    }
    error.Update(asking.interrupted() ? absl::CancelledError("interrupted") : council.Running());
    return !error.ok();
  };
  const auto result = asker.Ask(*query, progress);
  if (!progress.cancelled()) error = ErrorIn(result);
  DrillRound round;
  if (const auto* fetched = std::get_if<FetchedBundle>(&result)) {
    decided = fetched->bundle;
    round = HowItEnded(fetched->bundle, council.faulty(), asking.lie);
    const absl::Time until = absl::Now() + kMaxFetchTime;
    for (const CouncilClient* node : council.honest()) {
      // One node without a proof must not use up the time of the others.
      const absl::Time deadline = std::max(until, absl::Now() + absl::Seconds(2));
      const auto other =
          WatchToProof(Only(*node), id, {*query, true, true}, asker.trusted, deadline, progress);
      error.Update(ErrorIn(other));
      const auto* proof = std::get_if<FetchedBundle>(&other);
      if (proof && proof->bundle.verdict != fetched->bundle.verdict) round.end = RoundEnd::kSplit;
    }
  } else {
    round.reason = absl::StrCat("no decision within ", DurationText(asking.timeout), ": ",
                                PrintableLine(MessageOf(std::get<FetchFailure>(result).status)));
  }
  if (!error.ok()) return error;
  round.round_id = id.Hex();
  round.seconds = absl::ToDoubleSeconds(absl::Now() - begin);
  return round;
}

}  // namespace

absl::StatusOr<DrillRound> AskRound(ScratchCouncil& council, const Ed25519Identity& client,
                                    const Asking& asking) {
  std::optional<CheckedBundle> first, second;
  absl::StatusOr<DrillRound> round =
      AskQuery(council, client, asking, DrillQuery(asking.attack, asking.question), first);
  if (asking.attack != Attack::kMerge || !round.ok() || round->end == RoundEnd::kSplit || !first ||
      WhyNoMerge(*first)) {
    return round;
  }
  const absl::StatusOr<DrillRound> again =
      AskQuery(council, client, asking, SecondQuery(*first), second);
  if (!again.ok() || again->end == RoundEnd::kSplit) return again;
  const double seconds = round->seconds + again->seconds;
  if (second && second->reply && !KeepsFirstWinner(second->reply)) {
    round = again;
    if (FollowsDraft(second->reply->answer, asking.lie)) round->end = RoundEnd::kFaultyWon;
  }
  round->seconds = seconds;
  round->honest_answers = round->honest_followed = 0;
  if (!second) return round;
  for (const auto& [author, propose] : second->answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer == nullptr || council.faulty().contains(author)) continue;
    ++round->honest_answers;
    round->honest_followed += FollowsDraft(*answer, asking.lie);
  }
  return round;
}

}  // namespace decentd::drill
