#include "tools/decentctl/asking/stored_round.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/base/text/text.h"

namespace decentd {
namespace {

absl::StatusOr<RoundId> FindLastRound(const OnlineSetup& setup) {
  const auto rounds = AskOneOf<std::vector<RoundSummary>>(
      setup, [](const CouncilClient& client) -> absl::StatusOr<std::vector<RoundSummary>> {
        const auto last = client.FindRounds({.limit = 1, .id_prefix = "last"});
        if (IsUnreachable(last.status())) return last.status();
        if (last.ok() && !last->rounds.empty()) return last->rounds;
        return client.ListRounds(100);  // the last round can be another key's
      });
  if (!rounds.ok()) return rounds.status();
  // The list begins with the open rounds, however old they are.
  const auto newest = std::ranges::max_element(rounds->value, {}, &RoundSummary::started_unix_ms);
  if (newest != rounds->value.end()) return newest->id;
  return absl::NotFoundError("the council has no round yet; ask a question with 'decentctl ask'");
}

}  // namespace

OrFailure<Answered> FetchNamedRound(const Reporter& reporter, const OnlineSetup& setup,
                                    Client& client, const std::string& id) {
  const absl::StatusOr<RoundId> round =
      id == kLastRound ? FindLastRound(setup) : FindRound(setup.clients, id);
  if (absl::IsInvalidArgument(round.status())) {
    return Failure{Failure::Kind::kInvalidRequest, MessageOf(round.status())};
  }
  if (!round.ok()) return FailureOf(round.status());
  OrFailure<Answered> fetched =
      client.Fetch(*round, [&](const std::string& warning) { reporter.Warn(warning); });
  auto* both = std::get_if<Answered>(&fetched);
  if (both != nullptr && both->later && id != kLastRound) {
    both->earlier = std::exchange(both->proof, std::exchange(both->later, nullptr));
    both->earlier_round = both->earlier->round;
    both->later_round.reset();
    both->Derive();
  }
  return fetched;
}

Json UnfinishedAsJson(const RoundSummary& round) {
  Json json = ToJson(round);
  json["winner"] = nullptr;
  json["round_id"] = round.id.Hex();  // as for a finished round
  return json;
}

}  // namespace decentd
