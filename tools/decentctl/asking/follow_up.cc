#include "tools/decentctl/asking/follow_up.h"

#include <unistd.h>

#include <optional>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

// Without a trusted roster, the names of members prove nothing. The nodes' word still shows whether
// the council has changed.
absl::Status CheckSameCouncil(const OnlineSetup& setup, const EarlierConversation& earlier) {
  if (!earlier.receivers().chosen) {
    const auto status = AskInTurn<NodeStatus>(setup.clients, &CouncilClient::GetStatus);
    if (!status.ok() || status->cluster_id == earlier.cluster_id) return status.status();
  }
  return InvalidArgument(
      "keeping this conversation's members needs a trusted roster; use --roster");
}

// The question after a line that names further members.
std::string QuestionOfConsent(const NewQuery& query) {
  return Concat(NoteOnOperators(query.receivers().value()), "\nAlso send all of \"",
                TitleOf(query.text()), "\" there?");
}

bool ChoiceIsConsent(const Asking& asking, const EarlierConversation& earlier, Naming naming) {
  if (asking.only_estimates || naming == Naming::kById) return true;
  if (naming == Naming::kShown && !earlier.receivers().local) return true;
  return !asking.setup.roster && CheckSameCouncil(asking.setup, earlier).ok();
}

// For a follow-up that names its members.
ExitCode ConsentToChoice(const Asking& asking, const EarlierConversation& earlier, Naming naming,
                         NewQuery& query) {
  if (ChoiceIsConsent(asking, earlier, naming)) {
    query.Consent(query.choice());
    return ExitCode::kOk;
  }
  const Roster* roster = asking.setup.trusted();
  const std::string further = roster != nullptr
                                  ? PrintableLine(ListOfModels(query.WithoutConsent(*roster)))
                                  : "all members";
  if (further.empty()) return ExitCode::kOk;
  if (PersonAgrees(asking.context, Concat("This conversation has not gone to ", further, ".",
                                          QuestionOfConsent(query)))) {
    query.Consent(Choice::All());
    return ExitCode::kOk;
  }
  const char* advice = naming == Naming::kShown
                           ? "Choose other members with /model, or begin anew with /new."
                           : "Name the answer, as in 'ask --continue-from ID' or 'check ID'. "
                             "'ask --id-file FILE' writes its id.";
  return asking.context.Fail(ExitCode::kError,
                             Concat("you have not agreed to send this conversation to ", further,
                                    "\n  No model was asked. ", advice));
}

// A change of the roles can leave only workers, or only evaluators.
bool LacksRole(const Roster& roster, const NewQuery& addressed) {
  return addressed.asked().size() > 1 && EmptyPanelOf(roster, addressed).has_value();
}

// Such a command names the whole council. It gets no offer to continue with fewer members. People
// would rely on that question, which a wrong conversation would not show.
std::optional<ExitCode> RefuseWiderCommand(const Asking& asking, const NewQuery& query) {
  const Audience& receivers = query.receivers().value();
  const Roster* roster = asking.setup.trusted();
  if (roster == nullptr || !receivers.chosen || query.WithoutConsent(*roster).empty()) return {};
  // If the advised command would fail too, KeepReceivers explains why.
  NewQuery advised = query;
  if (!advised.Address(roster).ok() || LacksRole(*roster, advised)) return std::nullopt;
  const MemberList left = AudienceOf(*roster, advised).members;
  const std::string flag = "-m " + up::ShellWord(ModelFlagFor(*roster, left));
  const MemberNames names(roster);
  return asking.context.Fail(
      ExitCode::kError,
      Concat("without -m, ", names.List(NamesIn(query.WithoutConsent(*roster))),
             " would also read your question and the whole conversation \"", TitleOf(query.text()),
             "\"\n  No model was asked. To continue with only ", names.List(NamesIn(left)),
             ", run: ", asking.context.invocation.Retyped(flag)));
}

// For a follow-up that goes to the members of its conversation.
absl::Status KeepReceivers(const Asking& asking, const EarlierConversation& earlier,
                           NewQuery& query) {
  const OnlineSetup& setup = asking.setup;
  if (!setup.roster) {
    absl::Status is_same = CheckSameCouncil(setup, earlier);
    if (is_same.ok()) query.Consent(Choice::All());
    return is_same;
  }
  const std::string further = PrintableLine(ListOfModels(query.WithoutConsent(*setup.roster)));
  // A user who has chosen members, or has declined once, wants no further ones.
  const bool is_new = !earlier.receivers().chosen && !further.empty();
  const bool is_admitted = is_new && IsRunByPerson(asking.display) && !asking.only_estimates &&
                           PersonAgrees(asking.context, Concat("New in the council: ", further,
                                                               QuestionOfConsent(query)));
  if (is_admitted) query.Consent(Choice::All());
  if (absl::Status addressed = query.Address(&*setup.roster); !addressed.ok()) return addressed;
  const char* ask_all = asking.display.in_chat ? "use /model council" : "add -m decent";
  if (LacksRole(*setup.roster, query)) {
    const std::optional<Phase> empty = EmptyPanelOf(*setup.roster, query);
    return InvalidArgument("no member of this conversation ",
                           empty == Phase::kAnswer ? "answers" : "judges",
                           " now; to send it also to ", further, ", ", ask_all);
  }
  if (!is_new || is_admitted) return absl::OkStatus();
  const std::string news = "this conversation leaves out the new " + further;
  if (const absl::Status valid = CheckChoice(*setup.roster, query); !valid.ok()) {
    return InvalidArgument(news, ", but ", MessageOf(valid), ". To ask all, ", ask_all);
  }
  asking.context.Warn(
      Concat(news, "; to ask all members, use ",
             asking.display.in_chat ? "/model council" : "--continue-from ID -m decent"));
  return absl::OkStatus();
}

// For a follow-up without a choice.
ExitCode AddressToConversation(const Asking& asking, const EarlierConversation& earlier,
                               Naming naming, NewQuery& query) {
  if (naming == Naming::kLast) {
    if (const std::optional<ExitCode> refused = RefuseWiderCommand(asking, query)) return *refused;
  }
  const absl::Status kept = KeepReceivers(asking, earlier, query);
  if (kept.ok()) return ExitCode::kOk;
  if (IsUnreachable(kept)) return FailOfCouncil(kept, asking.context);
  const char* advice = naming == Naming::kShown ? "/model."
                                                : "--members NAME,NAME or -m decent. A script also "
                                                  "needs --continue-from ID.";
  return asking.context.Fail(ExitCode::kError,
                             Concat(PrintableLine(MessageOf(kept)),
                                    "\n  No question was asked. Choose its members with ", advice));
}

std::string DescribeFollowUp(const Roster* roster, NewQuery& query) {
  const std::string title = Concat("\"", TitleOf(query.text()), "\"");
  if (roster == nullptr) return title + " with the whole council";
  if (!query.Address(roster).ok()) return title;  // the client reports it
  return Concat(title, " with ",
                MemberNames(roster).List(NamesIn(AudienceOf(*roster, query).members)));
}

void InsertConversation(Transcript stored, NewQuery& query) {
  Transcript text = query.TakeText();
  std::vector<ChatMessage>& turns = stored.Edit();
  const size_t question = text.messages().size() - 1;
  if (question > 0 && !turns.empty() && turns.front().role == "system") turns.erase(turns.begin());
  text.Insert(question, std::move(stored));
  query.SetText(std::move(text));
}

}  // namespace

ExitCode Follow(Asking& asking, const EarlierConversation& earlier, Naming naming,
                const MemberOptions& chosen, PlannedTurn& turn) {
  InquiryRequest& query = turn.request;
  InsertConversation(earlier.text, query);
  // A policy or a committee names all members. A solo that lacks its member names none.
  const bool names_all =
      !chosen.empty() && query.choice().is_absent() && chosen.model != kSoloModelName;
  if (names_all && naming == Naming::kLast) query.ChooseAll();
  const ExitCode allowed = query.choice().is_absent()
                               ? AddressToConversation(asking, earlier, naming, query)
                               : ConsentToChoice(asking, earlier, naming, query);
  if (allowed != ExitCode::kOk) return allowed;
  // A conversation with one member keeps its price, and a check has already judged its answer.
  const bool is_solo = earlier.is_solo || !earlier.check.turns.empty();
  const bool is_plain = query.policy.empty() && query.committee == 0 &&
                        query.min_confidence < ConfidenceLevel::kLow && query.offer.tools.empty();
  if (is_solo && is_plain && query.asked().size() == 1) query.policy = kSoloModelName;
  turn.before = earlier.turns;
  turn.consented = earlier.check.consented;
  if (!asking.display.quiet && !asking.display.in_chat) {
    asking.context.err << Screen::Of(STDERR_FILENO)
                              .Entry("Continuing ",
                                     DescribeFollowUp(asking.setup.trusted(), query));
  }
  return ExitCode::kOk;
}

EarlierConversation WithoutStoppedQuestion(EarlierConversation earlier) {
  std::vector<ChatMessage>& turns = earlier.text.Edit();
  // The findings about earlier answers stay.
  turns.erase(turns.begin() + static_cast<ptrdiff_t>(earlier.stopped.value()),
              turns.begin() + std::ssize(earlier.WithoutCheck()));
  return earlier;
}

std::string FollowUpFlag(const Roster* roster, const Audience& receivers) {
  if (roster == nullptr || !receivers.chosen) return "";
  const AudienceChange change = CompareAudience(*roster, receivers, {});
  if (change.further.empty()) return "";
  return " -m " +
         (change.left.empty() ? "MODEL" : up::ShellWord(ModelFlagFor(*roster, change.left)));
}

std::string NoteOnOperators(const Audience& receivers) {
  return receivers.local ? "\nThe operators of all nodes can then read it." : "";
}

}  // namespace decentd
