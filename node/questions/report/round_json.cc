#include "node/questions/report/round_json.h"

#include "absl/strings/str_cat.h"
#include "node/questions/report/json.h"
#include "node/base/json/reader.h"

namespace decentd {
namespace {

Json Account(const std::string& account) { return account.empty() ? Json() : ParseJson<Json>(account); }

}  // namespace

std::string RoundJson(const RoundSummary& round, const std::string& account,
                      const std::vector<StoredEvidence>& evidence, const Roster& roster,
                      const std::vector<std::string>& ignored, const Json& warnings) {
  Json json = ToJson(round);
  if (!ignored.empty()) json["ignored"] = ignored;
  if (!warnings.empty()) json["warnings"] = warnings;
  json["decent"] = Account(account);
  json["evidence"] = Json::array();
  for (const StoredEvidence& one : evidence) {
    // A round of another roster has other nodes.
    const bool known = round.cluster_id == roster.cluster_id() && one.author.value < roster.n();
    json["evidence"].push_back(ToJson(one));
    json["evidence"].back()["author"] = known ? Json(roster.node(one.author).name) : Json();
  }
  return absl::StrCat(Dump(json), "\n");
}

std::string RoundsJson(const FoundRounds& found, Expand expand,
                       const std::vector<std::string>& accounts, bool has_more) {
  const std::vector<RoundSummary>& rounds = found.rounds;
  Json data = Json::array();
  for (size_t i = 0; i < rounds.size(); ++i) {
    Json json = ToJson(rounds[i]);
    if (const auto folded = found.runs.find(rounds[i].id); folded != found.runs.end()) {
      const FoldedRun& run = folded->second;
      json["run"] = {{"id", run.id}, {"kind", run.kind}, {"rounds", run.rounds}};
      if (run.kind == kConversationKind) {
        json["run"].update({{"question", run.question},
                            {"turns", run.turns},
                            {"cost_usd", static_cast<double>(run.micro_usd) / 1e6},
                            {"cost_known", !run.cost_unknown}});
      }
    }
    if (expand != Expand::kNothing) {
      json[expand == Expand::kDecent ? "decent" : "result"] = Account(accounts[i]);
    }
    data.push_back(std::move(json));
  }
  Json json = {{"object", "list"}, {"data", std::move(data)}};
  json["first_id"] = rounds.empty() ? Json() : Json(rounds.front().id.Hex());
  json["last_id"] = rounds.empty() ? Json() : Json(rounds.back().id.Hex());
  json["has_more"] = has_more;
  json["complete"] = found.complete;
  return absl::StrCat(Dump(json), "\n");
}

std::string EventText(const RoundId& round, const RoundEvent& event) {
  Json json = ToJson(event);
  json["round_id"] = round.Hex();
  return absl::StrCat("id: ", event.seq, "\nevent: ", EventName(event.type), "\ndata: ", Dump(json),
                      "\n\n");
}

}  // namespace decentd
