#include "tools/decentctl/asking/revising.h"

#include <algorithm>
#include <string>
#include <variant>

#include "node/base/text/text.h"
#include "node/questions/asking/revision.h"
#include "node/questions/report/unconfirmed_answer.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

// A revision belongs to one question, so the conversation goes back to this question.
void WarnOfLaterTurns(const Context& context, const LastConversation& last, const Query& revised) {
  const absl::StatusOr<EarlierConversation> present = last.Load();
  const auto asked = AskedMessages(revised);
  if (!present.ok() || present->messages().size() <= asked.size() + 1) return;
  constexpr auto kText = &ChatMessage::content;
  if (std::ranges::mismatch(asked, present->messages(), {}, kText, kText).in1 != asked.end())
    return;
  context.Warn(Concat("follow-ups will lack the ",
                      FormatCount(present->messages().size() - asked.size() - 1, "message"),
                      " after the revised answer; to return to them, use --continue-from with the "
                      "id of their last answer"));
}

void ReportAccepted(const Context& context, const AskOptions& options, const RoundReport& second) {
  if (options.json) {
    context.out << DumpJson({{"round_id", second.proof.round.Hex()},
                             {"agent", second.winner->name},
                             {"answer", second.winner->answer->text}});
  } else if (!options.quiet) {
    const std::string author = MemberNames(second)(second.winner->name);
    context.out << context.screen.Entry(
        "Accepted. ", Concat("Follow-ups of \"", TitleOf(second.proof.query.messages),
                             "\" now continue the proposal of ", author, "."));
  }
}

}  // namespace

ExitCode ReviseStoredRound(const Context& context, const AskOptions& options, OnlineSetup& setup,
                           InquiryRequest& request) {
  const auto fetched =
      FetchRoundOfFlag(context, setup, "--merge-from", options.merge_from.value_or(""));
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const SharedProof& round = std::get<Answered>(fetched).proof;
  const absl::Status revised = Revise(round, *setup.roster, request);
  if (!revised.ok()) return context.Fail(ExitCode::kUsage, revised);
  if (options.remembers) WarnOfLaterTurns(context, LastConversation(setup), round->query);
  return ExitCode::kOk;
}

ExitCode AcceptProposal(const Context& context, const AskOptions& options, const std::string& id) {
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, context.invocation);
  if (!setup.ok()) return context.Fail(setup.status());
  const auto fetched = FetchRoundOfFlag(context, *setup, "--accept", id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const CheckedBundle& second = *std::get<Answered>(fetched).proof;
  if (!UnconfirmedAnswerOf(second)) {
    return context.Fail(ExitCode::kUsage,
                        Concat("round ", second.round.Hex().substr(0, 8),
                               " has no proposal; use the id that stands below the proposal"));
  }
  const LastConversation last(*setup);
  WarnOfLaterTurns(context, last, second.query);
  last.NoteReceivers(AudienceOf(second.roster, second.query).members);
  const absl::Status saved = last.Store(EncodeAccepted(second));
  if (!saved.ok()) {
    return context.Fail(ExitCode::kError, "cannot store the proposal: " + MessageOf(saved));
  }
  ReportAccepted(context, options, second);
  return ExitCode::kOk;
}

}  // namespace decentd
