#include "tools/decentctl/view/bundle_report.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "node/core/second_pass.h"
#include "node/proof/too_long.h"
#include "node/proof/unneeded_judges.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/choice_report.h"
#include "node/questions/report/decent_json.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/review_report.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/quoted_text.h"
#include "tools/decentctl/view/round_progress.h"
#include "tools/decentctl/view/summary_view.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

constexpr char kUnknownCost[] = "cost unknown";

// Example: "3 of 4", and in the next line "1 of 4 models (dan): no such model: gpt-9".
std::string Participation(const RoundReport& report, Phase of, const Screen& screen) {
  const ReportedPhase& phase = report.of(of);
  if (!phase.ran) return "not requested\n";
  const MemberNames names(report);
  std::string text = absl::StrCat(phase.received, " of ", phase.expected, "\n");
  const NodeSet unneeded = of == Phase::kSheet ? UnneededJudges(report.proof) : NodeSet();
  for (Cause cause : phase.causes) {
    if (std::ranges::all_of(cause.members, [&](NodeIndex one) { return unneeded.Has(one); })) {
      cause.text = "not needed, because the winner was certain";
    }
    text += screen.Entry("           ", names.Describe(cause, report.proof.roster, of));
  }
  return text;
}

// Example: "dan declined the answer of bob". Empty if there are none.
std::string Declined(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> lines;
  for (const ReportedJudge& judge : report.judges) {
    for (size_t i = 0; i < report.answers.size(); ++i) {
      const std::string name = names(judge.name), author = names(report.answers[i].name);
      if (std::ranges::count(JudgesSkipping(report.proof, i), judge.name) > 0) {
        lines.push_back(absl::StrCat(name, " did not read the answer of ", author, " (too long)"));
        continue;
      }
      if (judge.sheet->entries[i].partial) {
        lines.push_back(absl::StrCat(name, " could not read everything for ", author));
      }
      if (!judge.sheet->entries[i].declined) continue;
      lines.push_back(absl::StrCat(name, " declined the answer of ", author, " (scored 0)"));
    }
  }
  return absl::StrJoin(lines, "; ");
}

std::string ElapsedText(const Usage& usage) {
  if (!usage.elapsed_ms) return "-";
  return DurationText(absl::Milliseconds(std::min<uint64_t>(*usage.elapsed_ms, 1ull << 40)));
}

// Example: "time: ada 1.2 s, bob 14 s". Each judge reports its own time.
std::string JudgesTimes(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> times;
  times.reserve(report.judges.size());
  for (const ReportedJudge& judge : report.judges) {
    times.push_back(absl::StrCat(names(judge.name), " ", ElapsedText(judge.sheet->usage)));
  }
  return absl::StrCat("time: ", absl::StrJoin(times, ", "));
}

// Why the phase ended at the signers. Example: "all arrived; enough, without waiting for the others".
std::string ClosedBy(const CheckedBundle& bundle, Phase phase) {
  if (bundle.verdict.outcome == Outcome::kCancelled) return "the round was cancelled";
  std::set<Closed> reasons;
  for (const auto& decision : bundle.decisions) {
    reasons.insert(phase == Phase::kAnswer ? decision->closed_answers : decision->closed_sheets);
  }
  std::vector<std::string> parts;
  for (const Closed closed : reasons) {
    parts.push_back(closed == Closed::kNone ? "every member had replied" : ClosedInWords(closed));
  }
  return absl::StrJoin(parts, "; ");
}

std::string TrustInWords(bool authenticated) {
  return authenticated ? "verified with your roster"
                       : "not authenticated: it only matches the roster that it contains, and anyone "
                         "can create a roster; set --roster to one that you trust";
}

std::string SignedBy(const CheckedBundle& bundle, const MemberNames& labels) {
  std::vector<std::string> names;
  for (const auto& one : bundle.decisions) names.push_back(bundle.roster.node(one.author()).name);
  if (bundle.query.local) return Concat("only ", labels.List(names), "; no other node stores it");
  return absl::StrCat(names.size(), " of ", bundle.roster.n(), " nodes (",
                      labels.List(names), "); a proof needs ", bundle.roster.quorum());
}

// Lines about judges that share a model, and about witnesses.
std::string DescribePanels(const RoundReport& report, const Screen& screen) {
  std::string text;
  if (report.independent_judges == false) {
    text = screen.Entry("Judges     ",
                        absl::StrCat("not independent: ", report.judges.size(), " judges name only ",
                                     FormatCount(report.judge_models, "model"),
                                     ", so they can make the same mistake"));
  }
  if (report.witnesses.empty()) return text;
  return absl::StrCat(text, "Witnesses  ", absl::StrJoin(report.witnesses, ", "),
                      " (voting without a model)\n");
}

std::string DescribeRanking(const RoundReport& report, const MemberNames& names) {
  using Align = TextTable::Align;
  TextTable table({{"rank", Align::kRight},
                   {"model"},
                   {"node"},
                   {"score", Align::kRight},
                   {"tokens", Align::kRight},
                   {"time", Align::kRight}});
  for (const ReportedAnswer* one : report.ranking) {
    const Usage& usage = one->answer->usage;
    table.Add({absl::StrCat(one->rank), names.ModelOf(one->name), one->name,
               one->score ? FormatMicroPoints(*one->score) : "-",
               FormatOptional(usage.completion_tokens),
               ElapsedText(usage)});
  }
  return table.ToString(2);
}

}  // namespace

std::string TextWithCalls(const Answer& answer) {
  std::string text = answer.text;
  for (const ToolCall& call : answer.tool_calls) {
    absl::StrAppend(&text, text.empty() ? "" : "\n", "calls ", call.name, " ", call.arguments);
  }
  return text;
}

std::string ContentOf(const ChatMessage& message) {
  std::string text;
  size_t from = 0;
  for (const Image& image : message.images) {
    absl::StrAppend(&text, message.content.substr(from, image.position - from), "[picture: ",
                    image.media_type, ", ", FormatBytes(image.bytes.size()), "]");
    from = image.position;
  }
  text += message.content.substr(from);
  for (const ToolCall& call : message.tool_calls) {
    absl::StrAppend(&text, text.empty() ? "" : "\n", "calls ", call.name, " ", call.arguments);
  }
  return text;
}

std::string DescribeQuestion(const Query& query, const Screen& screen) {
  const auto asked = AskedMessages(query);
  if (asked.empty()) return "";
  return screen.Entry("Question   ", Shorten(PrintableLine(ContentOf(asked.back())), 200));
}

std::string DescribeAnswers(const RoundReport& report, const Screen& screen, bool has_text) {
  const auto shown = [&](Answer answer) {
    if (has_text) answer.text.clear();
    return QuotedAnswer(answer, screen);
  };
  if (IsCheck(report.proof.query)) {
    return "The checked text:\n" + QuotedText(report.proof.query.parent->winner, screen);
  }
  if (report.delivery.ending == Delivery::Ending::kWithheld) return "";
  if (report.winner != nullptr) return WarningAbove(report, screen) + shown(report.delivery.shown());
  if (has_text) return "";
  const MemberNames names(report);
  std::string text;
  for (const ReportedAnswer& one : report.answers) {
    absl::StrAppend(&text, text.empty() ? "" : "\n", "--- Answer of ", names(one.name),
                    ", not scored and not chosen by the council:\n", shown(*one.answer));
  }
  return text;
}

std::string DescribeBill(const Bill& bill) {
  if (bill.cost_known || bill.cost_micro_usd > 0) return CostInWords(bill);
  if (bill.total_tokens() == 0) return kUnknownCost;
  std::string digits = absl::StrCat(bill.total_tokens());
  for (size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return absl::StrCat(bill.tokens_known ? "" : "at least ", digits, " tokens");
}

std::string TieInWords(int tie) {
  return absl::StrCat(tie, " answers tied; one was chosen at random");
}

std::string ContestedInWords(std::optional<bool> contested, int judges, int faulty) {
  std::string text = "Could faulty judges have decided this? ";
  if (!contested) {
    return text + (faulty == 0 ? "Not known: this council tolerates no faulty judge"
                               : "Not known: only the rules with duels can exclude it");
  }
  if (*contested) {
    return absl::StrCat(text, "Yes: the winner's lead is too small to exclude it, because ", faulty,
                        " of the ", FormatCount(judges, "judge"), " may be faulty");
  }
  return absl::StrCat(text, "No: the same result wins if any ", faulty, " of the ",
                      FormatCount(judges, "judge"), faulty == 1 ? " is" : " are", " left out");
}

std::string DescribeChecks(const std::vector<Check>& checks, const Screen& screen) {
  std::string text;
  for (const Check& check : checks) {
    text += screen.Entry("  ok  ", absl::StrCat(check.name, ": ", PrintableLine(check.detail)));
  }
  return text;
}

std::string DescribePictures(const Conversation& conversation) {
  std::string text;
  for (size_t i = 0; i < conversation.messages.size(); ++i) {
    for (const Image& image : conversation.messages[i].images) {
      absl::StrAppend(&text, "Picture    in message ", i + 1, ": ", PrintableLine(image.media_type),
                      ", ", FormatBytes(image.bytes.size()), ", SHA-256 ",
                      Sha256(image.bytes).Hex(), "\n");
    }
  }
  return text;
}

std::string DescribeTrust(const CheckedBundle& bundle) { return TrustInWords(bundle.authenticated); }

std::string DescribeOrigin(const Roster& roster, bool authenticated, const RoundId& round,
                           const Screen& screen) {
  return absl::StrCat(screen.Entry("Proof      ", TrustInWords(authenticated)), "Roster     ",
                      roster.cluster_id().Hex(), "\nEpoch      ", roster.epoch(), "\nRound      ",
                      round.Hex(), "\n");
}

std::string OutcomeInWords(const RoundReport& report) {
  const MemberNames names(report);
  if (report.winner == nullptr) return absl::StrCat("failed, ", DescribeShortfall(report.proof));
  if (const auto check = CheckOf(report)) return check->headline;
  if (report.proof.query.review) {
    return "a review with " + FormatCount(FindingsOf(report.proof).findings.size(), "finding");
  }
  const std::string winner = names(report.winner->name);
  if (report.delivery.ending == Delivery::Ending::kWithheld) {
    return absl::StrCat("no call is delivered; the call of ", winner, " ranks first, but is withheld");
  }
  std::vector<std::string> others = report.winner->support;
  std::erase(others, report.winner->name);
  const std::string same =
      others.empty() ? "" : absl::StrCat("; ", names.List(others), " gave the same result");
  if (!report.judged()) return absl::StrCat(winner, " wins without judges", same);
  return absl::StrCat(report.tie > 0 ? absl::StrCat(TieInWords(*report.tie), ": ", winner, "'s, with ")
                                     : absl::StrCat(winner, " wins with "),
                      FormatMicroPoints(*report.winner->score),
                      report.proof.verdict.rule == Rule::kMembersFirst
                          ? " of 20 (rule "
                          : " of 20 (mean score per criterion, rule ",
                      RuleName(report.proof.verdict.rule), ")", same);
}

std::string DescribeRound(const RoundReport& report, const Screen& screen) {
  const CheckedBundle& bundle = report.proof;
  const MemberNames names(report);
  std::string text = screen.Entry("Outcome    ", OutcomeInWords(report));
  text += DescribeConfidence(report, screen);
  if (const std::string too_long = TooLongWarning(bundle); !too_long.empty()) {
    text += screen.Entry("Warning    ", PrintableLine(too_long));
  }
  if (report.delivery.ending == Delivery::Ending::kRefusal) {
    text += screen.Entry("Refusal    ", report.delivery.reply.text);
  }
  if (report.winner && !bundle.query.review) {
    absl::StrAppend(&text, DescribeRanking(report, names), DescribeResults(report, screen),
                    DescribeAssurance(report, screen));
  }
  if (!bundle.query.members.empty()) {
    Query labelled = bundle.query;
    for (std::string& member : labelled.members) member = names(member);
    text += screen.Entry("Members    ", ChoiceInWords(bundle.roster, labelled));
  }
  if (bundle.query.candidates.empty()) {
    absl::StrAppend(&text, "Answers    ", Participation(report, Phase::kAnswer, screen),
                    "           ended: ", ClosedBy(bundle, Phase::kAnswer), "\n");
  } else {
    absl::StrAppend(&text, "Answers    ", bundle.query.candidates.size(), " from the client\n");
  }
  const ReportedPhase& sheets = report.of(Phase::kSheet);
  absl::StrAppend(&text, "Scores     ", Participation(report, Phase::kSheet, screen));
  if (sheets.ran) {
    absl::StrAppend(&text, "           ended: ", ClosedBy(bundle, sheets.phase), "\n");
  }
  if (!report.judges.empty()) {
    text += screen.Entry("           ", JudgesTimes(report, names));
  }
  if (const std::string declined = Declined(report, names); !declined.empty()) {
    text += screen.Entry("           ", declined);
  }
  if (report.judged() && !bundle.query.review && !IsCheck(bundle.query)) {
    text += screen.Entry("Margin     ",
                         ContestedInWords(report.contested, sheets.received,
                                          bundle.roster.panel_faulty(Phase::kSheet)));
  }
  if (const auto merge = MergeOf(report)) text += screen.Entry("Merge      ", merge->text);
  const std::string cost = DescribeBill(report.bill);
  if (bundle.verdict.outcome == Outcome::kCancelled || cost != kUnknownCost) {
    text += screen.Entry("Cost       ", cost == kUnknownCost
                                            ? "unknown; providers can charge for interrupted calls"
                                            : cost);
  }
  absl::StrAppend(&text, DescribePanels(report, screen), DescribePictures(bundle.query));
  text += screen.Entry("Signed     ", SignedBy(bundle, names));
  text += DescribeOrigin(bundle.roster, bundle.authenticated, bundle.round, screen);
  if (report.earlier_round) absl::StrAppend(&text, "Earlier    ", report.earlier_round->Hex(), "\n");
  if (report.later_round) absl::StrAppend(&text, "Later      ", report.later_round->Hex(), "\n");
  return text + RemarksBelow(report, screen);
}

Json MessagesAsJson(const Conversation& conversation) {
  Json json = Json::array();
  for (const ChatMessage& message : conversation.messages) {
    Json one = {{"role", message.role}, {"content", message.content}};
    if (!message.tool_calls.empty()) one["tool_calls"] = ProposedCallsJson(message.tool_calls);
    for (const Image& image : message.images) {
      one["images"].push_back({{"media_type", image.media_type},
                               {"bytes", image.bytes.size()},
                               {"sha256", Sha256(image.bytes).Hex()},
                               {"position", image.position}});
    }
    json.push_back(std::move(one));
  }
  return json;
}

Json ChecksAsJson(const std::vector<Check>& checks) {
  Json json = Json::array();
  for (const Check& check : checks) json.push_back({{"name", check.name}, {"detail", check.detail}});
  return json;
}

Json RoundAsJson(const RoundReport& report) {
  Json json = DecentJson(report, ReportDetail::kTexts);
  json["authenticated"] = report.proof.authenticated;
  json["messages"] = MessagesAsJson(report.proof.query);
  json["answer"] = report.has_answer() ? Json(report.delivery.reply.text) : Json();
  json["tool_calls"] = ProposedCallsJson(report.delivery.reply.tool_calls);
  json["checks"] = ChecksAsJson(report.proof.checks);
  return json;
}

ExitCode ExitCodeOf(const CheckedBundle& bundle) {
  if (!bundle.authenticated) return ExitCode::kNotAuthenticated;
  return bundle.verdict.outcome == Outcome::kDecided ? ExitCode::kOk : ExitCode::kFailedAsAgreed;
}

ExitCode ExitCodeOfDelivery(const RoundReport& report) {
  using enum Delivery::Ending;
  const Delivery::Ending ending = report.delivery.ending;
  if (ending == kWithheld) return ExitCode::kCallWithheld;
  if (ending == kLowConfidence) return ExitCode::kLowConfidence;
  if (ending == kFirstAnswerStays) return ExitCode::kNotFound;
  const ExitCode code = ExitCodeOf(report.proof);
  const bool is_cut =
      ending == kFiltered || (ending == kTokenLimit && !report.proof.query.sampling.max_tokens);
  return code == ExitCode::kOk && is_cut ? ExitCode::kAnswerCut : code;
}

}  // namespace decentd
