#include "node/llm/compose/make_models.h"

#include <utility>

#include "node/llm/backends/exec/exec.h"
#include "node/llm/judge/judge_labels.h"
#include "node/llm/backends/http/http_backend.h"
#include "node/llm/backends/scripted/scripted.h"
#include "node/llm/compose/formats.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

ServerAccount AccountOf(const std::string& api_key, const ModelsConfig& config) {
  return {.api_key = api_key,
          .max_waiting_calls = config.max_waiting_calls,
          .waits_for_server = config.waits_for_servers,
          .warn = config.warn};
}

absl::StatusOr<std::shared_ptr<Backend>> MakeBackend(const ModelBackend& backend,
                                                     const std::string& api_key,
                                                     const ModelsConfig& config) {
  if (const auto* openai = std::get_if<OpenAiBackend>(&backend)) {
    return MakeHttpBackend(*openai, *openai, AccountOf(api_key, config), FindFormat);
  }
  if (const auto* exec = std::get_if<ExecBackend>(&backend)) {
    return MakeExec(*exec, config.max_waiting_calls);
  }
  return MakeScripted(std::get<ScriptedBackend>(backend), config.node_name);
}

absl::Status WithRole(const absl::Status& status, std::string_view role) {
  return absl::Status(status.code(), Concat(role, " model: ", status.message()));
}

}  // namespace

absl::StatusOr<std::unique_ptr<Models>> MakeModels(const ModelsConfig& config) {
  const JudgeConfig judging = config.judge.value_or(JudgeConfig{});
  PromptSet prompts = BuiltInPrompts();
  if (!judging.prompt_directory.empty()) {
    auto read = ReadPrompts(judging.prompt_directory);
    if (!read.ok()) return read.status();
    prompts = *std::move(read);
  }
  std::shared_ptr<Backend> answer, judge;
  const auto* answers = config.answer ? std::get_if<OpenAiBackend>(&*config.answer) : nullptr;
  const auto* judgements = config.judge ? std::get_if<OpenAiBackend>(&judging.backend) : nullptr;
  const bool same_key = config.answer_api_key == config.judge_api_key;
  if (answers != nullptr && judgements != nullptr && same_key &&
      ShareServer(*answers, *judgements)) {
    auto both = MakeHttpBackend(*answers, *judgements,
                                AccountOf(config.answer_api_key, config), FindFormat);
    if (!both.ok()) return WithRole(both.status(), "answering or judging");
    answer = judge = *std::move(both);
  }
  if (config.answer.has_value() && answer == nullptr) {
    auto made = MakeBackend(*config.answer, config.answer_api_key, config);
    if (!made.ok()) return WithRole(made.status(), "answering");
    answer = *std::move(made);
  }
  if (config.judge.has_value() && config.answer == judging.backend && same_key) {
    judge = answer;  // so that one program has one limit
  } else if (config.judge.has_value() && judge == nullptr) {
    auto made = MakeBackend(judging.backend, config.judge_api_key, config);
    if (!made.ok()) return WithRole(made.status(), "judging");
    judge = *std::move(made);
  }
  return ComposeModels(std::move(answer), std::move(judge), config.system_prompt, judging,
                       std::move(prompts), MakeJudgeSecret(), config.on_retry);
}

}  // namespace decentd::llm
