#include "tools/decentctl/asking/checking.h"

#include <unistd.h>

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/check.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

ExitCode RejectCheck(const Context& context, ExitCode code, const std::string& why) {
  return context.Fail(code, Concat("cannot check: ", PrintableLine(why), ". No model was asked"));
}

// `request` ends with the text to check.
ExitCode BuildCheck(const Context& context, const Roster& roster, InquiryRequest& request) {
  absl::Status status = AskToCheck(request);
  if (status.ok()) status = CheckHasEnoughMembers(roster, request);
  return status.ok() ? ExitCode::kOk : context.Fail(ExitCode::kUsage, status);
}

ExitCode CheckOptionsOfCheck(const Asking& asking, const InquiryRequest& request) {
  if (!asking.setup.roster) {
    return RejectCheck(asking.context, ExitCode::kUsage,
                       "a check needs a trusted roster; use --roster");
  }
  if (request.committee == 0 && request.policy.empty()) return ExitCode::kOk;
  return RejectCheck(asking.context, ExitCode::kUsage,
                     "a check has no mode or committee; choose decent, or members by their names");
}

std::string AdviceWithoutConsent(Naming naming) {
  if (naming == Naming::kShown) return "to choose the members, use /check NAME,NAME";
  return Concat(
      "to send it there, ",
      naming == Naming::kById ? "" : "name its id, which 'ask --id-file FILE' writes, and ",
      "add -m decent, or choose --members NAME,NAME");
}

// Asks a person. A script fails.
ExitCode ObtainConsent(const Asking& asking, const EarlierConversation& checked, Naming naming,
                       const Query& check, const MemberList& further) {
  const std::string models = PrintableLine(ListOfModels(further));
  std::string text =
      naming == Naming::kById ? "the conversation up to this answer" : "this whole conversation";
  // The person must see which conversation it is.
  if (asking.display.quiet) text = Concat("all of \"", TitleOf(checked.messages()), "\"");
  const std::string notice = Screen::Of(STDERR_FILENO)
                                 .Indented(Concat("A check sends ", text, " also to ", models, ".",
                                                  NoteOnOperators(checked.receivers())),
                                           0);
  const std::string price = EstimatedPrice(asking.client, asking.setup.trusted(), check);
  const std::string question =
      Concat("Send it, for ", price.empty() ? "an unknown price" : price, "?");
  if (PersonAgrees(asking.context, notice + question)) return ExitCode::kOk;
  return RejectCheck(asking.context, ExitCode::kError,
                     Concat("you have not agreed to send this conversation to ", models, "; ",
                            AdviceWithoutConsent(naming)));
}

// A chat has its conversation in memory, so it needs no file.
bool SaveChecked(const Asking& asking, const EarlierConversation& checked) {
  const absl::Status saved = asking.last.Amend(checked);
  if (asking.display.in_chat && absl::IsAborted(saved)) return true;
  if (!saved.ok())
    asking.context.Warn("cannot store the check for later commands: " + MessageOf(saved));
  return saved.ok() || asking.display.in_chat;
}

bool IsLastAnswerChecked(const EarlierConversation& conversation) {
  return IsCheckFindings(conversation.WithoutCheck().back().content) ||
         std::ranges::count(conversation.check.turns, kAskForCheck, &CheckTurns::request) > 0;
}

bool BeginsWithTurns(std::span<const ChatMessage> messages, std::span<const ChatMessage> turns) {
  const auto is_same = [](const ChatMessage& one, const ChatMessage& other) {
    return one.role == other.role && one.content == other.content &&
           std::ranges::equal(one.images, other.images, {}, &Image::bytes, &Image::bytes);
  };
  return std::ranges::mismatch(messages, turns, is_same).in2 == turns.end();
}

// The beginning of the question before the last answer.
std::string LastQuestionOf(std::vector<ChatMessage> messages) {
  RemoveCheckTurns(messages);
  std::ranges::reverse(messages);
  return TitleOf(messages);
}

// The turn before the findings about `checked`, with which the conversation `present` begins.
std::string RequestForCheck(const EarlierConversation& present,
                            const EarlierConversation& checked) {
  if (present.WithoutCheck().size() == checked.messages().size()) return kAskForCheck;
  return Concat("Let the council check your earlier answer to \"",
                LastQuestionOf(checked.messages()), "\".");
}

// The last conversation, if it begins with the turns of an id.
std::optional<EarlierConversation> LastConversationWith(const LastConversation& last,
                                                        const EarlierConversation& checked) {
  absl::StatusOr<EarlierConversation> present = last.Load(LastConversation::Consent::kOfAnySession);
  if (!present.ok() || !BeginsWithTurns(present->WithoutCheck(), checked.messages())) return {};
  return *std::move(present);
}

bool HasFindingsOf(const EarlierConversation& present, const EarlierConversation& checked) {
  const std::string request = RequestForCheck(present, checked);
  return std::ranges::count(present.check.turns, request, &CheckTurns::request) > 0;
}

// `is_checked`: the conversation has findings about its last answer.
ExitCode CheckIsCheckable(const Context& context, const EarlierConversation& checked, Naming naming,
                          bool is_checked) {
  const bool in_chat = naming == Naming::kShown;
  if (checked.stopped) {
    return RejectCheck(context, ExitCode::kError,
                       Concat("you have stopped the last answer; ask again, or ",
                              in_chat ? "remove it with /undo" : "name an earlier answer's id"));
  }
  if (!checked.is_text) {
    return RejectCheck(context, ExitCode::kUsage, "the answer is a tool call, a review, or empty");
  }
  if (!is_checked) return ExitCode::kOk;
  return RejectCheck(context, ExitCode::kUsage,
                     Concat("the answer is already checked; to pay for another check, ",
                            in_chat ? "use /check council, or /check NAME,NAME"
                                    : "add -m decent, or choose --members NAME,NAME"));
}

void AnnounceCheck(const Asking& asking, const EarlierConversation& checked, Naming naming) {
  if (asking.display.quiet || naming == Naming::kShown) return;
  const std::string answer = naming == Naming::kById
                                 ? Concat("the answer to \"", LastQuestionOf(checked.messages()))
                                 : Concat("the last answer of \"", TitleOf(checked.messages()));
  asking.context.err << Screen::Of(STDERR_FILENO).Entry("Checking ", answer + "\"");
}

}  // namespace

ExitCode PrepareCheckOfText(const Asking& asking, std::string text, InquiryRequest& request) {
  if (const ExitCode valid = CheckOptionsOfCheck(asking, request); valid != ExitCode::kOk)
    return valid;
  if (text.starts_with(kUtf8Mark)) text.erase(0, kUtf8Mark.size());
  request.EditText().push_back({"assistant", std::move(text)});
  return BuildCheck(asking.context, asking.setup.roster.value(), request);
}

ExitCode PrepareCheck(Asking& asking, EarlierConversation& checked, Naming naming,
                      const MemberOptions& chosen, InquiryRequest& request) {
  if (const ExitCode valid = CheckOptionsOfCheck(asking, request); valid != ExitCode::kOk)
    return valid;
  const Roster& roster = asking.setup.roster.value();
  const bool by_id = naming == Naming::kById;
  const auto present = by_id ? LastConversationWith(asking.last, checked) : std::nullopt;
  const bool is_checked =
      IsLastAnswerChecked(checked) || (present && HasFindingsOf(*present, checked));
  const ExitCode checkable =
      CheckIsCheckable(asking.context, checked, naming, is_checked && chosen.empty());
  if (checkable != ExitCode::kOk) return checkable;
  request.SetText(checked.text);
  if (request.choice().is_absent()) request.ChooseAll();
  RemoveCheckTurns(request.EditText());
  if (const ExitCode built = BuildCheck(asking.context, roster, request); built != ExitCode::kOk)
    return built;
  if (!asking.only_estimates) AnnounceCheck(asking, checked, naming);
  const MemberList further = request.WithoutConsent(roster);
  if (further.empty()) return ExitCode::kOk;
  const MemberList unknown = present ? MembersOutside(further, present->check.consented) : further;
  if (!unknown.empty() && !asking.only_estimates && !(by_id && !chosen.empty())) {
    const ExitCode agreed = ObtainConsent(asking, checked, naming, request, unknown);
    if (agreed != ExitCode::kOk) return agreed;
  }
  request.Consent(Choice::Of(further));
  // The consent for a named round does not cover the turns after it.
  if (by_id || asking.only_estimates) return ExitCode::kOk;
  CheckOfConversation check = checked.check;
  check.consented.insert(check.consented.end(), further.begin(), further.end());
  checked = WithCheck(checked, std::move(check));
  SaveChecked(asking, checked);  // the consent outlives a check that fails
  return ExitCode::kOk;
}

std::optional<EarlierConversation> AddFindings(const Asking& asking, EarlierConversation checked,
                                               Naming naming, const InquiryResult& result) {
  CheckTurns added{kAskForCheck, FindingsToContinue(*result.proof)};
  if (added.findings.empty()) return std::nullopt;
  if (naming == Naming::kById) {
    absl::StatusOr<EarlierConversation> present = asking.last.Load();
    if (!present.ok() || !BeginsWithTurns(present->WithoutCheck(), checked.messages())) return {};
    added.request = RequestForCheck(*present, checked);
    checked = *std::move(present);
  }
  CheckOfConversation check = checked.check;
  std::erase_if(check.turns, [&](const CheckTurns& one) { return one.request == added.request; });
  check.turns.push_back(std::move(added));
  checked = WithCheck(checked, std::move(check));
  if (!SaveChecked(asking, checked)) return std::nullopt;
  return checked;
}

}  // namespace decentd
