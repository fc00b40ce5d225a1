#include "tools/decentctl/base/check_node_files.h"

#include <filesystem>
#include <set>
#include <string>
#include <variant>

#include "node/config/files.h"
#include "node/config/yaml_document.h"
#include "node/llm/compose/model_files.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// The reader of node.yaml names more causes than that of scripts. It also finds mistakes with which
// a node starts, such as a repeated key.
void CheckScriptContent(const std::string& path, NodeCheck& check) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return;
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (absl::IsPermissionDenied(text.status())) return;  // CheckNode reports both cases
  const absl::Status syntax = text.ok() && !path.ends_with(".jsonl")
                                  ? ParseYaml(*text, path, YamlAliases::kSkip).status()
                                  : absl::OkStatus();
  if (const absl::Status rules = llm::CheckScriptFile(path); !rules.ok()) {
    check.problems.push_back(MessageOf(syntax.ok() ? rules : syntax));
  } else if (!syntax.ok()) {
    check.warnings.push_back(MessageOf(syntax));
  }
}

}  // namespace

NodeCheck CheckNodeFiles(const NodeConfig& config) {
  NodeCheck check = CheckNode(config, ProcessEnvironment());
  std::set<std::string> scripts;
  const auto add = [&](const ModelBackend& model) {
    if (const auto* scripted = std::get_if<ScriptedBackend>(&model)) scripts.insert(scripted->file);
  };
  if (config.answer_model) add(*config.answer_model);
  if (config.judge_model) add(config.judge_model->backend);
  for (const std::string& script : scripts) CheckScriptContent(script, check);

  const std::string prompts = config.judge_model ? config.judge_model->prompt_directory : "";
  if (std::error_code ignored; std::filesystem::is_directory(prompts, ignored)) {
    const absl::Status read = llm::CheckPromptFolder(prompts);
    if (!read.ok()) check.problems.push_back(MessageOf(read));
  }
  return check;
}

}  // namespace decentd
