#include "node/daemon/model_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace decentd {
namespace {

using ::testing::HasSubstr;

std::optional<std::string> NoEnvironment(const std::string&) { return std::nullopt; }

// A configuration with these models, and `rest` as other lines.
NodeConfig Config(const std::string& answer, const std::string& judge, const std::string& rest) {
  const auto loaded = ParseNodeConfig(
      "name: ada\nidentity_key: i.key\ndata_directory: data\nroster: r.yaml\n"
      "peers: {listen: \"127.0.0.1:1\"}\nmodels:\n  answer: {" +
          answer + "}\n  judge: {" + judge + "}\n" + rest,
      "/node.yaml");
  EXPECT_TRUE(loaded.ok()) << loaded.status();
  return loaded.ok() ? loaded->config : NodeConfig();
}

constexpr char kServer[] = "backend: openai, url: \"http://127.0.0.1:8080/v1\", model: m";
constexpr char kProgram[] = "backend: exec, command: [./judge]";

TEST(ModelConfig, HasTheLimitOfWaitingCalls) {
  const auto models = MakeModelsConfig(
      Config(kServer, kProgram, "limits: {max_waiting_model_calls: 3}\n"), NoEnvironment);
  ASSERT_TRUE(models.ok()) << models.status();
  EXPECT_EQ(models->max_waiting_calls.Get(), 3u);
}

TEST(ModelConfig, ReadsTheApiKeyOfEachModel) {
  const NodeConfig config = Config(std::string(kServer) + ", api_key_env: A",
                                   std::string(kServer) + ", api_key_env: J", "");
  const auto models = MakeModelsConfig(
      config, [](const std::string& name) { return std::optional("key " + name); });
  ASSERT_TRUE(models.ok()) << models.status();
  EXPECT_EQ(models->answer_api_key, "key A");
  EXPECT_EQ(models->judge_api_key, "key J");
  EXPECT_EQ(models->answer, config.answer_model);
}

TEST(ModelConfig, NamesTheModelOfAMissingApiKey) {
  const auto models = MakeModelsConfig(
      Config(kServer, std::string(kServer) + ", api_key_env: NO_SUCH_KEY", ""), NoEnvironment);
  ASSERT_FALSE(models.ok());
  EXPECT_THAT(std::string(models.status().message()), HasSubstr("models.judge: "));
  EXPECT_THAT(std::string(models.status().message()), HasSubstr("NO_SUCH_KEY"));
}

}  // namespace
}  // namespace decentd
