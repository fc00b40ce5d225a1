#include "tools/decentctl/view/short_report.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "node/proof/too_long.h"
#include "node/report/check_report.h"
#include "node/report/merge_report.h"
#include "node/report/summary.h"
#include "node/text/text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/brief_causes.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/frozen_results.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/revision_report.h"
#include "tools/decentctl/view/summary_view.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

constexpr int kRowsOfBriefAnswer = 5;  // it stays on the screen with its summary
constexpr double kMinGoodPoints = 10;

class ShortForm {
 public:
  ShortForm(const RoundReport& report, const Screen& screen, std::string more)
      : report_(report),
        screen_(screen),
        more_(std::move(more)),
        names_(report),
        merge_(MergeOf(report)),
        check_(CheckOf(report)),
        summary_(screen.terminal ? SummaryOfAnswer(report) : std::nullopt) {}

  std::string ToString(const Invocation& invocation, bool has_text) const {
    if (check_) {
      const std::string more = Concat(screen_.Faint("All answers and reasons: "), more_, "\n");
      return Footer(/*framed=*/false) + (report_.answers.empty() ? "" : more);
    }
    const std::string body = Body(has_text);
    const std::string answer =
        Concat(WarningAbove(report_, screen_), body, body.empty() ? "" : "\n");
    const std::string footer = Footer(body.find(FrameTag()) != body.npos);
    if (!summary_) return Concat(answer, footer, ResultsWithoutSummary(report_, screen_, more_));
    const std::string next = NextSteps(*summary_, invocation);
    const bool is_brief = std::ranges::count(answer, '\n') <= kRowsOfBriefAnswer;
    const std::string beside = Concat(is_brief ? answer : "", footer, next);
    return Concat(answer, footer, OtherResultsBelow(report_, screen_, beside), next);
  }

  std::string Footer(bool framed) const {
    return Account(Outcome(), framed) + RemarksBelow(report_, screen_);
  }

  std::string Account(std::vector<std::string> outcome, bool framed) const {
    return Concat(Line(std::move(outcome), framed), Missing(), WayToProviderWords());
  }

  std::string Warnings() const {
    std::vector<std::string> warnings = CutsOfAnswer();
    if (const std::string too_long = TooLongWarning(report_.proof); !too_long.empty()) {
      warnings.push_back(PrintableLine(too_long));
    }
    if (!report_.proof.authenticated) warnings.emplace_back("not authenticated");
    if (summary_ && !summary_->detail.empty()) warnings.push_back(PrintableLine(summary_->detail));
    std::string text = Missing(Phase::kAnswer, /*only_errors=*/true) +
                       Missing(Phase::kSheet, /*only_errors=*/true);
    for (const std::string& warning : warnings) text += screen_.Entry("Warning    ", warning);
    return text;
  }

 private:
  std::vector<std::string> CutsOfAnswer() const {
    if (report_.delivery.ending == Delivery::Ending::kTokenLimit) return {"cut at the token limit"};
    if (report_.delivery.ending == Delivery::Ending::kFiltered) return {"cut by a content filter"};
    return {};
  }

  bool held() const { return report_.delivery.ending == Delivery::Ending::kWithheld; }
  bool of_client() const { return !report_.proof.query.candidates.empty(); }
  bool merged() const { return merge_ && merge_->status == "replaced"; }

  // For a person, one chosen member is no council.
  bool is_solo() const {
    const Query& query = report_.proof.query;
    return screen_.terminal && query.members.size() == 1 && !of_client() && !query.review;
  }

  std::string Body(bool has_text) const {
    if (held()) return "";
    Answer reply = report_.delivery.reply;
    if (has_text) reply.text.clear();
    if (report_.winner == nullptr && reply.text.empty()) {
      Screen layout = screen_;
      layout.terminal = true;  // also after --short
      return DescribeAnswers(report_, layout, has_text);
    }
    return AnswerAndCalls(reply, screen_);
  }

  std::string Agreement() const {
    if (is_solo() && !report_.judged())
      return more_.empty() ? "not judged in its round" : "unchecked";
    if (summary_ && !summary_->headline.empty()) {
      const std::string line = PrintableLine(summary_->headline);
      // "1 of 4 agrees" does not say with what.
      if (!screen_.terminal || !line.ends_with(" agrees")) return line;
      return line.substr(0, line.rfind(' ')) + " gives this result";
    }
    return is_solo() && !more_.empty() && !merged() ? "unchecked" : AgreementWithoutLevel(report_);
  }

  std::vector<std::string> Outcome() const {
    using Ending = Delivery::Ending;
    const Delivery& delivery = report_.delivery;
    if (check_ && report_.winner != nullptr) return {check_->headline};
    if (check_) return {"not checked", DescribeShortfall(report_.proof)};
    if (held()) return {"call withheld", Agreement()};
    if (report_.winner == nullptr) {
      switch (delivery.ending) {
        case Ending::kRefusal:
          return {"declined"};
        case Ending::kTokenLimit:
          return {"no answer within --max-tokens"};
        case Ending::kTooLong:
          return {"no answer: the conversation is too long"};
        case Ending::kPictureUnseen:
          return {"no answer: too few models can see the picture"};
        default:
          // The next line names the model and its cause.
          if (is_solo() && report_.proof.verdict.outcome == decentd::Outcome::kTooFewAnswers) {
            return {"failed"};
          }
          return {Concat("failed: ", DescribeShortfall(report_.proof))};
      }
    }
    if (report_.proof.query.review) return {"review"};
    // The level belongs to the first winner, and must not stand beside a new answer's author.
    if (screen_.terminal && KeepsFirstWinner(report_.proof.reply)) {
      return {"second pass", "the first answer stays"};
    }
    const std::string& winner = report_.winner->name;
    std::vector<std::string> parts = {
        names_(winner) == winner ? names_.WithName(winner) : names_(winner), Agreement()};
    if (const auto& of = report_.confidence; screen_.terminal && of.judged < of.judges) {
      parts.push_back(JudgesWithoutScores());
    }
    if (const size_t count = report_.confidence.objections.size(); summary_ && count > 0) {
      parts.push_back(FormatCount(count, "objection"));
    }
    if (summary_ && merged() && report_.confidence.warns()) parts.emplace_back("merged");
    const bool warned = screen_.terminal && report_.confidence.warns();
    // Likelihoods lower the winner's score, although they find no fault.
    const bool ranked = !of_client() && report_.winner->answer->tool_calls.empty() &&
                        std::ranges::any_of(report_.judges, [](const ReportedJudge& judge) {
                          return RanksOnly(*judge.sheet);
                        });
    if (!warned && !ranked && report_.winner->points().value_or(kMinGoodPoints) < kMinGoodPoints) {
      parts.push_back(Concat("only ", std::floor(*report_.winner->points()), " of 20 points"));
    }
    if (delivery.assurance) parts.push_back(Concat("call ", LevelName(delivery.assurance->level)));
    for (std::string& cut : CutsOfAnswer()) parts.push_back(std::move(cut));
    const bool overturned = screen_.terminal && report_.confidence.after_merge;
    if (report_.over_limit) {
      parts.emplace_back(merge_ ? "not merged (cost limit)" : "not asked again (cost limit)");
    } else if (merge_ && !merged() && !overturned && merge_->status != "equal_answers") {
      parts.emplace_back(merge_->status == "kept" ? "no merge was clearly better" : "not merged");
    }
    return parts;
  }

  std::string JudgesWithoutScores() const {
    std::vector<std::string> missing;
    for (const ReportedPart& part : report_.of(Phase::kSheet).parts) {
      if (OfMember(report_.judges, part.member) == nullptr) missing.push_back(part.name);
    }
    if (missing.size() == 1) return "judged without " + names_.List(missing);
    return Concat(report_.confidence.judged, " of ", report_.confidence.judges, " judges");
  }

  // A conversation keeps its choice without a flag, so each answer must show it.
  void AddChoice(std::vector<std::string>& parts) const {
    const size_t chosen = report_.proof.query.members.size();
    if (chosen == 0 || is_solo()) return;
    const Roster& panels = report_.proof.roster;
    int faulty = panels.panel_faulty(Phase::kSheet);
    if (!of_client()) faulty = std::min(faulty, panels.panel_faulty(Phase::kAnswer));
    parts.push_back(
        Concat(FormatCount(chosen, "chosen member"), ", tolerates ", faulty, " faulty"));
  }

  // A person would take the frame's tag for the round's id, so only a pipe has it.
  std::string Line(std::vector<std::string> parts, bool framed) const {
    AddChoice(parts);
    parts.push_back(DescribeBill(report_.bill));
    // Beside an answer, "verified" would read as "true".
    const char* valid = screen_.terminal || check_ ? "signatures ok" : "verified";
    if (!report_.proof.authenticated) parts.emplace_back("not authenticated");
    if (report_.proof.authenticated && !is_solo()) parts.emplace_back(valid);
    if (screen_.terminal || check_)
      parts.push_back("round " + report_.proof.round.Hex().substr(0, 8));
    if (framed && !screen_.terminal) parts.insert(parts.begin(), FrameTag());
    std::string line = Symbol("── ", "-- ") + parts.front();
    for (size_t i = 1; i < parts.size(); ++i) {
      const size_t columns = DisplayWidth(line.substr(line.rfind('\n') + 1) + parts[i]) + 3;
      const bool fits = screen_.width == 0 || columns < screen_.width;
      line += fits ? Concat(Symbol(" · ", " | "), parts[i]) : "\n" + screen_.Indented(parts[i], 3);
      if (line.ends_with('\n')) line.pop_back();
    }
    bool calm = !report_.confidence.warns() || report_.confidence.basis == Basis::kUnchecked;
    if (check_) calm = check_->outcome == CheckOutcome::kConfirmed;
    const bool usual = report_.winner != nullptr && !held() && report_.proof.authenticated && calm;
    return (usual ? screen_.Faint(line) : screen_.Striking(line)) + "\n";
  }

  // Late scores matter only if the round has failed for lack of them. A judge's error always does.
  std::string Missing() const {
    if (!report_.winner) return Missing(FailedPhase(report_.proof.verdict.outcome));
    if (check_) return Missing(Phase::kAnswer) + Missing(Phase::kSheet);
    if (!screen_.terminal) return Missing(Phase::kAnswer);
    return Missing(Phase::kAnswer) + Missing(Phase::kSheet, /*only_errors=*/true) +
           (merge_ && !merge_->cause.empty() ? "Not merged:\n" + screen_.Indented(merge_->cause)
                                             : "");
  }

  std::string Missing(Phase phase, bool only_errors = false) const {
    // A proof does not show why a member is missing.
    const char* silence = screen_.terminal ? "\n" : " in time\n";
    std::string text;
    const std::vector<Cause>& causes = report_.of(phase).causes;
    for (const Cause& cause : screen_.terminal ? InBrief(causes) : causes) {
      if (only_errors && !cause.abstained) continue;
      if (only_errors && phase == Phase::kSheet && ExplainsMissingAnswers(cause)) continue;
      std::vector<std::string> members;
      for (const NodeIndex one : cause.members)
        members.push_back(report_.proof.roster.node(one).name);
      Append(text, phase == Phase::kAnswer ? "No answer from " : "No scores from ",
             names_.List(members),
             cause.abstained ? ":\n" + screen_.Indented(cause.text) : silence);
    }
    return text;
  }

  // The line with the winner already says that these members have not judged.
  bool ExplainsMissingAnswers(const Cause& brief) const {
    return std::ranges::any_of(InBrief(report_.of(Phase::kAnswer).causes), [&](const Cause& one) {
      return one.members == brief.members && one.text == brief.text;
    });
  }

  std::string WayToProviderWords() const {
    const bool is_brief =
        screen_.terminal && std::ranges::any_of(report_.phases, [](const auto& phase) {
          return std::ranges::any_of(phase.causes, IsRateLimit);
        });
    return is_brief ? screen_.Faint("To read the provider's words, use --details.") + "\n" : "";
  }

  std::string NextSteps(const AnswerSummary& summary, const Invocation& invocation) const {
    std::string text;
    const auto add = [&](const char* title, const std::string& command) {
      Append(text, screen_.Faint(title), command, "\n");
    };
    if (report_.confidence.warns() || !summary.detail.empty() || !summary.objections.empty() ||
        !summary.other_results.empty()) {
      add("All answers and reasons: ", more_);
    }
    if (summary.revisable && report_.proof.authenticated) {
      add("Revise this answer:      ",
          invocation.Advised("ask --merge-from " + report_.proof.round.Hex().substr(0, 8)));
    }
    if (merge_ && merge_->unconfirmed) {
      add("Read a proposed repair:  ", BestNewAnswerCommand(*merge_->second_round, invocation));
    }
    if (report_.confidence.basis == Basis::kUnchecked) {
      add("Find larger models:      ", invocation.Advised("models"));
    }
    return text;
  }

  const RoundReport& report_;
  const Screen& screen_;
  const std::string more_;  // empty for a footer alone, whose answer a check can have read since
  const MemberNames names_;
  const std::optional<MergeReport> merge_;
  const std::optional<CheckReport> check_;
  const std::optional<AnswerSummary> summary_;  // only on a terminal
};

}  // namespace

std::string ShortReport(const RoundReport& report, const Screen& screen, std::string more,
                        const Invocation& invocation, bool has_text) {
  return ShortForm(report, screen, std::move(more)).ToString(invocation, has_text);
}

std::string ReportFooter(const RoundReport& report, const Screen& screen) {
  return ShortForm(report, screen, "").Footer(/*framed=*/false);
}

std::string WarningsOfRound(const RoundReport& report, const Screen& screen) {
  return ShortForm(report, screen, "").Warnings();
}

std::string FooterWithOutcome(const RoundReport& report, const Screen& screen,
                              std::vector<std::string> outcome) {
  return ShortForm(report, screen, "").Account(std::move(outcome), /*framed=*/false);
}

}  // namespace decentd
