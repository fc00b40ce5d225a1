#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <map>

#include "crypto/keyfile.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "node/config/node_config.h"
#include "node/config/spending_config.h"
#include "tests/config/temporary_folder.h"
#include "tests/decentctl/run_decentctl.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

int ModeOf(const std::string& path) {
  struct stat status {};
  return stat(path.c_str(), &status) == 0 ? static_cast<int>(status.st_mode & 0777) : -1;
}

class InitTest : public ::testing::Test {
 protected:
  CommandResult Init(std::vector<std::string> more = {}) {
    std::vector<std::string> words = {"init",  "--dir",     folder_ / "alice",   "--name",
                                      "alice", "--address", "a.example.org:7400"};
    words.insert(words.end(), more.begin(), more.end());
    return RunDecentctl(words, variables_);
  }
  bool NothingMade() const { return !std::filesystem::exists(folder_ / "alice"); }

  TemporaryFolder folder_;
  std::map<std::string, std::string> variables_;
};

TEST_F(InitTest, CreatesAMatchingKeyConfigurationAndCard) {
  const CommandResult result = Init(
      {"--address", "[::1]:7400", "--owner", "Acme Ltd", "--family", "qwen", "--roles", "worker"});
  ASSERT_EQ(result.exit_code, kOk) << result.err;
  const absl::StatusOr<RosterNode> card = ParseCard(result.out);
  ASSERT_TRUE(card.ok()) << card.status();
  EXPECT_EQ(card->addresses, (std::vector<std::string>{"a.example.org:7400", "[::1]:7400"}));
  EXPECT_EQ(card->owner, "Acme Ltd");
  EXPECT_TRUE(card->worker);
  EXPECT_FALSE(card->evaluator);
  EXPECT_EQ(ReadKeyFileInfo(folder_ / "alice/identity.key")->public_key, card->key);
  const auto config = LoadNodeConfig(folder_ / "alice/node.yaml");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->config.peers_listen, "0.0.0.0:7400");
  EXPECT_EQ(config->config.http.listen, "127.0.0.1:8400");
  EXPECT_FALSE(config->config.judge_model.has_value());
}

TEST_F(InitTest, WritesABudgetIfTheNodeCanCountIt) {
  using Budget = std::optional<int64_t>;
  const std::vector<std::pair<std::vector<std::string>, Budget>> cases = {
      {{"-m", "openai/gpt-4o"}, 5'000'000},
      {{"-m", "ollama/any"}, 5'000'000},
      {{"-m", "openai/gpt-4o", "--budget", "0"}, 0},
      {{"-m", "openai/gpt-4o", "--budget", "none"}, std::nullopt},
      {{"-m", "openai/unlisted", "--budget", "none"}, std::nullopt},
      {{"-m", "own@http://127.0.0.1:9/v1"}, std::nullopt},
      {{}, std::nullopt}};
  for (auto [options, budget] : cases) {
    SCOPED_TRACE(Join(options, " "));
    options.emplace_back("--no-test");
    ASSERT_EQ(Init(options).exit_code, kOk);
    const NodeConfig config = LoadNodeConfig(folder_ / "alice/node.yaml")->config;
    EXPECT_EQ(config.spending.limits.total.micro_usd, budget);
    EXPECT_TRUE(CheckSpendingPrices(config.spending.limits, config).ok());
    std::filesystem::remove_all(folder_ / "alice");
  }
}

TEST_F(InitTest, APaidModelWithoutAPriceNeedsAChoice) {
  variables_ = {{"DECENTD_API_KEY", "secret"}};
  for (const char* model : {"openai/unlisted", "ollama/any:cloud", "own@http://127.0.0.1:9/v1"}) {
    const CommandResult refused = Init({"-m", model, "--no-test"});
    EXPECT_EQ(refused.exit_code, kConfiguration) << model;
    EXPECT_THAT(refused.err, HasSubstr("--budget none"));
    EXPECT_TRUE(NothingMade());
  }
  EXPECT_EQ(Init({"-m", "openai/unlisted", "--no-test", "--budget", "5"}).exit_code, kOk);
}

TEST_F(InitTest, OnlyTheOwnerCanReadTheKey) {
  ASSERT_EQ(Init().exit_code, kOk);
  EXPECT_EQ(ModeOf(folder_ / "alice/identity.key"), 0600);
  EXPECT_EQ(ModeOf(folder_ / "alice"), 0700);
}

TEST_F(InitTest, TheDatabaseCanHaveAnotherFolder) {
  ASSERT_EQ(Init({"--data", "/var/lib/decentd"}).exit_code, kOk);
  EXPECT_EQ(LoadNodeConfig(folder_ / "alice/node.yaml")->config.data_directory, "/var/lib/decentd");
  std::filesystem::remove_all(folder_ / "alice");
  ASSERT_EQ(Init({"--data", "with: a colon"}).exit_code, kOk);
  EXPECT_EQ(LoadNodeConfig(folder_ / "alice/node.yaml")->config.data_directory,
            folder_ / "alice/with: a colon");
  std::filesystem::remove_all(folder_ / "alice");
  ASSERT_EQ(Init().exit_code, kOk);
  EXPECT_EQ(LoadNodeConfig(folder_ / "alice/node.yaml")->config.data_directory,
            folder_ / "alice/data");
}

TEST_F(InitTest, DoesNotOverwriteFiles) {
  ASSERT_EQ(Init().exit_code, kOk);
  for (const char* kept : {"node.yaml", "node.card"}) {
    for (const char* name : {"identity.key", "node.yaml", "node.card"}) {
      if (std::string(name) != kept) std::filesystem::remove(folder_ / "alice/" + name);
    }
    const std::string before = *ReadTextFile(folder_ / ("alice/" + std::string(kept)));
    const CommandResult again = Init();
    EXPECT_EQ(again.exit_code, kError);
    EXPECT_THAT(again.err, AllOf(StartsWith("decentctl: error: "), HasSubstr(kept)));
    EXPECT_EQ(*ReadTextFile(folder_ / ("alice/" + std::string(kept))), before);
    std::filesystem::remove_all(folder_ / "alice");
    ASSERT_EQ(Init().exit_code, kOk);
  }
}

TEST_F(InitTest, KeepsASavedKeyAndItsCard) {
  ASSERT_TRUE(CreateFile(folder_ / "pass", "correct horse\n", 0600).ok());
  ASSERT_TRUE(CreateFile(folder_ / "wrong", "battery staple\n", 0600).ok());
  const CommandResult first = Init({"--passphrase-file", folder_ / "pass", "--owner", "Acme"});
  const std::string key = *ReadTextFile(folder_ / "alice/identity.key");
  std::filesystem::remove(folder_ / "alice/node.yaml");
  EXPECT_EQ(Init({"--passphrase-file", folder_ / "wrong"}).exit_code, kConfiguration);
  EXPECT_FALSE(std::filesystem::exists(folder_ / "alice/node.yaml"));
  EXPECT_EQ(Init({"--passphrase-file", folder_ / "pass"}).out, first.out);

  for (const char* name : {"node.yaml", "node.card", "identity.binding"}) {
    ASSERT_TRUE(std::filesystem::remove(folder_ / "alice/" + name)) << name;
  }
  const CommandResult again = Init({"--passphrase-file", folder_ / "pass"});
  ASSERT_EQ(again.exit_code, kOk) << again.err;
  EXPECT_EQ(ParseCard(again.out)->key, ParseCard(first.out)->key);
  EXPECT_EQ(*ReadTextFile(folder_ / "alice/identity.key"), key);
  EXPECT_TRUE(std::filesystem::exists(folder_ / "alice/identity.binding"));
}

TEST_F(InitTest, DoesNotReplaceADamagedKey) {
  std::filesystem::create_directory(folder_ / "alice");
  ASSERT_TRUE(CreateFile(folder_ / "alice/identity.key", "half a key", 0600).ok());
  EXPECT_EQ(Init().exit_code, kConfiguration);
  EXPECT_EQ(*ReadTextFile(folder_ / "alice/identity.key"), "half a key");
  EXPECT_FALSE(std::filesystem::exists(folder_ / "alice/node.yaml"));
}

TEST_F(InitTest, LeavesNoFilesAfterAnError) {
  const CommandResult bad_name =
      RunDecentctl({"init", "--dir", folder_ / "alice", "--name", "Al ice", "--address", "a:1"});
  EXPECT_EQ(bad_name.exit_code, kUsage);
  EXPECT_THAT(bad_name.err, HasSubstr("a-z"));
  EXPECT_EQ(Init({"--address", "nowhere"}).exit_code, kUsage);
  EXPECT_EQ(Init({"--roles", "judge"}).exit_code, kUsage);
  EXPECT_EQ(Init({"--listen", "here"}).exit_code, kUsage);
  EXPECT_EQ(Init({"--passphrase-file", folder_ / "absent"}).exit_code, kConfiguration);
  EXPECT_TRUE(NothingMade());
  // The card cannot replace a dangling link. The key must not remain either.
  std::filesystem::create_directory(folder_ / "alice");
  ASSERT_EQ(symlink("/absent/target", (folder_ / "alice/node.card").c_str()), 0);
  EXPECT_NE(Init().exit_code, kOk);
  EXPECT_FALSE(std::filesystem::exists(folder_ / "alice/identity.key"));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "alice/node.yaml"));
}

TEST_F(InitTest, TheHttpApiListensOnLoopbackOnly) {
  EXPECT_EQ(Init({"--http-listen", "0.0.0.0:8400"}).exit_code, kUsage);
  EXPECT_EQ(Init({"--http-listen", "127.0.0.1:9000"}).exit_code, kOk);
  const auto loaded = LoadNodeConfig(folder_ / "alice/node.yaml");
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_EQ(loaded->config.http.listen, "127.0.0.1:9000");
}

TEST_F(InitTest, EncryptsTheKeyWithAPassphraseFromAFile) {
  ASSERT_TRUE(CreateFile(folder_ / "pass", "correct horse\n", 0600).ok());
  ASSERT_EQ(Init({"--passphrase-file", folder_ / "pass"}).exit_code, kOk);
  EXPECT_TRUE(ReadKeyFileInfo(folder_ / "alice/identity.key")->encrypted);
  EXPECT_TRUE(LoadKeyFile(folder_ / "alice/identity.key", "correct horse").ok());
}

TEST_F(InitTest, PromptsForAPassphraseOnlyAtATerminal) {
  const CommandResult result = Init({"--passphrase"});
  EXPECT_EQ(result.exit_code, kConfiguration);
  EXPECT_THAT(result.err, HasSubstr("--passphrase-file"));
  EXPECT_TRUE(NothingMade());
}

TEST_F(InitTest, CardPrintsTheSameCardAgain) {
  const std::string card = Init().out;
  const CommandResult again = RunDecentctl({"card", "--dir", folder_ / "alice"});
  EXPECT_EQ(again.exit_code, kOk) << again.err;
  EXPECT_EQ(again.out, card);
  EXPECT_EQ(RunDecentctl({"card", "--dir", folder_ / "bob"}).exit_code, kConfiguration);
}

TEST_F(InitTest, CardRejectsACardOfAnotherKey) {
  ASSERT_EQ(Init().exit_code, kOk);
  ASSERT_EQ(RunDecentctl({"init", "--dir", folder_ / "bob", "--name", "bob", "--address", "b:1"})
                .exit_code,
            kOk);
  std::filesystem::copy(folder_ / "bob/node.card", folder_ / "alice/node.card",
                        std::filesystem::copy_options::overwrite_existing);
  const CommandResult result = RunDecentctl({"card", "--dir", folder_ / "alice"});
  EXPECT_EQ(result.exit_code, kConfiguration);
  EXPECT_THAT(result.err, HasSubstr("node.card"));
}

TEST_F(InitTest, ClientInitDoesNotOverwriteFiles) {
  const std::vector<std::string> words = {"client", "init", "--node", "a.example.org:8400"};
  const std::map<std::string, std::string> home = {{"HOME", folder_.path()}};
  const CommandResult result = RunDecentctl(words, home);
  ASSERT_EQ(result.exit_code, kOk) << result.err;
  const std::string directory = folder_ / ".config/decentd/";
  EXPECT_EQ(result.out, ReadKeyFileInfo(directory + "client.key")->public_key.Hex() + "\n");
  EXPECT_EQ(ModeOf(directory + "client.key"), 0600);
  const auto config = LoadClientConfig(directory + "client.yaml");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->config.nodes, (std::vector<std::string>{"a.example.org:8400"}));
  EXPECT_EQ(config->config.key, directory + "client.key");
  EXPECT_THAT(result.err, HasSubstr("roster"));
  EXPECT_EQ(RunDecentctl(words, home).exit_code, kError);
  EXPECT_EQ(RunDecentctl(words).exit_code, kConfiguration);  // no home, no --dir
}

TEST_F(InitTest, SetsAndRemovesAPassphrase) {
  ASSERT_EQ(Init().exit_code, kOk);
  const std::string key = folder_ / "alice/identity.key";
  ASSERT_TRUE(CreateFile(folder_ / "pass", "one\n", 0600).ok());
  ASSERT_TRUE(CreateFile(folder_ / "wrong", "two\n", 0600).ok());
  const PublicKey before = ReadKeyFileInfo(key)->public_key;
  ASSERT_EQ(
      RunDecentctl({"key", "passphrase", key, "--new-passphrase-file", folder_ / "pass"}).exit_code,
      kOk);
  EXPECT_TRUE(ReadKeyFileInfo(key)->encrypted);
  EXPECT_EQ(RunDecentctl(
                {"key", "passphrase", key, "--remove", "--old-passphrase-file", folder_ / "wrong"})
                .exit_code,
            kConfiguration);
  ASSERT_EQ(RunDecentctl(
                {"key", "passphrase", key, "--remove", "--old-passphrase-file", folder_ / "pass"})
                .exit_code,
            kOk);
  EXPECT_FALSE(ReadKeyFileInfo(key)->encrypted);
  EXPECT_EQ(ReadKeyFileInfo(key)->public_key, before);
  EXPECT_EQ(RunDecentctl({"key", "show", key}).out, before.Hex() + "\n");
}

}  // namespace
}  // namespace decentd
