#include "node/config/model_config.h"

#include <charconv>
#include <limits>
#include <utility>

#include "nlohmann/json.hpp"
#include "node/json/reader.h"
#include "node/text/text.h"

namespace decentd {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kMaxTimeoutMs = 24ull * 60 * 60 * 1'000;
constexpr std::string_view kServersDefault = "the server's default";

template <class To>
std::optional<To> As(const std::optional<int64_t>& number) {
  if (!number) return std::nullopt;
  return static_cast<To>(*number);
}

void RefuseInlineKey(MapReader& reader) {
  for (std::string_view key : {"api_key", "api-key", "apikey", "key", "token", "authorization"}) {
    reader.Refuse(
        key,
        "secrets are not allowed in this file; store the key in an environment variable "
        "(api_key_env) or in a file with mode 0600 (api_key_file)");
  }
}

void CheckUrl(MapReader& reader, const std::string& url) {
  if (url.empty()) return;
  const bool http = url.starts_with("http://"), https = url.starts_with("https://");
  const size_t host = http ? 7 : 8;
  if ((!http && !https) || url.size() == host || url[host] == '/' ||
      url.find_first_of(" \t\r\n") != std::string::npos) {
    reader.ProblemAt("url",
                     "expected an http or https URL, such as http://127.0.0.1:8080/v1");
  } else if (const size_t at = url.find('@'); at < url.find('/', host)) {
    reader.ProblemAt("url",
                     "secrets are not allowed in the URL; use api_key_env or api_key_file");
  }
}

// Booleans and numbers in all spellings of YAML 1.2. Other scalars are texts, also those that the
// versions of YAML read differently: no, off, 010, 1_000.
Json PlainScalar(const std::string& text) {
  if (text == "True" || text == "TRUE") return true;
  if (text == "False" || text == "FALSE") return false;
  if (text.starts_with("0x") || text.starts_with("0o")) {
    uint64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data() + 2, end, number, text[1] == 'x' ? 16 : 8);
    return read.ec == std::errc() && read.ptr == end ? Json(number) : Json(text);
  }
  // JSON has no plus sign, and needs a digit on each side of the point.
  std::string spelled = text;
  const auto is_digit = [&](size_t at) {
    return at < spelled.size() && spelled[at] >= '0' && spelled[at] <= '9';
  };
  const size_t point = spelled.find('.');
  if (point != spelled.npos && is_digit(point - 1) != is_digit(point + 1)) {
    spelled.insert(is_digit(point + 1) ? point : point + 1, 1, '0');
  }
  if (spelled.starts_with('+') && is_digit(1)) spelled.erase(0, 1);
  const Json json = ParseJson<Json>(spelled);
  return json.is_number() || json.is_boolean() ? json : Json(text);
}

Json ToJson(const YamlValue& value) {
  Json json;
  if (value.type == YamlValue::Type::kScalar) {
    json = value.quoted ? Json(value.text) : PlainScalar(value.text);
  } else if (value.type == YamlValue::Type::kList) {
    json = Json::array();
    for (const YamlValue& item : value.items) json.push_back(ToJson(item));
  } else if (value.type == YamlValue::Type::kMap) {
    json = Json::object();
    for (size_t i = 0; i < value.keys.size(); ++i) {
      json[value.keys[i].text] = ToJson(value.items[i]);
    }
  }
  return json;
}

void ReadExtraBody(MapReader& reader, std::string& out) {
  constexpr std::string_view kKey = "extra_body";
  if (const YamlValue* map = reader.Map(kKey, Need::kOptional).value()) {
    const Json json = ToJson(*map);
    if (json.contains("messages")) {
      reader.ProblemAt(kKey, "the node sets messages itself; remove this field");
    }
    out = json.dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  reader.report().Note(reader.PathOf(kKey), out.empty() ? "none" : out, reader.ValueOf(kKey));
}

OpenAiBackend ReadOpenAi(MapReader& reader) {
  OpenAiBackend backend;
  std::optional<int64_t> max_tokens;
  reader.String("url", backend.url, Need::kRequired);
  CheckUrl(reader, backend.url);
  reader.String("model", backend.model, Need::kRequired);
  reader.OptionalDecimal("temperature", backend.temperature, 0, 2, kServersDefault);
  reader.OptionalNumber("max_tokens", max_tokens, 1, 10'000'000, kServersDefault);
  backend.max_tokens = As<uint32_t>(max_tokens);
  reader.Bool("max_completion_tokens", backend.max_completion_tokens, Need::kOptional);
  reader.OptionalNumber("seed", backend.seed, std::numeric_limits<int64_t>::min(),
                        std::numeric_limits<int64_t>::max(), kServersDefault);
  ReadExtraBody(reader, backend.extra_body);
  reader.Duration("timeout", backend.timeout_ms, 1, kMaxTimeoutMs, Need::kOptional);
  reader.Refuse("retries",
                "this setting was removed; the node repeats failed requests until the roster's "
                "deadline, and timeout limits each request");
  reader.Number("concurrency", backend.concurrency, 1, 1'024, Need::kOptional);
  reader.String("api_key_env", backend.api_key_env, Need::kOptional);
  reader.Path("api_key_file", backend.api_key_file, Need::kOptional);
  if (!backend.api_key_env.empty() && !backend.api_key_file.empty()) {
    reader.ProblemAt("api_key_file", "api_key_env is set too; remove one of them");
  }
  reader.String("api_key_header", backend.api_key_header, Need::kOptional);
  RefuseInlineKey(reader);
  const auto structured =
      reader.Word("structured_output", {"auto", "json_schema", "off"}, "auto", Need::kOptional);
  if (structured == "json_schema") backend.structured_output = StructuredOutput::kJsonSchema;
  if (structured == "off") backend.structured_output = StructuredOutput::kOff;
  reader.Path("tls_authority", backend.tls_authority, Need::kOptional);
  MapReader prices = reader.Map("prices", Need::kOptional);
  prices.OptionalDecimal("prompt", backend.prompt_price, 0, 1e6, "unknown");
  prices.OptionalDecimal("completion", backend.completion_price, 0, 1e6, "unknown");
  prices.Finish();
  return backend;
}

ExecBackend ReadExec(MapReader& reader) {
  ExecBackend backend;
  reader.Strings("command", backend.command, Need::kRequired);
  reader.String("model", backend.model, Need::kOptional);
  reader.Duration("timeout", backend.timeout_ms, 1, kMaxTimeoutMs, Need::kOptional);
  reader.Size("output_limit", backend.output_limit, 1, 64u << 20, Need::kOptional);
  reader.Number("concurrency", backend.concurrency, 1, 1'024, Need::kOptional);
  return backend;
}

ScriptedBackend ReadScripted(MapReader& reader) {
  ScriptedBackend backend;
  reader.Path("file", backend.file, Need::kRequired);
  return backend;
}

// Nothing if `backend` is missing or unknown. The valid keys of the section depend on it.
std::optional<ModelBackend> ReadBackend(MapReader& reader) {
  const auto kind = reader.Word("backend", {"openai", "exec", "scripted"}, "", Need::kRequired);
  if (!kind) return std::nullopt;
  if (*kind == "openai") return ReadOpenAi(reader);
  if (*kind == "exec") return ReadExec(reader);
  return ReadScripted(reader);
}

}  // namespace

void ReadModels(MapReader models, NodeConfig& config) {
  models.String("system_prompt", config.system_prompt, Need::kOptional);
  MapReader answer = models.Map("answer", Need::kOptional);
  if (answer.value() != nullptr) {
    config.answer_model = ReadBackend(answer);
    if (config.answer_model) answer.Finish();
  }
  MapReader judge = models.Map("judge", Need::kOptional);
  if (judge.value() != nullptr) {
    JudgeConfig read;
    const std::optional<ModelBackend> backend = ReadBackend(judge);
    const auto method = judge.Word("method", {"all_at_once", "per_answer", "likelihood"},
                                   "all_at_once", Need::kOptional);
    if (method == "per_answer") read.method = JudgeMethod::kPerAnswer;
    if (method == "likelihood") read.method = JudgeMethod::kLikelihood;
    if (method == "likelihood" && backend && !std::holds_alternative<OpenAiBackend>(*backend)) {
      judge.ProblemAt("method", "the method likelihood requires backend: openai");
    }
    judge.Number("extra_tokens", read.extra_tokens, 0, 1'000'000, Need::kOptional);
    judge.Path("prompts", read.prompt_directory, Need::kOptional);
    if (backend) {
      read.backend = *backend;
      config.judge_model = std::move(read);
      judge.Finish();
    }
  }
  models.Finish();
}

}  // namespace decentd
