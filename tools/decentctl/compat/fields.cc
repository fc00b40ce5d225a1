#include "tools/decentctl/compat/fields.h"

#include <map>
#include <string>

#include "node/core/candidates.h"
#include "node/proof/flip_margin.h"

namespace decentd {
namespace {

void CopyField(Json& object, const char* name, const char* old_name) {
  // A copy, because the insertion moves the other values.
  if (object.contains(name)) object[old_name] = Json(object[name]);
}

std::string OldWord(const Json& word) {
  static const std::map<std::string, std::string> kWords = {
      {"failed", "model failed"},
      {"timed_out", "model timed out"},
      {"unusable", "reply unusable"},
      {"over_budget", "over its budget"},
      {"not_configured", "no model configured"},
      {"shutting_down", "shutting down"},
      {"soft_deadline", "soft"},
      {"absence", "absent"},
      {"hard_deadline", "hard"}};
  const auto found = kWords.find(word.get<std::string>());
  return found == kWords.end() ? word.get<std::string>() : found->second;
}

Json OldUsage(const Usage& usage) {
  Json json = Json::object();
  if (usage.prompt_tokens) json["prompt_tokens"] = *usage.prompt_tokens;
  if (usage.completion_tokens) json["completion_tokens"] = *usage.completion_tokens;
  if (usage.cost_micro_usd) json["cost_micro_usd"] = *usage.cost_micro_usd;
  if (usage.elapsed_ms) json["elapsed_ms"] = *usage.elapsed_ms;
  return json;
}

// `part`: "answer" or "sheet".
void AddOldPhase(Json& report, const std::string& part, bool ran) {
  Json old = {{"panel", report.at(part + "s").at("expected")},
              {"ran", ran},
              {"abstained", Json::array()},
              {"missing", Json::array()},
              {"closed", Json::object()}};
  for (const Json& agent : report.at("agents")) {
    const Json& own = agent.at(part);
    if (own.is_null()) continue;
    if (own.at("status") == "missing") old["missing"].push_back(agent.at("agent"));
    if (own.at("status") != "abstained") continue;
    old["abstained"].push_back(
        {{"node", agent.at("agent")},
         {"reason", OldWord(own.at("reason"))},
         {"detail", own.at("detail").is_null() ? Json("") : own.at("detail")}});
  }
  for (const Json& signer : report.at("signed_by")) {
    const Json& closed = signer.at(part + "s_closed");
    if (!closed.is_null()) old["closed"][signer.at("agent").get<std::string>()] = OldWord(closed);
  }
  report[part + "s"].update(old);
}

void AddOldScores(Json& report, const CheckedBundle& bundle) {
  report["ranking"] = Json::array();
  if (!bundle.input || !bundle.aggregate) return;
  for (const size_t position : bundle.aggregate->ranking) {
    const AggregateAnswer& ranked = bundle.input->answers[position];
    for (const auto& [author, propose] : bundle.answers) {
      if (author != ranked.author) continue;
      const auto& answer = std::get<Answer>(propose.payload);
      report["ranking"].push_back(
          {{"rank", report["ranking"].size() + 1},
           {"node", AuthorName(bundle.roster, author)},
           {"index", author.value},
           {"score", static_cast<double>(bundle.aggregate->shown_scores[position]) / 1e6},
           {"digest", ranked.digest.Hex()},
           {"model", answer.model},
           {"finish_reason", answer.finish_reason},
           {"usage", OldUsage(answer.usage)},
           {"text", answer.text}});
    }
  }
  for (size_t i = 0; i < bundle.input->sheets.size(); ++i) {
    report["sheet_distance"][bundle.roster.node(bundle.input->sheets[i].author).name] =
        static_cast<double>(bundle.aggregate->sheet_distance[i]) / 1e6;
  }
}

}  // namespace

void AddOldProofFields(Json& report, const CheckedBundle& bundle) {
  CopyField(report, "roster_epoch", "epoch");
  CopyField(report, "status", "outcome");
  report["quorum"] = bundle.roster.quorum();
  AddOldPhase(report, "answer", /*ran=*/true);
  AddOldPhase(report, "sheet", bundle.verdict.outcome != Outcome::kTooFewAnswers);
  AddOldScores(report, bundle);
}

void AddOldReplayFields(Json& replay, const CheckedBundle& bundle, Rule rule,
                        const AggregateResult& replayed) {
  replay["flip_margin"] =
      OrNull(FlipMargin(bundle, bundle.verdict.rule, bundle.aggregate->ranking.front()));
  replay["replayed_flip_margin"] = OrNull(FlipMargin(bundle, rule, replayed.ranking.front()));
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
