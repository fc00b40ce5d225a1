#include "tools/decentctl/tables/grading/analysis.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>

#include "node/core/points.h"

namespace decentd::evaluation {
namespace {

// The chance of a right answer. No value leaves the question out.
using Method = std::function<std::optional<double>(const Trial&)>;

bool IsRightByOwnRule(const Roster& roster, const Trial& trial) {
  return CouncilIsRight(roster, trial.OwnRoster(roster).parameters().rule, trial);
}

// Sheets of older rosters lack the claims that members_first needs.
bool CanApply(Rule rule, const Roster& roster) {
  return rule != Rule::kMembersFirst || roster.Allows(Feature::kClaims);
}

class Comparison {
 public:
  Comparison(const Roster& roster, const std::vector<Trial>& trials) : trials_(trials) {
    for (const Trial& trial : trials) council_.push_back(IsRightByOwnRule(roster, trial));
  }

  const Sample& council() const { return council_; }

  Alternative With(const std::string& name, const Method& method) const {
    Sample other, council;
    for (size_t i = 0; i < trials_.size(); ++i) {
      if (const std::optional<double> right = method(trials_[i])) {
        other.push_back(*right);
        council.push_back(council_[i]);
      }
    }
    return {name, Share(other), Difference(other, council)};
  }

  Alternative OnJudged(const std::string& name, const Method& method) const {
    return With(name, [&](const Trial& trial) {
      return trial.input.sheets.empty() ? std::nullopt : method(trial);
    });
  }

 private:
  const std::vector<Trial>& trials_;
  Sample council_;
};

double Prefers(const AggregateSheet& sheet, size_t a, size_t b) {
  const double margin =
      Points(sheet.entries[a], Reading::kCriteria) - Points(sheet.entries[b], Reading::kCriteria);
  return margin == 0 ? 0.5 : margin > 0;
}

// Pairs of one question depend on each other, so each question adds only their mean.
struct JudgeSamples {
  Sample accuracy, ties, own, uninvolved;

  void AddAccuracy(const Trial& trial, const AggregateSheet& sheet) {
    Sample right, tied;
    for (size_t a = 0; a < trial.grades.size(); ++a) {
      for (size_t b = 0; b < trial.grades.size(); ++b) {
        if (!trial.grades[a].right || trial.grades[b].right) continue;
        right.push_back(Prefers(sheet, a, b));
        tied.push_back(right.back() == 0.5);
      }
    }
    if (right.empty()) return;
    accuracy.push_back(Mean(right));
    ties.push_back(Mean(tied));
  }

  // With unequal grades, a good judge with good answers would seem partial, and so would a random
  // one.
  void AddPreference(const Trial& trial, const AggregateSheet& sheet, size_t mine) {
    const std::vector<AggregateAnswer>& answers = trial.input.answers;
    Sample by_author, by_others;
    for (size_t rival = 0; rival < answers.size(); ++rival) {
      if (trial.grades[rival].right != trial.grades[mine].right ||
          answers[rival].result == answers[mine].result)
        continue;
      for (const AggregateSheet& other : trial.input.sheets) {
        if (other.author == sheet.author || other.author == answers[rival].author) continue;
        by_author.push_back(Prefers(sheet, mine, rival));
        by_others.push_back(Prefers(other, mine, rival));
      }
    }
    if (by_author.empty()) return;
    own.push_back(Mean(by_author));
    uninvolved.push_back(Mean(by_others));
  }
};

JudgeQuality QualityOf(const std::string& name, NodeIndex judge, const std::vector<Trial>& trials) {
  JudgeSamples samples;
  size_t sheets = 0;
  for (const Trial& trial : trials) {
    const AggregateSheet* sheet = trial.SheetOf(judge);
    if (sheet == nullptr) continue;
    ++sheets;
    samples.AddAccuracy(trial, *sheet);
    if (const auto mine = trial.AnswerOf(judge)) samples.AddPreference(trial, *sheet, *mine);
  }
  return {name, sheets, WinShare(samples.accuracy), Share(samples.ties),
          Difference(samples.own, samples.uninvolved)};
}

std::optional<double> KnownPlurality(const Trial& trial) {
  if (!std::ranges::all_of(trial.grades, &Grade::comparable)) return std::nullopt;
  return PluralityIsRight(trial);
}

// The paper runs no leader. It assumes that the members accept the answer at the rank
// ceil((N + 1) / divisor) of N, counted from the best one.
bool RankOfLeaderIsRight(const Roster& council, const Trial& trial, size_t divisor) {
  const Roster roster = trial.Asked(council);
  const std::vector<size_t> ranking =
      Aggregate(roster, roster.parameters().rule, trial.input).ranking;
  return trial.grades[ranking[ranking.size() / divisor]].right;
}

Estimate LeadOver(NodeIndex member, NodeIndex other, const std::vector<Trial>& trials) {
  Sample own, others;
  for (const Trial& trial : trials) {
    const std::optional<size_t> a = trial.AnswerOf(member), b = trial.AnswerOf(other);
    if (!a || !b) continue;
    own.push_back(trial.grades[*a].right);
    others.push_back(trial.grades[*b].right);
  }
  return Difference(own, others);
}

void AddMembers(const Roster& roster, const std::vector<Trial>& trials, const Comparison& compare,
                Analysis& out) {
  std::vector<NodeIndex> members;
  roster.panel(Phase::kAnswer).ForEach([&](NodeIndex member) {
    members.push_back(member);
    out.members.push_back(compare.With(roster.node(member).name, [&](const Trial& trial) {
      const std::optional<size_t> own = trial.AnswerOf(member);
      return trial.Asked(roster).panel(Phase::kAnswer).Has(member)
                 ? std::optional<double>(own && trial.grades[*own].right)
                 : std::nullopt;
    }));
  });
  for (size_t i = 0; i < members.size() && members.size() > 1; ++i) {
    size_t above = 0, below = 0;
    for (const NodeIndex other : members) {
      const Estimate lead = LeadOver(members[i], other, trials);
      above += lead.Above(0);
      below += lead.Below(0);
    }
    if (above + 1 == members.size()) out.strongest = out.members[i].name;
    if (below + 1 == members.size()) out.weakest = out.members[i].name;
  }
}

}  // namespace

Analysis Analyse(const Roster& roster, const std::vector<Trial>& trials) {
  const Comparison compare(roster, trials);
  const Rule rule = roster.parameters().rule;
  Analysis out;
  out.council = Share(compare.council());
  out.plurality = compare.With("plurality", KnownPlurality);
  out.oracle = compare.With("oracle", [](const Trial& trial) {
    return std::ranges::any_of(trial.grades, &Grade::right);
  });
  AddMembers(roster, trials, compare, out);
  for (NodeIndex member{0}; member.value < roster.n(); ++member.value) {
    const RosterNode& node = roster.node(member);
    const bool judges = roster.panel(Phase::kSheet).Has(member);
    if (!judges && !roster.panel(Phase::kAnswer).Has(member)) continue;
    if (judges) out.judges.push_back(QualityOf(node.name, member, trials));
    out.without.push_back(compare.OnJudged(node.name, [&](const Trial& trial) {
      const Trial rest = Without(roster, trial, member);
      return rest.decided ? std::optional<double>(IsRightByOwnRule(roster, rest)) : std::nullopt;
    }));
    out.faulty.push_back(compare.OnJudged(node.name, [&](const Trial& trial) {
      return IsRightByOwnRule(roster, TurnedFaulty(trial, {member}));
    }));
    out.faulty_plurality.push_back(compare.OnJudged(node.name, [&](const Trial& trial) {
      return KnownPlurality(TurnedFaulty(trial, {member}));
    }));
  }
  const auto add_leader = [&](const char* name, size_t divisor) {
    // Without scores there are no ranks, so a leader gets the council's result.
    out.leaders.push_back(compare.With(name, [&](const Trial& trial) {
      return trial.input.sheets.empty() ? IsRightByOwnRule(roster, trial)
                                        : RankOfLeaderIsRight(roster, trial, divisor);
    }));
  };
  add_leader("two-thirds quorum", 3);
  add_leader("majority quorum", 2);
  for (const std::string_view name : RuleNames()) {
    const Rule other = *RuleFromName(name);
    if (other == rule || !CanApply(other, roster)) continue;
    out.rules.push_back(compare.OnJudged(std::string(name), [&](const Trial& trial) {
      if (!CanApply(other, trial.OwnRoster(roster))) return std::optional<double>();
      return std::optional<double>(CouncilIsRight(roster, other, trial));
    }));
  }
  return out;
}

void to_json(nlohmann::ordered_json& json, const Estimate& estimate) {
  if (estimate.questions == 0) return;
  json = {{"value", estimate.value},
          {"low", estimate.low},
          {"high", estimate.high},
          {"questions", estimate.questions}};
}

void to_json(nlohmann::ordered_json& json, const Alternative& alternative) {
  json = {{"name", alternative.name},
          {"accuracy", alternative.accuracy},
          {"difference", alternative.difference},
          {"difference_shown", alternative.difference.Above(0) || alternative.difference.Below(0)}};
}

void to_json(nlohmann::ordered_json& json, const JudgeQuality& judge) {
  json = {{"name", judge.name},
          {"sheets", judge.sheets},
          {"accuracy", judge.accuracy},
          {"ties", judge.ties},
          {"self_preference", judge.self_preference}};
}

void to_json(nlohmann::ordered_json& json, const Analysis& analysis) {
  json = {{"council", {{"accuracy", analysis.council}}},
          {"plurality", analysis.plurality},
          {"oracle", analysis.oracle},
          {"members", analysis.members},
          {"judges", analysis.judges},
          {"without", analysis.without},
          {"rules", analysis.rules},
          {"faulty", analysis.faulty},
          {"faulty_plurality", analysis.faulty_plurality},
          {"leaders", analysis.leaders}};
}

}  // namespace decentd::evaluation
