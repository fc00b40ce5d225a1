#include "tools/decentctl/asking/asking.h"

#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/core/nonce_marks.h"
#include "node/proof/causes.h"
#include "node/proof/facts.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/policies/check.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"
#include "node/questions/client/cancel.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/low_confidence.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/asking/member_words.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/passphrase.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/live_view.h"

namespace decentd {
namespace {

LiveView::Mode ProgressMode(const Context& context, const AskOptions& options) {
  using Mode = LiveView::Mode;
  if (options.quiet || options.detach) return Mode::kQuiet;
  const Mode mode = LiveView::ModeFor(context.err);
  if (options.details) return mode;
  return mode == Mode::kPicture ? Mode::kPassing : Mode::kNotes;
}

// If one node demands the guard, the question has it at all nodes.
absl::Status AddGuardsOfNodes(const OnlineSetup& setup, NewQuery& query) {
  if (query.offer.tools.empty()) return absl::OkStatus();
  const auto allows_choice = [&] {
    return setup.roster ? CheckChoice(*setup.roster, query) : absl::OkStatus();
  };
  if (!allows_choice().ok()) return absl::OkStatus();  // the user's own mistake, which Sign reports
  for (const auto& node : setup.clients) node->AddGuard(query.offer).IgnoreError();
  const absl::Status addressed = query.Address(setup.trusted());
  return addressed.ok() ? allows_choice() : addressed;
}

// Only for a person. Drafts would also show an answer that --min-confidence withholds.
bool ShowsDrafts(const Context& context, const AskOptions& options, const Query& query) {
  return options.interactive && context.screen.terminal && !options.quiet && !options.json &&
         !MinConfidenceOf(query) && LiveView::ModeFor(context.err) == LiveView::Mode::kPicture;
}

// `fail_on`: the flag's value, or empty.
ExitCode ExitCodeOfCheck(CheckOutcome outcome, const std::string& fail_on) {
  using enum CheckOutcome;
  if (fail_on.empty() || outcome == kConfirmed) return ExitCode::kOk;
  if (outcome == kNotChecked) return ExitCode::kReviewIncomplete;
  const bool fails = outcome == kContradicted || fail_on == "unconfirmed" ||
                     (outcome == kDoubted && fail_on == "doubted");
  return fails ? ExitCode::kFindings : ExitCode::kOk;
}

// Such a round's one answer is final, so its words can stay where they appear.
bool AsksOneMemberOnce(const Roster* roster, const Query& query) {
  const bool has_one_member = query.members.size() == 1 || (roster != nullptr && roster->n() == 1);
  return has_one_member && query.candidates.empty() && !query.parent &&
         (query.policy.empty() || IsSolo(query));
}

// Turns the terminal's echo off, so that typed keys and "^C" stay out of a growing text. If a
// signal ends or stops the program, the shell restores the echo.
class HiddenTyping {
 public:
  HiddenTyping() : was_shown_(SetEcho(false)) {}
  ~HiddenTyping() {
    if (was_shown_) SetEcho(true);
  }
  HiddenTyping(const HiddenTyping&) = delete;
  HiddenTyping& operator=(const HiddenTyping&) = delete;

 private:
  // Returns whether it has changed the echo. A change would stop a job in the background.
  static bool SetEcho(bool on) {
    termios modes{};
    if (tcgetpgrp(STDOUT_FILENO) != getpgrp() || tcgetattr(STDOUT_FILENO, &modes) != 0)
      return false;
    if (((modes.c_lflag & ECHO) != 0) == on) return false;
    modes.c_lflag ^= ECHO;
    return tcsetattr(STDOUT_FILENO, TCSANOW, &modes) == 0;
  }

  const bool was_shown_;
};

// Reviews, hooks and agents bring their own context.
UtcOffset UtcOffsetOfUser(const AskOptions& options, const Query& query) {
  if (!options.interactive || query.review) return std::nullopt;
  // Unlike Abseil, the C library also reads a TZ such as "CET-1".
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  if (localtime_r(&now, &local) == nullptr) return std::nullopt;
  return std::chrono::minutes(local.tm_gmtoff / 60);
}

// The text of the only answer. Empty if the proof has none.
std::string SignedTextOf(const CheckedBundle& proof) {
  for (const auto& [author, propose] : proof.answers) {
    if (const auto* answer = std::get_if<Answer>(&propose.payload)) return answer->text;
  }
  return "";
}

// The state that the rounds of one inquiry share.
struct RoundsSoFar {
  std::set<std::string> warnings{};  // of the nodes
  std::optional<RoundId> sent{};     // the latest round
  std::optional<RoundId> shown{};    // the terminal ends with the text of its only answer
};

// Returns whether the round is cancelled. A program that sends a signal can return for the answer.
bool Interrupt(const Context& context, const AskOptions& options, const Asker& asker,
               const RoundId& round, bool confirmed, bool call_continues) {
  if (Screen::Of(STDERR_FILENO).terminal) context.err << "\r";  // over the echo "^C"
  std::string_view state = "The round continues on the nodes.\n";
  if (Interruption::ByPerson() || options.cancels()) {
    const auto cancelled = CancelRound(asker.NodesFor(round), &asker.key, round);
    if (cancelled.ok()) {
      // A round that needs no further call still ends with its answer.
      context.err << (cancelled->cancelled ? "Cancelled the round. For details, run: "
                                           : "The round had just ended. To see it, run: ")
                  << context.invocation.Advised("rounds show " + round.Hex().substr(0, 12)) << "\n";
      if (cancelled->cancelled && call_continues) {
        context.err << "The model's call continues in the background, and is paid in full.\n";
      }
      return cancelled->cancelled;
    }
    context.Warn("cannot cancel the round: " + PrintableLine(MessageOf(cancelled.status())));
    if (IsUnreachable(cancelled.status())) state = "The round continues whenever the nodes run.\n";
  }
  context.err << "Interrupted. "
              << (confirmed
                      ? state
                      : "No node has confirmed the question, but its round can still start.\n")
              << "  its answer:   "
              << context.invocation.Advised("rounds show " + round.Hex().substr(0, 12)) << "\n";
  if (!options.remembers) return false;
  context.err << "  a follow-up:  " << context.invocation.Advised("ask --continue QUESTION")
              << "\n";
  return false;
}

ProofOrExit AskInView(const Context& context, const AskOptions& options, const Asker& asker,
                      const Step& step, Inquiry& inquiry, const OnCancelled& on_cancelled,
                      RoundsSoFar& so_far) {
  std::set<std::string>& warnings = so_far.warnings;
  const NewQuery& query = step.query;
  const absl::StatusOr<Envelope> envelope = asker.Sign(query);
  if (absl::IsInvalidArgument(envelope.status()) || absl::IsOutOfRange(envelope.status())) {
    return context.Fail(ExitCode::kUsage, envelope.status());
  }
  if (!envelope.ok()) return FailOfCouncil(envelope.status(), context);
  const RoundId round{Sha256(envelope->body)};
  std::optional<Roster> panels;
  if (asker.trusted != nullptr) panels = RosterOf(*asker.trusted, round, query);
  std::optional<LiveView> view;
  AskProgress progress;
  bool confirmed = false;
  const bool shows_drafts = ShowsDrafts(context, options, query);
  const bool is_solo = shows_drafts && !options.short_report && !options.details &&
                       AsksOneMemberOnce(asker.trusted, query);
  progress.on_submitted = [&](bool taken) {
    confirmed = taken;
    inquiry.Sent(round);
    so_far.sent = round;
    options.on_round(round);
    view.emplace(context.err, ProgressMode(context, options), panels ? &*panels : nullptr,
                 options.details ? "" : step.reason, is_solo ? &context.out : nullptr);
    if (options.details) view->Note("round " + round.Hex());
  };
  progress.on_event = [&](const RoundEvent& event) {
    confirmed = true;
    view->OnEvent(event);
  };
  progress.on_status = [&](const NodeStatus& node) { view->OnStatus(node); };
  progress.on_note = [&](const std::string& note) { view->Note(note); };
  progress.on_warning = [&](const std::string& warning) { warnings.insert(warning); };
  progress.on_restart = [&] { view->Restart(); };
  if (shows_drafts) {
    progress.on_drafts = [&](const ShownDrafts& drafts) { view->OnDrafts(drafts); };
  }
  const auto interrupted = [&] { return Interruption::Count() > 0 || options.cancels(); };
  if (interrupted()) return ExitCode::kFailedAsAgreed;
  progress.cancelled = [&] { return interrupted() || (options.detach && confirmed); };
  progress.needs_quorum = !options.detach;
  progress.needs_proof = options.interactive && (options.json || !options.save.empty());
  std::optional<Interruption> interruption;
  if (options.interactive) interruption.emplace();
  std::optional<HiddenTyping> hidden_typing;
  if (is_solo) hidden_typing.emplace();
  auto result = asker.Ask(*envelope, progress);
  hidden_typing.reset();
  if (view && interrupted()) {
    std::string text = view->CloseSolo("stopped, without a proof");
    view->Abandon();
    const bool cancelled =
        Interrupt(context, options, asker, round, confirmed, view->call_continues());
    const StoppedTurn stopped{query, envelope->body, std::move(text)};
    if (cancelled) on_cancelled(Interruption::ByPerson() ? &stopped : nullptr);
  }
  interruption.reset();
  if (options.detach && confirmed) {
    context.out << (options.json ? DumpJson({{"round_id", round.Hex()}}) : round.Hex() + "\n");
    return ExitCode::kOk;
  }
  const auto* failure = std::get_if<FetchFailure>(&result);
  so_far.shown.reset();
  if (is_solo && failure == nullptr) {
    const std::string text = SignedTextOf(std::get<FetchedBundle>(result).bundle);
    if (!IsBlank(text)) {
      view->SignSolo(text);
      so_far.shown = round;
    }
  }
  // The user has paid for the drafts, and the open round has no other display of them.
  if (view && failure != nullptr && failure->kind == FetchFailure::Kind::kTimedOut) view->Abandon();
  if (view) {
    // The report of a round that has ended names the members that abstained.
    for (std::string& problem : view->Problems(/*abstained=*/failure != nullptr)) {
      warnings.insert(std::move(problem));
    }
  }
  view.reset();
  if (failure == nullptr) return std::get<FetchedBundle>(std::move(result));
  const auto [code, reason] = ExplainFailure(*failure, context.invocation);
  if (failure->kind == FetchFailure::Kind::kCancelled) return code;  // Interrupt has reported it
  if (code != ExitCode::kTimedOut) return context.Fail(code, reason);
  return context.Fail(
      ExitCode::kTimedOut,
      Concat("no decision within --timeout ", options.timeout, "; ",
             PrintableLine(MessageOf(failure->status)), ". To see its result later, run: ",
             context.invocation.Advised("rounds show " + round.Hex())));
}

}  // namespace

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadClientKey(const OnlineSetup& setup) {
  if (setup.config) return LoadIdentity(setup.config->key, setup.config->passphrase_file);
  return NewEd25519Signer();
}

std::pair<ExitCode, std::string> ExplainFailure(const FetchFailure& failure,
                                                const Invocation& invocation) {
  const std::string reason = PrintableLine(MessageOf(failure.status));
  switch (failure.kind) {
    case FetchFailure::Kind::kInvalidProof:
      return {ExitCode::kProofInvalid, reason};
    case FetchFailure::Kind::kRefused:
      if (absl::IsAborted(failure.status)) {  // no quorum
        const std::string start = up::CommandToStartPeers(failure.node, invocation);
        if (!start.empty())
          return {ExitCode::kRefused, reason + "\n  To start the council, run " + start};
        return {ExitCode::kRefused,
                reason + "\n  To see the nodes, run " + invocation.Advised("status")};
      }
      return {ExitCode::kRefused, "the nodes rejected the question: " + reason};
    case FetchFailure::Kind::kKeyRejected:
      return {ExitCode::kRefused, "the question was sent, but its round is now hidden: " + reason};
    case FetchFailure::Kind::kUnreachable:
      return {ExitCode::kUnreachable,
              up::WithAdviceToStart("no node is reachable: " + reason, invocation)};
    case FetchFailure::Kind::kObstacle:
      return {ExitCode::kFailedAsAgreed, reason};
    case FetchFailure::Kind::kGivenUp:
      return {ExitCode::kGivenUp, reason + "; ask the question again"};
    case FetchFailure::Kind::kTimedOut:
      return {ExitCode::kTimedOut, "no decision within --timeout; " + reason};
    default:
      return {ExitCode::kError, reason};
  }
}

absl::Status ApplyModelFlag(const OnlineOptions& options, const std::string& model,
                            const Roster* roster, NewQuery& query) {
  if (model.empty()) return absl::OkStatus();
  if (model == kModelName) return query.Choose(roster, Choice::All());
  if (roster == nullptr) return InvalidArgument("--model needs a trusted roster; use --roster");
  const auto [name, choice] = SplitChoice(model);
  if (SplitSuffixes(name).name == kCheckModelName) {
    return InvalidArgument("--model: ", name, " is for other programs; use 'decentctl check'");
  }
  // The council's names come first, so a member cannot attract questions with its model's name.
  const bool of_council = SelectModel(*roster, name, query);
  const Choice wanted = of_council ? choice : ParseChoice(model);
  if (absl::Status clear = CheckNamesAtNodes(options, *roster, wanted); !clear.ok()) return clear;
  absl::Status chosen = query.Choose(roster, wanted);
  if (chosen.ok() || of_council) return chosen;
  std::vector<std::string> names = ModelNames(*roster);
  std::erase(names, kCheckModelName);
  return InvalidArgument("--model: ", PrintableLine(MessageOf(chosen)), ". The council also has ",
                         absl::StrJoin(names, ", "));
}

absl::Status ApplyMembersFlag(const OnlineOptions& options, const std::vector<std::string>& members,
                              const Roster* roster, NewQuery& query) {
  if (members.empty()) return absl::OkStatus();
  const Choice choice = ParseChoice(Join(members, ","));
  if (roster != nullptr) {
    if (absl::Status clear = CheckNamesAtNodes(options, *roster, choice); !clear.ok()) return clear;
  }
  return query.Choose(roster, choice);
}

// ApplyMembersFlag splits the list. CLI11 would drop empty names, and an empty variable of the
// shell would then select all members.
void AddMembersOption(CLI::App* command, std::vector<std::string>& members) {
  command->add_option("--members", members, kMembersFlagHelp)
      ->type_name("NAME,NAME")
      ->allow_extra_args(false);
}

std::variant<PreparedInquiry, ExitCode> PrepareInquiry(const Context& context, AskOptions& options,
                                                       Transcript text) {
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok()) {
    return context.Fail(ExitCode::kUsage, "--timeout: " + std::string(timeout.status().message()));
  }
  absl::StatusOr<InquiryRequest> request = MakeRequest(context, options, std::move(text));
  if (!request.ok()) return context.Fail(ExitCode::kUsage, request.status());
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, context.invocation);
  if (!setup.ok()) return context.Fail(setup.status());
  if (setup->roster) CompleteMemberWords(context, *setup->roster, options);
  absl::Status known = ApplyModelFlag(options, options.model, setup->trusted(), *request);
  if (known.ok()) known = ApplyMembersFlag(options, options.members, setup->trusted(), *request);
  if (!known.ok()) return context.Fail(ExitCode::kUsage, known);
  ApplyLimits(options, *setup, *request);
  if (setup->roster && !options.merge_from && !options.checks) {
    AskLoneMemberAsSolo(*setup->roster, *request);
  }
  const bool asks_once = request->policy == kGuardedModelName || IsSolo(*request);
  if (options.detach && !request->policy.empty() && !asks_once) {
    return context.Fail(ExitCode::kUsage, Concat("--detach: ", request->policy,
                                                 " needs a command that waits for the decision"));
  }
  return PreparedInquiry{*std::move(setup), *std::move(request), absl::Now() + *timeout};
}

std::variant<Answered, ExitCode> Inquire(const Context& context, AskOptions options,
                                         Transcript text) {
  auto prepared = PrepareInquiry(context, options, std::move(text));
  if (const auto* code = std::get_if<ExitCode>(&prepared)) return *code;
  return Inquire(context, options, std::get<PreparedInquiry>(std::move(prepared)),
                 [](const StoppedTurn*) {});
}

std::variant<Answered, ExitCode> Inquire(const Context& context, const AskOptions& options,
                                         PreparedInquiry prepared,
                                         const OnCancelled& on_cancelled) {
  const OnlineSetup& setup = prepared.setup;
  InquiryRequest& request = prepared.request;
  absl::Status addressed = request.Address(setup.trusted());
  if (addressed.ok() && IsCheck(request)) addressed = CheckHasEnoughMembers(*setup.roster, request);
  if (IsOutsideLimit(addressed)) return context.Fail(ExitCode::kRefused, addressed);
  if (!addressed.ok()) return context.Fail(ExitCode::kUsage, addressed);
  if (absl::Status guarded = AddGuardsOfNodes(setup, request); !guarded.ok()) {
    return context.Fail(ExitCode::kRefused, guarded);
  }
  Inquiry inquiry(std::move(request), setup.trusted());
  RoundsSoFar so_far;
  absl::StatusOr<std::unique_ptr<Ed25519Identity>> key;  // --estimate needs none
  std::vector<CancelMark> decided;
  AskOptions watching = options;
  watching.cancels = [&] {
    return options.cancels() || std::ranges::any_of(decided, &CancelMark::IsSet);
  };
  const auto ask = [&](Step& step) -> ProofOrExit {
    // If an earlier round has a result, the command succeeds without this step.
    Context of_step = context;
    if (inquiry.Result()) {
      of_step.failure = "note";
      of_step.errors = nullptr;
    }
    if (const auto ended = ApplyCostOptions(of_step, options, setup, step)) {
      if (*ended == ExitCode::kRefused) inquiry.OverLimit();
      return *ended;
    }
    if (!key.ok()) key = LoadClientKey(setup);
    if (!key.ok()) return context.Fail(key.status());
    const Asker asker{setup.clients,          **key,
                      setup.trusted(),        prepared.deadline - absl::Now(),
                      !options.nodes.empty(), UtcOffsetOfUser(options, step.query)};
    if (options.details && !options.quiet && !step.reason.empty()) {
      context.err << step.reason << "\n";
    }
    return AskInView(of_step, watching, asker, step, inquiry, on_cancelled, so_far);
  };
  std::string from;
  for (std::optional<Step> step = inquiry.First(); step;) {
    ProofOrExit proof = ask(*step);
    auto* fetched = std::get_if<FetchedBundle>(&proof);
    if (fetched == nullptr && !inquiry.Result()) {
      WarnOfNodes(context, so_far.warnings);
      return std::get<ExitCode>(proof);
    }
    // Otherwise, cancelling a later round would choose the winner of an earlier one.
    if (fetched == nullptr &&
        (watching.cancels() || (so_far.sent && IsRoundCancelled(setup.clients, *so_far.sent)))) {
      on_cancelled(nullptr);
      return context.Fail(ExitCode::kFailedAsAgreed, "the question was cancelled");
    }
    if (fetched == nullptr) break;
    from = std::move(fetched->from);
    decided.emplace_back(fetched->bundle.round);
    step = inquiry.Next(std::make_shared<CheckedBundle>(std::move(fetched->bundle)));
  }
  Answered answered{*inquiry.Result(), from};
  answered.has_text = so_far.shown == answered.proof->round;
  WarnOfNodes(context, so_far.warnings);
  WarnOfUnpriced(context, options, answered);
  return answered;
}

std::string ExplainCommand(const RoundReport& report, const Invocation& invocation) {
  const RoundId round = report.delivery.refused ? RoundOfRefusal(report) : report.proof.round;
  return invocation.Advised("explain " + round.Hex().substr(0, 8));
}

bool ShowsWithheldAnswer(const AskOptions& options, const Delivery& delivery) {
  return delivery.withheld_by_default && !options.quiet && !options.json;
}

ExitCode ExitCodeFor(const Context& context, const AskOptions& options, const RoundReport& report) {
  const ExitCode code = ExitCodeOfDelivery(report);
  if (code == ExitCode::kCallWithheld || code == ExitCode::kNotFound) {
    return context.Fail(code, report.delivery.Error());
  }
  if (ShowsWithheldAnswer(options, report.delivery)) {  // the judges' reasons stand below it
    return context.Fail(ExitCode::kLowConfidence,
                        Concat(report.delivery.Error(), "\n  To accept such answers, use ",
                               "--min-confidence rejected."));
  }
  if (code == ExitCode::kLowConfidence) {
    const MemberNames names(report);
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      for (const Cause& cause : report.of(phase).causes) {
        if (!cause.abstained) continue;
        context.Warn(PrintableLine(names.Describe(cause, report.proof.roster, phase)));
      }
    }
    const std::string advice =
        Concat(" To see all answers, run: ", ExplainCommand(report, context.invocation));
    return context.Fail(ExitCode::kLowConfidence,
                        PrintableLine(LowConfidenceError(report, "", names)) + advice);
  }
  if (code != ExitCode::kOk) return code;  // a warning has the cause
  if (const auto check = CheckOf(report)) return ExitCodeOfCheck(check->outcome, options.fail_on);
  if (!options.min_score) return code;
  if (PassesGate(report.proof, WinnerIn(*report.proof.aggregate), *options.min_score)) return code;
  const double score =
      static_cast<double>(report.proof.aggregate->points[WinnerIn(*report.proof.aggregate)]) / 1e6;
  if (score >= *options.min_score) {
    return context.Fail(ExitCode::kBelowMinimum,
                        "too few judges read everything and gave --min-score; shorten the question "
                        "or the answer, or use judges with a larger context");
  }
  return context.Fail(ExitCode::kBelowMinimum,
                      absl::StrFormat("the best answer has %.2f points, below --min-score %g",
                                      score, *options.min_score));
}

}  // namespace decentd
