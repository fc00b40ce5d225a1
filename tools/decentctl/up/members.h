// Reads the list of models on the command line.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/model_name.h"
#include "node/config/node_config.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// A model of deploy/models/install_small_model.sh. Its position selects its port.
struct LocalModel {
  std::string_view size, name, file;
};
inline constexpr std::array<LocalModel, 4> kLocalModels = {{{"135m", "smollm2", "model.gguf"},
                                                            {"360m", "smollm2-360m", "360m.gguf"},
                                                            {"1.7b", "smollm2-1.7b", "1.7b.gguf"},
                                                            {"3b", "smollm3-3b", "3b.gguf"}}};
inline constexpr std::string_view kScriptFile = "scripted.yaml";
inline constexpr std::string_view kModelKeySecret = "model_api_key";
inline constexpr const char* kSharedKey = "DECENTD_API_KEY";

// Of the model at this position of kLocalModels.
std::string LocalUrl(size_t model, const Site& site);

// Ends the error about an unusable VENDOR/NAME. Empty unless the user has a key of OpenRouter.
std::string AdviceOnOpenRouter(std::string_view model, const Environment& environment);

// The work of a member's model. A worker only answers, and an evaluator only judges.
enum class ModelRole { kBoth, kWorker, kEvaluator };
// As the sections `models.answer` and `models.judge` show it. kBoth for a witness.
ModelRole RoleOfModels(const NodeConfig& config);

struct Member {
  // kUnchanged: the node keeps the model that it has.
  enum class Kind { kWitness, kUnchanged, kProvider, kServer, kLocal, kScripted, kPlan };
  Kind kind = Kind::kWitness;
  std::string model{};  // as in node.yaml
  std::string url{};
  std::string key_env{};           // empty: no key
  std::string agent{}, program{};  // of a plan
  std::string prices{};            // the operator's, as a map of YAML; empty: the list prices
  ModelRole role = ModelRole::kBoth;

  bool answers() const { return kind != Kind::kWitness && role != ModelRole::kEvaluator; }
  bool judges() const { return kind != Kind::kWitness && role != ModelRole::kWorker; }
};

// The absolute path of the agent's program, or an empty text. Links remain, because an update
// changes their targets.
std::string InstalledProgram(const PlanAgent& agent, const Environment& environment);

// One member for each argument, and the witnesses. Errors contain no URL, because it can contain a
// password. `before`: the number of models that precede the arguments.
absl::StatusOr<std::vector<Member>> ParseMembers(const std::vector<std::string>& arguments,
                                                 const Site& site, const Environment& environment,
                                                 size_t before = 0);
// The same for both lists of a command. With `evaluators`, the models of `list` only answer. The
// evaluators' positions follow theirs.
absl::StatusOr<std::vector<Member>> ParseLists(const std::vector<std::string>& list,
                                               const std::vector<std::string>& evaluators,
                                               const Site& site, const Environment& environment);
// The minimum size of a council with so many models.
size_t NodesFor(size_t models, const Site& site, bool separate_roles = false);

// The section `models` of node.yaml. Without `key_file`, it names the variable of the key.
std::string ModelsSection(const Member& member, const std::string& key_file = "");
// The configuration of a node with only this section.
absl::StatusOr<NodeConfig> ConfigWithOnly(const std::string& section, size_t node);
absl::StatusOr<NodeConfig> ConfigWithOnly(const Member& member, size_t node);

// The node's answering and judging models, if they are behind HTTP.
std::vector<const OpenAiBackend*> ServersOf(const NodeConfig& config);
// The same for the agents of plans.
std::vector<const ExecBackend*> AgentsOf(const NodeConfig& config);
// The position in kLocalModels, if this council runs the server itself.
std::optional<size_t> LocalModelOf(const OpenAiBackend& server, const Site& site);
bool UsesLocalModel(const NodeConfig& config, const Site& site);

}  // namespace decentd::up
