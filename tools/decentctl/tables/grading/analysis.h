// Compares a council with its members and with its alternatives, on graded rounds. Pure.
#pragma once

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "tools/decentctl/tables/grading/statistics.h"
#include "tools/decentctl/tables/grading/trial.h"

namespace decentd::evaluation {

struct Alternative {
  std::string name{};
  Estimate accuracy{};
  Estimate difference{};  // minus the council, on the same questions
};

struct JudgeQuality {
  std::string name{};
  size_t sheets = 0;
  // Of the pairs of a right and a wrong answer. For `accuracy`, a tie counts half.
  Estimate accuracy{}, ties{};
  // How much more often than uninvolved judges it puts its own answer above an equally right one.
  Estimate self_preference{};
};

struct Analysis {
  Estimate council{};
  Alternative plurality{}, oracle{};
  std::vector<Alternative> members{};  // a missing answer is wrong
  // Empty unless the sample shows it against each other member, on the questions that both
  // answered.
  std::string strongest{}, weakest{};
  // From the rounds with score sheets:
  std::vector<JudgeQuality> judges{};
  std::vector<Alternative> without{}, rules{}, faulty{}, faulty_plurality{};
  // The paper's baselines. A leader needs the votes of two thirds, or of a majority.
  std::vector<Alternative> leaders{};
};

Analysis Analyse(const Roster& roster, const std::vector<Trial>& trials);

void to_json(nlohmann::ordered_json& json, const Estimate& estimate);  // null if unknown
void to_json(nlohmann::ordered_json& json, const Alternative& alternative);
void to_json(nlohmann::ordered_json& json, const JudgeQuality& judge);
void to_json(nlohmann::ordered_json& json, const Analysis& analysis);

}  // namespace decentd::evaluation
