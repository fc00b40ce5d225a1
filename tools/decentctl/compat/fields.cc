#include "tools/decentctl/compat/fields.h"

#include <array>
#include <string>

#include "node/proof/flip_margin.h"

namespace decentd {
namespace {

void CopyField(Json& object, const char* name, const char* old_name) {
  // A copy, because the insertion moves the other values.
  if (object.contains(name)) object[old_name] = Json(object[name]);
}

Json OldUsage(const Usage& usage) {
  Json json = Json::object();
  if (usage.prompt_tokens) json["prompt_tokens"] = *usage.prompt_tokens;
  if (usage.completion_tokens) json["completion_tokens"] = *usage.completion_tokens;
  if (usage.cost_micro_usd) json["cost_micro_usd"] = *usage.cost_micro_usd;
  if (usage.elapsed_ms) json["elapsed_ms"] = *usage.elapsed_ms;
  return json;
}

Json OldPhase(const CheckedBundle& bundle, const ReportedPhase& phase) {
  constexpr std::array kOldClosed{"all_arrived", "soft", "absent", "hard"};
  const bool answers = phase.phase == Phase::kAnswer;
  Json old = {{"panel", phase.expected},
              {"ran", phase.ran || bundle.verdict.unjudged()},
              {"abstained", Json::array()},
              {"missing", Json::array()},
              {"closed", Json::object()}};
  for (const ReportedPart& part : phase.parts) {
    if (part.propose == nullptr) old["missing"].push_back(part.name);
    if (part.abstain == nullptr) continue;
    const AbstainReason reason = part.abstain->reason;
    const bool known = reason <= AbstainReason::kShuttingDown;  // to that release
    old["abstained"].push_back(
        {{"node", part.name},
         {"reason", known ? ReasonInWords(reason) : AbstainReasonName(reason)},
         {"detail", part.abstain->detail}});
  }
  if (!phase.ran) return old;
  for (const auto& decision : bundle.decisions) {
    const Closed closed = answers ? decision->closed_answers : decision->closed_sheets;
    old["closed"][bundle.roster.node(decision.author()).name] =
        kOldClosed[static_cast<int>(closed)];
  }
  return old;
}

}  // namespace

void AddOldProofFields(Json& json, const RoundReport& report) {
  const CheckedBundle& bundle = report.proof;
  json["epoch"] = bundle.roster.epoch();
  json["outcome"] = OutcomeName(bundle.verdict.outcome);
  json["quorum"] = bundle.roster.quorum();
  json["answers"].update(OldPhase(bundle, report.of(Phase::kAnswer)));
  json["sheets"].update(OldPhase(bundle, report.of(Phase::kSheet)));
  json["ranking"] = Json::array();
  for (const ReportedAnswer* one : report.ranking) {
    json["ranking"].push_back(
        {{"rank", one->rank},
         {"node", one->name},
         {"index", one->member.value},
         {"score", one->points().value_or(0)},
         {"digest", bundle.input->answers[one - report.answers.data()].digest.Hex()},
         {"model", one->answer->model},
         {"finish_reason", one->answer->finish_reason},
         {"usage", OldUsage(one->answer->usage)},
         {"text", one->answer->text}});
  }
  for (const ReportedJudge& judge : report.judges) {
    if (judge.distance) json["sheet_distance"][judge.name] = *judge.distance;
  }
}

void AddOldReplayFields(Json& replay, const CheckedBundle& bundle, Rule rule,
                        const AggregateResult& replayed) {
  replay["flip_margin"] = OrNull(FlipMargin(bundle, bundle.verdict.rule, bundle.aggregate));
  replay["replayed_flip_margin"] = OrNull(FlipMargin(bundle, rule, replayed));
  for (Json& answer : replay["answers"]) CopyField(answer, "agent", "node");
}

void AddOldSummaryFields(Json& round) {
  CopyField(round, "id", "round_id");
  CopyField(round, "roster_epoch", "epoch");
  round["state"] = round.at("status") == "undecided" ? Json("given up") : round.at("status");
}

void AddOldStatusFields(Json& nodes) {
  for (Json& node : nodes) {
    const auto url = node.at("url").get<std::string>();
    node["address"] = url.substr(url.rfind('/') + 1);
    CopyField(node, "roster_epoch", "epoch");
    if (!node.contains("rosters")) continue;
    for (Json& roster : node["rosters"]) roster["reachable"] = roster.at("reached").size();
  }
}

void AddOldPeerFields(Json& peers) {
  for (Json& peer : peers) CopyField(peer, "roster_epoch", "epoch");
}

void AddOldDrillFields(Json& report) {
  for (Json& count : report["counts"]) {
    CopyField(count, "faulty", "liars");
    for (Json& round : count["rounds"]) CopyField(round, "winner_is_faulty", "winner_is_liar");
  }
}

}  // namespace decentd
