// The replies of judges.
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/judge/score_parser.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

// Peers must accept each sheet that is made of the rows. The first line is a judged answer.
void ReadVerdict(std::string_view reply) {
  const std::string shown(TakeLine(reply));
  const llm::ScoreForm form{
      {"KQZT", "WXYB"}, {"facts", "logic"}, {shown, "b"}, shown.starts_with('<')};
  const llm::ScoreReading reading = llm::ReadScores(reply, form);
  if (reading.problem != llm::ScoreProblem::kNone) return;
  Require(reading.rows.size() == form.labels.size());
  for (const llm::ScoreRow& row : reading.rows) {
    Require(row.scores.size() == form.criteria.size());
    for (const uint32_t score : row.scores) Require(score <= limits::kMaxScore);
    Require(IsValidUtf8(row.reason) && row.reason.size() <= limits::kMaxReasonBytes);
  }
}

}  // namespace

Target Scores() {
  Target target{
      ReadVerdict,
      {R"({"KQZT_reason_and_claim": ["it is \u00e9 \ud83d\ude00", "4"], "KQZT": [17, 12], "WXYB": [3, 4.5]})",
       R"({'KQZT': {facts: {"score": "17 of 20", "reason": "a"}, logic: 2,}, /* c */ "WXYB": [3/20, 1e1]})",
       R"(<think>KQZT: 1, 2</think>[{"id": "KQZT", "scores": [5, 6]}, ["WXYB", 7, 8]])",
       "| id | facts | logic |\n|---|---|---|\n| KQZT | 17 | 12 |\n| **WXYB** | 3 | 4 |",
       "KQZT:\n- facts: 17/20\n- logic: 12\nWXYB: 3, 4\n> ```json\n> {}\n```"}};
  for (std::string& seed : target.seeds) seed.insert(0, "an answer\n");
  return target;
}

}  // namespace decentd::fuzz
