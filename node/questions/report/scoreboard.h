// The scoreboard of a round: the scores that the rule has read, and the step that has decided.
// Pure, thread-safe.
//
// Scores are points, rounded down to tenths, so that 14.96 does not read as 15.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/core/aggregate/score_table.h"
#include "node/questions/report/round_report.h"
#include "node/questions/report/summary.h"

namespace decentd {

struct Scoreboard {
  struct Judge {
    std::string name;
    bool scored = false;
    bool far = false;  // from the other judges; it can still be the only right one
    bool ranks_only = false;
  };

  // Why the rule has not counted a score. Duels leave out judges only for one pair of answers, so
  // the board marks those of the deciding duel.
  enum class LeftOut : uint8_t { kNo, kRelated, kCopy, kOtherJudge };

  struct Cell {
    double score = 0;  // the overall score under members_first, and else the mean of the criteria
    std::vector<double> criteria{};
    bool objects = false;
    LeftOut left_out = LeftOut::kNo;
    bool unread = false;    // declined, or read in part
    bool too_long = false;  // declined for its size
  };

  struct Row {
    std::string name;
    std::optional<double> score{};  // no value under duels, where no score decides
    // Only for a result that the round could compare:
    std::string group{};  // "A", "B", ...
    std::optional<size_t> shared{};
    std::string result{};    // untrusted; empty if another result has the same words
    std::string noted_by{};  // the judge whose words these are, if too few others use them

    bool rejected = false;
    std::vector<double> medians{};             // by criterion, only under geometric_median
    std::vector<std::optional<Cell>> cells{};  // one for each judge

    std::vector<double> CountedScores() const;
  };

  // The step of the rule that puts the winner ahead of a rival.
  struct Step {
    enum class Kind : uint8_t {
      kScore,     // `count`: the invalid rivals
      kMembers,   // `count` of the `of` asked members give the winner's result
      kNoCall,    // `count` of them call no tool
      kOutvoted,  // by any other answer
      kInvalid,
      kUnapproved,
      kDuel,  // the winner wins each duel, and `count` of `of` judges prefer it to the rival
      kMostDuels,
      kWorstDuel,
      kSupport,
      kLot,
      kFault,   // more members give the rival's result, but `count` judges find fault with it
      kNumber,  // more members give it, which decides nothing
      kUnread,  // `count` of `of` judges, at least half, skip the rival because of its length
    };
    Kind kind = Kind::kScore;
    std::string rival{};
    bool same = false;  // the rival has the winner's result
    size_t count = 0, of = 0;
  };

  Rule rule = Rule::kMembersFirst;
  std::string column{};                 // the name of Row::score; empty under duels
  std::vector<std::string> criteria{};  // named so that high means good
  size_t asked = 0;
  std::vector<Judge> judges{};
  std::vector<Row> rows{};            // the winner is first; under duels, grouped by result
  std::vector<std::string> absent{};  // asked, but without an answer
  // Against the other results, and then within the winner's. Empty for the only answer.
  std::vector<Step> steps{};
  std::vector<Step> doubts{};  // against unread rivals, and those that seem to be favoured
  bool open_criteria = false;  // only the criteria explain a doubt
  std::vector<JudgeRemark> other_judges{};  // those without an objection, if there is one
};

// No value unless judges have ranked the answers of several members, and the client receives the
// winner.
std::optional<Scoreboard> ScoreboardOf(const RoundReport& report);

// A built-in criterion, named so that high means good. A custom one keeps its name.
std::string CriterionInWords(const std::string& name);

// The geometric median of an answer's counted scores, by criterion, in whole micro-points.
std::vector<double> MedianOfCriteria(const aggregate::ScoreTable& table, size_t answer);

}  // namespace decentd
