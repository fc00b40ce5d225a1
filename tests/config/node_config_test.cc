#include "node/config/node_config.h"

#include <algorithm>
#include <fstream>
#include <iterator>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/node_template.h"
#include "tests/config/temporary_folder.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

constexpr std::string_view kMinimal =
    "name: alice\nidentity_key: identity.key\ndata_directory: data\nroster: roster.yaml\n";

absl::StatusOr<LoadedNodeConfig> ParseMore(std::string_view more) {
  return ParseNodeConfig(Concat(kMinimal, more), "/etc/decentd/node.yaml");
}

// The message without the name of the file.
std::string ConfigError(std::string_view more) {
  std::string message = MessageOf(ParseMore(more).status());
  const std::string prefix = "/etc/decentd/node.yaml:";
  for (size_t at; (at = message.find(prefix)) != std::string::npos;)
    message.erase(at, prefix.size());
  return message;
}

Setting Find(const std::vector<Setting>& settings, std::string_view path) {
  const auto found = std::find_if(settings.begin(), settings.end(),
                                  [&](const Setting& s) { return s.path == path; });
  return found == settings.end() ? Setting{"(absent)", "", ""} : *found;
}

constexpr std::string_view kFull = R"(passphrase_file: /run/pass
peers: {listen: "[::]:7400"}
http:
  listen: 0.0.0.0:7500
  tls_certificate: tls/c.pem
  tls_key: tls/k.pem
  api_keys: api.keys
  max_requests_per_minute: 5
  max_open_rounds: 2
models:
  system_prompt: Be brief.
  answer:
    backend: openai
    url: https://api.example.org/v1
    model: big
    temperature: 0.5
    max_tokens: 100
    max_completion_tokens: true
    tls_authority: ca.pem
    seed: -7
    timeout: 20s
    extra_body: {reasoning_effort: low, options: {num_ctx: 32768, tags: [a, "1", true]}}
    concurrency: 4
    api_key_env: EXAMPLE_KEY
    api_key_header: api-key
    prices: {prompt: 0.25, completion: 1}
  judge:
    backend: exec
    command: [./judge, --fast]
    timeout: 9s
    output_limit: 64KiB
    concurrency: 2
    method: per_answer
    extra_tokens: 900
    prompts: prompts
limits: {max_open_rounds: 10, max_waiting_model_calls: 3}
retention: {rounds: 50, age: 30d, leaves: 70}
log: {level: debug, format: json}
)";

TEST(NodeConfigFile, ParsesAllSettings) {
  const absl::StatusOr<LoadedNodeConfig> loaded = ParseMore(kFull);
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  const NodeConfig& config = loaded->config;
  EXPECT_EQ(config.identity_key, "/etc/decentd/identity.key");
  EXPECT_EQ(config.passphrase_file, "/run/pass");
  EXPECT_EQ(config.peers_listen, "[::]:7400");
  EXPECT_EQ(config.http.tls_key, "/etc/decentd/tls/k.pem");
  EXPECT_EQ(config.http.api_keys_file, "/etc/decentd/api.keys");
  EXPECT_EQ(config.http.limits.max_requests_per_minute, 5u);
  const auto& answer = std::get<OpenAiBackend>(*config.answer_model);
  EXPECT_EQ(answer.url, "https://api.example.org/v1");
  EXPECT_EQ(answer.temperature, 0.5);
  EXPECT_EQ(answer.max_tokens, 100u);
  EXPECT_EQ(answer.seed, -7);
  EXPECT_TRUE(answer.max_completion_tokens);
  EXPECT_EQ(answer.tls_authority, "/etc/decentd/ca.pem");
  EXPECT_EQ(config.judge_model->extra_tokens, 900u);
  EXPECT_EQ(config.system_prompt, "Be brief.");
  EXPECT_EQ(answer.timeout_ms, 20'000u);
  EXPECT_EQ(answer.extra_body,
            R"({"reasoning_effort":"low","options":{"num_ctx":32768,"tags":["a","1",true]}})");
  EXPECT_EQ(answer.api_key_header, "api-key");
  EXPECT_EQ(answer.api_key_env, "EXAMPLE_KEY");
  EXPECT_EQ(answer.prompt_price, 0.25);
  EXPECT_EQ(answer.completion_price, 1.0);
  const auto& judge = std::get<ExecBackend>(config.judge_model->backend);
  EXPECT_EQ(judge.command, (std::vector<std::string>{"./judge", "--fast"}));
  EXPECT_EQ(judge.output_limit, 65'536u);
  EXPECT_EQ(config.judge_model->method, JudgeMethod::kPerAnswer);
  EXPECT_EQ(config.judge_model->prompt_directory, "/etc/decentd/prompts");
  EXPECT_EQ(config.limits.max_open_rounds, 10u);
  EXPECT_EQ(config.retention.age_ms, 30ull * 86'400'000);
  EXPECT_EQ(config.retention.leaves, 70u);
  EXPECT_EQ(config.log.level, LogLevel::kDebug);
  EXPECT_EQ(config.log.format, LogFormat::kJson);
}

TEST(NodeConfigFile, HasDefaults) {
  const absl::StatusOr<LoadedNodeConfig> loaded = ParseMore("");
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_EQ(loaded->config.http.listen, HttpOptions{}.listen);
  EXPECT_EQ(loaded->config.limits.max_open_rounds, LimitsConfig{}.max_open_rounds);
  EXPECT_FALSE(loaded->config.answer_model.has_value());
}

TEST(NodeConfigFile, TellsAnOwnTimeoutFromAnEqualDefault) {
  const auto timeout_of = [](const std::string& more) {
    const std::string model = "backend: openai, url: 'http://127.0.0.1:1/v1', model: m" + more;
    const LoadedNodeConfig loaded = ParseMore("models: {answer: {" + model + "}}\n").value();
    return std::get<OpenAiBackend>(*loaded.config.answer_model).timeout_ms;
  };
  EXPECT_EQ(timeout_of(""), 0u);
  EXPECT_EQ(timeout_of(", timeout: 10m"), kDefaultModelTimeoutMs);
}

TEST(NodeConfigFile, RecordsTheOriginOfEachValue) {
  const absl::StatusOr<LoadedNodeConfig> loaded = ParseMore("log: {level: debug}\n");
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(Find(loaded->settings, "log.level").value, "debug");
  EXPECT_EQ(Find(loaded->settings, "log.level").origin, "/etc/decentd/node.yaml:5");
  EXPECT_EQ(Find(loaded->settings, "log.format").value, "text");
  EXPECT_EQ(Find(loaded->settings, "log.format").origin, "default");
  EXPECT_EQ(Find(loaded->settings, "data_directory").value, "/etc/decentd/data");
}

TEST(NodeConfigFile, RejectsAKeyInPlaceOfItsName) {
  const auto error = [](const char* setting, const std::string& value) {
    return ConfigError("models: {answer: {backend: openai, url: 'http://h/v1', model: m, " +
                       std::string(setting) + ": " + value + "}}\n");
  };
  const std::string random = "Zq7xW2vB9nM4kL1pR8tYZq7xW2vB9nM4";
  for (const char* setting : {"api_key_env", "api_key_file"}) {
    for (const char* prefix : {"sk-proj-", "gsk_"}) {
      EXPECT_THAT(error(setting, prefix + random), AllOf(HasSubstr(setting), Not(HasSubstr(random))));
    }
    EXPECT_THAT(error(setting, "Company_2026_Production_OpenAI_Key_1"), Not(HasSubstr(setting)));
  }
  EXPECT_THAT(error("api_key_env", random), HasSubstr("api_key_env"));
}

TEST(NodeConfigFile, RejectsSecretsWithoutPrintingThem) {
  const std::string error = ConfigError(
      "models:\n  answer:\n    backend: openai\n    url: http://h/v1\n    model: m\n"
      "    api_key: sk-very-secret\n");
  EXPECT_THAT(error, AllOf(StartsWith("10:14: models.answer.api_key: "),
                           HasSubstr("api_key_env"), HasSubstr("api_key_file"),
                           Not(HasSubstr("sk-very-secret"))));
  EXPECT_THAT(
      ConfigError("models: {answer: {backend: openai, url: 'http://me:pw@h/v1', model: m}}\n"),
      AllOf(StartsWith("5:41: models.answer.url: "), Not(HasSubstr("pw"))));
}

TEST(NodeConfigFile, ErrorsHaveTheLineAndTheSetting) {
  EXPECT_THAT(ConfigError("limits:\n  max_open_rounds: 0\n"),
              HasSubstr("6:20: limits.max_open_rounds: "));
  EXPECT_THAT(ConfigError("log: {level: loud}\n"), HasSubstr("debug, info, warn, error"));
  EXPECT_THAT(ConfigError("log: {levle: info}\n"), HasSubstr("'level'"));
  EXPECT_THAT(ConfigError("retention: {age: 30}\n"), HasSubstr("retention.age"));
  EXPECT_THAT(ConfigError("peers: {}\n"), HasSubstr("'peers.listen'"));
  for (const std::string proxy : {"p:1", "https://p:1", "http://p", "http://u:secret@p:1"}) {
    EXPECT_THAT(ConfigError("peers: {proxy: '" + proxy + "'}\n"),
                ::testing::AllOf(HasSubstr("peers.proxy"), ::testing::Not(HasSubstr("secret"))));
  }
  EXPECT_THAT(ConfigError("peers: {listen: 'a:1', own: [alice]}\n"), HasSubstr("peers.own"));
  EXPECT_THAT(ConfigError("models: {answer: {}}\n"),
              HasSubstr("'models.answer.backend'"));
  EXPECT_THAT(ConfigError("models: {answer: {backend: opnai}}\n"),
              HasSubstr("'openai'"));
  EXPECT_THAT(ConfigError("models: {answer: {backend: exec, command: ls}}\n"),
              HasSubstr("models.answer.command"));
  EXPECT_THAT(ConfigError("models: {answer: {backend: exec, command: [ls], url: x}}\n"),
              HasSubstr("'models.answer.url'"));
  EXPECT_THAT(ConfigError("models: {judge: {backend: scripted, file: f, method: likelihood}}\n"),
              StartsWith("5:54: models.judge.method: "));
  EXPECT_THAT(ConfigError("models: {answer: {backend: scripted, file: f, method: per_answer}}\n"),
              HasSubstr("'models.answer.method'"));
  EXPECT_THAT(ConfigError("models: {answer: {backend: openai, url: h/v1, model: m}}\n"),
              StartsWith("5:41: models.answer.url: "));
  EXPECT_THAT(ConfigError("models: {answer: {backend: openai, url: 'http://h', model: m, "
                          "temperature: hot}}\n"),
              AllOf(HasSubstr("models.answer.temperature"), HasSubstr("'hot'")));
  EXPECT_THAT(ConfigError("models: {answer: {backend: openai, url: 'http://h', model: m, "
                          "api_key_env: A, api_key_file: b}}\n"),
              HasSubstr(": models.answer.api_key_file: "));
}

TEST(NodeConfigFile, RejectsAFileThatIsTooLarge) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "node.yaml", std::string(kMaxConfigBytes + 1, '#')).ok());
  EXPECT_THAT(MessageOf(LoadNodeConfig(folder / "node.yaml").status()), HasSubstr("node.yaml"));
}

TEST(NodeTemplateFile, IsAValidConfigurationOfAtMost25Lines) {
  for (const auto& [worker, evaluator] :
       {std::pair(true, true), {true, false}, {false, true}, {false, false}}) {
    const NodeTemplate values{.name = "alice",
                              .worker = worker,
                              .evaluator = evaluator,
                              .encrypted_key = true};
    const std::string text = RenderNodeConfig(values);
    EXPECT_LE(std::ranges::count(text, '\n'), 25);
    const auto loaded = ParseNodeConfig(text, "node.yaml");
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    EXPECT_EQ(loaded->config.name, "alice");
    EXPECT_EQ(loaded->config.answer_model.has_value(), worker);
    EXPECT_EQ(loaded->config.judge_model.has_value(), evaluator);
  }
}

}  // namespace
}  // namespace decentd
