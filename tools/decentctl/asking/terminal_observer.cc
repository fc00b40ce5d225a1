#include "tools/decentctl/asking/terminal_observer.h"

#include <unistd.h>

#include <utility>

#include "node/base/text/text.h"
#include "node/core/nonce_marks.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

LiveView::Mode ProgressMode(const Context& context, const TerminalObserver::Options& options) {
  using Mode = LiveView::Mode;
  if (options.display.quiet || options.detaches) return Mode::kQuiet;
  const Mode mode = LiveView::ModeFor(context.err);
  if (options.display.details) return mode;
  return mode == Mode::kPicture ? Mode::kPassing : Mode::kNotes;
}

// Only for a person. Drafts would also show an answer that --min-confidence withholds.
bool ShowsDrafts(const Context& context, const Display& display, const Query& query) {
  return context.screen.terminal && !display.quiet && !display.json && !MinConfidenceOf(query) &&
         LiveView::ModeFor(context.err) == LiveView::Mode::kPicture;
}

// Such a round's one answer is final, so its words can stay where they appear.
bool AsksOneMemberOnce(const Roster* roster, const Query& query) {
  const bool has_one_member = query.members.size() == 1 || (roster != nullptr && roster->n() == 1);
  return has_one_member && query.candidates.empty() && !query.parent &&
         (query.policy.empty() || IsSolo(query));
}

// The text of the only answer. Empty if the proof has none.
std::string SignedTextOf(const CheckedBundle& proof) {
  for (const auto& [author, propose] : proof.answers) {
    if (const auto* answer = std::get_if<Answer>(&propose.payload)) return answer->text;
  }
  return "";
}

}  // namespace

// A change of the terminal would stop a job in the background.
HiddenTyping::HiddenTyping(bool keeps_keys) {
  termios modes{};
  if (!IsPersonPresent() || tcgetattr(STDERR_FILENO, &modes) != 0) return;
  before_ = modes;
  modes.c_lflag &= ~static_cast<tcflag_t>(keeps_keys ? ECHO | ICANON : ECHO);
  if (keeps_keys) modes.c_iflag &= ~static_cast<tcflag_t>(ICRNL);
  tcsetattr(STDERR_FILENO, TCSANOW, &modes);
}

HiddenTyping::~HiddenTyping() {
  if (before_ && IsPersonPresent()) tcsetattr(STDERR_FILENO, TCSANOW, &*before_);
}

// A program that sends a signal can return for the answer.
Observer::Wish TerminalObserver::wish() const {
  const Wish of_caller = QuietObserver::wish();
  if (of_caller != Wish::kWait || Interruption::Count() == 0) return of_caller;
  return Interruption::ByPerson() ? Wish::kCancel : Wish::kLeave;
}

RoundWatch TerminalObserver::BeginRound(const OpenRound& round) {
  QuietObserver::BeginRound(round);
  const Display& display = options_.display;
  if (display.details && !display.quiet && !round.step.reason.empty()) {
    context_.err << round.step.reason << "\n";
  }
  const bool shows_drafts = ShowsDrafts(context_, display, round.step.query);
  is_solo_ = shows_drafts && options_.prints_signed_text && !display.short_report &&
             !display.details && AsksOneMemberOnce(round.panels, round.step.query);
  if (is_solo_) progress().ApplySolo("");
  if (!interruption_ && !display.in_chat) interruption_.emplace();
  if (is_solo_ || display.in_chat) hidden_typing_.emplace(/*keeps_keys=*/display.in_chat);
  shown_.reset();
  return {.wants_drafts = shows_drafts,
          .needs_proof = options_.needs_proof,
          .detaches = options_.detaches};
}

void TerminalObserver::OnSent() {
  QuietObserver::OnSent();
  const bool details = options_.display.details;
  view_.emplace(context_.err, ProgressMode(context_, options_), round().panels,
                details ? "" : round().step.reason, is_solo_ ? &context_.out : nullptr);
  if (details) view_->Note("round " + round().id.Hex());
}

void TerminalObserver::OnEvent(const RoundEvent& event) {
  QuietObserver::OnEvent(event);
  view_.value().OnEvent(event);
}

void TerminalObserver::OnStatus(const NodeStatus& status) {
  QuietObserver::OnStatus(status);
  view_.value().OnStatus(status);
}

void TerminalObserver::OnDrafts(const ShownDrafts& drafts) {
  if (is_solo_ && !drafts.empty()) progress().ApplySolo(drafts.begin()->second.error);
  view_.value().OnDrafts(drafts);
}

void TerminalObserver::OnRestart() {
  QuietObserver::OnRestart();
  view_.value().Restart();
}

void TerminalObserver::OnStopping() {
  stopped_text_ = view_.value().CloseSolo("stopped, without a proof");
  view_.value().Abandon();
  if (Screen::Of(STDERR_FILENO).terminal) context_.err << "\r";  // over the echo "^C"
}

std::string TerminalObserver::CommandToShowRound() const {
  return context_.invocation.Advised("rounds show " + round().id.Hex().substr(0, 12));
}

void TerminalObserver::ReportCancellation(bool is_cancelled) const {
  // A round that needs no further call still ends with its answer.
  if (!is_cancelled) {
    context_.err << "The round had just ended. To see it, run: " << CommandToShowRound() << "\n";
    return;
  }
  if (!options_.display.in_chat) {
    context_.err << "Cancelled the round. For details, run: " << CommandToShowRound() << "\n";
  }
  if (view_.value().call_continues()) {
    context_.err << "The model's call continues in the background, and is paid in full.\n";
  }
}

void TerminalObserver::OnStopped(const StoppedRound& stopped) {
  const auto& cancellation = stopped.cancellation;
  if (stopped.is_cancelled() && Interruption::ByPerson()) {
    stopped_turn_ = {round().step.query, round().body, std::move(stopped_text_)};
  }
  if (cancellation && cancellation->ok()) return ReportCancellation(stopped.is_cancelled());
  std::string_view state = "The round continues.";
  if (cancellation) {
    context_.Warn("cannot cancel the round: " + PrintableLine(MessageOf(cancellation->status())));
    if (IsUnreachable(cancellation->status()))
      state = "The round continues whenever its nodes run.";
  }
  if (!stopped.is_confirmed)
    state = "No node has confirmed the question, but its round can still start.";
  context_.err << "Interrupted. " << state << "\n  its answer:   " << CommandToShowRound() << "\n";
}

void TerminalObserver::EndRound(const OrFailure<FetchedBundle>& end) {
  const auto* failure = std::get_if<Failure>(&end);
  if (is_solo_ && failure == nullptr) {
    const std::string text = SignedTextOf(std::get<FetchedBundle>(end).bundle);
    if (!IsBlank(text)) {
      view_.value().SignSolo(text);
      shown_ = round().id;
    }
  }
  // The user has paid for the drafts, and the open round has no other display of them.
  if (view_ && failure != nullptr && failure->kind == Failure::Kind::kTimedOut) view_->Abandon();
  view_.reset();
  hidden_typing_.reset();
  QuietObserver::EndRound(end);
}

}  // namespace decentd
