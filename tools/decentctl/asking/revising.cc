#include "tools/decentctl/asking/revising.h"

#include <algorithm>
#include <string>
#include <variant>

#include "node/base/text/text.h"
#include "node/questions/asking/revision.h"
#include "node/questions/report/unconfirmed_answer.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

// A revision belongs to one question, so the conversation goes back to this question. A chat
// revises only its last answer.
void WarnOfLaterTurns(const Asking& asking, const Query& revised) {
  if (asking.display.in_chat) return;
  const absl::StatusOr<EarlierConversation> present = asking.last.Load();
  const auto asked = AskedMessages(revised);
  if (!present.ok() || present->WithoutCheck().size() <= asked.size() + 1) return;
  constexpr auto kText = &ChatMessage::content;
  if (std::ranges::mismatch(asked, present->messages(), {}, kText, kText).in1 != asked.end())
    return;
  asking.context.Warn(
      Concat("follow-ups will lack the ",
             FormatCount(present->messages().size() - asked.size() - 1, "message"),
             " after the revised answer; to return to them, use --continue-from with the "
             "id of their last answer"));
}

void ReportAccepted(const Context& context, const Display& display, const RoundReport& second) {
  if (display.json) {
    context.out << DumpJson({{"round_id", second.proof.round.Hex()},
                             {"agent", second.winner->name},
                             {"answer", second.winner->answer->text}});
  } else if (!display.quiet) {
    const std::string author = MemberNames(second)(second.winner->name);
    context.out << context.screen.Entry(
        "Accepted. ", Concat("Follow-ups of \"", TitleOf(second.proof.query.messages),
                             "\" now continue the proposal of ", author, "."));
  }
}

std::variant<SharedProof, ExitCode> FetchTrustedRound(Asking& asking, const char* flag,
                                                      const std::string& id) {
  if (asking.setup.roster) return FetchRoundOfFlag(asking, flag, id);
  return asking.context.Fail(ExitCode::kUsage,
                             Concat(flag, " needs a trusted roster; use --roster"));
}

}  // namespace

ExitCode PrepareRevision(Asking& asking, const std::string& id, PlannedTurn& turn) {
  const auto fetched = FetchTrustedRound(asking, "--merge-from", id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const SharedProof& round = std::get<SharedProof>(fetched);
  const absl::Status revised = Revise(round, asking.setup.roster.value(), turn.request);
  if (!revised.ok()) return asking.context.Fail(ExitCode::kUsage, revised);
  if (turn.history == History::kStored) WarnOfLaterTurns(asking, round->query);
  const std::optional<EarlierConversation> stored = StoredCopyOf(asking.last, round->round);
  turn.before = stored ? stored->turns : StoredTurns{round->bytes};
  if (stored) turn.consented = stored->check.consented;
  return ExitCode::kOk;
}

std::variant<StoredTurns, ExitCode> AcceptProposal(Asking& asking, const std::string& id,
                                                   History history) {
  const Context& context = asking.context;
  const auto fetched = FetchTrustedRound(asking, "--accept", id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const CheckedBundle& second = *std::get<SharedProof>(fetched);
  if (!UnconfirmedAnswerOf(second)) {
    return context.Fail(ExitCode::kUsage,
                        Concat("round ", second.round.Hex().substr(0, 8),
                               " has no proposal; use the id that stands below the proposal"));
  }
  StoredTurns turns{EncodeAccepted(second)};
  if (history == History::kStored) {
    WarnOfLaterTurns(asking, second.query);
    const absl::Status saved = asking.last.Replace(turns);
    if (!saved.ok() && !asking.display.in_chat) {
      return context.Fail(ExitCode::kError, "cannot store the proposal: " + MessageOf(saved));
    }
  }
  ReportAccepted(context, asking.display, second);
  return turns;
}

}  // namespace decentd
