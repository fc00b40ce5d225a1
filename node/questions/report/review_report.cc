#include "node/questions/report/review_report.h"

#include <utility>
#include <variant>

namespace decentd {
namespace {

Json MemberFindingJson(const MemberFinding& finding) {
  const auto& [file, line, quote] = finding.place;
  return {{"file", OrNull(file)},
          {"line", line == 0 ? Json() : Json(line)},
          {"quote", OrNull(quote)},
          {"severity", SeverityName(finding.severity)},
          {"text", finding.text}};
}

Json FindingTextsJson(const ListedFinding& finding) {
  Json texts = Json::array();
  for (const FindingText& text : finding.texts) {
    Json scores = Json::array();
    for (const FindingScore& score : text.scores) {
      scores.push_back({{"judge", finding.judges[scores.size()]},
                        {"points", score.points},
                        {"reason", OrNull(score.reason)}});
    }
    texts.push_back(MemberFindingJson(text));
    texts.back().update({{"member", text.member}, {"scores", std::move(scores)}});
  }
  return texts;
}

}  // namespace

FindingList FindingsOf(const CheckedBundle& proof) {
  AgreedSets sets;
  for (const auto& [author, propose] : proof.answers) {
    sets.answers.push_back({author, {}, std::get_if<Answer>(&propose.payload)});
  }
  for (const auto& [author, propose] : proof.sheets) {
    sets.sheets.push_back({author, {}, std::get_if<Sheet>(&propose.payload)});
  }
  FindingList list = ListFindings(proof.roster, sets);
  // Otherwise, the moment of a cancellation would choose the findings and their judges.
  if (proof.verdict.outcome == Outcome::kCancelled) list.findings.clear();
  return list;
}

Json FindingsJson(const FindingList& list, bool with_texts) {
  Json findings = Json::array();
  for (const ListedFinding& one : list.findings) {
    Json json = MemberFindingJson(one);
    json.update({{"level", ConfidenceName(one.level)},
                 {"unfolded", one.unfolded},
                 {"asked", one.asked},
                 {"found_by", one.found_by},
                 {"confirmed_by", one.confirmed_by},
                 {"refuted_by", one.refuted_by}});
    if (with_texts) json["texts"] = FindingTextsJson(one);
    findings.push_back(std::move(json));
  }
  return findings;
}

Json ReviewersJson(const FindingList& list) {
  Json members = Json::array();
  for (const Reviewer& one : list.members) {
    members.push_back({{"name", one.name},
                       {"model", OrNull(one.model)},
                       {"answered", one.answered},
                       {"judged", one.judged},
                       {"missing", one.missing},
                       {"findings", one.findings},
                       {"cut_findings", one.cut_findings}});
  }
  return members;
}

}  // namespace decentd
