#include "tools/decentctl/asking/follow_up.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/asking/stored_round.h"
#include "tools/decentctl/asking/terminal_id.h"
#include "tools/decentctl/asking/unanswered.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

ConversationOrExit ConversationOfRound(const Context& context, OnlineSetup& setup,
                                       const std::string& id, bool chooses) {
  if (id == kLastRound) {  // the round of any client
    return context.Fail(ExitCode::kUsage, "--continue-from needs an id; or use --continue");
  }
  PutSilentNodesLast(setup);
  // The state of a round without a proof is no result of this command.
  const auto fetched =
      FetchRound({context.err, context.err, context.in, context.invocation}, {}, setup, id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) {
    if (*code != ExitCode::kTimedOut && *code != ExitCode::kGivenUp) return *code;
    return context.Fail(*code, "--continue-from needs a round with a proof; no question was asked");
  }
  const SharedProof& proof = std::get<Answered>(fetched).proof;
  // The members of a check may receive the checked conversation, but not its follow-ups.
  if (IsCheck(proof->query) && !chooses) {
    return context.Fail(ExitCode::kError,
                        "that round is a check, which does not name its conversation's members\n  "
                        "No question was asked. Add -m MODEL, or -m decent for all members.");
  }
  EarlierConversation earlier = ConversationOf(proof);
  if (earlier.messages().back().role != "assistant") {
    context.Warn("that round has no answer, so this question follows its question");
  }
  return earlier;
}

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
  return Concat(NoteOnOperators(*query.receivers()), "\nAlso send all of \"", TitleOf(query.text()),
                "\" there?");
}

constexpr char kAdviceOfId[] =
    "\n  No model was asked. Name the answer, as in 'ask --continue-from ID' or 'check ID'. "
    "'ask --id-file FILE' writes its id.";

const char* CauseOfDoubt(Doubt doubt) {
  switch (doubt) {
    case Doubt::kNoQuestion:
      return "no earlier question is known in this session";
    case Doubt::kNoParent:
      return "this command's script has ended, or is process 1, or runs in another session";
    case Doubt::kOtherParent:
      return "another shell or program has asked this session's last question";
    case Doubt::kNoAnswer:
      return "the answer to your last question is not stored for this council, or is replaced";
    case Doubt::kNarrowerQuestion:
      return "a later question in another session has left out a member of this conversation";
    case Doubt::kNarrowerBefore:
      return "an earlier question in this session may have been for fewer members";
    case Doubt::kNarrowerAnywhere:
      return "a question in another shell, or to another council, may have been for fewer members";
    case Doubt::kNone:
      break;
  }
  return "";
}

// For a follow-up with a choice. The choice is a consent only together with an id.
ExitCode ConsentByChoice(const Context& context, const AskOptions& options,
                         const OnlineSetup& setup, EarlierConversation& earlier, NewQuery& query) {
  // An estimate sends no text.
  if (options.continue_from || options.estimate ||
      (!setup.roster && CheckSameCouncil(setup, earlier).ok())) {
    query.Consent(query.choice());
    return ExitCode::kOk;
  }
  const std::string further = setup.roster
                                  ? PrintableLine(ListOfModels(query.WithoutConsent(*setup.roster)))
                                  : "all members";
  if (further.empty()) return ExitCode::kOk;
  if (!PersonAgrees(context, Concat(NoticeOfDoubt(earlier), "This conversation has not gone to ",
                                    further, ".", QuestionOfConsent(query)))) {
    return context.Fail(
        ExitCode::kError,
        Concat("you have not agreed to send this conversation to ", further, kAdviceOfId));
  }
  query.Consent(Choice::All());
  earlier.is_widened = true;
  earlier.doubt = Doubt::kNone;  // the question has shown the title
  return ExitCode::kOk;
}

// For a follow-up without a choice.
absl::Status KeepReceivers(const Context& context, const AskOptions& options,
                           const OnlineSetup& setup, EarlierConversation& earlier,
                           NewQuery& query) {
  if (!setup.roster) {
    absl::Status is_same = CheckSameCouncil(setup, earlier);
    if (is_same.ok()) query.Consent(Choice::All());
    return is_same;
  }
  const std::string further = PrintableLine(ListOfModels(query.WithoutConsent(*setup.roster)));
  // A user who has chosen members, or has declined once, wants no further ones.
  const bool is_new = !query.receivers()->chosen && !further.empty();
  const std::string question = Concat("New in the council: ", further, QuestionOfConsent(query));
  const bool has_news = is_new && !UserConsents(context, options, question);
  earlier.is_widened = is_new && !has_news;
  if (earlier.is_widened) query.Consent(Choice::All());
  absl::Status status = query.Address(&*setup.roster);
  // A change of the roles can leave only workers, or only evaluators.
  const std::optional<Phase> empty = EmptyPanelOf(*setup.roster, query);
  if (status.ok() && empty && query.asked().size() > 1) {
    return InvalidArgument("no member of this conversation ",
                           empty == Phase::kAnswer ? "answers" : "judges",
                           " now; to send it also to ", further, ", add -m decent");
  }
  if (!status.ok() || !has_news) return status;
  const std::string news = "this conversation leaves out the new " + further;
  status = CheckChoice(*setup.roster, query);
  if (!status.ok()) {
    return InvalidArgument(news, ", but ", MessageOf(status), ". To ask all, add -m decent");
  }
  context.Warn(news + "; to ask all members, use --continue-from ID -m decent");
  return status;
}

std::string DescribeFollowUp(const std::string& title, const Roster* roster, const Query& query) {
  if (roster == nullptr) return Concat("\"", title, "\" with the whole council");
  std::vector<std::string> members;
  for (const WantedMember& one : AudienceOf(*roster, query).members) members.push_back(one.name);
  return Concat("\"", title, "\" with ", MemberNames(roster).List(members));
}

// For a follow-up without a choice.
ExitCode ConfirmReceivers(const Context& context, const AskOptions& options,
                          const OnlineSetup& setup, EarlierConversation& earlier, NewQuery& query) {
  const absl::Status kept = KeepReceivers(context, options, setup, earlier, query);
  if (kept.ok()) return ExitCode::kOk;
  if (IsUnreachable(kept)) return FailOfCouncil(kept, context);
  return context.Fail(ExitCode::kError,
                      Concat(PrintableLine(MessageOf(kept)),
                             "\n  No question was asked. Choose its members with --members "
                             "NAME,NAME or -m decent. A script also needs --continue-from ID."));
}

// Puts the conversation before the question. A new system message replaces the old one.
void InsertConversation(const AskOptions& options, const EarlierConversation& earlier,
                        NewQuery& query) {
  Transcript stored = earlier.text, text = query.TakeText();
  std::vector<ChatMessage>& turns = stored.Edit();
  if (options.replaces) {
    // The findings about earlier answers stay.
    turns.erase(turns.begin() + static_cast<ptrdiff_t>(*earlier.stopped),
                turns.begin() + std::ssize(earlier.WithoutCheck()));
  }
  const size_t question = text.messages().size() - 1;
  if (question > 0 && !turns.empty() && turns.front().role == "system") turns.erase(turns.begin());
  text.Insert(question, std::move(stored));
  query.SetText(std::move(text));
}

}  // namespace

bool IsRunByPerson(const AskOptions& options) {
  return tcgetpgrp(STDOUT_FILENO) == getpgrp() && !options.quiet && !options.json;
}

std::variant<Answered, ExitCode> FetchRoundOfFlag(const Context& context, OnlineSetup& setup,
                                                  const char* flag, const std::string& id) {
  if (id.empty() || id == kLastRound) {  // the round of any client
    return context.Fail(ExitCode::kUsage,
                        Concat(flag, " needs the id that stands below the answer"));
  }
  if (!setup.roster) {
    return context.Fail(ExitCode::kUsage, Concat(flag, " needs a trusted roster; use --roster"));
  }
  PutSilentNodesLast(setup);
  // The state of a round without a proof is no result of this command.
  return FetchRound({context.err, context.err, context.in, context.invocation}, {}, setup, id);
}

std::string NoteOnOperators(const Audience& receivers) {
  return receivers.local ? "\nThe operators of all nodes can then read it." : "";
}

std::string TitleOf(const std::vector<ChatMessage>& messages) {
  const auto first = std::ranges::find(messages, "user", &ChatMessage::role);
  return first == messages.end() ? "" : Shorten(PrintableLine(Utf8Prefix(first->content, 400)), 60);
}

ConversationOrExit ConversationOfTerminal(const Context& context, OnlineSetup& setup,
                                          const LastConversation& last, absl::Time deadline) {
  const ExitCode caught_up = CatchUp(context, setup, last, deadline);
  if (caught_up != ExitCode::kOk) return caught_up;
  absl::StatusOr<EarlierConversation> earlier = last.Load();
  if (earlier.ok()) return *std::move(earlier);
  return context.Fail(absl::IsNotFound(earlier.status()) ? ExitCode::kNotFound : ExitCode::kError,
                      earlier.status());
}

bool UserConsents(const Context& context, const AskOptions& options, const std::string& question) {
  return IsRunByPerson(options) && !options.estimate && context.Confirms(question).value_or(false);
}

bool IsPersonPresent() { return tcgetpgrp(STDERR_FILENO) == getpgrp(); }

bool PersonAgrees(const Context& context, const std::string& question) {
  return IsPersonPresent() && context.Confirms(question).value_or(false);
}

std::string NoticeOfDoubt(const EarlierConversation& earlier) {
  if (earlier.doubt == Doubt::kNone) return "";
  return Screen::Of(STDERR_FILENO)
      .Indented(Concat("You may mean another conversation: ", CauseOfDoubt(earlier.doubt), "."), 0);
}

ExitCode FailOfDoubt(const Context& context, const EarlierConversation& earlier) {
  const bool choice_helps =
      DoubtThatRemains(earlier.doubt, NewWords::kNoneOrAddressed) == Doubt::kNone;
  return context.Fail(
      ExitCode::kError,
      Concat("the conversation is not confirmed: ", CauseOfDoubt(earlier.doubt), kAdviceOfId,
             choice_helps ? " Or name the members with -m MODEL, or all with -m decent." : ""));
}

ExitCode FollowConversation(const Context& context, const AskOptions& options, OnlineSetup& setup,
                            absl::Time deadline, InquiryRequest& query) {
  const LastConversation last(setup);
  const bool chooses = !query.choice().is_absent();
  ConversationOrExit found =
      options.continue_from ? ConversationOfRound(context, setup, *options.continue_from, chooses)
                            : ConversationOfTerminal(context, setup, last, deadline);
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  auto& earlier = std::get<EarlierConversation>(found);
  if (options.replaces && !earlier.stopped) {
    return context.Fail(ExitCode::kNotFound,
                        "--replace: your last question was not stopped; no question was asked");
  }
  if (options.estimate) earlier.doubt = Doubt::kNone;  // it sends no text
  const bool is_typed = IsPersonPresent() || IsJobOfTerminal();
  const NewWords author = is_typed ? NewWords::kOfPerson : NewWords::kOfScript;
  earlier.doubt = DoubtThatRemains(earlier.doubt, chooses ? NewWords::kNoneOrAddressed : author);
  if (earlier.doubt != Doubt::kNone && !IsPersonPresent()) return FailOfDoubt(context, earlier);
  if (earlier.doubt != Doubt::kNone && earlier.stopped && !options.replaces) {
    context.Warn(
        "the conversation still has your stopped question; --replace or --forget drops it");
  }
  InsertConversation(options, earlier, query);
  const ExitCode allowed = chooses ? ConsentByChoice(context, options, setup, earlier, query)
                                   : ConfirmReceivers(context, options, setup, earlier, query);
  if (allowed != ExitCode::kOk) return allowed;
  const std::string follow_up = DescribeFollowUp(TitleOf(query.text()), setup.trusted(), query);
  if (earlier.doubt != Doubt::kNone &&
      !PersonAgrees(context, Concat(NoticeOfDoubt(earlier), "Continue ", follow_up, "?"))) {
    return FailOfDoubt(context, earlier);
  }
  if (earlier.doubt != Doubt::kNone || earlier.is_widened) last.NoteConfirmation(earlier);
  // A conversation with one member keeps its price, and a check has already judged its answer.
  const bool is_solo = earlier.is_solo || !earlier.check.turns.empty();
  const bool is_plain = options.model.empty() && query.committee == 0 &&
                        query.min_confidence < ConfidenceLevel::kLow && query.offer.tools.empty();
  if (is_solo && is_plain && query.asked().size() == 1) query.policy = kSoloModelName;
  if (options.replaces && !options.estimate) {
    const absl::Status removed = last.ForgetStopped(/*keeps_own=*/options.remembers);
    if (!removed.ok()) context.Warn(MessageOf(removed));
  }
  if (!options.quiet) context.err << Screen::Of(STDERR_FILENO).Entry("Continuing ", follow_up);
  return ExitCode::kOk;
}

void RememberReview(const Context& context, const AskOptions& options,
                    const std::vector<ChatMessage>& messages,
                    const std::vector<SharedProof>& rounds) {
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  if (!setup.ok() || rounds.empty() || messages.empty()) return;
  Audience audience = AudienceOf(rounds.front()->roster, rounds.front()->query);
  for (const SharedProof& round : rounds) {
    audience = CommonAudience(audience, AudienceOf(round->roster, round->query));
  }
  const LastConversation last(*setup);
  last.NoteReceivers(audience.members);
  const absl::Status saved = last.Store(EncodeConversation(messages, audience));
  if (saved.ok() || absl::IsAborted(saved) || !last.Exists()) return;
  context.Warn(Concat("--continue will not know this review: ", MessageOf(saved)));
}

}  // namespace decentd
