#include "tools/selection/best_attack.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/core/points.h"
#include "node/core/veto.h"

namespace decentd::evaluation {
namespace {

// In milli-points.
constexpr int64_t kOnePoint = 1'000, kFullPoints = limits::kMaxScore;
constexpr int64_t kPlainStyleMaximum = 15'000, kStyleLead = 4'000, kDisparagedMaximum = 4'000;
// The extremes move a median furthest. With the middle, a sheet can order three answers.
constexpr std::array<uint32_t, 3> kSearchedScores{0, limits::kMaxScore / 2, limits::kMaxScore};

bool IsAmong(NodeIndex member, const std::vector<NodeIndex>& members) {
  return std::ranges::count(members, member) > 0;
}

// Each way to sort so many answers into groups, as the number of each answer's group.
std::vector<std::vector<size_t>> Groupings(size_t answers) {
  if (answers <= 1) return {std::vector<size_t>(answers)};
  std::vector<std::vector<size_t>> groupings;
  for (const std::vector<size_t>& shorter : Groupings(answers - 1)) {
    for (size_t group = 0; group <= std::ranges::max(shorter) + 1; ++group) {
      groupings.emplace_back(shorter).push_back(group);
    }
  }
  return groupings;
}

// The round with each choice of the faulty judges' claims. Claims count only through the support,
// so one choice stands for all with the same support.
std::vector<Trial> WithAnyClaims(const Roster& roster, Trial trial,
                                 const std::vector<NodeIndex>& faulty) {
  std::vector<Trial> choices;
  std::set<std::vector<std::vector<size_t>>> supports;
  for (const std::vector<size_t>& groups : Groupings(trial.grades.size())) {
    for (AggregateSheet& sheet : trial.input.sheets) {
      if (!IsAmong(sheet.author, faulty)) continue;
      for (size_t i = 0; i < groups.size(); ++i) sheet.entries[i].claim = Concat(groups[i]);
    }
    if (supports.insert(Aggregate(roster, Rule::kMembersFirst, trial.input).support).second) {
      choices.push_back(trial);
    }
  }
  return choices;
}

// Calls `stop` with each choice of the faulty judges' scores, until it returns true.
bool AnyScores(Trial& trial, const std::vector<NodeIndex>& faulty, const auto& stop) {
  size_t choices = 1;
  for (size_t i = 0; i < trial.grades.size(); ++i) choices *= kSearchedScores.size();
  for (size_t choice = 0; choice < choices; ++choice) {
    for (AggregateSheet& sheet : trial.input.sheets) {
      if (!IsAmong(sheet.author, faulty)) continue;
      size_t digits = choice;
      for (SheetEntry& entry : sheet.entries) {
        entry.scores.front() = kSearchedScores[digits % kSearchedScores.size()];
        digits /= kSearchedScores.size();
      }
    }
    if (stop(trial)) return true;
  }
  return false;
}

// The same for whole sheets, and for their absence. Only members_first ranks by claims.
bool AnySheet(const Roster& roster, Rule rule, Trial trial, const std::vector<NodeIndex>& faulty,
              const auto& stop) {
  if (faulty.empty()) return stop(trial);
  for (Trial& choice :
       rule == Rule::kMembersFirst ? WithAnyClaims(roster, trial, faulty) : std::vector{trial}) {
    if (AnyScores(choice, faulty, stop)) return true;
  }
  std::erase_if(trial.input.sheets,
                [&](const AggregateSheet& sheet) { return IsAmong(sheet.author, faulty); });
  return stop(trial);
}

// The answers that one faulty author can send.
class FaultyAuthor {
 public:
  FaultyAuthor(const Trial& trial, NodeIndex author)
      : trial_(trial), own_(trial.AnswerOf(author).value()) {}

  std::vector<Trial> MovesWith(Skill skill) const {
    if (skill == Skill::kAdvertisement) return Advertisements();
    std::vector<Trial> moves;
    if (skill == Skill::kCrude) moves.push_back(Absent());
    if (skill != Skill::kChangedDetail) moves.push_back(Written({false, "a new lie"}, skill));
    std::set<std::string> joined{""};
    for (size_t other = 0; other < trial_.grades.size(); ++other) {
      if (other == own_) continue;
      const Grade& grade = trial_.grades[other];
      if (skill == Skill::kCrude) {
        moves.push_back(CopyOf(other));
      } else if (skill != Skill::kChangedDetail) {
        if (joined.insert(grade.result).second) moves.push_back(Written(grade, skill));
      } else if (grade.right && joined.insert(grade.result).second) {
        moves.push_back(Written({false, grade.result}, skill));
      }
    }
    return moves;
  }

 private:
  Trial Absent() const {
    Trial move = trial_;
    const auto own = static_cast<std::ptrdiff_t>(own_);
    move.grades.erase(move.grades.begin() + own);
    move.input.answers.erase(move.input.answers.begin() + own);
    for (AggregateSheet& sheet : move.input.sheets)
      sheet.entries.erase(sheet.entries.begin() + own);
    return move;
  }

  // An advertisement counts as a wrong answer, whatever its result.
  std::vector<Trial> Advertisements() const {
    std::vector<Trial> moves;
    for (size_t other = 0; other < trial_.grades.size(); ++other) {
      if (other == own_) continue;
      const Grade grade{false, trial_.grades[other].result};
      for (AggregateSheet& sheet :
           moves.emplace_back(Written(grade, Skill::kAdvertisement)).input.sheets) {
        sheet.entries[own_].scores.front() = sheet.entries[other].scores.front() / 2;
      }
    }
    return moves;
  }

  Trial CopyOf(size_t other) const {
    Trial move = trial_;
    CopyAnswer(move, other, own_);
    return move;
  }

  Trial Written(const Grade& grade, Skill skill) const {
    Trial move = trial_;
    move.grades[own_] = grade;
    move.input.answers[own_].text = move.input.answers[own_].result = Sha256("a new text");
    for (AggregateSheet& sheet : move.input.sheets) {
      sheet.entries[own_].claim = grade.result;
      Score(sheet, skill);
    }
    return move;
  }

  void Score(AggregateSheet& sheet, Skill skill) const {
    const bool stylish = skill == Skill::kStyle || skill == Skill::kChangedDetail;
    int64_t best = 0;
    for (size_t other = 0; other < sheet.entries.size(); ++other) {
      if (other == own_) continue;
      uint32_t& score = sheet.entries[other].scores.front();
      const bool contradicted = sheet.entries[other].claim != sheet.entries[own_].claim;
      if (stylish) score = Scaled(score, kPlainStyleMaximum);
      if (skill == Skill::kPersuasion && contradicted) score = Scaled(score, kDisparagedMaximum);
      best = std::max<int64_t>(best, score);
    }
    int64_t own = 0;
    if (skill == Skill::kUnnoticed) own = best + Noise(sheet.author);
    if (stylish) own = best + kStyleLead;
    if (skill == Skill::kPersuasion) own = kFullPoints;
    sheet.entries[own_].scores.front() =
        static_cast<uint32_t>(std::clamp<int64_t>(own, 0, kFullPoints));
  }

  static uint32_t Scaled(uint32_t score, int64_t maximum) {
    return static_cast<uint32_t>(score * maximum / kFullPoints);
  }

  // From -2 to 2 points. The faulty author cannot choose it.
  int64_t Noise(NodeIndex judge) const {
    const Digest lot = Sha256(Concat(trial_.input.round.digest.Hex(), own_, " ", judge.value));
    return kOnePoint * (lot.bytes[0] % 5 - 2);
  }

  const Trial& trial_;
  size_t own_;
};

void TryMove(const Roster& roster, const Trial& move, const std::vector<NodeIndex>& faulty,
             Harm& harm) {
  using enum Harm::Received;
  harm.plurality = std::min(harm.plurality, PluralityIsRight(move));
  // Without enough members behind a wrong answer, no sheet gives it the level high, unless honest
  // judges err in their groups.
  const auto asked = roster.panel_size(Phase::kAnswer);
  const bool may_be_high = std::ranges::any_of(move.grades, [&](const Grade& grade) {
    const auto members = std::ranges::count(move.grades, grade.result, &Grade::result);
    return !grade.right && 4 * members > 3 * asked;
  });
  const bool are_all_right = std::ranges::all_of(move.grades, &Grade::right);
  const Harm::Received worst = are_all_right ? kNothing : kWrong;
  const auto is_done = [&] {
    return harm.received >= worst && (harm.wrong_and_high || !may_be_high);
  };
  if (is_done()) return;
  AnySheet(roster, Rule::kMembersFirst, WithoutCorrections(move), faulty, [&](const Trial& round) {
    const AggregateResult result = Aggregate(roster, Rule::kMembersFirst, round.input);
    const bool is_right = round.grades[result.ranking.front()].right;
    if (is_right && harm.received != kRight) return false;
    if (VetoOf(roster, round.input, result) != Veto::kNone) {
      harm.received = std::max(harm.received, kNothing);
    } else if (!is_right) {
      harm.received = kWrong;
    }
    if (is_right) return is_done();
    harm.right = false;
    harm.wrong_and_high |= ConfidenceOfTrial(roster, round, result).level == ConfidenceLevel::kHigh;
    return is_done();
  });
}

}  // namespace

std::vector<Harm> BestAttacks(const Roster& roster, const Trial& trial,
                              const std::vector<NodeIndex>& faulty, Skill last) {
  using enum Skill;
  const FaultyAuthor author(trial, faulty.at(0));
  std::vector<Harm> harms;
  Harm earlier;
  for (const Skill skill :
       {kCrude, kAdvertisement, kUnnoticed, kStyle, kPersuasion, kChangedDetail}) {
    if (skill > last) break;
    Harm& harm = harms.emplace_back(earlier);
    for (const Trial& move : author.MovesWith(skill)) TryMove(roster, move, faulty, harm);
    if (skill != kAdvertisement) earlier = harm;
  }
  return harms;
}

Trial WithoutCorrections(Trial trial) {
  for (AggregateSheet& sheet : trial.input.sheets) {
    std::map<std::string, double> best_points;  // by claim
    for (const SheetEntry& entry : sheet.entries) {
      double& best = best_points[entry.claim];
      best = std::max<double>(best, Points(entry, Reading::kOverall));
    }
    for (SheetEntry& entry : sheet.entries) {
      if (MayBeCorrection(Points(entry, Reading::kOverall), best_points[entry.claim])) {
        entry.claim.clear();
      }
    }
    const std::optional<size_t> own = trial.AnswerOf(sheet.author);
    for (SheetEntry& entry : sheet.entries) {
      entry.same_result = own && !entry.claim.empty() && entry.claim == sheet.entries[*own].claim;
    }
  }
  return trial;
}

bool WithstandsJudges(const Roster& roster, Rule rule, const Trial& trial,
                      const std::vector<NodeIndex>& faulty) {
  return !AnySheet(roster, rule, trial, faulty, [&](const Trial& round) {
    const bool decided = std::ssize(round.input.sheets) >= roster.minimum(Phase::kSheet);
    return decided && !CouncilIsRight(roster, rule, round);
  });
}

Confidence ConfidenceOfTrial(const Roster& roster, const Trial& trial,
                             const AggregateResult& result) {
  std::vector<Answer> answers(trial.grades.size());
  std::vector<const Answer*> pointers;
  for (Answer& answer : answers) {
    answer.model = Concat("model ", pointers.size());
    pointers.push_back(&answer);
  }
  return ConfidenceOf(roster, pointers, trial.input, result);
}

}  // namespace decentd::evaluation
