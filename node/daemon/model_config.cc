#include "node/daemon/model_config.h"

#include <utility>

#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/providers.h"

namespace decentd {
namespace {

absl::Status ReadKey(ModelBackend& backend, const Environment& environment,
                     std::string_view model, std::string& key) {
  auto* openai = std::get_if<OpenAiBackend>(&backend);
  if (openai == nullptr) return absl::OkStatus();
  absl::StatusOr<std::string> read = ResolveApiKey(*openai, environment);
  if (!read.ok()) {
    return absl::Status(read.status().code(),
                        Concat("models.", model, ": ", read.status().message()));
  }
  key = *std::move(read);
  return ResolveHeaders(openai->headers, environment);
}

// The address decides, because a provider's model can be behind a gateway.
std::string ProviderOfBackend(const ModelBackend& backend) {
  const auto* server = std::get_if<OpenAiBackend>(&backend);
  if (server == nullptr) return std::holds_alternative<ExecBackend>(backend) ? "exec" : "scripted";
  if (const Provider* hosted = ProviderAt(server->url)) return hosted->name;
  const std::string authority = AuthorityOf(server->url);
  return OneLine(authority.substr(authority.rfind('@') + 1), 128);  // without a user and password
}

}  // namespace

absl::StatusOr<llm::ModelsConfig> MakeModelsConfig(const NodeConfig& config,
                                                   const Environment& environment) {
  llm::ModelsConfig models{.node_name = config.name,
                           .system_prompt = config.system_prompt,
                           .answer = config.answer_model,
                           .judge = config.judge_model,
                           .max_waiting_calls = config.limits.max_waiting_model_calls};
  absl::Status status;
  if (models.answer) status = ReadKey(*models.answer, environment, "answer", models.answer_api_key);
  if (status.ok() && models.judge) {
    status = ReadKey(models.judge->backend, environment, "judge", models.judge_api_key);
  }
  if (!status.ok()) return status;
  return models;
}

std::string ProviderOfPhase(const NodeConfig& config, Phase phase) {
  if (phase == Phase::kAnswer) {
    return config.answer_model ? ProviderOfBackend(*config.answer_model) : "";
  }
  return config.judge_model ? ProviderOfBackend(config.judge_model->backend) : "";
}

}  // namespace decentd
