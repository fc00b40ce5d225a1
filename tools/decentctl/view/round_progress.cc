#include "tools/decentctl/view/round_progress.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/brief_causes.h"
#include "tools/decentctl/view/member_problems.h"

namespace decentd {
namespace {

using Type = RoundEvent::Type;

const char* PhaseName(Phase phase) { return phase == Phase::kSheet ? "scores" : "answers"; }

}  // namespace

std::string ClosedInWords(Closed closed) {
  switch (closed) {
    case Closed::kSoft:
      return "enough, without waiting for the others";
    case Closed::kAbsent:
      return "enough, and the missing nodes were offline";
    case Closed::kHard:
      return "the hard deadline passed";
    case Closed::kNone:
      break;
  }
  return "all arrived";
}

std::string RoundProgress::NodeName(NodeIndex node) const {
  if (roster_ != nullptr && node.value < roster_->n()) {
    return names_(roster_->node(node).name);
  }
  return absl::StrCat("node ", node.value);
}

void RoundProgress::Apply(const RoundEvent& event) {
  last_seq_ = std::max(last_seq_, event.seq);
  PhaseState& phase = phases_[event.phase == Phase::kSheet ? 1 : 0];
  const auto mark = [&](PhaseState& of, Slot slot) {
    if (!event.node || event.node->value >= limits::kMaxNodes) return;  // a faulty node's event
    if (event.abstained && of.closed) return;  // the round has not needed this member
    Slot& now = of.slots[*event.node];
    if (event.abstained) slot = Slot::kAbstained;
    if (event.abstained && !event.detail.empty()) of.reasons[*event.node] = PrintableLine(event.detail);
    if (now != Slot::kAbstained && now < slot) now = slot;
  };
  switch (event.type) {
    case Type::kAnswerReceived:
      return mark(phases_[0], Slot::kReceived);
    case Type::kAnswerCertified:
      return mark(phases_[0], Slot::kCertified);
    case Type::kSheetReceived:
      return mark(phases_[1], Slot::kReceived);
    case Type::kSheetCertified:
      return mark(phases_[1], Slot::kCertified);
    case Type::kPhaseStarted:
      phase.started = true;
      return;
    case Type::kPhaseClosed:
      phase.started = phase.closed = true;
      return;
    case Type::kDecided:
      decided_ = true;
      return;
    case Type::kFailed:
      failed_ = true;
      failure_ = PrintableLine(event.detail);
      return;
    case Type::kCertified:
      certified_ = true;
      return;
    case Type::kGivenUp:
      given_up_ = true;
      return;
    default:
      return;
  }
}

void RoundProgress::Restart() {
  const bool is_solo = solo_error_.has_value();
  *this = RoundProgress(roster_, names_);
  if (is_solo) ApplySolo("");
}

void RoundProgress::Apply(const NodeStatus& status) {
  if (roster_ != nullptr && roster_->cluster_id() != status.cluster_id) return;
  for (uint16_t i = 0; i < std::min<size_t>(status.members.size(), limits::kMaxNodes); ++i) {
    const MemberPace& member = status.members[i];
    std::string absent = IsOffline(status, member.name) ? "its node is offline" : "";
    if (!member.not_voting_because.empty()) absent = "does not vote: " + member.not_voting_because;
    // A solo's draft has its errors, but it sends none during the pause from an earlier question.
    const bool is_current = !solo_error_ || PauseLasts(member.answer_error);
    phases_[0].reported[{i}] = PrintableLine(absent.empty() && is_current ? member.answer_error : absent);
    phases_[1].reported[{i}] = PrintableLine(absent.empty() ? member.judge_error : absent);
  }
}

std::vector<std::string> RoundProgress::Problems(bool abstained) const {
  std::map<NodeIndex, std::string> problems;  // the first of each member
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    const PhaseState& state = phases_[static_cast<int>(phase)];
    if (abstained) problems.insert(state.reasons.begin(), state.reasons.end());
    for (const auto& [node, text] : state.reported) {
      const bool asked = state.started && (roster_ == nullptr || roster_->panel(phase).Has(node));
      if (asked && !text.empty() && !state.slots.contains(node)) problems.emplace(node, text);
    }
  }
  if (solo_error_ && !solo_error_->empty() && roster_ != nullptr && phases_[0].slots.empty()) {
    roster_->panel(Phase::kAnswer).ForEach([&](NodeIndex node) {
      problems.emplace(node, PrintableLine(*solo_error_));
    });
  }
  std::vector<std::string> lines;
  for (const auto& [node, text] : problems) lines.push_back(absl::StrCat(NodeName(node), ": ", text));
  return lines;
}

std::string RoundProgress::Describe(const RoundEvent& event) const {
  const std::string node = event.node ? NodeName(*event.node) : "a node";
  const std::string detail = PrintableLine(event.detail);
  const std::string because = detail.empty() ? "" : absl::StrCat(": ", detail);
  switch (event.type) {
    case Type::kAdmitted:
      return "round started";
    case Type::kAnswerReceived:
      return event.abstained ? absl::StrCat(node, " abstained from answering", because)
                             : absl::StrCat(node, " answered");
    case Type::kSheetReceived:
      return event.abstained ? absl::StrCat(node, " abstained from scoring", because)
                             : absl::StrCat(node, " scored");
    case Type::kPhaseStarted:
      return absl::StrCat("collecting ", PhaseName(event.phase));
    case Type::kPhaseClosed:
      return absl::StrCat(PhaseName(event.phase), " complete: ", ClosedInWords(event.closed));
    case Type::kDecided:
      return "decided; the result is final";
    case Type::kFailed:
      return absl::StrCat("the council agreed that the round failed", because);
    case Type::kCertified:
      return "certified; the proof is complete";
    case Type::kGivenUp:
      return absl::StrCat("abandoned without a decision",
                          detail.empty() ? "" : "; missing: ", detail);
    default:
      return "";
  }
}

std::string RoundProgress::PhaseLine(const char* title, Phase phase) const {
  const PhaseState& state = phases_[static_cast<int>(phase)];
  std::vector<NodeIndex> members;
  if (roster_ != nullptr) {
    roster_->panel(phase).ForEach([&](NodeIndex i) { members.push_back(i); });
  } else {
    for (const auto& [index, slot] : state.slots) members.push_back(index);
  }
  size_t done = 0;
  std::string names;
  for (const NodeIndex index : members) {
    const auto found = state.slots.find(index);
    const Slot slot = found == state.slots.end() ? Slot::kMissing : found->second;
    if (slot == Slot::kReceived || slot == Slot::kCertified) ++done;
    const char* sign = slot == Slot::kCertified   ? Symbol("●", "*")
                       : slot == Slot::kReceived  ? Symbol("◐", "+")
                       : slot == Slot::kAbstained ? Symbol("✗", "x")
                                                  : Symbol("·", ".");
    absl::StrAppend(&names, "  ", sign, " ", NodeName(index));
  }
  const std::string of = roster_ != nullptr ? absl::StrCat(" of ", members.size()) : "";
  return absl::StrCat("  ", title, "  ", done, of, names);
}

std::vector<std::string> RoundProgress::Picture(absl::Duration elapsed, size_t width) const {
  const char* waiting = "collecting answers";
  if (solo_error_) waiting = Problems(/*abstained=*/true).empty() ? "thinking" : "waiting";
  const char* phase = certified_           ? "certified"
                      : given_up_          ? "abandoned without a decision"
                      : failed_            ? "failed, collecting signatures"
                      : decided_           ? "decided, collecting signatures"
                      : phases_[1].closed  ? "deciding"
                      : phases_[1].started ? "scoring the answers"
                      : phases_[0].closed  ? "agreeing on the answers"
                      : phases_[0].started ? waiting
                      : last_seq_ > 0      ? "starting"
                                           : "waiting for a node";
  std::vector<std::string> lines = {absl::StrCat(DurationText(elapsed), "  ", phase),
                                    PhaseLine("answers", Phase::kAnswer),
                                    PhaseLine("scores ", Phase::kSheet)};
  const bool client_has_answers = roster_ != nullptr && roster_->panel(Phase::kAnswer).Empty();
  if (client_has_answers) lines.erase(lines.begin() + 1);
  if (solo_error_) lines.resize(1);
  // A picture that is higher than the terminal cannot be erased.
  constexpr size_t kMaxLines = 9;
  for (const std::string& problem : Problems(/*abstained=*/true)) {
    if (lines.size() < kMaxLines) lines.push_back("  ! " + problem);
  }
  for (std::string& line : lines) line = Shorten(line, width);
  return lines;
}

}  // namespace decentd
