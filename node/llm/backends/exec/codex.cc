// Codex as a model. tests/clients/agent_members.py checks these settings with the real program.
#include <algorithm>
#include <fstream>
#include <sstream>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/exec/agent.h"

namespace decentd::llm {
namespace {

constexpr const char* kCodexFolderVariable = "CODEX_HOME";
constexpr const char* kCodexSettings = R"(model_catalog_json = "models.json"
sandbox_mode = "read-only"
approval_policy = "never"
web_search = "disabled"
project_doc_max_bytes = 0
project_root_markers = []
include_environment_context = false
include_permissions_instructions = false
check_for_update_on_startup = false
analytics.enabled = false
agents.enabled = false
skills.include_instructions = false
skills.bundled.enabled = false
tools.experimental_request_user_input.enabled = false
tools.update_plan.enabled = false

[features]
apps = false
browser_use = false
computer_use = false
enable_request_compression = false
goals = false
hooks = false
image_generation = false
memories = false
plugins = false
shell_snapshot = false
shell_tool = false
sleep_tool = false
tool_suggest = false
unbounded_connection_retries = false
view_image = false
)";

std::filesystem::path CodexFile(const char* name) {
  return LoginFolder(kCodexFolderVariable, ".codex") / name;
}

nlohmann::json ReadCodexFile(const char* name) {
  std::ostringstream text;
  text << std::ifstream(CodexFile(name)).rdbuf();
  return ParseJson<nlohmann::json>(text.str());
}

// The same file can contain an API key, which Codex would use and bill.
bool HasCodexLogin() {
  const auto login = ReadCodexFile("auth.json");
  const std::string mode = TextAt(login, {"auth_mode"});
  return MemberAt(login, {"tokens"}) != nullptr &&
         (mode.empty() ? MemberAt(login, {"OPENAI_API_KEY"}) == nullptr : mode == "chatgpt");
}

// The entry with the longest name that begins the model's. Codex's cache has the models that are
// newer than its program.
nlohmann::json OwnCodexEntry(const std::string& model, std::string_view catalog) {
  auto best = nlohmann::json::object();
  for (const auto& list :
       {ParseJson<nlohmann::json>(catalog), ReadCodexFile("models_cache.json")}) {
    for (const auto& entry : ItemsAt(list, {"models"})) {
      const std::string name = TextAt(entry, {"slug"});
      if (model.starts_with(name) && name.size() > TextAt(best, {"slug"}).size()) best = entry;
    }
  }
  return best;
}

// Codex's own entry selects the protocol that its service expects for the model. It also adds
// instructions, a tier that uses more of the plan, and tools that no setting removes.
std::string CodexCatalog(const std::string& model, const std::string& instructions,
                         std::string_view catalog) {
  using Json = nlohmann::json;
  // The required members, for a model without an entry.
  Json entry = {{"display_name", model},
                {"supported_reasoning_levels", Json::array()},
                {"supports_parallel_tool_calls", false},
                {"support_verbosity", false},
                {"supported_in_api", true},
                {"visibility", "list"},
                {"priority", 0},
                {"truncation_policy", {{"mode", "tokens"}, {"limit", 10'000}}}};
  const Json own = OwnCodexEntry(model, catalog);
  for (const auto& member : own.items()) {
    if (!ContainsAny(member.key(), {"tool", "agent", "instructions", "messages", "tier"}))
      entry[member.key()] = member.value();
  }
  entry.update({{"slug", model},
                {"base_instructions", instructions},
                {"shell_type", "disabled"},
                {"experimental_supported_tools", Json::array()}});
  return Json{{"models", Json::array({entry})}}.dump(-1, ' ', false,
                                                     Json::error_handler_t::replace);
}

absl::StatusOr<AgentSetup> SetUpCodex(const std::string& model, const std::string& instructions,
                                      std::string_view catalog) {
  if (!HasCodexLogin()) return absl::UnauthenticatedError("auth.json has no login with ChatGPT");
  AgentSetup setup;
  setup.arguments = {"exec", "--json", "--ephemeral", "--skip-git-repo-check", "--model=" + model,
                     "-"};
  setup.files[".codex/config.toml"] = kCodexSettings;
  setup.files[".codex/models.json"] = CodexCatalog(model, instructions, catalog);
  // Codex renews the login through the link. With a copy, the user's own login would expire.
  setup.links[".codex/auth.json"] = CodexFile("auth.json");
  return setup;
}

std::optional<AgentOutcome> ReadCodex(std::string_view output) {
  AgentOutcome outcome;
  for (const std::string_view line : Split(output, '\n')) {
    const auto event = ParseJson<nlohmann::json>(line);
    const std::string type = TextAt(event, {"type"}), item = TextAt(event, {"item", "type"});
    if (item == "agent_message") {
      outcome.reply.text = TextAt(event, {"item", "text"});
    } else if (!item.empty() && item != "reasoning" && item != "error") {
      // Another version can have a tool that the settings miss. Its result must reach no client.
      outcome.error = Concat("it has used a tool (", item, "), so the node discards its reply");
      return outcome;
    } else if (type == "turn.failed") {
      outcome.error = TextAt(event, {"error", "message"});
      if (outcome.error.empty()) outcome.error = type;
      return outcome;
    } else if (type == "turn.completed") {
      Usage& usage = outcome.reply.usage;
      usage.prompt_tokens = CountAt(event, {"usage", "input_tokens"});
      usage.completion_tokens = CountAt(event, {"usage", "output_tokens"});
      usage.cached_tokens = std::min(CountAt(event, {"usage", "cached_input_tokens"}).value_or(0),
                                     usage.prompt_tokens.value_or(0));
      return outcome;
    }
  }
  return std::nullopt;
}

}  // namespace

const AgentDialect& CodexDialect() {
  static const auto* const dialect = new AgentDialect{{kCodexFolderVariable},
                                                      HasCodexLogin,
                                                      SetUpCodex,
                                                      ReadCodex,
                                                      {"debug", "models", "--bundled"}};
  return *dialect;
}

}  // namespace decentd::llm
