// Seeded properties of the hooks that users write into an agent's settings.
#include <fstream>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "nlohmann/json.hpp"
#include "tests/config/temporary_folder.h"
#include "tools/decentctl/hook/install/settings.h"

namespace decentd::hook {
namespace {

// Settings with lines for a shell, of which some start the hook.
class RandomSettings {
 public:
  explicit RandomSettings(unsigned seed) : random_(seed) {
    nlohmann::json settings;
    for (auto count = 1 + random_() % 3; count > 0; --count) {
      const bool starts_hook = random_() % 2 == 0;
      const std::string line = Line(starts_hook);
      settings["hooks"]["PreToolUse"][0]["hooks"].push_back({{"command", line}});
      if (starts_hook) hooks.insert(line);
    }
    text = settings.dump();
  }

  std::string text;
  std::multiset<std::string> hooks;

 private:
  std::string Any(const std::vector<std::string>& texts) { return texts[random_() % texts.size()]; }

  std::string Line(bool starts_hook) {
    std::string line = Any({"", "exec ", "HOME=/x ", "cd /x && ", "true\n"});
    line += Any({"decentctl", "/bin/decentctl", "'/a b/decentctl'", "\"$HOME/decentctl\""});
    line += Any({" ", "  ", "\t"});
    line += starts_hook ? "hook" : Any({"hooks", "hook pause", "hook\tlog", "ask hook"});
    return line + Any({"", " --dir /x", "\t--judge-model m", " || exit 2", "; true", " 2>/x"});
  }

  std::mt19937 random_;
};

std::multiset<std::string> CustomCommandsIn(const std::string& file) {
  const std::vector<InstalledHook> hooks = CustomHooks(file).value();
  std::multiset<std::string> commands;
  for (const InstalledHook& hook : hooks) commands.insert(hook.command);
  return commands;
}

TEST(CustomHooks, AreFoundBeforeAndAfterAnInstallation) {
  const TemporaryFolder folder;
  const std::string file = folder / "settings.json";
  const Installation installation{.command = {"decentctl", "hook"}};
  for (unsigned seed = 0; seed < 100; ++seed) {
    const RandomSettings settings(seed);
    SCOPED_TRACE(settings.text);
    std::ofstream(file) << settings.text;
    ASSERT_EQ(CustomCommandsIn(file), settings.hooks);
    ASSERT_TRUE(ChangeSettings(file, installation).value().changed);
    ASSERT_EQ(CustomCommandsIn(file), settings.hooks);
    ASSERT_TRUE(ChangeSettings(file, std::nullopt).value().changed);
    ASSERT_EQ(CustomCommandsIn(file), settings.hooks);
  }
}

TEST(CustomHooks, ABrokenFileIsAnErrorOnlyIfItMentionsTheHook) {
  const TemporaryFolder folder;
  const std::string file = folder / "settings.json";
  std::ofstream(file) << R"({"command": "decentctl status")";
  EXPECT_TRUE(CustomCommandsIn(file).empty());
  std::ofstream(file) << R"({"command": "decentctl hook")";
  EXPECT_EQ(CustomHooks(file).status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace decentd::hook
