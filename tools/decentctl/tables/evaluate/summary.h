// The results of an evaluation, and their three forms of output. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/tables/evaluate/graded_round.h"
#include "tools/decentctl/tables/evaluate/label_results.h"
#include "tools/decentctl/tables/evaluate/merge_summary.h"
#include "tools/decentctl/tables/grading/analysis.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::evaluation {

struct Conclusion {
  std::string code;     // stable, for programs
  std::string subject;  // a member, "plurality", a leader's quorum, or empty
  std::string text;
  std::optional<size_t> member_at{};  // the place of `subject` in the text, if it is a member

  // With the member's model, if `names` has it.
  std::string TextWith(const MemberNames& names) const;
};

// Of the whole rounds, or of one member's answers. Unknown values are absent.
struct Effort {
  std::string name{};
  size_t answers = 0;
  std::optional<double> tokens{}, usd{};  // mean
  std::optional<double> median_seconds{}, p95_seconds{};
};

// Of one member's answers, or of its score sheets. The texts are printable.
struct Attendance {
  std::set<std::string> models{};
  size_t missing = 0;
  std::string cause{};  // of one absence
  bool failed = false;
};

// The questions whose answers have one level of confidence.
struct LevelResult {
  ConfidenceLevel level;
  Estimate accuracy, share;  // `share`: of all asked questions
};

struct Results {
  const Roster& roster;
  std::string file;
  size_t questions;
  std::vector<const GradedRound*> rounds;
  Bill spent;  // also for rounds that were repeated
  std::vector<LabelResult> labels{};
  Analysis analysis{};
  std::vector<Effort> efforts{};  // the council, then the members of the analysis
  std::map<std::pair<std::string, Phase>, Attendance> attendance{};  // by member
  std::vector<Conclusion> conclusions{};
  std::optional<MergeSummary> merge{};
  std::vector<LevelResult> levels{};  // all four, highest first
};

// Computes the last six members from the others.
void Summarise(Results& results);

nlohmann::ordered_json ResultsAsJson(const Results& results);
// Without `details`, a terminal gets only the findings and the accuracy.
std::string ResultsAsText(const Results& results, const Screen& screen, bool details);
std::string ResultsAsPage(const Results& results);  // HTML without scripts and without other files

}  // namespace decentd::evaluation
