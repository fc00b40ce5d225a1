#include "tools/decentctl/tables/evaluate/summary.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMinForDoubt = 20;  // with fewer questions, good members also resemble chance
// Each judge is tested, so a limit of 0 would often accuse a fair one.
constexpr double kMinPreference = 0.1;

struct EffortSamples {
  size_t answers = 0;
  Sample tokens, usd, seconds;

  Effort Named(const std::string& name) {
    Effort effort{name, answers};
    if (!tokens.empty()) effort.tokens = Mean(tokens);
    if (!usd.empty()) effort.usd = Mean(usd);
    if (seconds.empty()) return effort;
    std::ranges::sort(seconds);
    effort.median_seconds = seconds[seconds.size() / 2];
    effort.p95_seconds = seconds[seconds.size() * 95 / 100];
    return effort;
  }
};

Effort CouncilEffort(const Results& results) {
  EffortSamples samples;
  for (const GradedRound* round : results.rounds) {
    samples.answers += round->failure.empty();
    if (round->bill.total_tokens() > 0)
      samples.tokens.push_back(static_cast<double>(round->bill.total_tokens()));
    if (round->bill.any_cost) samples.usd.push_back(*round->bill.usd());
    if (round->seconds) samples.seconds.push_back(*round->seconds);
  }
  return samples.Named("council");
}

Effort MemberEffort(const Results& results, const std::string& name) {
  EffortSamples samples;
  for (const GradedRound* round : results.rounds) {
    const std::optional<size_t> own = round->trial.AnswerOf(*results.roster.FindName(name));
    if (!own) continue;
    ++samples.answers;
    const Usage usage = Plausible(round->answers[*own].usage);
    if (usage.prompt_tokens && usage.completion_tokens) {
      samples.tokens.push_back(
          static_cast<double>(*usage.prompt_tokens + *usage.completion_tokens));
    }
    if (usage.cost_micro_usd)
      samples.usd.push_back(static_cast<double>(*usage.cost_micro_usd) / 1e6);
    if (usage.elapsed_ms) samples.seconds.push_back(static_cast<double>(*usage.elapsed_ms) / 1e3);
  }
  return samples.Named(name);
}

LevelResult ResultAt(ConfidenceLevel level, const std::vector<const GradedRound*>& rounds) {
  Sample right, reached;
  for (const GradedRound* round : rounds) {
    reached.push_back(round->level == level);
    if (round->level != level) continue;
    right.push_back(round->right_in_the_end());
  }
  return {level, Share(right), Share(reached)};
}

// The winners that a program would not receive.
struct WithheldWinners {
  size_t count = 0, right = 0;
};

WithheldWinners WithheldWinnersOf(const Results& results) {
  WithheldWinners withheld;
  for (const GradedRound* round : results.rounds) {
    if (round->veto == Veto::kNone) continue;
    ++withheld.count;
    withheld.right += round->right_in_the_end();
  }
  return withheld;
}

Conclusion Against(const Alternative& other, const std::string& words) {
  const Estimate& gap = other.difference;
  if (!gap.Above(0) && !gap.Below(0)) {
    return {"no_difference_shown", other.name,
            absl::StrFormat(
                "This sample shows no difference between the council and %s. The council could be "
                "%.1f points better or %.1f worse.",
                words, 100 * std::abs(gap.low), 100 * std::abs(gap.high))};
  }
  const std::string how = gap.Below(0) ? "better" : "worse";
  return {"council_" + how, other.name,
          absl::StrFormat("The council is %.1f points %s than %s.", 100 * std::abs(gap.value), how,
                          words)};
}

Conclusion OnMerge(const MergeSummary& merge) {
  const Estimate& gap = merge.right.difference;
  const char* code = gap.Above(0)   ? "merge_better"
                     : gap.Below(0) ? "merge_worse"
                                    : "merge_no_difference_shown";
  std::string text =
      Concat("The second pass repaired ", FormatCount(merge.repaired, "answer"), " and spoiled ",
             merge.spoiled, ". ",
             gap.Above(0)   ? "It is better than the first pass."
             : gap.Below(0) ? "It is worse than the first pass."
                            : "This sample shows no difference from the first pass.");
  if (merge.token_ratio) {
    Append(
        text,
        absl::StrFormat(" Both passes use %.2f times the tokens of the first", *merge.token_ratio),
        merge.extra_usd ? absl::StrFormat(", and %.6f USD more per question.", *merge.extra_usd)
                        : ".");
  }
  return {code, "", text};
}

void ConcludeOnMembers(Results& results) {
  const Analysis& analysis = results.analysis;
  const auto add = [&](bool holds, const char* code, const std::string& name, const char* text) {
    if (holds) results.conclusions.push_back({code, name, name + text, 0});
  };
  const auto like_chance = [](const Estimate& accuracy, double chance) {
    return accuracy.questions >= kMinForDoubt && !accuracy.Above(chance);
  };
  add(!analysis.strongest.empty(), "strongest_member", analysis.strongest,
      " answers better than each other member.");
  add(!analysis.weakest.empty(), "weakest_member", analysis.weakest,
      " answers worse than each other member.");
  for (const Alternative& member : analysis.members) {
    Sample right, guesses;
    for (const GradedRound* round : results.rounds) {
      const auto own = round->trial.AnswerOf(*results.roster.FindName(member.name));
      if (!own) continue;
      const size_t options = round->question->reference.options.size();
      right.push_back(round->trial.grades[*own].right);
      guesses.push_back(options == 0 ? 0 : 1 / static_cast<double>(options));
    }
    add(Mean(guesses) > 0 && like_chance(Share(right), Mean(guesses)), "answers_like_chance",
        member.name, "'s answers are not measurably better than guesses.");
  }
  for (const JudgeQuality& judge : analysis.judges) {
    add(like_chance(judge.accuracy, 0.5), "judges_like_chance", judge.name,
        "'s scores are not measurably better than chance.");
    add(judge.ties.Above(0.25), "ties_often", judge.name,
        " often gives a right and a wrong answer the same score.");
    add(judge.self_preference.Above(kMinPreference), "favours_itself", judge.name,
        " favours its own answers.");
  }
  for (const Alternative& without : analysis.without) {
    add(without.difference.Above(0), "better_without", without.name, " makes the council worse.");
  }
}

void CountAttendance(Results& results) {
  for (const GradedRound* round : results.rounds) {
    for (const Contribution& one : round->contributions) {
      Attendance& sum = results.attendance[{results.roster.node(one.member).name, one.phase}];
      if (!one.model.empty()) sum.models.insert(PrintableLine(one.model));
      if (one.absence.empty()) continue;
      ++sum.missing;
      if (!sum.failed) sum.cause = PrintableLine(OneLine(one.absence, 120));
      sum.failed |= one.failed;
    }
  }
}

void ConcludeOnAttendance(Results& results) {
  for (const auto& [key, sum] : results.attendance) {
    const std::string& name = key.first;
    const bool answers = key.second == Phase::kAnswer;
    const std::string what = Concat(name, answers ? "'s answers" : "'s score sheets");
    if (sum.missing > 0) {
      results.conclusions.push_back(
          {answers ? "missing_answers" : "missing_sheets", name,
           Concat(what, " are missing in ", FormatCount(sum.missing, "round"), " (", sum.cause,
                  ").", answers ? " Its accuracy counts them as wrong." : "",
                  sum.failed ? " --retry-failed repeats these rounds." : ""),
           0});
    }
    if (sum.models.size() > 1) {
      results.conclusions.push_back(
          {"mixed_models", name,
           Concat(what, " come from several models: ", Join(sum.models, ", "),
                  ". After a change of model, name a new --state."),
           0});
    }
  }
}

// Circumstances that change the meaning of the figures.
void ConcludeOnRounds(Results& results) {
  size_t failed = 0, unjudged = 0, shared = 0, reused = 0, unread = 0, cut = 0, unpriced = 0;
  size_t earlier = 0, untimed = 0;
  for (const GradedRound* round : results.rounds) {
    failed += !round->failure.empty();
    unjudged += round->trial.decided && round->trial.input.sheets.empty();
    shared += round->judges_share_model;
    reused += round->question->other_instruction;
    earlier += round->trial.earlier != nullptr;
    untimed += results.efforts.front().median_seconds && !round->seconds;
    unpriced += results.spent.any_cost && !round->bill.cost_known;
    for (const Grade& grade : round->trial.grades) unread += !grade.right && grade.result.empty();
    for (const Answer& answer : round->answers) cut += answer.finish_reason == "length";
  }
  const auto add = [&](size_t count, const char* code, const char* what, const char* effect) {
    if (count > 0)
      results.conclusions.push_back({code, "", Concat(what, ": ", count, ". ", effect)});
  };
  add(results.questions - results.rounds.size(), "incomplete", "Questions without a round",
      "They are left out.");
  add(failed, "failed_rounds", "Rounds that failed or withheld their call",
      "They count as wrong for the council. Tables that need scores leave out failed rounds, and "
      "compare with the council on the remaining ones.");
  const WithheldWinners withheld = WithheldWinnersOf(results);
  add(withheld.count, "withheld_winners", "Winners that a program would not receive",
      Concat("They count like other winners. Right among them: ", withheld.right, ".").c_str());
  add(unjudged, "unjudged_rounds", "Rounds without judges",
      "Tables that need scores leave them out.");
  add(results.rounds.size() - results.analysis.plurality.accuracy.questions, "plurality_unknown",
      "Rounds in which plurality is unknown",
      "Plurality leaves them out. It needs a \"result\" of each answer, which a grader can print.");
  add(shared, "judges_not_independent", "Rounds in which judges share a model",
      "These judges are not independent, and can make the same mistake.");
  add(reused, "other_instruction", "Stored rounds with the instruction of another grading",
      "To ask them again, name a new --state.");
  add(earlier, "earlier_roster", "Stored rounds of an earlier roster",
      "They count with that roster's rule. To ask them again, name a new --state.");
  add(untimed, "untimed_rounds", "Rounds without a duration, such as those of batch",
      "The council's latency leaves them out.");
  add(unread, "unreadable_answers", "Answers without a recognised result", "They count as wrong.");
  add(cut, "cut_answers", "Answers that reached the token limit", "They are graded as they are.");
  add(unpriced, "incomplete_costs", "Rounds with an unreported cost",
      "Sums and the budget lack these calls.");
}

Json OrNull(const std::optional<double>& value) { return value ? Json(*value) : Json(); }

Json EffortJson(const Effort& effort) {
  return {{"answers", effort.answers},
          {"mean_tokens", OrNull(effort.tokens)},
          {"mean_cost_usd", OrNull(effort.usd)},
          {"median_seconds", OrNull(effort.median_seconds)},
          {"p95_seconds", OrNull(effort.p95_seconds)}};
}

Json GradedJson(const Roster& roster, const GradedRound& round) {
  Json answers = Json::array();
  for (size_t i = 0; i < round.answers.size(); ++i) {
    answers.push_back({{"member", roster.node(round.trial.input.answers[i].author).name},
                       {"text", TextWithCalls(round.answers[i])},
                       {"result", round.trial.grades[i].result},
                       {"right", round.trial.grades[i].right}});
  }
  Json json = {
      {"line", round.question->line},
      {"round_id", round.trial.input.round.Hex()},
      {"question", round.question->reference.question},
      {"expected", Expected(round.question->reference)},
      {"right", round.right()},
      {"confidence", {{"level", round.level ? Json(ConfidenceName(*round.level)) : Json()}}},
      {"veto", round.veto == Veto::kNone ? Json() : Json(VetoName(round.veto))},
      {"judged", !round.trial.input.sheets.empty()},
      {"winner", round.winner ? answers[*round.winner]["member"] : Json()},
      {"failure", round.failure.empty() ? Json() : Json(round.failure)},
      {"answers", answers}};
  if (const auto& merge = round.merge) {
    json["merge"] = {{"status", merge->status},
                     {"text", merge->text},
                     {"result", merge->grade.result},
                     {"right", merge->grade.right}};
  }
  return json;
}

}  // namespace

std::string Conclusion::TextWith(const MemberNames& names) const {
  if (!member_at) return text;
  return std::string(text).replace(*member_at, subject.size(), names.WithName(subject));
}

void Summarise(Results& results) {
  std::vector<Trial> trials;
  for (const GradedRound* round : results.rounds) trials.push_back(round->trial);
  const Analysis& analysis = results.analysis = Analyse(results.roster, trials);
  results.efforts = {CouncilEffort(results)};
  for (const Alternative& member : analysis.members)
    results.efforts.push_back(MemberEffort(results, member.name));
  const auto best = std::ranges::max_element(analysis.members, {},
                                             [](const auto& one) { return one.accuracy.value; });
  if (!trials.empty() && best != analysis.members.end()) {
    constexpr std::string_view kBest = "its best member, ";
    Conclusion conclusion = Against(*best, Concat(kBest, best->name));
    conclusion.member_at = conclusion.text.find(kBest) + kBest.size();
    results.conclusions = {conclusion};
  }
  if (analysis.plurality.accuracy.questions > 0)
    results.conclusions.push_back(Against(analysis.plurality, "plurality"));
  for (const Alternative& leader : analysis.leaders) {
    if (results.roster.parameters().rule != Rule::kGeometricMedian) break;
    if (leader.accuracy.questions == 0) continue;
    results.conclusions.push_back(Against(leader, "a leader with a " + leader.name));
  }
  results.merge = SummariseMerge(results.rounds);
  if (results.merge)
    results.conclusions.insert(results.conclusions.begin(), OnMerge(*results.merge));
  using enum ConfidenceLevel;
  for (const ConfidenceLevel level : {kHigh, kMedium, kLow, kRejected}) {
    results.levels.push_back(ResultAt(level, results.rounds));
  }
  CountAttendance(results);
  ConcludeOnMembers(results);
  ConcludeOnAttendance(results);
  ConcludeOnRounds(results);
}

Json ResultsAsJson(const Results& results) {
  Json json = {
      {"file", results.file},
      {"cluster_id", results.roster.cluster_id().Hex()},
      {"rule", RuleName(results.roster.parameters().rule)},
      {"questions", results.questions},
      {"asked", results.rounds.size()},
      {"spent",
       {{"total_tokens", results.spent.total_tokens()}, {"cost_usd", OrNull(results.spent.usd())}}},
      {"findings", Json::array()}};
  for (const Conclusion& one : results.conclusions) {
    json["findings"].push_back({{"code", one.code}, {"subject", one.subject}, {"text", one.text}});
  }
  const WithheldWinners withheld = WithheldWinnersOf(results);
  json["withheld_winners"] = {{"count", withheld.count}, {"right", withheld.right}};
  if (results.merge) json["merge"] = MergeSummaryJson(*results.merge);
  json.update(Json(results.analysis));
  for (const auto& [level, accuracy, share] : results.levels) {
    json["confidence"].push_back(
        {{"level", ConfidenceName(level)}, {"accuracy", accuracy}, {"share", share}});
  }
  for (const auto& [label, precision, recall] : results.labels) {
    json["labels"].push_back({{"label", label}, {"precision", precision}, {"recall", recall}});
  }
  for (size_t i = 0; i < results.efforts.size(); ++i) {
    (i == 0 ? json["council"] : json["members"][i - 1]).update(EffortJson(results.efforts[i]));
  }
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (Json& member : json[phase == Phase::kAnswer ? "members" : "judges"]) {
      const auto found = results.attendance.find({member["name"].get<std::string>(), phase});
      member["models"] =
          found == results.attendance.end() ? Json::array() : Json(found->second.models);
    }
  }
  json["rounds"] = Json::array();
  for (const GradedRound* round : results.rounds)
    json["rounds"].push_back(GradedJson(results.roster, *round));
  return json;
}

}  // namespace decentd::evaluation
