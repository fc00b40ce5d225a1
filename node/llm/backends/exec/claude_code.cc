// Claude Code as a model. tests/clients/agent_members.py checks these settings with the real
// program.
#include <cstdlib>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/exec/agent.h"

namespace decentd::llm {
namespace {

constexpr const char* kClaudeFolderVariable = "CLAUDE_CONFIG_DIR";
constexpr const char* kClaudeTokenVariable = "CLAUDE_CODE_OAUTH_TOKEN";  // of `claude setup-token`

std::string ClaudeToken() {
  const char* token = std::getenv(kClaudeTokenVariable);
  return token != nullptr ? token : "";
}

std::filesystem::path ClaudeFolder() { return LoginFolder(kClaudeFolderVariable, ".claude"); }

bool HasClaudeLogin() {
  std::error_code ignored;
  return !ClaudeToken().empty() || exists(ClaudeFolder() / ".credentials.json", ignored);
}

absl::StatusOr<AgentSetup> SetUpClaude(const std::string& model, const std::string& instructions,
                                       std::string_view /*catalog*/) {
  AgentSetup setup;
  setup.arguments = {"--print",
                     "--output-format=json",
                     "--model=" + model,
                     "--system-prompt-file=../instructions",
                     "--tools=",
                     "--safe-mode",
                     "--setting-sources=",
                     "--strict-mcp-config",
                     "--disable-slash-commands",
                     "--permission-mode=dontAsk",
                     "--no-session-persistence",
                     "--max-turns=3"};
  setup.files["instructions"] = instructions;
  setup.variables = {
      // The program reads only its login there, and renews it under the lock of the user's
      // sessions.
      "CLAUDE_SECURESTORAGE_CONFIG_DIR=" + ClaudeFolder().string(),
      // Even without tools, "@/etc/passwd" in a question would add this file to the prompt.
      "CLAUDE_CODE_DISABLE_ATTACHMENTS=1", "CLAUDE_CODE_DISABLE_FILE_MENTIONS=1",
      "CLAUDE_CODE_DISABLE_ENVIRONMENT_INFO=1", "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC=1",
      "CLAUDE_CODE_MAX_RETRIES=4"};
  if (const std::string token = ClaudeToken(); !token.empty()) {
    setup.variables.push_back(Concat(kClaudeTokenVariable, "=", token));
  }
  return setup;
}

std::optional<AgentOutcome> ReadClaude(std::string_view output) {
  const auto result = ParseJson<nlohmann::json>(Split(Trim(output), '\n').back());
  if (TextAt(result, {"type"}) != "result") return std::nullopt;
  AgentOutcome outcome;
  const std::string text = TextAt(result, {"result"});
  if (ValueAt(result, {"is_error"}) == true) {
    outcome.error = text.empty() ? "no reply: " + TextAt(result, {"subtype"}) : text;
    outcome.status = static_cast<long>(CountAt(result, {"api_error_status"}).value_or(0));
  }
  outcome.reply.text = text;
  outcome.reply.reason = TextAt(result, {"stop_reason"});
  const auto count = [&](const char* name) { return CountAt(result, {"usage", name}); };
  Usage& usage = outcome.reply.usage;
  usage.completion_tokens = count("output_tokens");
  if (const auto uncached = count("input_tokens")) {
    usage.cached_tokens = count("cache_read_input_tokens").value_or(0);
    usage.prompt_tokens =
        *uncached + usage.cached_tokens + count("cache_creation_input_tokens").value_or(0);
  }
  return outcome;
}

}  // namespace

const AgentDialect& ClaudeCodeDialect() {
  static const auto* const dialect = new AgentDialect{
      {kClaudeFolderVariable, kClaudeTokenVariable}, HasClaudeLogin, SetUpClaude, ReadClaude};
  return *dialect;
}

}  // namespace decentd::llm
