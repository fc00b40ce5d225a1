#include "tools/decentctl/asking/checking.h"

#include <unistd.h>

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/check.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/follow_up.h"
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

bool NamesCheckingMembers(const AskOptions& options) {
  return !options.model.empty() || !options.members.empty();
}

// Asks a person. A script fails.
ExitCode ObtainConsent(const Context& context, const AskOptions& options, const OnlineSetup& setup,
                       const EarlierConversation& checked, const Query& check,
                       const MemberList& further) {
  const std::string models = PrintableLine(ListOfModels(further));
  std::string text =
      options.check_id ? "the conversation up to this answer" : "this whole conversation";
  // The person must see which conversation it is.
  if (options.quiet || checked.doubt != Doubt::kNone) {
    text = Concat("all of \"", TitleOf(checked.messages()), "\"");
  }
  const std::string notice = Screen::Of(STDERR_FILENO)
                                 .Indented(Concat("A check sends ", text, " also to ", models, ".",
                                                  NoteOnOperators(checked.receivers())),
                                           0);
  const std::string price = EstimatedPrice(setup, check);
  const std::string question =
      Concat("Send it, for ", price.empty() ? "an unknown price" : price, "?");
  if (PersonAgrees(context, NoticeOfDoubt(checked) + notice + question)) return ExitCode::kOk;
  return RejectCheck(
      context, ExitCode::kError,
      Concat("you have not agreed to send this conversation to ", models, "; to send it there, ",
             options.check_id ? "" : "name its id, which 'ask --id-file FILE' writes, and ",
             "add -m decent, or choose --members NAME,NAME"));
}

bool SaveChecked(const Context& context, const LastConversation& last,
                 const EarlierConversation& checked) {
  const absl::Status saved = last.Amend(checked);
  if (!saved.ok()) context.Warn("cannot store the check for --continue: " + MessageOf(saved));
  return saved.ok();
}

ConversationOrExit ConversationToCheck(const Context& context, const AskOptions& options,
                                       OnlineSetup& setup, absl::Time deadline) {
  if (!options.check_id) {
    return ConversationOfTerminal(context, setup, LastConversation(setup), deadline);
  }
  const auto fetched = FetchRoundOfFlag(context, setup, "check", *options.check_id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  return ConversationOf(std::get<Answered>(fetched).proof);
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

bool HasFindingsOf(const LastConversation& last, const EarlierConversation& checked) {
  const absl::StatusOr<EarlierConversation> present = last.Load();
  if (!present.ok() || !BeginsWithTurns(present->WithoutCheck(), checked.messages())) return false;
  const std::string request = RequestForCheck(*present, checked);
  return std::ranges::count(present->check.turns, request, &CheckTurns::request) > 0;
}

// Whether the user means this conversation, and lets the `further` members receive it.
ExitCode ConfirmCheck(const Context& context, const AskOptions& options, const OnlineSetup& setup,
                      const EarlierConversation& checked, const Query& check,
                      const MemberList& further) {
  const std::string title = TitleOf(checked.messages());
  if (checked.doubt != Doubt::kNone && further.empty() &&
      !PersonAgrees(context,
                    Concat(NoticeOfDoubt(checked), "Check the last answer of \"", title, "\"?"))) {
    return FailOfDoubt(context, checked);
  }
  if (!options.quiet) {
    const std::string answer = options.check_id
                                   ? Concat("the answer to \"", LastQuestionOf(checked.messages()))
                                   : Concat("the last answer of \"", title);
    context.err << Screen::Of(STDERR_FILENO).Entry("Checking ", answer + "\"");
  }
  if (further.empty() || (options.check_id && NamesCheckingMembers(options))) return ExitCode::kOk;
  return ObtainConsent(context, options, setup, checked, check, further);
}

}  // namespace

ExitCode PrepareCheck(const Context& context, const AskOptions& options, OnlineSetup& setup,
                      absl::Time deadline, InquiryRequest& request,
                      std::optional<EarlierConversation>& checked) {
  if (!setup.roster) {
    return RejectCheck(context, ExitCode::kUsage, "a check needs a trusted roster; use --roster");
  }
  if (request.committee != 0 || !request.policy.empty()) {
    return RejectCheck(context, ExitCode::kUsage, "--model must be decent, or decent:NAME,NAME");
  }
  if (!request.candidates.empty()) {
    std::string text = std::exchange(request.candidates, {}).front().text;
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text.starts_with(kByteOrderMark)) text.erase(0, kByteOrderMark.size());
    request.EditText().push_back({"assistant", std::move(text)});
    return BuildCheck(context, *setup.roster, request);
  }
  const LastConversation last(setup);
  ConversationOrExit found = ConversationToCheck(context, options, setup, deadline);
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  checked = std::get<EarlierConversation>(std::move(found));
  checked->doubt = DoubtThatRemains(checked->doubt, NewWords::kNoneOrAddressed);
  if (checked->doubt != Doubt::kNone && !options.estimate && !IsPersonPresent()) {
    return FailOfDoubt(context, *checked);
  }
  if (checked->stopped) {
    return RejectCheck(
        context, ExitCode::kError,
        "you have stopped the last answer; ask again, or name an earlier answer's id");
  }
  if (!checked->is_text) {
    return RejectCheck(context, ExitCode::kUsage, "the answer is a tool call, a review, or empty");
  }
  const bool is_checked =
      IsLastAnswerChecked(*checked) || (options.check_id && HasFindingsOf(last, *checked));
  if (is_checked && !NamesCheckingMembers(options)) {
    return RejectCheck(context, ExitCode::kUsage,
                       "the answer is already checked; to pay for another check, add -m "
                       "decent, or choose --members NAME,NAME");
  }
  request.SetText(checked->text);
  if (request.choice().is_absent()) request.ChooseAll();
  RemoveCheckTurns(request.EditText());
  const ExitCode built = BuildCheck(context, *setup.roster, request);
  if (built != ExitCode::kOk) return built;
  const MemberList further = request.WithoutConsent(*setup.roster);
  // An estimate sends no text.
  const ExitCode agreed = options.estimate
                              ? ExitCode::kOk
                              : ConfirmCheck(context, options, setup, *checked, request, further);
  if (agreed != ExitCode::kOk) return agreed;
  if (checked->doubt != Doubt::kNone && !options.estimate) last.NoteConfirmation(*checked);
  if (further.empty()) return ExitCode::kOk;
  request.Consent(Choice::Of(further));
  // The consent for a named round does not cover the turns after it.
  if (options.check_id || options.estimate) return ExitCode::kOk;
  MemberList& consented = checked->check.consented;
  consented.insert(consented.end(), further.begin(), further.end());
  SaveChecked(context, last, *checked);  // the consent outlives a check that fails
  return ExitCode::kOk;
}

bool RememberFindings(const Context& context, const AskOptions& options,
                      const LastConversation& last, EarlierConversation checked,
                      const InquiryResult& result) {
  CheckTurns added{kAskForCheck, FindingsToContinue(*result.proof)};
  if (added.findings.empty()) return false;
  if (options.check_id) {
    absl::StatusOr<EarlierConversation> present = last.Load();
    if (!present.ok() || !BeginsWithTurns(present->WithoutCheck(), checked.messages()))
      return false;
    added.request = RequestForCheck(*present, checked);
    checked = *std::move(present);
  }
  std::vector<CheckTurns>& turns = checked.check.turns;
  std::erase_if(turns, [&](const CheckTurns& one) { return one.request == added.request; });
  turns.push_back(std::move(added));
  return SaveChecked(context, last, checked);
}

}  // namespace decentd
