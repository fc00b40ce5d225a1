#include "node/report/selection_json.h"

#include <array>
#include <set>
#include <string>
#include <utility>

#include "node/core/candidates.h"
#include "node/proof/delivery.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// Sheets of older rosters do not show whether a judge has read only a part.
Json ReadCompletely(const CheckedBundle& bundle) {
  if (bundle.verdict.unjudged()) return {};
  for (const AggregateSheet& sheet : bundle.input->sheets) {
    for (const SheetEntry& entry : sheet.entries) {
      if (entry.partial || entry.declined) return false;
    }
  }
  return bundle.roster.Allows(Feature::kSheetNotes) ? Json(true) : Json();
}

Json AssuranceJson(const Assurance& assurance, const Answer& winner) {
  Json calls = Json::array();
  for (const Assurance::Call& call : assurance.calls) {
    calls.push_back({{"name", winner.tool_calls[calls.size()].name},
                     {"level", LevelName(call.level)},
                     {"proposers", call.proposers},
                     {"require_agreed", call.require_agreed}});
  }
  return {{"level", LevelName(assurance.level)},
          {"delivered", assurance.withheld == Withheld::kNo},
          {"withheld", OrNull(std::string(WithheldName(assurance.withheld)))},
          {"approvals", assurance.approvals},
          {"min_approvals", assurance.min_approvals},
          {"min_proposers", assurance.min_proposers},
          {"calls", std::move(calls)}};
}

// A scorer is "MODEL PROMPT". Servers put different prefixes before the name of the same model.
std::string ModelOfScorer(std::string_view scorer) {
  const std::string_view model = scorer.substr(0, scorer.rfind(' '));
  return LowerCase(model.substr(model.rfind('/') + 1));
}

}  // namespace

void AddPanels(const CheckedBundle& bundle, Json& report) {
  std::set<std::string> models;
  size_t named = 0;
  for (const auto& [author, propose] : bundle.sheets) {
    const auto* sheet = std::get_if<Sheet>(&propose.payload);
    if (sheet == nullptr || ModelOfScorer(sheet->scorer).empty()) continue;
    models.insert(ModelOfScorer(sheet->scorer));
    ++named;
  }
  const bool shared = models.size() < named;
  const bool known = shared || (named > 1 && named == bundle.verdict.sheet_count);
  const Roster& roster = bundle.roster;
  report["judged"] = bundle.aggregate && !bundle.verdict.unjudged();
  report["judge_models"] = models.size();
  report["independent_judges"] = known ? Json(!shared) : Json();
  report["majority"] = roster.parameters().majority;
  report["tolerated"] = {{"nodes", roster.f()},
                         {"workers", roster.panel_faulty(Phase::kAnswer)},
                         {"judges", roster.panel_faulty(Phase::kSheet)}};
  report["witnesses"] = Json::array();
  for (const RosterNode& node : roster.nodes()) {
    if (!node.worker && !node.evaluator) report["witnesses"].push_back(node.name);
  }
}

void AddSelection(const CheckedBundle& bundle, Json& report) {
  for (const char* name : {"support", "read_completely", "assurance"}) report[name] = nullptr;
  if (!bundle.aggregate) return;
  const size_t winner = bundle.aggregate->ranking.front();
  Json agents = Json::array();
  for (const size_t position : bundle.aggregate->support[winner]) {
    agents.push_back(AuthorName(bundle.roster, bundle.input->answers[position].author));
  }
  report["support"] = {{"members", agents.size()}, {"agents", agents}};
  report["read_completely"] = ReadCompletely(bundle);
  if (const std::optional<Assurance> assurance = AssuranceOf(bundle)) {
    report["assurance"] = AssuranceJson(*assurance, AnswerAt(bundle, winner));
  }
}

Json LossJson(Loss loss) {
  constexpr std::array kLosses{"", "outvoted", "unapproved", "scores", "support", "lot"};
  return OrNull(std::string(kLosses[static_cast<size_t>(loss)]));
}

Json ProposedCallsJson(const std::vector<ToolCall>& calls) {
  Json json = Json::array();
  for (const ToolCall& call : calls) {
    json.push_back({{"name", call.name}, {"arguments", call.arguments}});
  }
  return json;
}

Json ProposalsJson(const CheckedBundle& bundle) {
  Json json = Json::array();
  for (const size_t position : bundle.aggregate->ranking) {
    const Answer& answer = AnswerAt(bundle, position);
    json.push_back({{"agent", AuthorName(bundle.roster, bundle.input->answers[position].author)},
                    {"content", answer.text},
                    {"tool_calls", ProposedCallsJson(answer.tool_calls)}});
  }
  return json;
}

}  // namespace decentd
