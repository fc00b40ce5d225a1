#include "tools/decentctl/asking/conversation.h"

#include <optional>
#include <utility>

#include "node/api/held_calls.h"
#include "tools/decentctl/asking/checking.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/revising.h"
#include "tools/decentctl/asking/unanswered.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

// Adds the stored text that the options name. `checked`: as for PrepareCheck.
ExitCode OpenConversation(const Context& context, const AskOptions& options,
                          PreparedInquiry& prepared, std::optional<EarlierConversation>& checked) {
  auto& [setup, request, deadline] = prepared;
  if (options.continues || options.continue_from) {
    return FollowConversation(context, options, setup, deadline, request);
  }
  if (options.merge_from) return ReviseStoredRound(context, options, setup, request);
  if (options.checks) return PrepareCheck(context, options, setup, deadline, request, checked);
  return ExitCode::kOk;
}

}  // namespace

std::variant<Answered, ExitCode> InquireInConversation(const Context& context, AskOptions options,
                                                       ChatMessage question) {
  auto made = PrepareInquiry(context, options, TextOfQuestion(options, std::move(question)));
  if (const auto* code = std::get_if<ExitCode>(&made)) return *code;
  auto& prepared = std::get<PreparedInquiry>(made);
  options.remembers &= prepared.setup.config.has_value();  // a temporary key has no conversations
  std::optional<EarlierConversation> checked;
  const ExitCode opened = OpenConversation(context, options, prepared, checked);
  if (opened != ExitCode::kOk) return opened;

  const LastConversation last(prepared.setup);
  // Inquire reports a refusal of the gate.
  if (const Roster* roster = prepared.setup.trusted(); prepared.request.Address(roster).ok()) {
    // A solo that lacks its member is not meant for all.
    const bool is_known = roster != nullptr && CheckChoice(*roster, prepared.request).ok();
    last.NoteReceivers(is_known ? AudienceOf(*roster, prepared.request).members : MemberList());
  }
  options.on_round = [&, on_round = options.on_round](const RoundId& round) {
    if (options.remembers) last.NoteRound(round);
    on_round(round);
  };
  const bool is_turn = options.remembers && !options.checks && !options.merge_from;
  const OnCancelled on_cancelled = [&, roster = prepared.setup.roster,
                                    before =
                                        prepared.request.receivers()](const StoppedTurn* turn) {
    last.NoteRound(std::nullopt);
    if (turn == nullptr || !is_turn || !roster || !IsRunByPerson(options)) return;
    RememberStopped(context, last, *roster, before, *turn);
  };
  auto result = Inquire(context, options, std::move(prepared), on_cancelled);
  auto* answered = std::get_if<Answered>(&result);
  if (answered == nullptr) return result;

  const bool follows = options.continues || options.continue_from;
  if (follows && answered->delivery.assurance) answered->delivery = DeliveryToUser(*answered);
  InquiryResult seen = *answered;
  // A follow-up means this question, also if an option has hidden its withheld answer.
  if (seen.delivery.withheld_by_default) seen.delivery = {.reply = seen.delivery.shown()};
  if (options.remembers) Remember(context, last, seen);
  answered->is_remembered =
      checked ? RememberFindings(context, options, last, *std::move(checked), *answered)
              : options.remembers;
  return result;
}

}  // namespace decentd
