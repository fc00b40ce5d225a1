// decentctl config show and check.
#include <algorithm>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "node/llm/compose/formats.h"
#include "tools/decentctl/base/check_node_files.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/base/node_files.h"

namespace decentd {
namespace {

struct ConfigArguments : NodeFiles {
  bool json = false;
};

// A provider's requirements, extra_body and the judge can replace the sampling settings.
void ShowSentSampling(const std::string& section, const ModelBackend& backend,
                      const JudgeConfig* judge, std::vector<Setting>& settings) {
  const auto* server = std::get_if<OpenAiBackend>(&backend);
  if (server == nullptr) return;
  auto sent = llm::SentSettings(*server, judge != nullptr);
  if (judge != nullptr) {
    sent.emplace("max_tokens", "set for each judgement");
    if (judge->method == JudgeMethod::kLikelihood) sent["temperature"] = "0";
  }
  for (Setting& setting : settings) {
    for (const char* name : {"temperature", "seed", "max_tokens"}) {
      if (setting.path != section + name) continue;
      setting.value = sent.contains(name) ? sent[name] : "the server's default";
    }
  }
}

ExitCode RunShow(const ConfigArguments& arguments, const Context& context) {
  const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeSettings(arguments);
  if (!loaded.ok()) return context.Fail(loaded.status());
  std::vector<Setting> settings = loaded->settings;
  if (const auto& answer = loaded->config.answer_model) {
    ShowSentSampling("models.answer.", *answer, nullptr, settings);
  }
  if (const auto& judge = loaded->config.judge_model) {
    ShowSentSampling("models.judge.", judge->backend, &*judge, settings);
  }
  for (Setting& secret : SecretSettings(loaded->config, ProcessEnvironment())) {
    settings.push_back(std::move(secret));
  }
  if (arguments.json) {
    nlohmann::ordered_json json = nlohmann::ordered_json::object();
    for (const Setting& setting : settings) {
      json[setting.path] = {{"value", setting.value}, {"origin", setting.origin}};
    }
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  size_t path_width = 0, value_width = 0;
  for (const Setting& setting : settings) {
    path_width = std::max(path_width, setting.path.size());
    value_width = std::max(value_width, std::min<size_t>(setting.value.size(), 40));
  }
  for (const Setting& setting : settings) {
    const std::string value = setting.value.empty() ? "-" : setting.value;
    const auto pad = [](const std::string& text, size_t width) {
      return std::string(text.size() < width ? width - text.size() : 0, ' ');
    };
    context.out << setting.path << pad(setting.path, path_width) << "  " << value
                << pad(value, value_width) << "  " << setting.origin << "\n";
  }
  return ExitCode::kOk;
}

ExitCode RunCheck(const ConfigArguments& arguments, const Context& context) {
  const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeSettings(arguments);
  if (!loaded.ok()) return context.Fail(loaded.status());
  FileCheck check = CheckNodeFiles(loaded->config);
  if (check.invalid_certificate) check.problems.push_back(*check.invalid_certificate);
  WarnOfOldNames(*loaded, ProcessEnvironment(), check.warnings);
  if (arguments.json) {
    context.out << DumpJson({{"ok", check.problems.empty()},
                             {"problems", check.problems},
                             {"warnings", check.warnings}});
  } else {
    for (const std::string& warning : check.warnings) context.Warn(warning);
    for (const std::string& problem : check.problems) {
      context.Fail(ExitCode::kConfiguration, problem);
    }
    if (check.problems.empty()) {
      context.out << "The configuration, key and roster of " << loaded->config.name
                  << " are valid and match.\n";
    }
  }
  return check.problems.empty() ? ExitCode::kOk : ExitCode::kConfiguration;
}

}  // namespace

void AddConfigCommands(CLI::App& app, Context& context) {
  CLI::App* config = app.add_subcommand("config", "Show and check a node's configuration");
  config->require_subcommand(1);
  const auto arguments = std::make_shared<ConfigArguments>();
  arguments->first_of_many = true;
  const auto add = [&](const char* name, const char* help) {
    CLI::App* command = config->add_subcommand(name, help);
    AddNodeFiles(command, *arguments);
    AddJsonFlag(command, arguments->json);
    return command;
  };
  CLI::App* show = add("show", "Print all settings with their values and origins");
  SetExamples(show, {"decentctl config show --dir alice",
                     "decentctl config show --config /etc/decentd/node.yaml --json"});
  SetAction(show, context, [arguments, &context] { return RunShow(*arguments, context); });

  CLI::App* check =
      add("check", "Check the configuration, key, roster and secrets of a node");
  SetExamples(check, {"decentctl config check --dir alice"});
  SetAction(check, context, [arguments, &context] { return RunCheck(*arguments, context); });
}

}  // namespace decentd
