#include "tools/decentctl/operate/drill/scratch_node.h"

#include <filesystem>
#include <variant>

#include "node/base/json/reader.h"
#include "node/config/units.h"
#include "node/daemon/spending_setup.h"

namespace decentd::drill {
namespace {

using Json = nlohmann::ordered_json;

std::string Absolute(const std::string& path) {
  std::error_code error;  // if the working directory has been deleted
  const auto absolute = std::filesystem::absolute(path, error);
  return error ? path : absolute.lexically_normal().string();
}

template <class T>
void Add(Json& json, const char* key, const std::optional<T>& value) {
  if (value) json[key] = *value;
}
void AddText(Json& json, const char* key, const std::string& value) {
  if (!value.empty()) json[key] = value;
}
void AddPath(Json& json, const char* key, const std::string& path) {
  if (!path.empty()) json[key] = Absolute(path);
}

const char* Word(StructuredOutput value) {
  switch (value) {
    case StructuredOutput::kJsonSchema:
      return "json_schema";
    case StructuredOutput::kOff:
      return "off";
    case StructuredOutput::kAuto:
      break;
  }
  return "auto";
}

Json ToJson(const OpenAiBackend& backend) {
  Json json = {{"backend", backend.format}, {"url", backend.url}, {"model", backend.model}};
  AddText(json, "provider", backend.provider);
  json["images"] = backend.images;
  if (backend.format == "ollama") json["max_context_tokens"] = backend.max_context_tokens;
  Add(json, "temperature", backend.temperature);
  Add(json, "max_tokens", backend.max_tokens);
  json["max_completion_tokens"] = backend.max_completion_tokens;
  Add(json, "seed", backend.seed);
  if (backend.timeout_ms > 0) json["timeout"] = FormatDuration(backend.timeout_ms);
  if (!backend.extra_body.empty()) json["extra_body"] = ParseJson<Json>(backend.extra_body);
  json["concurrency"] = backend.concurrency;
  AddText(json, "api_key_env", backend.api_key_env);
  AddPath(json, "api_key_file", backend.api_key_file);
  AddText(json, "api_key_header", backend.api_key_header);
  for (const auto& [name, value, variable] : backend.headers)
    json["headers"][name] = variable.empty() ? Json(value) : Json{{"env", variable}};
  json["structured_output"] = Word(backend.structured_output);
  AddPath(json, "tls_authority", backend.tls_authority);
  Json prices = Json::object();
  Add(prices, "prompt", backend.prompt_price);
  Add(prices, "completion", backend.completion_price);
  Add(prices, "cached", backend.cached_price);
  Add(prices, "cache_write", backend.cache_write_price);
  if (!prices.empty()) json["prices"] = std::move(prices);
  return json;
}

Json ToJson(const ExecBackend& backend) {
  Json json = {{"backend", "exec"},
               {"command", backend.command},
               {"timeout", FormatDuration(backend.timeout_ms)},
               {"output_limit", FormatSize(backend.output_limit)},
               {"concurrency", backend.concurrency}};
  AddText(json, "model", backend.model);
  AddText(json, "agent", backend.agent);
  if (!backend.agent.empty()) return json;
  json["verbatim"] = backend.verbatim;
  json["images"] = backend.images;
  return json;
}

Json ToJson(const ScriptedBackend& backend) {
  return {{"backend", "scripted"}, {"file", Absolute(backend.file)}};
}

Json ToJson(const ModelBackend& backend) {
  return std::visit([](const auto& kind) { return ToJson(kind); }, backend);
}

Json ModelsOf(const NodeConfig& real) {
  Json models = Json::object();
  AddText(models, "system_prompt", real.system_prompt);
  if (real.answer_model) models["answer"] = ToJson(*real.answer_model);
  if (real.judge_model) {
    Json judge = ToJson(real.judge_model->backend);
    judge["method"] = JudgeMethodName(real.judge_model->method);
    judge["extra_tokens"] = real.judge_model->extra_tokens;
    AddPath(judge, "prompts", real.judge_model->prompt_directory);
    models["judge"] = std::move(judge);
  }
  return models;
}

// The drill spends from the real node's total.
Json SpendingOf(const NodeConfig& real) {
  const spending::Limit& total = real.spending.limits.total;
  Json json = {{"ledger", LedgerFolder(real)}, {"only_tests", true}};
  Add(json, "max_tokens_per_day", total.tokens);
  if (total.micro_usd) {
    json["max_cost_usd_per_day"] = static_cast<double>(*total.micro_usd) / spending::kMicroUsdPerUsd;
  }
  return json;
}

}  // namespace

Json HonestNodeSettings(const NodeConfig& real) {
  return {{"models", ModelsOf(real)},
          {"spending", SpendingOf(real)},
          {"limits", {{"max_waiting_model_calls", real.limits.max_waiting_model_calls}}}};
}

Json LyingNodeSettings(const std::string& script) {
  const Json model = ToJson(ScriptedBackend{script});
  return {{"models", {{"answer", model}, {"judge", model}}}};
}

}  // namespace decentd::drill
