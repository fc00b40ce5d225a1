#include "node/questions/report/decent_json.h"

#include <array>
#include <string>
#include <utility>

#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/proof/objections.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/choice_report.h"
#include "node/questions/report/disagreement.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/review_report.h"
#include "node/questions/report/scoreboard_words.h"
#include "node/questions/report/summary.h"

namespace decentd {
namespace {

const char* PartName(Phase phase) { return phase == Phase::kAnswer ? "answer" : "sheet"; }

void AddUsage(const Usage& usage, Json& json) {
  json["prompt_tokens"] = OrNull(usage.prompt_tokens);
  json["completion_tokens"] = OrNull(usage.completion_tokens);
  json["cost_usd"] =
      usage.cost_micro_usd ? Json(static_cast<double>(*usage.cost_micro_usd) / 1e6) : Json();
  json["elapsed_ms"] = OrNull(usage.elapsed_ms);
}

Json LossJson(Loss loss) {
  constexpr std::array kLosses{"", "outvoted", "unapproved", "scores", "support", "lot", "invalid"};
  return OrNull(std::string(kLosses[static_cast<size_t>(loss)]));
}

void AddStanding(const ReportedAnswer& answer, Json& json) {
  json["robust_score"] = OrNull(answer.points());
  json["rank"] = answer.rank > 0 ? Json(answer.rank) : Json();
  json["support"] = answer.rank > 0 ? Json(answer.support.size()) : Json();
  json["lost_by"] = LossJson(answer.loss);
}

void AddTexts(const Answer& answer, Json& json) {
  json["content"] = answer.text;
  json["tool_calls"] = ProposedCallsJson(answer.tool_calls);
}

void AddScores(const RoundReport& report, const ReportedJudge& judge, Json& json) {
  json.update({{"distance", OrNull(judge.distance)},
               {"outlier", judge.outlier},
               {"declined", Json::array()},
               {"prefers", judge.prefers},
               {"partial", Json::array()},
               {"scores", Json::object()},
               {"reasons", Json::object()},
               {"claims", Json::object()}});
  if (!judge.distance) return;
  for (size_t i = 0; i < report.answers.size(); ++i) {
    const SheetEntry& entry = judge.sheet->entries[i];
    const std::string& name = report.answers[i].name;
    json["scores"][name] = static_cast<double>(PointsUnder(report.proof.roster, entry));
    if (entry.declined) json["declined"].push_back(name);
    if (entry.partial) json["partial"].push_back(name);
    if (!entry.reason.empty()) json["reasons"][name] = entry.reason;
    if (!entry.claim.empty()) json["claims"][name] = entry.claim;
  }
}

// Null if the part is usable.
Json ReasonJson(const ReportedPart& part) {
  if (part.propose == nullptr) return "not_certified_in_time";
  return part.abstain == nullptr ? Json() : Json(AbstainReasonName(part.abstain->reason));
}

// Null if the member was not asked in this phase.
Json PartJson(const RoundReport& report, Phase phase, NodeIndex member, ReportDetail detail) {
  const ReportedPart* part = OfMember(report.of(phase).parts, member);
  if (part == nullptr) return {};
  Json json = {{"status", part->propose == nullptr   ? "missing"
                          : part->abstain == nullptr ? "usable"
                                                     : "abstained"},
               {"reason", ReasonJson(*part)},
               {"detail", part->abstain == nullptr ? Json() : OrNull(part->abstain->detail)}};
  const ReportedAnswer* own = phase == Phase::kAnswer ? OfMember(report.answers, member) : nullptr;
  if (phase == Phase::kAnswer) {
    json["model"] = own == nullptr ? Json() : OrNull(own->answer->model);
    json["finish_reason"] = own == nullptr ? Json() : OrNull(own->answer->finish_reason);
    AddStanding(own == nullptr ? ReportedAnswer{} : *own, json);
  } else {
    const ReportedJudge* judge = OfMember(report.judges, member);
    json["scorer"] = judge == nullptr ? Json() : OrNull(judge->sheet->scorer);
    AddScores(report, judge == nullptr ? ReportedJudge{} : *judge, json);
  }
  AddUsage(part->propose == nullptr ? Usage{} : ReportedUsage(*part->propose), json);
  if (own != nullptr && detail == ReportDetail::kTexts) AddTexts(*own->answer, json);
  return json;
}

// Adds `agents`, `candidates` and `missing_agents`.
void AddMembers(const RoundReport& report, ReportDetail detail, Json& json) {
  const Roster& roster = report.proof.roster;
  (roster.panel(Phase::kAnswer) | roster.panel(Phase::kSheet)).ForEach([&](NodeIndex node) {
    const Bill sum = BillOf(report.proof, node);
    json["agents"].push_back(
        {{"agent", roster.node(node).name},
         {"index", node.value},
         {"answer", PartJson(report, Phase::kAnswer, node, detail)},
         {"sheet", PartJson(report, Phase::kSheet, node, detail)},
         {"prompt_tokens", sum.tokens_known ? Json(sum.prompt_tokens) : Json()},
         {"completion_tokens", sum.tokens_known ? Json(sum.completion_tokens) : Json()},
         {"cached_tokens", sum.cached_tokens},
         {"discarded_tokens", sum.discarded_tokens},
         {"cost_usd", OrNull(sum.usd())},
         {"cost_known", sum.cost_known}});
  });
  for (size_t i = 0; i < report.proof.query.candidates.size(); ++i) {
    Json& candidate = json["candidates"].emplace_back(Json{{"name", report.answers[i].name}});
    AddStanding(report.answers[i], candidate);
    if (detail == ReportDetail::kTexts) AddTexts(*report.answers[i].answer, candidate);
  }
  Json& missing = json["missing_agents"] = Json::array();
  for (const ReportedPhase& phase : report.phases) {
    for (const ReportedPart& part : phase.parts) {
      const Json reason = ReasonJson(part);
      if (reason.is_null()) continue;
      missing.push_back(
          {{"agent", part.name}, {"missing", PartName(phase.phase)}, {"reason", reason}});
    }
  }
}

// The nodes that signed the decision, and why each of them ended the phases.
Json SignersJson(const RoundReport& report) {
  const bool scored = report.of(Phase::kSheet).ran;
  Json signers = Json::array();
  for (const auto& decision : report.proof.decisions) {
    signers.push_back(
        {{"agent", report.proof.roster.node(decision.author()).name},
         {"answers_closed", ClosedName(decision->closed_answers)},
         {"sheets_closed", scored ? Json(ClosedName(decision->closed_sheets)) : Json()}});
  }
  return signers;
}

Json DissentJson(const RoundReport& report) {
  Json agents = Json::array();
  for (const ReportedJudge& judge : report.judges) {
    if (judge.dissents) agents.push_back(judge.name);
  }
  return {{"sheets", agents.size()}, {"agents", std::move(agents)}};
}

Json UnscoredAnswers(const RoundReport& report) {
  Json answers = Json::array();
  for (const ReportedAnswer& one : report.answers) {
    answers.push_back({{"agent", one.name},
                       {"model", one.answer->model},
                       {"finish_reason", one.answer->finish_reason},
                       {"content", one.answer->text}});
  }
  return answers;
}

// Their bytes are in the bundle.
Json PicturesJson(const Query& query) {
  Json pictures = Json::array();
  for (size_t i = 0; i < query.messages.size(); ++i) {
    for (const Image& image : query.messages[i].images) {
      pictures.push_back({{"message", i},
                          {"media_type", image.media_type},
                          {"bytes", image.bytes.size()},
                          {"sha256", Sha256(image.bytes).Hex()}});
    }
  }
  return pictures;
}

// The members whose answer enough judges have read and accepted.
Json AcceptedJson(const RoundReport& report) {
  Json names = Json::array();
  for (size_t i = 0; i < report.ranking.size(); ++i) {
    if (AcceptanceByReaders(report.proof, i) != Acceptance::kAccepted) continue;
    names.push_back(report.answers[i].name);
  }
  return names;
}

Json UncomparedJson(const RoundReport& report) {
  Json names = Json::array();
  if (report.winner == nullptr) return names;
  for (const size_t i : UncomparedAnswers(report.proof)) names.push_back(report.answers[i].name);
  return names;
}

Json TooLongJson(const CheckedBundle& proof) {
  const std::vector<std::string> authors = AuthorsOfTooLongAnswers(proof);
  if (authors.empty()) return {};
  return {{"agents", authors}, {"message", TooLongWarning(proof)}};
}

void AddExplanation(const RoundReport& report, Json& json) {
  json["board"] = ScoreboardJson(ScoreboardOf(report));
  json["accepted"] = AcceptedJson(report);
  json["uncompared"] = UncomparedJson(report);
  json["only_texts_compared"] = report.unread;
  json["too_long"] = TooLongJson(report.proof);
}

void SetBill(const Bill& bill, Json& report) {
  report["usage"] = {{"prompt_tokens", bill.prompt_tokens},
                     {"completion_tokens", bill.completion_tokens},
                     {"total_tokens", bill.total_tokens()}};
  report["cached_tokens"] = bill.cached_tokens;
  report["discarded_tokens"] = bill.discarded_tokens;
  report["usage_known"] = bill.tokens_known;
  report["cost_usd"] = OrNull(bill.usd());
  report["cost_known"] = bill.cost_known;
}

}  // namespace

Json ConfidenceJson(const ReportedConfidence& confidence) {
  Json json = {{"level", confidence.level ? Json(ConfidenceName(*confidence.level)) : Json()},
               {"basis", BasisName(confidence.basis)},
               {"agreeing", confidence.agreeing},
               {"asked", confidence.asked},
               {"text", confidence.text},
               {"objection", nullptr},
               {"after_merge", nullptr},
               {"objections", Json::array()},
               {"result", OrNull(confidence.result)},
               {"judged", confidence.judged},
               {"judges", confidence.judges},
               {"fields", confidence.fields}};
  for (const auto& [judge, points, reason] : confidence.objections) {
    json["objections"].push_back({{"agent", judge}, {"score", points}, {"reason", OrNull(reason)}});
  }
  if (!confidence.objections.empty()) json["objection"] = json["objections"].front();
  if (const auto& change = confidence.after_merge) {
    json["after_merge"] = {{"agents", change->members}, {"result", change->result}};
  }
  return json;
}

// A first winner that stays keeps the veto of its own round.
Json VetoJson(const RoundReport& report) {
  const bool stays = KeepsFirstWinner(report.proof.reply) && report.earlier != nullptr;
  return OrNull(VetoName(VetoOf(stays ? *report.earlier : report.proof)));
}

Json SupportJson(const RoundReport& report) {
  if (report.winner == nullptr) return {};
  return {{"members", report.winner->support.size()}, {"agents", report.winner->support}};
}

Json ResultsJson(const RoundReport& report) {
  Json results = Json::array();
  for (const HeldResult& result : ResultsOf(report)) {
    Json remarks = Json::array();
    for (const HeldResult::Remark& one : result.remarks) {
      remarks.push_back({{"agent", one.judge}, {"score", one.points}, {"reason", one.reason}});
    }
    results.push_back({{"claim", OrNull(result.claim)},
                       {"agents", result.members},
                       {"lost_by", LossJson(result.loss)},
                       {"remarks", std::move(remarks)}});
  }
  return results;
}

Json AssuranceJson(const RoundReport& report) {
  const std::optional<Assurance>& assurance = report.delivery.assurance;
  if (!assurance) return {};
  Json calls = Json::array();
  for (const Assurance::Call& call : assurance->calls) {
    calls.push_back({{"name", report.winner->answer->tool_calls[calls.size()].name},
                     {"level", LevelName(call.level)},
                     {"proposers", call.proposers},
                     {"require_agreed", call.require_agreed}});
  }
  Json objections = Json::array();
  for (const JudgeObjection& one : ObjectionsOf(report.proof, *assurance)) {
    objections.push_back({{"agent", one.judge},
                          {"kind", one.kind},
                          {"points", OrNull(one.points)},
                          {"reason", OrNull(one.reason)}});
  }
  return {{"level", LevelName(assurance->level)},
          {"delivered", assurance->withheld == Withheld::kNo},
          {"withheld", OrNull(std::string(WithheldName(assurance->withheld)))},
          {"approvals", assurance->approvals},
          {"min_approvals", assurance->min_approvals},
          {"min_proposers", assurance->min_proposers},
          {"calls", std::move(calls)},
          {"guard", OrNull(GuardName(assurance->guard))},
          {"objections", std::move(objections)}};
}

Json CausesJson(const RoundReport& report) {
  const Roster& roster = report.proof.roster;
  Json causes = Json::array();
  for (const ReportedPhase& phase : report.phases) {
    for (const Cause& cause : phase.causes) {
      Json agents = Json::array();
      for (const NodeIndex node : cause.members) agents.push_back(roster.node(node).name);
      causes.push_back({{"missing", PartName(phase.phase)},
                        {"agents", std::move(agents)},
                        {"cause", cause.text},
                        {"text", DescribeCause(cause, roster, phase.phase)}});
    }
  }
  return causes;
}

Json ProposedCallsJson(const std::vector<ToolCall>& calls) {
  Json json = Json::array();
  for (const ToolCall& call : calls) {
    json.push_back({{"name", call.name}, {"arguments", call.arguments}});
  }
  return json;
}

Json ProposalsJson(const RoundReport& report) {
  Json json = Json::array();
  for (const ReportedAnswer* one : report.ranking) {
    AddTexts(*one->answer, json.emplace_back(Json{{"agent", one->name}}));
  }
  return json;
}

Json DecentJson(const RoundReport& report, ReportDetail detail) {
  const CheckedBundle& bundle = report.proof;
  const Roster& roster = bundle.roster;
  const bool decided = report.winner != nullptr;
  const std::optional<CheckReport> check = CheckOf(report);
  const auto counts = [&](Phase phase) {
    return Json{{"received", report.of(phase).received}, {"expected", report.of(phase).expected}};
  };
  Json json = {{"round_id", bundle.round.Hex()},
               {"cluster_id", roster.cluster_id().Hex()},
               {"roster_epoch", roster.epoch()},
               {"status", OutcomeName(bundle.verdict.outcome)},
               {"ending", EndingName(report.delivery.ending)},
               {"confidence", ConfidenceJson(report.confidence)},
               {"veto", VetoJson(report)},
               {"rule", RuleName(bundle.verdict.rule)},
               {"committee", bundle.query.committee},
               {"members", ChoiceJson(roster, bundle.query)},
               {"answers", counts(Phase::kAnswer)},
               {"sheets", counts(Phase::kSheet)},
               {"winner", decided ? Json(report.winner->name) : Json()},
               {"winner_model", decided ? OrNull(report.winner->answer->model) : Json()},
               {"robust_score", decided ? OrNull(report.winner->points()) : Json()},
               {"tie", OrNull(report.tie)},
               {"contested", OrNull(report.contested)},
               {"certificate", std::ssize(bundle.decisions) >= roster.quorum() &&
                                   bundle.authenticated && !bundle.query.local},
               {"local", bundle.query.local}};
  if (detail >= ReportDetail::kMembers) json["signed_by"] = SignersJson(report);
  json.update({{"dissent", DissentJson(report)},
               {"support", SupportJson(report)},
               {"read_completely", OrNull(report.read_completely)},
               {"assurance", AssuranceJson(report)},
               {"judged", report.judged()},
               {"judge_models", report.judge_models},
               {"independent_judges", OrNull(report.independent_judges)},
               {"majority", roster.parameters().majority},
               {"tolerated", ToleratedJson(roster)},
               {"witnesses", report.witnesses}});
  if (detail >= ReportDetail::kMembers) {
    json["results"] = ResultsJson(report);
    json["summary"] = AnswerSummaryJson(SummaryOfAnswer(report));
    AddMembers(report, detail, json);
  }
  json["causes"] = CausesJson(report);
  if (!decided && detail >= ReportDetail::kUnscored) {
    json["unscored_answers"] = UnscoredAnswers(report);
  }
  json["pictures"] = PicturesJson(bundle.query);
  SetBill(report.bill, json);
  if (!report.ignored.empty()) json["ignored"] = report.ignored;
  if (report.earlier_round) json["earlier_round"] = report.earlier_round->Hex();
  if (report.later_round) json["later_round"] = report.later_round->Hex();
  if (const auto merge = MergeOf(report)) json["merge"] = MergeJson(*merge);
  if (const auto id = AnswerIdOf(report)) json["answer_id"] = id->Hex();
  if (check) {
    // The members' answers keep their ranks, but none of them has won.
    for (const char* name : {"winner", "winner_model", "robust_score", "support"}) {
      json[name] = nullptr;
    }
    json["check"] = CheckJson(*check);
    if (detail >= ReportDetail::kMembers) json["check"]["text"] = bundle.query.parent->winner;
    if (detail >= ReportDetail::kExplained) json["check"]["markdown"] = CheckMarkdown(report);
  }
  if (detail >= ReportDetail::kExplained) AddExplanation(report, json);
  if (bundle.query.review) {
    const FindingList list = FindingsOf(bundle);
    json["findings"] = FindingsJson(list, detail >= ReportDetail::kMembers);
    json["reviewers"] = ReviewersJson(list);
  }
  return json;
}

}  // namespace decentd
