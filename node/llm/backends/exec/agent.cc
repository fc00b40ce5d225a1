#include "node/llm/backends/exec/agent.h"

#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <utility>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/rejections.h"
#include "node/llm/backends/prompt.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxAgentErrorBytes = 250;
constexpr size_t kMaxCatalogBytes = 16u << 20;
// The variables that an agent receives from the node, in upper or lower case.
constexpr const char* kAgentVariables[] = {"TZ",          "LANG",       "LC_*",
                                           "HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY",
                                           "NO_PROXY",    "SSL_CERT_*", "NODE_EXTRA_CA_CERTS"};

struct AgentPrompt {
  std::string instructions = "You are a helpful assistant.";
  std::string conversation{};
};

// Agents read one text, and would treat a "/" at its start as their own command.
AgentPrompt AgentPromptOf(const ModelCall& call) {
  using enum Quirk;
  Prompt prompt = MakePrompt(call, call.conversation->sampling,
                             {{kNoTools, kNoForm, kNoImages, kSystemFirst, kNoPrefill}});
  AgentPrompt result;
  std::vector<std::pair<std::string, std::string>> messages;
  std::string all_texts;
  for (PromptTurn& turn : prompt.turns) {
    std::string text = turn.TakeText();
    all_texts += text;
    if (turn.role != "system") {
      messages.emplace_back(turn.role, std::move(text));
    } else if (!IsBlank(text)) {
      result.instructions = std::move(text);
    }
  }
  // A text cannot contain its own digest, so it cannot imitate the start of a message.
  const std::string tag = Sha256(all_texts).Hex().substr(0, 16);
  result.conversation = Concat("In this conversation, a line with ", tag,
                               " begins each message. Write only the text of the assistant's "
                               "next message, without such a line.");
  for (const auto& [role, text] : messages) {
    Append(result.conversation, "\n\n[", tag, " ", role, "]\n", text);
  }
  return result;
}

absl::Status FillAgentHome(const fs::path& home, const AgentSetup& setup) {
  std::error_code error;
  fs::create_directory(home / "work", error);
  for (const auto& [name, content] : setup.files) {
    if (!error) fs::create_directories((home / name).parent_path(), error);
    if (!error && !(std::ofstream(home / name) << content << std::flush)) {
      error = std::make_error_code(std::errc::io_error);
    }
  }
  for (const auto& [name, target] : setup.links) {
    if (!error) fs::create_symlink(target, home / name, error);
  }
  if (!error) return absl::OkStatus();
  return absl::UnavailableError(Concat("cannot write to ", home.string(), ": ", error.message()));
}

// An update can move the agent. Then the node searches its name in PATH.
std::string AgentProgramAt(const fs::path& stored) {
  std::error_code ignored;
  const bool found = stored.has_parent_path() && access(stored.c_str(), X_OK) == 0;
  return found ? fs::absolute(stored, ignored) : stored.filename();
}

std::vector<std::string> AgentVariables(const fs::path& program, const std::string& home) {
  const char* path = std::getenv("PATH");
  // A script from npm needs the interpreter beside it.
  const std::string beside = program.has_parent_path() ? program.parent_path().string() + ":" : "";
  std::vector<std::string> variables = {
      "HOME=" + home, "TMPDIR=" + home,
      Concat("PATH=", beside, path != nullptr ? path : "/usr/local/bin:/usr/bin:/bin")};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(Split(*entry, '=').front());
    const auto matches = [&](const char* pattern) {
      return fnmatch(pattern, name.c_str(), FNM_CASEFOLD) == 0;
    };
    if (std::ranges::any_of(kAgentVariables, matches)) variables.emplace_back(*entry);
  }
  return variables;
}

std::string NoLoginError(const PlanAgent& agent, std::string_view words) {
  return Concat(agent.name, " is not logged in to a plan; run '", agent.login, "' (", words, ")");
}

// Agents quote their service, so the table for servers applies. Only the words about a plan and a
// login are their own.
ReplyProblem AgentProblem(const PlanAgent& agent, const AgentOutcome& outcome) {
  using enum ProblemKind;
  static const re2::RE2 quoted_status(R"((?:error|status):? ([45]\d\d)\b)");
  const std::string words = OneLine(outcome.error, kMaxAgentErrorBytes);
  ErrorFacts facts{outcome.status >= 400 ? outcome.status : 400, LowerCase(outcome.error)};
  re2::RE2::PartialMatch(facts.words, quoted_status, &facts.status);
  const bool refuses = ReadEnding(outcome.reply.reason) == Ending::kFiltered;
  const Diagnosis diagnosis = Diagnose(facts, {});
  const ProblemKind kind = refuses ? kContentFilter : diagnosis.kind;
  const std::string report = Concat(agent.name, " reports: ", words);
  if (kind == kContentFilter || kind == kPromptTooLong) return {kind, report};
  // Claude Code also advises a new login after a refused region.
  if (diagnosis.row->cause == AbstainCause::kRegion) {
    return {kPermanent, Concat(report, diagnosis.row->advice), AbstainCause::kRegion};
  }
  if (ContainsAny(facts.words, {"temporar", "not your usage", "rate limit reached", "overloaded",
                                "high demand", "at capacity", "stream disconnected"})) {
    return {kRepeatable, report};
  }
  if (ContainsAny(facts.words, {"hit your", "usage limit", "limit reached", "out of extra usage",
                                "out of usage", "out of credits", "quota exceeded"})) {
    return {kPermanent, Concat("the plan of ", agent.name, " is used up: ", words),
            AbstainCause::kNoCredit};
  }
  if (facts.status == 401 || ContainsAny(facts.words, {"/login", "not logged in", "sign in again",
                                                       "log in again", "failed to authenticate",
                                                       "401 unauthorized", "unauthorized (401)"})) {
    return {kPermanent, NoLoginError(agent, words)};
  }
  return {IsPassing(kind) ? kRepeatable : kPermanent, report};
}

}  // namespace

const AgentDialect& DialectOf(const PlanAgent& agent) {
  return agent.name == "codex" ? CodexDialect() : ClaudeCodeDialect();
}

fs::path LoginFolder(const char* variable, const char* below_home) {
  const char* given = std::getenv(variable);
  const char* home = std::getenv("HOME");
  std::error_code ignored;
  if (given != nullptr && *given != '\0') return fs::absolute(given, ignored);
  return fs::absolute(fs::path(home != nullptr ? home : "/") / below_home, ignored);
}

absl::StatusOr<std::unique_ptr<ChildProcess>> StartAgent(const ExecBackend& options,
                                                         const ModelCall& call,
                                                         const std::optional<std::string>& catalog,
                                                         std::unique_ptr<ScratchDirectory>& home) {
  const PlanAgent& agent = *PlanAgentNamed(options.agent);
  AgentPrompt prompt = catalog ? AgentPromptOf(call) : AgentPrompt{};
  const absl::StatusOr<AgentSetup> setup =
      DialectOf(agent).set_up(options.model, prompt.instructions, catalog.value_or(""));
  if (!setup.ok()) {
    return absl::UnauthenticatedError(NoLoginError(agent, MessageOf(setup.status())));
  }
  auto made = ScratchDirectory::Make("", "decentd-agent-", /*keep=*/false);
  if (!made.ok()) return made.status();
  home = *std::move(made);
  std::error_code ignored;
  const fs::path folder = fs::absolute(home->path(), ignored);
  if (absl::Status status = FillAgentHome(folder, *setup); !status.ok()) return status;

  std::vector<std::string> command = options.command;
  command[0] = AgentProgramAt(command[0]);
  const auto& arguments = catalog ? setup->arguments : DialectOf(agent).catalog_arguments;
  command.insert(command.end(), arguments.begin(), arguments.end());
  Surroundings surroundings{folder / "work", AgentVariables(command[0], folder)};
  surroundings.variables.insert(surroundings.variables.end(), setup->variables.begin(),
                                setup->variables.end());
  return ChildProcess::Start(command, std::move(prompt.conversation),
                             catalog ? options.output_limit : kMaxCatalogBytes, &surroundings);
}

std::optional<CallResult> ReadAgentReply(const ExecBackend& options, const ModelCall& call,
                                         std::string_view output) {
  const PlanAgent& agent = *PlanAgentNamed(options.agent);
  std::optional<AgentOutcome> outcome = DialectOf(agent).read(output);
  if (!outcome) return std::nullopt;
  // An agent's own figure is a list price, whether or not the plan bills the call. Bills recognise
  // a plan by the model's name.
  outcome->reply.usage.cost_micro_usd = 0;
  outcome->reply.model = Concat(agent.name, "/", options.model);
  if (!outcome->error.empty()) {
    const ReplyProblem problem = AgentProblem(agent, *outcome);
    CallFailure failure = FailureOf(problem);
    if (IsPassing(problem.kind)) failure.kind = FailureKind::kFailing;
    if (outcome->reply.usage.prompt_tokens > 0u) failure.usage = outcome->reply.usage;
    return failure;
  }
  outcome->reply.writer = {ModelKind::kClosed,
                           /*tools_in_prompt=*/call.conversation->offer.use != ToolUse::kNone,
                           TextRoute::kDirect};
  return CleanOnlyReply(call, std::move(outcome->reply));
}

}  // namespace decentd::llm
