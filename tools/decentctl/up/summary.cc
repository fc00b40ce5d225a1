#include "tools/decentctl/up/summary.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "node/config/list_prices.h"
#include "node/config/roster_words.h"
#include "node/core/confidence.h"
#include "node/questions/asking/audience.h"
#include "node/questions/asking/model_names.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/up/next_roster.h"
#include "tools/decentctl/view/roster_effects.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd::up {
namespace {

// Whether different models have a file or folder with this name, such as "model-q4.gguf".
bool IsCommonName(std::string_view name) {
  constexpr std::string_view kWords[] = {"checkpoint", "consolidated", "final",  "ggml",   "gguf",
                                         "hf",         "latest",       "main",   "merged", "model",
                                         "pytorch",    "snapshots",    "weights"};
  return std::ranges::count(kWords, name.substr(0, name.find_first_of(".-_"))) > 0;
}

constexpr std::string_view kListed = " (list price)", kUnknownPrice = "unknown";

std::string RoleOfMember(const Roster& roster, const std::string& name) {
  const std::optional<NodeIndex> member = roster.FindName(name);
  if (!member) return "";
  const RosterNode& node = roster.node(*member);
  if (node.worker) return node.evaluator ? "worker and evaluator" : "worker";
  return node.evaluator ? "evaluator" : "";
}

// For the members that stay. A hook's judges are the only stored receivers that depend on a role.
std::string DescribeNewRoles(const Roster& before, const Roster& after, const MemberList& staying) {
  std::vector<std::string> changes;
  bool changes_judges = false;
  for (const WantedMember& member : staying) {
    const std::string old_role = RoleOfMember(before, member.name);
    const std::string role = RoleOfMember(after, member.name);
    if (role == old_role) continue;
    changes.push_back(Concat(member.name, " now works as ", role));
    changes_judges |= role == "worker" || old_role == "worker";
  }
  if (changes.empty()) return "";
  return Concat(Join(changes, ", "), ".",
                changes_judges ? " Agents' hooks need 'decentctl hook install'." : "");
}

std::string DescribeMembers(const Plan& plan, bool services) {
  std::vector<TextTable::Column> columns = {
      {"node"}, {"model", TextTable::Align::kLeft, 80}, {"a million tokens"}};
  const bool separate_roles = HasSeparateRoles(plan.roster.nodes());
  if (separate_roles) columns.insert(columns.begin() + 1, TextTable::Column{"role"});
  if (services) columns.push_back({"service"});
  TextTable table(columns);
  const auto add_row = [&](const NodeConfig& config, std::vector<std::string> cells) {
    if (separate_roles) cells.insert(cells.begin() + 1, RoleOfMember(plan.roster, config.name));
    table.Add(cells);
  };
  bool listed = false, unknown = false, has_plan = false;
  const auto add = [&](const std::string& name, const NodeConfig& config, size_t node) {
    const std::string price =
        PriceInWords(config.answer_model ? *config.answer_model : config.judge_model->backend);
    listed |= price.ends_with(kListed);
    has_plan |= !AgentsOf(config).empty();
    unknown |= price == kUnknownPrice;
    add_row(config, {name, ModelLabel(config), price, NameOfNode(node)});
  };
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    const NodeConfig& config = plan.nodes[i].config;
    if (!config.answer_model && !config.judge_model) {
      add_row(config, {config.name, "none: a witness, which only votes", "", NameOfNode(i)});
      continue;
    }
    add(config.name, config, i);
    if (!config.answer_model || !config.judge_model) continue;
    NodeConfig judge = config;
    judge.answer_model.reset();
    if (ModelLabel(judge) != ModelLabel(config) ||
        PriceInWords(judge.judge_model->backend) != PriceInWords(*config.answer_model)) {
      add(config.name + " judges", judge, i);
    }
  }
  std::vector<std::string> notes;
  if (listed) {
    notes = {Concat("Costs are estimates. The list prices are those of ", ListPrices().date, ","),
             Concat("from ", ListPrices().source, ".")};
  }
  if (unknown) {
    notes.emplace_back("Cost limits miss unknown prices. Set them in node.yaml: prices.");
    notes.emplace_back("For example: prices: {prompt: 0.1, completion: 0.5}");
  }
  if (has_plan) {
    notes.emplace_back("A plan is for your own use. Check its terms.");
    notes.emplace_back("It can bill usage credits, which cost limits miss.");
  }
  if (notes.empty()) return table.ToString(2);
  return Concat(table.ToString(2), "\nPrices      ", Join(notes, "\n            "));
}

// A member counts for its answering model and for its judging model.
std::vector<SharedModel> ModelsOfPlan(const Plan& plan) {
  std::vector<SharedModel> models;
  std::vector<std::string> weights;  // of the models
  const auto add = [&](const NodeConfig& config) {
    std::string name = WeightsOf(config);
    if (name.empty()) return;
    std::ranges::replace(name, '/', ' ');  // the remaining path belongs to the name
    // As for the level of confidence, each scripted member has a script of its own.
    if (name == "scripted") name = config.name + " with its script";
    const auto same = std::ranges::find_if(weights, [&](const std::string& other) {
      return CountModels(std::vector<std::string_view>{other, name}) == 1;
    });
    const auto index = static_cast<size_t>(same - weights.begin());
    if (index == models.size()) {
      weights.push_back(name);
      models.push_back({ModelLabel(config)});
    }
    std::string& label = models[index].model;  // the same weights can have several names
    if (!ContainsAny(label, {ModelLabel(config)})) Append(label, " or ", ModelLabel(config));
    std::vector<std::string>& members = models[index].members;
    if (members.empty() || members.back() != config.name) members.push_back(config.name);
  };
  for (const PlannedNode& node : plan.nodes) {
    NodeConfig config = node.config;
    add(config);
    config.answer_model.reset();
    add(config);
  }
  return models;
}

std::vector<std::string> FaultsOfPlan(const Plan& plan) {
  if (HasSeparateRoles(plan.roster.nodes())) return FaultsOfRoles(ModelsOfPlan(plan), plan.roster);
  const int models = ToleratedModels(plan), nodes = plan.roster.f();
  if (models > 0) {
    return {Concat(FormatCount(models, "faulty model"), " (lying, failing or silent), or ",
                   FormatCount(nodes, "stopped node"), ".")};
  }
  return {Concat(nodes > 0 ? FormatCount(nodes, "stopped node") + ", but " : "", "no faulty model",
                 WhyNoFaultyModel(ModelsOfPlan(plan), plan.roster))};
}

std::string DescribeUpgrade(const RosterParameters& before, const RosterParameters& after,
                            const Screen& screen) {
  if (after.version == before.version) return "";
  std::string text =
      Concat("The roster has moved from version ", before.version, " to ", after.version);
  if (after.rule != before.rule) Append(text, ", with the rule ", RuleName(after.rule));
  if (after.majority && !before.majority) Append(text, ", and has gained the option majority");
  return screen.Entry(
      "Upgraded    ",
      text + ". Earlier rounds stay valid. Clients on other machines need the new roster.");
}

}  // namespace

// Providers offer the same model under names with different prefixes, and servers in different
// folders.
std::string WeightsOf(const NodeConfig& config) {
  const auto servers = ServersOf(config);
  std::string label = LowerCase(ModelLabel(config));
  std::vector<std::string_view> parts = Split(label, '/');
  std::erase(parts, "");
  if (parts.empty()) return label;
  auto first = parts.end() - 1;
  while (first != parts.begin() && IsCommonName(*first)) --first;
  parts.erase(parts.begin(), first);
  std::string name = Join(parts, "/");
  if (name.ends_with(":latest")) name.erase(name.rfind(':'));
  // The last colon begins an empty tag, so that the port does not count as one.
  return name == "default" && !servers.empty() ? servers.front()->url + ":" : name;
}

std::string PriceInWords(const ModelBackend& model) {
  if (std::holds_alternative<ScriptedBackend>(model)) return "free";
  const auto* server = std::get_if<OpenAiBackend>(&model);
  if (server == nullptr) {
    return std::get<ExecBackend>(model).agent.empty() ? "as the program reports" : "in your plan";
  }
  const std::optional<Prices> prices = server->PricesFor(0);
  const bool own = prices && (server->prompt_price || server->completion_price);
  if (!own && server->requirements.Has(Quirk::kReportsCost)) return "as the provider reports";
  if (!prices) return std::string(kUnknownPrice);
  if (prices == Prices{} && !own) return "free";
  return Concat("$", prices->prompt, " in, $", prices->completion, " out",
                own ? " (node.yaml)" : kListed);
}

int ToleratedModels(const Plan& plan) { return ToleratedAmong(ModelsOfPlan(plan), plan.roster); }

int ToleratedModels(const Plan& plan, Phase phase) {
  return ToleratedInRole(ModelsOfPlan(plan), plan.roster, phase);
}

std::string DescribeChange(const Roster& before, const Roster& after, const Screen& screen) {
  const AudienceChange change = CompareAudience(after, AudienceOf(before, {}), {});
  std::string text = DescribeUpgrade(before.parameters(), after.parameters(), screen);
  if (!change.further.empty()) {
    text += screen.Entry(
        "Added       ",
        PrintableLine(ListOfModels(change.further)) +
            ". New questions go there too. Conversations, tables and reviewed clones need your "
            "consent for a model that is new to them, and agents' hooks need 'decentctl hook "
            "install'.");
  }
  for (const WantedMember& member : change.further) {
    if (WithoutServerMark(*member.model) == *member.model) continue;
    text +=
        screen.Entry("            ", Concat("The name of ", member.name,
                                            "'s model has meant another server, so choose it as ",
                                            PrintableLine(*member.model), "."));
  }
  if (!change.lost.empty()) {
    text += screen.Entry("Removed     ",
                         PrintableLine(ListOfModels(change.lost)) +
                             ". Requests with these names fail. A conversation continues with its "
                             "other members, if these can answer and judge. A hook that has lost a "
                             "judge holds each call until you install it again.");
  }
  if (const std::string roles = DescribeNewRoles(before, after, change.left); !roles.empty()) {
    text += screen.Entry("Roles       ", roles);
  }
  for (const auto& [name, faulty] :
       {std::pair("faulty_workers", &RosterParameters::faulty_workers),
        std::pair("faulty_evaluators", &RosterParameters::faulty_evaluators)}) {
    if (before.parameters().*faulty == -1 || after.parameters().*faulty != -1) continue;
    text += screen.Entry("Reset       ", Concat(name, " was ", before.parameters().*faulty,
                                                ", and has its default for these models again."));
  }
  return text;
}

std::string DescribeCouncil(const Plan& plan, const Screen& screen, bool services) {
  std::string text = DescribeMembers(plan, services) + "\n";
  const RosterParameters& parameters = plan.roster.parameters();
  if (parameters.rule != DefaultRuleOf(parameters.version)) {
    text += screen.Entry("Rule        ", RuleName(parameters.rule));
  }
  std::vector<std::string> faults = FaultsOfPlan(plan);
  if (ToleratedModels(plan) > 0) faults.push_back(LiesInWords(plan.roster));
  faults.emplace_back(
      "All nodes run on this machine. An attacker who controls it controls the council.");
  for (size_t i = 0; i < faults.size(); ++i) {
    text += screen.Entry(i == 0 ? "Withstands  " : "            ", faults[i]);
  }
  return text;
}

}  // namespace decentd::up
