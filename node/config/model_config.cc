#include "node/config/model_config.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/config/list_prices.h"
#include "node/config/providers.h"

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

// Errors and `config show` print the names of variables and files, so a key there would be public.
void RefuseKeyAsName(MapReader& reader, std::string_view setting, std::string_view name) {
  name.remove_prefix(name.rfind('/') + 1);
  const auto begins = [&](const char* start) { return name.starts_with(start); };
  const bool has_prefix = std::ranges::any_of(std::array{"sk-", "gsk_", "xai-", "AIza"}, begins);
  const bool is_random = setting.ends_with("env") && name.find('_') == name.npos &&
                         std::ranges::count_if(name, absl::ascii_isdigit) > 2;
  if (name.size() < 32 || !(has_prefix || is_random)) return;
  reader.ProblemAt(setting, "this looks like the key itself; expected the name of its place");
}

bool IsNameWith(std::string_view name, std::string_view signs) {
  return !name.empty() && std::ranges::all_of(name, [&](char c) {
    return absl::ascii_isalnum(c) || signs.find(c) != signs.npos;
  });
}

// Empty if the URL is valid.
std::string_view ModelUrlProblem(const std::string& url) {
  const bool http = url.starts_with("http://"), https = url.starts_with("https://");
  const size_t host = http ? 7 : 8;
  if ((!http && !https) || url.size() == host || url[host] == '/' ||
      url.find_first_of(" \t\r\n") != std::string::npos) {
    return "expected an http or https URL, such as http://127.0.0.1:8080/v1";
  }
  if (url.find('@') < url.find('/', host)) {
    return "secrets are not allowed in the URL; use api_key_env or api_key_file";
  }
  return "";
}

// The distinct values in one column of the table of providers.
std::vector<std::string_view> ProviderWords(std::string Provider::*column) {
  std::vector<std::string_view> words;
  for (const Provider& provider : Providers()) {
    if (std::ranges::count(words, provider.*column) == 0) words.push_back(provider.*column);
  }
  return words;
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

void ReadHeaders(MapReader reader, OpenAiBackend& backend) {
  std::set<std::string> names;
  for (size_t i = 0; reader.value() != nullptr && i < reader.value()->keys.size(); ++i) {
    const std::string& name = reader.value()->keys[i].text;
    const std::string lower = LowerCase(name);
    ModelHeader& header = backend.headers.emplace_back(ModelHeader{name});
    if (!IsNameWith(name, "-_.") || !names.insert(lower).second || lower == "content-length") {
      reader.ProblemAt(name, "expected a header's name, once, and not Content-Length");
    } else if (reader.value()->items[i].type == YamlValue::Type::kMap) {
      MapReader place = reader.Map(name, Need::kRequired);
      place.String("env", header.variable, Need::kRequired);
      RefuseKeyAsName(place, "env", header.variable);
      if (place.Has("env") && !IsNameWith(header.variable, "_"))
        place.ProblemAt("env", "expected the name of an environment variable");
      place.Finish();
    } else if (ContainsAny(lower, {"auth", "key", "token", "secret", "password", "cookie"})) {
      reader.ProblemAt(name, "secrets are not allowed in this file; write {env: VARIABLE}");
    } else {
      reader.String(name, header.value, Need::kRequired);
      if (header.value.starts_with('$') || !std::ranges::all_of(header.value, absl::ascii_isprint))
        reader.ProblemAt(name, "expected one line of ASCII, or {env: VARIABLE}");
    }
  }
  // A key for several workspaces needs this header, and an empty one is an error.
  const ModelHeader workspace{"anthropic-workspace-id", "", "ANTHROPIC_WORKSPACE_ID"};
  if (backend.provider == "anthropic" && !names.contains(workspace.name) &&
      !IsBlank(ProcessEnvironment()(workspace.variable).value_or(""))) {
    backend.headers.push_back(workspace);
    reader.report().Note(reader.PathOf(workspace.name + ".env"), workspace.variable, nullptr);
  }
}

// Reads `model`, `provider` and `url`. With both `backend` and `url`, a model such as openai/NAME
// keeps its whole name, because gateways use such names.
void ReadServer(MapReader& reader, OpenAiBackend& backend) {
  reader.String("model", backend.model, Need::kRequired);
  const bool has_url = reader.Has("url");
  const Provider* provider = nullptr;
  if (!reader.Has("provider") && !(has_url && reader.Has("backend"))) {
    provider = ProviderOfModel(backend.model);
    if (provider != nullptr) backend.model.erase(0, provider->name.size() + 1);
  } else if (has_url) {
    provider = ProviderAt(reader.ValueOf("url")->text);
  }
  if (const auto name = reader.Word("provider", ProviderWords(&Provider::name),
                                    provider ? provider->name : "none", Need::kOptional)) {
    provider = ProviderNamed(*name);
  }
  if (provider != nullptr) {
    backend.provider = provider->name;
    backend.requirements = RequirementsOf(*provider, backend.model);
    if (backend.format.empty()) backend.format = provider->backend;
  } else if (backend.format.empty() && !reader.Has("provider")) {
    reader.ProblemAt("model", Concat("expected PROVIDER/NAME with one of the providers ",
                                     Join(ProviderWords(&Provider::name), ", "),
                                     "; for other servers, set backend and url"));
  }
  // An unknown server can be Ollama.
  if (provider == nullptr) backend.requirements.quirks.insert(Quirk::kOwnSystemPrompt);
  // Another url receives the provider's key only if the operator names the key.
  if (provider != nullptr && !has_url) {
    backend.url = ProviderUrl(*provider, ProcessEnvironment());
    if (!reader.Has("api_key_file")) backend.api_key_env = provider->key_env;
    if (const auto problem = ModelUrlProblem(backend.url); !problem.empty()) {
      reader.ProblemAt("model", Concat("environment variable ", provider->url_env, ": ", problem));
      backend.url.clear();
    } else if (backend.format != provider->backend && std::ranges::count(backend.url, '/') == 2) {
      backend.url += "/v1";  // the provider's routes in other formats
    }
  }
  const bool needs_url = provider == nullptr && !backend.format.empty();
  reader.String("url", backend.url, needs_url ? Need::kRequired : Need::kOptional);
  if (const auto problem = ModelUrlProblem(backend.url); !backend.url.empty() && !problem.empty()) {
    reader.ProblemAt("url", problem);
  }
  if (provider != nullptr && ProviderAt(backend.url) == provider) {
    backend.requirements.quirks.insert(Quirk::kAtOwnAddress);
  }
}

void ReadPrices(MapReader reader, OpenAiBackend& backend) {
  const DefaultPrices defaults = DefaultPricesOf(backend);
  backend.list_prices = defaults.prices;
  const auto read = [&](std::string_view key, std::optional<double>& own, double Prices::*price) {
    const bool of_cache = price == &Prices::cached || price == &Prices::cache_write;
    const bool listed = !defaults.prices.empty() && !(of_cache && backend.prompt_price);
    reader.OptionalDecimal(key, own, 0, 1e6,
                           listed     ? Concat(*backend.PricesFor(0).*price)
                           : of_cache ? "as prompt"
                                      : "unknown");
    if (listed && !own) reader.report().SetLastOrigin(defaults.origin);
  };
  read("prompt", backend.prompt_price, &Prices::prompt);
  read("completion", backend.completion_price, &Prices::completion);
  read("cached", backend.cached_price, &Prices::cached);
  read("cache_write", backend.cache_write_price, &Prices::cache_write);
  reader.Finish();
}

// An empty `format` is that of the provider.
OpenAiBackend ReadOpenAi(MapReader& reader, std::string format) {
  OpenAiBackend backend;
  backend.format = std::move(format);
  ReadServer(reader, backend);
  reader.Bool("images", backend.images, Need::kOptional);
  if (backend.format == "ollama") {
    reader.Number("max_context_tokens", backend.max_context_tokens, 256, 10'000'000,
                  Need::kOptional);
  }
  std::optional<int64_t> max_tokens;
  reader.OptionalDecimal("temperature", backend.temperature, 0, 2, kServersDefault);
  reader.OptionalNumber("max_tokens", max_tokens, 1, 10'000'000, kServersDefault);
  backend.max_tokens = As<uint32_t>(max_tokens);
  reader.Bool("max_completion_tokens", backend.max_completion_tokens, Need::kOptional);
  reader.OptionalNumber("seed", backend.seed, std::numeric_limits<int64_t>::min(),
                        std::numeric_limits<int64_t>::max(), kServersDefault);
  ReadExtraBody(reader, backend.extra_body);
  reader.Duration("timeout", backend.timeout_ms, 1, kMaxTimeoutMs, Need::kOptional);
  if (!reader.Has("timeout")) backend.timeout_ms = 0;  // the default limits only silence
  reader.Duration("retry_time", backend.retry_time_ms, 1, kMaxTimeoutMs, Need::kOptional);
  reader.Refuse("retries",
                "this setting was removed; the node repeats failed requests for retry_time, and "
                "timeout limits each request");
  reader.Number("concurrency", backend.concurrency, 1, 1'024, Need::kOptional);
  reader.String("api_key_env", backend.api_key_env, Need::kOptional);
  reader.Path("api_key_file", backend.api_key_file, Need::kOptional);
  if (!backend.api_key_env.empty() && !backend.api_key_file.empty()) {
    reader.ProblemAt("api_key_file", "api_key_env is set too; remove one of them");
  }
  reader.String("api_key_header", backend.api_key_header, Need::kOptional);
  ReadHeaders(reader.Map("headers", Need::kOptional), backend);
  RefuseInlineKey(reader);
  RefuseKeyAsName(reader, "api_key_env", backend.api_key_env);
  RefuseKeyAsName(reader, "api_key_file", backend.api_key_file);
  const auto structured =
      reader.Word("structured_output", {"auto", "json_schema", "off"}, "auto", Need::kOptional);
  if (structured == "json_schema") backend.structured_output = StructuredOutput::kJsonSchema;
  if (structured == "off") backend.structured_output = StructuredOutput::kOff;
  reader.Path("tls_authority", backend.tls_authority, Need::kOptional);
  ReadPrices(reader.Map("prices", Need::kOptional), backend);
  return backend;
}

ExecBackend ReadExec(MapReader& reader) {
  ExecBackend backend;
  reader.Strings("command", backend.command, Need::kRequired);
  // Its arguments can be a shell's script.
  if (!backend.command.empty()) reader.RefuseHomePath("command", backend.command.front());
  std::vector<std::string_view> agents;
  for (const PlanAgent& agent : kPlanAgents) agents.push_back(agent.name);
  backend.agent = reader.Word("agent", agents, "none", Need::kOptional).value_or("");
  reader.String("model", backend.model, backend.agent.empty() ? Need::kOptional : Need::kRequired);
  reader.Duration("timeout", backend.timeout_ms, 1, kMaxTimeoutMs, Need::kOptional);
  if (backend.agent.empty()) {
    reader.Bool("images", backend.images, Need::kOptional);
    reader.Bool("verbatim", backend.verbatim, Need::kOptional);
  }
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
  std::vector<std::string_view> kinds = ProviderWords(&Provider::backend);
  kinds.insert(kinds.end(), {"exec", "scripted"});
  const bool by_provider = reader.Has("model") && !reader.Has("backend");
  const auto kind = reader.Word("backend", kinds, "the provider's",
                                by_provider ? Need::kOptional : Need::kRequired);
  if (!kind && !by_provider) return std::nullopt;
  if (kind == "exec") return ReadExec(reader);
  if (kind == "scripted") return ReadScripted(reader);
  return ReadOpenAi(reader, kind.value_or(""));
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
    const auto* server = backend ? std::get_if<OpenAiBackend>(&*backend) : nullptr;
    if (method == "likelihood" && backend && (server == nullptr || server->format != "openai")) {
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
