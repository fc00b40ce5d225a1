#include "node/api/routes/judgement_reply.h"

#include <string>
#include <utility>

#include "node/core/candidates.h"
#include "node/proof/facts.h"
#include "node/questions/report/round_report.h"

namespace decentd {

Json JudgementJson(const RoundResult& result, const std::string& model,
                   std::optional<double> min_score, int64_t created) {
  const RoundReport report(*result.proof);
  Json answers = Json::array();
  for (size_t i = 0; i < report.answers.size(); ++i) {
    Json answer = {{"index", i},
                   {"rank", report.answers[i].rank},
                   {"score", OrNull(report.answers[i].points())},
                   {"judges", Json::object()}};
    for (const ReportedJudge& judge : report.judges) {
      const double points = PointsUnder(report.proof.roster, judge.sheet->entries[i]);
      answer["judges"][judge.name] = points;
    }
    if (min_score) answer["passed"] = PassesGate(report.proof, i, *min_score);
    answers.push_back(std::move(answer));
  }
  Json json = {{"id", report.proof.round.Hex()},
               {"object", "judgement"},
               {"created", created},
               {"model", model},
               {"winner", CandidatePosition(report.winner->member)},
               {"tie", OrNull(report.tie)},
               {"contested", OrNull(report.contested)},
               {"read_completely", OrNull(report.read_completely)},
               {"answers", std::move(answers)}};
  json.update(result.extras);
  return json;
}

}  // namespace decentd
