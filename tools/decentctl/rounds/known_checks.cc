#include "tools/decentctl/rounds/known_checks.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/client/member_node.h"
#include "node/questions/client/round_fetch.h"
#include "node/questions/report/check_report.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace known_checks {
namespace {

constexpr size_t kSearchedBytes = 200, kSearchedRounds = 100;

std::optional<CheckedBundle> FetchCheck(const RoundId& id, const OnlineSetup& setup) {
  std::set<size_t> distrusted;
  auto fetched = FetchChecked(setup.clients, 0, id, setup.TrustedFor(id), distrusted,
                              [](const std::string&) {});
  auto* found = std::get_if<FetchedBundle>(&fetched);
  if (found == nullptr || !found->bundle.authenticated || !IsCheck(found->bundle.query))
    return std::nullopt;
  if (found->bundle.query.local) return std::nullopt;  // one node could sign it alone
  return std::move(found->bundle);
}

std::string EntryOf(const RoundReport& report, const Screen& screen) {
  const CheckReport check = CheckOf(report).value();
  std::vector<std::string> members;
  for (const ReportedAnswer& one : report.answers) members.push_back(one.name);
  for (const ReportedJudge& one : report.judges) {
    if (std::ranges::count(members, one.name) == 0) members.push_back(one.name);
  }
  const std::string entry =
      screen.Entry("Check      ", Concat(check.headline, "; by ", MemberNames(report).List(members),
                                         ", in round ", report.proof.round.Hex().substr(0, 8)));
  const bool warns =
      check.outcome == CheckOutcome::kContradicted || check.outcome == CheckOutcome::kDoubted;
  return warns ? screen.Striking(entry.substr(0, entry.size() - 1)) + "\n" : entry;
}

}  // namespace
}  // namespace known_checks

std::string OutcomeOfStoredCheck(const RoundId& check, const OnlineSetup& setup) {
  const std::optional<CheckedBundle> proof = known_checks::FetchCheck(check, setup);
  std::string outcome(proof ? CheckOutcomeName(CheckOf(*proof).value().outcome) : "");
  std::ranges::replace(outcome, '_', ' ');
  return outcome;
}

std::string DescribeKnownChecks(const RoundReport& report, const OnlineSetup& setup,
                                const Screen& screen) {
  const Query& query = report.proof.query;
  const std::optional<Digest> answer = AnswerIdOf(report);
  if (!answer || IsCheck(query)) return "";
  const RoundFilter filter{
      .limit = known_checks::kSearchedRounds,
      .search = std::string(
          Trim(Utf8Prefix(AskedMessages(query).back().content, known_checks::kSearchedBytes)))};
  // The search has words of the question.
  const absl::StatusOr<CouncilClients> own =
      query.local ? NodeOfLocalQuery(setup.clients, report.proof.roster, query) : CouncilClients();
  if (!own.ok()) return "";
  const auto found =
      AskInTurn<FoundRounds>(query.local ? *own : setup.clients,
                             [&](const CouncilClient& node) { return node.FindRounds(filter); });
  if (!found.ok()) return "";  // the key may not list rounds
  std::string text;
  for (const RoundSummary& round : found->rounds) {
    if (round.ending != "check") continue;
    const std::optional<CheckedBundle> check = known_checks::FetchCheck(round.id, setup);
    if (check && AnswerIdOf(*check) == answer) text += known_checks::EntryOf(*check, screen);
  }
  return text;
}

}  // namespace decentd
