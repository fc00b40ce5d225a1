#include "tools/decentctl/asking/follow_up.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "node/core/candidates.h"
#include "node/core/second_pass.h"
#include "node/council/council_models.h"
#include "node/council/policies/solo.h"
#include "node/text/text.h"
#include "tools/decentctl/asking/stored_round.h"
#include "tools/decentctl/asking/unanswered.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/terminal_text.h"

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
  if (earlier.messages.back().role != "assistant") {
    context.Warn("that round has no answer, so this question follows its question");
  }
  return earlier;
}

// Without a trusted roster, the names of members prove nothing. The nodes' word still shows whether
// the council has changed.
absl::Status CheckSameCouncil(const OnlineSetup& setup, const EarlierConversation& earlier) {
  if (!earlier.audience.chosen) {
    const auto status = AskInTurn<NodeStatus>(setup.clients, &CouncilClient::GetStatus);
    if (!status.ok() || status->cluster_id == earlier.cluster_id) return status.status();
  }
  return InvalidArgument(
      "keeping this conversation's members needs a trusted roster; use --roster");
}

absl::Status KeepReceivers(const Context& context, const AskOptions& options,
                           const OnlineSetup& setup, const EarlierConversation& earlier,
                           Query& query) {
  if (earlier.needs_choice) {
    return InvalidArgument("your choice of ", ListOfModels(earlier.audience.members),
                           " covers only checks");
  }
  if (!setup.roster) return CheckSameCouncil(setup, earlier);
  const AudienceChange change = CompareAudience(*setup.roster, earlier.audience, query);
  // A user who has chosen members, or has declined once, wants no further ones.
  const bool has_news = !earlier.audience.chosen && !change.further.empty();
  const std::string question =
      Concat("New in the council: ", PrintableLine(ListOfModels(change.further)),
             "\nAlso send all of \"", TitleOf(earlier.messages), "\" there?");
  if (has_news && UserConsents(context, options, question)) return absl::OkStatus();
  absl::Status status = KeepAudience(*setup.roster, earlier.audience, query);
  if (absl::IsFailedPrecondition(status) && !earlier.check.consented.empty()) {
    return absl::FailedPreconditionError(Concat(MessageOf(status), ". Your consent for ",
                                                ListOfModels(earlier.check.consented),
                                                " covers only checks"));
  }
  // A change of the roles can leave only workers, or only evaluators.
  const std::optional<Phase> empty = EmptyPanelOf(*setup.roster, query);
  if (status.ok() && empty && change.left.size() > 1) {
    return InvalidArgument("no member of this conversation ",
                           empty == Phase::kAnswer ? "answers" : "judges",
                           " now; to send it also to ", PrintableLine(ListOfModels(change.further)),
                           ", add -m decent");
  }
  if (!status.ok() || !has_news) return status;
  const std::string news =
      Concat("this conversation leaves out the new ", PrintableLine(ListOfModels(change.further)));
  status = CheckChoice(*setup.roster, query);
  if (!status.ok()) {
    return InvalidArgument(news, ", but ", MessageOf(status), ". To ask all, add -m decent");
  }
  context.Warn(news + "; to ask all members, add -m decent");
  return status;
}

// The follow-up can be as private as the question that has no answer.
absl::Status CheckUnanswered(const LastConversation& last, const std::string& title,
                             const Roster* roster, const Query& query) {
  const std::string chosen = last.UnansweredChoice();
  if (chosen.empty() || chosen == Join(query.members, ",")) return absl::OkStatus();
  const MemberNames names(roster);
  std::vector<std::string> labels;
  for (const std::string_view one : Split(chosen, ',')) {
    labels.push_back(names.WithName(std::string(one)));
  }
  return InvalidArgument("your last question, for only ", Join(labels, ", "),
                         ", has no answer that --continue knows; ask it again, use "
                         "--continue-from ID, or choose the members for \"",
                         title, "\"");
}

// No value if a script or a job in the background runs the command.
std::optional<bool> ReplyOfUser(const Context& context, const AskOptions& options,
                                const std::string& question) {
  if (!IsRunByPerson(options) || options.estimate) return std::nullopt;
  return context.Confirms(question);
}

std::string DescribeFollowUp(const std::string& title, const Roster* roster, const Query& query) {
  if (roster == nullptr) return Concat("\"", title, "\" with the whole council");
  std::vector<std::string> members;
  for (const WantedMember& one : AudienceOf(*roster, query).members) members.push_back(one.name);
  return Concat("\"", title, "\" with ", MemberNames(roster).List(members));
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

std::string TitleOf(const std::vector<ChatMessage>& messages) {
  const auto first = std::ranges::find(messages, "user", &ChatMessage::role);
  return first == messages.end() ? "" : Shorten(PrintableLine(Utf8Prefix(first->content, 400)), 60);
}

ConversationOrExit ConversationOfTerminal(const Context& context, OnlineSetup& setup,
                                          const LastConversation& last, absl::Time deadline) {
  if (last.UnansweredRound()) PutSilentNodesLast(setup);
  const ExitCode caught_up = CatchUp(context, setup, last, deadline);
  if (caught_up != ExitCode::kOk) return caught_up;
  absl::StatusOr<EarlierConversation> earlier = last.Load();
  if (earlier.ok()) return *std::move(earlier);
  return context.Fail(absl::IsNotFound(earlier.status()) ? ExitCode::kNotFound : ExitCode::kError,
                      earlier.status());
}

bool UserConsents(const Context& context, const AskOptions& options, const std::string& question) {
  return ReplyOfUser(context, options, question).value_or(false);
}

ExitCode ConfirmOlderAnswer(const Context& context, const AskOptions& options,
                            const std::string& title) {
  const std::string notice =
      Screen::Of(STDERR_FILENO)
          .Indented(Concat("Your last question or revision has no stored answer. The latest "
                           "answer belongs to \"",
                           title, "\"."),
                    0);
  const std::optional<bool> confirmed = ReplyOfUser(
      context, options, notice + (options.checks ? "Check that answer?" : "Continue from there?"));
  if (!confirmed && options.checks) {
    return context.Fail(ExitCode::kError,
                        "cannot check: your last question has no stored answer. No model was "
                        "asked; ask again and let it store the answer, or use --answer-file");
  }
  if (!confirmed) {
    context.Warn(Concat("your last question has no answer, so this one follows \"", title, "\""));
  }
  if (confirmed.value_or(true)) return ExitCode::kOk;
  return context.Fail(ExitCode::kError, "no model was asked; repeat your last command first");
}

ExitCode FollowConversation(const Context& context, const AskOptions& options, OnlineSetup& setup,
                            absl::Time deadline, InquiryRequest& query,
                            std::optional<Audience>& before) {
  const LastConversation last(setup);
  const bool chooses = !query.members.empty() || options.model == kModelName;
  ConversationOrExit found =
      options.continue_from ? ConversationOfRound(context, setup, *options.continue_from, chooses)
                            : ConversationOfTerminal(context, setup, last, deadline);
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  auto& earlier = std::get<EarlierConversation>(found);
  before = earlier.needs_choice ? Audience{.chosen = true} : earlier.audience;
  if (options.replaces && !earlier.stopped) {
    return context.Fail(ExitCode::kNotFound,
                        "--replace: your last question was not stopped; no question was asked");
  }
  if (options.replaces) {
    // The findings about earlier answers stay.
    earlier.messages.erase(earlier.messages.begin() + static_cast<ptrdiff_t>(*earlier.stopped),
                           earlier.messages.begin() + std::ssize(earlier.WithoutCheck()));
  }
  std::string title = TitleOf(earlier.messages);
  if (title.empty()) title = TitleOf(query.messages);
  if (!chooses) {
    absl::Status kept = KeepReceivers(context, options, setup, earlier, query);
    if (kept.ok() && options.continues) kept = CheckUnanswered(last, title, setup.trusted(), query);
    if (IsUnreachable(kept)) return FailOfCouncil(kept, context);
    if (!kept.ok()) {
      return context.Fail(ExitCode::kError,
                          PrintableLine(MessageOf(kept)) +
                              "\n  No question was asked. Add --members NAME,NAME, or -m decent "
                              "for all members.");
    }
  }
  if (setup.roster && ChoosesAll(*setup.roster, query) && !CheckChoice(*setup.roster, query).ok()) {
    query.members.clear();
  }
  // A conversation with one member keeps its price, and a check has already judged its answer.
  const bool is_solo = earlier.is_solo || !earlier.check.turns.empty();
  const bool is_plain = options.model.empty() && query.committee == 0 && !query.min_confidence &&
                        query.offer.tools.empty();
  if (is_solo && is_plain && query.members.size() == 1 &&
      setup.roster->Allows(Feature::kLoneMember)) {
    query.policy = kSoloModelName;
  }
  if (earlier.stopped && !options.replaces && last.HasUnanswered()) {
    context.Warn(
        "the conversation still has your stopped question; --replace or --forget drops it");
  }
  if (options.continues && last.HasUnanswered()) {
    const ExitCode confirmed = ConfirmOlderAnswer(context, options, title);
    if (confirmed != ExitCode::kOk) return confirmed;
  }
  if (options.replaces && !options.estimate) {
    const absl::Status removed = last.ForgetStopped(/*keeps_own=*/options.remembers);
    if (!removed.ok()) context.Warn(MessageOf(removed));
  }
  // A new system message replaces the old one.
  const bool replaces = query.messages.size() > 1 && !earlier.messages.empty() &&
                        earlier.messages.front().role == "system";
  query.messages.insert(query.messages.end() - 1, earlier.messages.begin() + (replaces ? 1 : 0),
                        earlier.messages.end());
  if (!options.quiet) {
    context.err << Screen::Of(STDERR_FILENO)
                       .Entry("Continuing ", DescribeFollowUp(title, setup.trusted(), query));
  }
  return ExitCode::kOk;
}

void RememberReview(const Context& context, const AskOptions& options,
                    std::vector<ChatMessage> messages, const std::vector<SharedProof>& rounds) {
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  if (!setup.ok() || rounds.empty() || messages.empty()) return;
  Audience audience = AudienceOf(rounds.front()->roster, rounds.front()->query);
  for (const SharedProof& round : rounds) {
    audience = CommonAudience(audience, AudienceOf(round->roster, round->query));
  }
  const LastConversation last(*setup);
  const absl::Status saved = last.Save(EncodeConversation({std::move(messages), audience}));
  if (saved.ok()) last.UnmarkUnsent();
  if (saved.ok() || !last.Exists()) return;
  context.Warn(Concat("--continue will not know this review: ", MessageOf(saved)));
}

}  // namespace decentd
