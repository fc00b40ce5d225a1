// decentctl models: the models that this machine can use, and a council of three of them.
#include <algorithm>
#include <future>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/config/list_prices.h"
#include "node/config/providers.h"
#include "node/config/stored_keys.h"
#include "node/llm/backends/exec/agent.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/models.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/up/model_check.h"
#include "tools/decentctl/up/summary.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd::up {
namespace {

constexpr size_t kSuggestedModels = 3;

struct UsableModel {
  std::string argument;  // for `up`
  std::string access;    // "login", "variable", "stored key" or "server"
  NodeConfig config;
};

// With these, one plan or key is enough for a council.
std::vector<std::string> UsualModels(const std::string& source, std::string_view example) {
  const std::map<std::string, std::vector<std::string>> further = {
      {"claude-code", {"opus", "haiku"}},
      {"codex", {"gpt-6.1-terra", "gpt-6-luna"}},
      {"openai", {"gpt-6.1-sol", "gpt-6.1-terra"}},
      {"anthropic", {"claude-opus-5-5", "claude-haiku-5-5"}},
      {"gemini", {"gemini-pro-latest", "gemini-flash-lite-latest"}},
      {"deepseek", {"deepseek-v4-pro"}},
      {"mistral", {"mistral-large-latest", "mistral-medium-latest"}},
      {"groq", {"qwen/qwen3.8-27b", "openai/gpt-oss-20b"}},
      {"xai", {"grok-4.6", "grok-4.5"}},
      {"openrouter", {"anthropic/claude-sonnet-5.5", "google/gemini-3.8-flash"}}};
  std::vector<std::string> models;
  if (further.contains(source)) models = further.at(source);
  models.emplace(models.begin(), example);
  return models;
}

// The checks of `up` also apply to the names that a server sends.
absl::StatusOr<NodeConfig> ConfigOfArgument(const std::string& argument) {
  Site site;
  site.offers_plans = true;
  const auto members = ParseMembers({argument}, site, ProcessEnvironment());
  return members.ok() ? ConfigWithOnly(members->front(), 0) : members.status();
}

std::vector<std::string> ChatModelsAt(const OpenAiBackend& server) {
  std::vector<std::string> names = doctor::ListedModels(server);
  if (std::ranges::count(names, "decent") > 0) return {};  // a node of a council
  std::erase_if(names, [](const std::string& name) {
    return ContainsAny(LowerCase(name), {"embed", "rerank", "bge-", "minilm", "whisper"});
  });
  return names;
}

class ModelSearch {
 public:
  explicit ModelSearch(const Context& context) : context_(context) {}

  std::vector<UsableModel> Run() {
    for (const PlanAgent& agent : kPlanAgents) AddPlan(agent);
    // A server that does not reply delays the command only once.
    std::vector<std::pair<std::string, std::future<std::vector<std::string>>>> lists;
    for (const Provider& provider : Providers()) {
      const auto config = ConfigOfArgument(Concat(provider.name, "/", provider.example));
      if (!config.ok()) {
        context_.Warn(PrintableLine(Concat(provider.name, ": ", MessageOf(config.status()))));
      } else if (provider.key_env.empty()) {
        lists.emplace_back(provider.name,
                           std::async(std::launch::async, ChatModelsAt, *ServersOf(*config)[0]));
      } else {
        AddHosted(provider, *config);
      }
    }
    for (auto& [provider, names] : lists) Add(provider, names.get(), "server");
    return std::move(models_);
  }

 private:
  void AddPlan(const PlanAgent& agent) {
    const std::string name(agent.name);
    if (InstalledProgram(agent, ProcessEnvironment()).empty()) return;
    if (llm::DialectOf(agent).has_login()) {
      Add(name, UsualModels(name, agent.example), "login");
    } else {
      context_.Warn(
          Concat(name, " is installed, but not logged in to a plan; run '", agent.login, "'"));
    }
  }

  void AddHosted(const Provider& provider, const NodeConfig& config) {
    const Environment environment = ProcessEnvironment();
    const OpenAiBackend& server = *ServersOf(config)[0];
    const bool has_variable = !environment(server.api_key_env).value_or("").empty();
    if (!has_variable && !HasStoredKey(KeyOwnerOf(server, environment), environment)) return;
    if (const absl::Status status = CheckModelKeys({config}); !status.ok()) {
      return context_.Warn(MessageOf(status));
    }
    Add(provider.name, UsualModels(provider.name, provider.example),
        has_variable ? "variable" : "stored key");
  }

  void Add(const std::string& source, const std::vector<std::string>& names, const char* access) {
    for (const std::string& name : names) {
      const std::string argument = Concat(source, "/", name);
      const absl::StatusOr<NodeConfig> config = ConfigOfArgument(argument);
      // A name such as "x@http://host" would select another server.
      if (config.ok() && ModelLabel(*config) == argument && PrintableLine(name) == name) {
        models_.push_back({argument, access, *config});
      }
    }
  }

  const Context& context_;
  std::vector<UsableModel> models_;
};

// Such as "gpt", "claude" or "llama".
std::string FamilyOfModel(const NodeConfig& config) {
  if (ModelLabel(config).starts_with("claude-code/")) return "claude";
  const std::string weights = WeightsOf(config);
  return weights.substr(0, weights.find_first_of("-_.:0123456789"));
}

// Models of one family make similar mistakes, so different families come first.
std::vector<std::string> SuggestedModels(const std::vector<UsableModel>& models) {
  std::vector<std::string> chosen;
  std::set<std::string> families, weights;
  for (const bool needs_new_family : {true, false}) {
    for (const UsableModel& model : models) {
      if (needs_new_family && !families.insert(FamilyOfModel(model.config)).second) continue;
      if (weights.insert(WeightsOf(model.config)).second) chosen.push_back(model.argument);
    }
  }
  for (size_t i = 1; i <= kSuggestedModels; ++i) {  // the largest ones
    chosen.push_back(Concat("local/", kLocalModels[kLocalModels.size() - i].size));
  }
  chosen.resize(kSuggestedModels);
  return chosen;
}

nlohmann::ordered_json ModelInJson(const UsableModel& model) {
  const auto servers = ServersOf(model.config);
  nlohmann::ordered_json json = {
      {"model", model.argument}, {"access", model.access}, {"prices", nullptr}};
  if (const auto prices = servers.empty() ? Prices{} : servers[0]->PricesFor(0)) {
    json["prices"] = {{"prompt", prices->prompt}, {"completion", prices->completion}};
  }
  return json;
}

void PrintModels(const std::vector<UsableModel>& models, const std::vector<std::string>& suggested,
                 std::ostream& out) {
  TextTable table({{"model", TextTable::Align::kLeft, 120}, {"through"}, {"a million tokens"}});
  std::set<std::string> accesses;
  for (const UsableModel& model : models) {
    table.Add({model.argument, model.access, PriceInWords(*model.config.answer_model)});
    accesses.insert(model.access);
  }
  out << (models.empty() ? "Found no model.\n" : table.ToString(2)) << "\n";
  if (accesses.contains("variable") || accesses.contains("stored key")) {
    out << "Providers have more models. The list prices are those of " << ListPrices().date
        << ".\n";
  }
  if (accesses.contains("login")) out << "Before you use a plan, check its terms.\n";
  if (suggested.back().starts_with("local/")) {
    out << "'up' downloads the small models local/SIZE, which are often wrong. For better ones, "
           "run\n"
           "'decentctl keys set PROVIDER', start Ollama or LM Studio, or log in to Claude Code or "
           "Codex.\n";
  }
  out << "Name a model of another server as NAME@URL. 'decentctl status' shows your council.\n"
      << "To test three different models, and start their council, run:\n  decentctl up";
  for (const std::string& argument : suggested) out << " " << ShellWord(argument);
  out << "\n";
}

ExitCode RunModels(bool json, const Context& context) {
  const std::vector<UsableModel> models = ModelSearch(context).Run();
  const std::vector<std::string> suggested = SuggestedModels(models);
  if (json) {
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    for (const UsableModel& model : models) list.push_back(ModelInJson(model));
    context.out << DumpJson({{"models", list}, {"suggested", suggested}});
  } else {
    PrintModels(models, suggested, context.out);
  }
  return ExitCode::kOk;
}

}  // namespace
}  // namespace decentd::up

namespace decentd {

void AddModelsCommand(CLI::App& app, Context& context) {
  const auto json = std::make_shared<bool>(false);
  CLI::App* command =
      app.add_subcommand("models", "List the models that this machine can use, with their prices");
  AddJsonFlag(command, *json);
  SetExamples(command, {"decentctl models"});
  SetAction(command, context, [json, &context] { return up::RunModels(*json, context); });
}

}  // namespace decentd
