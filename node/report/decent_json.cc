#include "node/report/decent_json.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/report/json.h"
#include "node/report/selection_json.h"
#include "node/core/candidates.h"
#include "node/proof/causes.h"
#include "node/proof/flip_margin.h"

namespace decentd {
namespace {

using Json = nlohmann::ordered_json;

constexpr double kMicro = 1e6;
// A sheet is an outlier when it is further off than this many points, and than so many times the
// round's median sheet.
constexpr int64_t kOutlierMicroPoints = 1'000'000;
constexpr int64_t kOutlierTimes = 3;

Json Points(int64_t micro) { return static_cast<double>(micro) / kMicro; }

void AddUsage(const Usage& usage, Json& json) {
  json["prompt_tokens"] = OrNull(usage.prompt_tokens);
  json["completion_tokens"] = OrNull(usage.completion_tokens);
  json["cost_usd"] =
      usage.cost_micro_usd ? Json(static_cast<double>(*usage.cost_micro_usd) / kMicro) : Json();
  json["elapsed_ms"] = OrNull(usage.elapsed_ms);
}

// The parts of the aggregate by the nodes that they are about.
class Scores {
 public:
  explicit Scores(const CheckedBundle& bundle) : bundle_(bundle) {
    if (!bundle.aggregate) return;
    const AggregateResult& result = *bundle.aggregate;
    for (size_t place = 0; place < result.ranking.size(); ++place) {
      rank_[AnswerAt(result.ranking[place])] = place;
    }
    std::vector<int64_t> distances = result.sheet_distance;
    if (distances.empty()) return;
    for (size_t i = 0; i < distances.size(); ++i) {
      sheet_[bundle.input->sheets[i].author] = i;
    }
    const auto middle = distances.begin() + static_cast<std::ptrdiff_t>(distances.size() / 2);
    std::nth_element(distances.begin(), middle, distances.end());
    outlier_above_ = std::max(kOutlierMicroPoints, kOutlierTimes * *middle);
  }

  void AddAnswer(NodeIndex author, Json& json) const {
    const auto found = rank_.find(author);
    const bool ranked = found != rank_.end();
    json["robust_score"] = ranked && !sheet_.empty() ? Points(ShownAt(found->second)) : Json();
    json["rank"] = ranked ? Json(found->second + 1) : Json();
    const size_t position = ranked ? bundle_.aggregate->ranking[found->second] : 0;
    json["support"] = ranked ? Json(bundle_.aggregate->support[position].size()) : Json();
    json["lost_by"] = ranked ? LossJson(bundle_.aggregate->losses[position]) : Json();
  }

  void AddSheet(NodeIndex author, Json& json) const {
    const auto found = sheet_.find(author);
    const bool counted = found != sheet_.end();
    const int64_t distance = counted ? bundle_.aggregate->sheet_distance[found->second] : 0;
    json["distance"] = counted ? Points(distance) : Json();
    json["outlier"] = counted && distance > outlier_above_;
    for (const char* name : {"declined", "prefers", "partial"}) json[name] = Json::array();
    for (const char* name : {"scores", "reasons"}) json[name] = Json::object();
    if (!counted) return;
    for (NodeIndex node : Preferred(found->second)) {
      json["prefers"].push_back(AuthorName(bundle_.roster, node));
    }
    for (const SheetEntry& entry : bundle_.input->sheets[found->second].entries) {
      const uint64_t total = std::accumulate(entry.scores.begin(), entry.scores.end(), uint64_t{0});
      const std::string name = AuthorName(bundle_.roster, entry.author);
      json["scores"][name] =
          static_cast<double>(total) / (1e3 * static_cast<double>(entry.scores.size()));
      if (entry.declined) json["declined"].push_back(name);
      if (entry.partial) json["partial"].push_back(name);
      if (!entry.reason.empty()) json["reasons"][name] = entry.reason;
    }
  }

  // Evaluators whose own sheet puts another answer first.
  Json Dissent() const {
    Json agents = Json::array();
    for (const auto& [author, i] : sheet_) {
      const std::vector<NodeIndex> preferred = Preferred(i);
      if (std::find(preferred.begin(), preferred.end(), Winner()) == preferred.end()) {
        agents.push_back(bundle_.roster.node(author).name);
      }
    }
    return {{"sheets", agents.size()}, {"agents", std::move(agents)}};
  }

  NodeIndex Winner() const { return AnswerAt(bundle_.aggregate->ranking.front()); }

 private:
  NodeIndex AnswerAt(size_t position) const { return bundle_.input->answers[position].author; }
  int64_t ShownAt(size_t place) const {
    return bundle_.aggregate->shown_scores[bundle_.aggregate->ranking[place]];
  }

  // The answers that this sheet gives the most points to.
  std::vector<NodeIndex> Preferred(size_t sheet) const {
    uint64_t most = 0;
    std::vector<NodeIndex> preferred;
    for (const SheetEntry& entry : bundle_.input->sheets[sheet].entries) {
      uint64_t total = 0;
      for (uint32_t score : entry.scores) total += score;
      if (total > most || preferred.empty()) preferred.clear();
      if (total >= most || preferred.empty()) preferred.push_back(entry.author);
      most = std::max(most, total);
    }
    return preferred;
  }

  const CheckedBundle& bundle_;
  std::map<NodeIndex, size_t> rank_, sheet_;
  int64_t outlier_above_ = 0;
};

// What one node brought to one phase: null where the panel is without it, or the phase did not run.
Json PartJson(const CheckedBundle& bundle, Phase phase, NodeIndex node, const Scores& scores) {
  const bool answers = phase == Phase::kAnswer;
  if (!WasAsked(bundle, phase, node)) return {};
  const Propose* propose = ProposalOf(bundle, phase, node);
  Json json = {{"status", propose == nullptr  ? "missing"
                          : propose->usable() ? "usable"
                                              : "abstained"},
               {"reason", nullptr},
               {"detail", nullptr}};
  std::string maker, finish_reason;
  if (propose == nullptr) {
    json["reason"] = "not_certified_in_time";
  } else if (const auto* abstain = std::get_if<Abstain>(&propose->payload)) {
    json["reason"] = AbstainReasonName(abstain->reason);
    if (!abstain->detail.empty()) json["detail"] = abstain->detail;
  } else if (const auto* answer = std::get_if<Answer>(&propose->payload)) {
    maker = answer->model;
    finish_reason = answer->finish_reason;
  } else if (const auto* sheet = std::get_if<Sheet>(&propose->payload)) {
    maker = sheet->scorer;
  }
  json[answers ? "model" : "scorer"] = maker.empty() ? Json() : Json(maker);
  if (answers) json["finish_reason"] = finish_reason.empty() ? Json() : Json(finish_reason);
  answers ? scores.AddAnswer(node, json) : scores.AddSheet(node, json);
  AddUsage(propose == nullptr ? Usage{} : ReportedUsage(*propose), json);
  return json;
}

Json AgentsJson(const CheckedBundle& bundle, const Scores& scores) {
  Json agents = Json::array();
  (bundle.roster.panel(Phase::kAnswer) | bundle.roster.panel(Phase::kSheet))
      .ForEach([&](NodeIndex node) {
        const Bill sum = BillOf(bundle, node);
        Json agent = {{"agent", bundle.roster.node(node).name}, {"index", node.value}};
        agent["answer"] = PartJson(bundle, Phase::kAnswer, node, scores);
        agent["sheet"] = PartJson(bundle, Phase::kSheet, node, scores);
        agent["prompt_tokens"] = sum.tokens_known ? Json(sum.prompt_tokens) : Json();
        agent["completion_tokens"] = sum.tokens_known ? Json(sum.completion_tokens) : Json();
        agent["cached_tokens"] = sum.cached_tokens;
        agent["discarded_tokens"] = sum.discarded_tokens;
        agent["cost_usd"] = OrNull(sum.usd());
        agent["cost_known"] = sum.cost_known;
        agents.push_back(std::move(agent));
      });
  return agents;
}

// The answers of the query, if the members only scored them.
Json CandidatesJson(const CheckedBundle& bundle, const Scores& scores) {
  Json candidates = Json::array();
  for (const auto& [author, propose] : bundle.answers) {
    Json candidate = {{"name", AuthorName(bundle.roster, author)}};
    scores.AddAnswer(author, candidate);
    candidates.push_back(std::move(candidate));
  }
  return candidates;
}

// Members of the panels without a usable contribution, and why.
Json MissingJson(const Json& agents) {
  Json missing = Json::array();
  for (const char* what : {"answer", "sheet"}) {
    for (const Json& agent : agents) {
      const Json& part = agent[what];
      if (part.is_null() || part["status"] == "usable") continue;
      missing.push_back({{"agent", agent["agent"]}, {"missing", what}, {"reason", part["reason"]}});
    }
  }
  return missing;
}

// The same members by cause, as people read it.
Json CausesJson(const CheckedBundle& bundle) {
  Json causes = Json::array();
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : CausesOf(bundle, phase)) {
      Json agents = Json::array();
      for (const NodeIndex node : cause.members) agents.push_back(bundle.roster.node(node).name);
      causes.push_back({{"missing", phase == Phase::kAnswer ? "answer" : "sheet"},
                        {"agents", std::move(agents)},
                        {"cause", cause.text},
                        {"text", DescribeCause(cause, bundle.roster, phase)}});
    }
  }
  return causes;
}

// The nodes that signed the decision, and why each of them ended the phases.
Json SignersJson(const CheckedBundle& bundle) {
  const bool scored =
      bundle.verdict.outcome != Outcome::kTooFewAnswers && !bundle.verdict.unjudged();
  Json signers = Json::array();
  for (const auto& decision : bundle.decisions) {
    signers.push_back(
        {{"agent", bundle.roster.node(decision.author()).name},
         {"answers_closed", ClosedName(decision->closed_answers)},
         {"sheets_closed", scored ? Json(ClosedName(decision->closed_sheets)) : Json()}});
  }
  return signers;
}

// Of a round that failed: its answers, without an order.
Json UnscoredAnswers(const CheckedBundle& bundle) {
  Json answers = Json::array();
  for (const auto& [author, propose] : bundle.answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer == nullptr) continue;
    answers.push_back({{"agent", AuthorName(bundle.roster, author)},
                       {"model", answer->model},
                       {"finish_reason", answer->finish_reason},
                       {"content", answer->text}});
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

}  // namespace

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

Json DecentJson(const CheckedBundle& bundle) {
  const Verdict& verdict = bundle.verdict;
  const Scores scores(bundle);
  const bool decided = bundle.aggregate.has_value();
  Json json = {
      {"round_id", bundle.round.Hex()},
      {"cluster_id", bundle.roster.cluster_id().Hex()},
      {"roster_epoch", bundle.roster.epoch()},
      {"status", OutcomeName(verdict.outcome)},
      {"rule", RuleName(verdict.rule)},
      {"committee", bundle.query.committee},
      {"answers", {{"received", verdict.answer_count}, {"expected", verdict.workers}}},
      {"sheets", {{"received", verdict.sheet_count},
                  {"expected", verdict.unjudged() ? 0 : verdict.evaluators}}},
      {"winner", decided ? Json(AuthorName(bundle.roster, scores.Winner())) : Json()},
      {"robust_score", Json()},
      {"tie", decided ? Json(bundle.aggregate->tie) : Json()},
      {"contested", decided && bundle.aggregate->contested ? Json(*bundle.aggregate->contested)
                                                           : Json()},
      {"certificate", static_cast<int>(bundle.decisions.size()) >= bundle.roster.quorum() &&
                          bundle.authenticated},
      {"signed_by", SignersJson(bundle)}};
  if (decided && !verdict.unjudged()) {
    json["robust_score"] =
        Points(bundle.aggregate->shown_scores[bundle.aggregate->ranking.front()]);
  }
  json["dissent"] = scores.Dissent();
  AddSelection(bundle, json);
  AddPanels(bundle, json);
  json["agents"] = AgentsJson(bundle, scores);
  if (!bundle.query.candidates.empty()) json["candidates"] = CandidatesJson(bundle, scores);
  json["missing_agents"] = MissingJson(json["agents"]);
  json["causes"] = CausesJson(bundle);
  if (!decided) json["unscored_answers"] = UnscoredAnswers(bundle);
  json["pictures"] = PicturesJson(bundle.query);
  SetBill(BillOf(bundle), json);
  json["flip_margin"] =
      decided ? OrNull(FlipMargin(bundle, verdict.rule, bundle.aggregate->ranking.front())) : Json();
  return json;
}

}  // namespace decentd
