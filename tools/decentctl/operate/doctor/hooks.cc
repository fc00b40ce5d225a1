#include "tools/decentctl/operate/doctor/hooks.h"

#include <chrono>
#include <csignal>
#include <filesystem>
#include <set>
#include <vector>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"
#include "tools/decentctl/hook/hook.h"
#include "tools/decentctl/hook/install/matcher.h"
#include "tools/decentctl/hook/install/settings.h"
#include "tools/decentctl/hook/journal.h"

namespace decentd::doctor {
namespace {

constexpr std::chrono::minutes kHookPatience{3};
constexpr size_t kMaxHookReplyBytes = 1 << 20;

// The reason of the hook's reply. It is empty if the call passes.
absl::StatusOr<std::string> ReplyOfHook(const std::string& command, const std::string& event) {
  std::signal(SIGPIPE, SIG_IGN);  // a broken hook does not read its input
  const absl::StatusOr<ProgramResult> shell =
      RunProgram({"/bin/sh", "-c", command}, event,
                 {.time = kHookPatience, .output_bytes = kMaxHookReplyBytes});
  if (!shell.ok()) return shell.status();
  if (!shell->failure.empty()) return absl::AbortedError(OneLine(shell->errors, 300));
  const auto reply = ParseJson<nlohmann::json>(shell->output);
  return TextAt(reply, {"hookSpecificOutput", "permissionDecisionReason"});
}

std::string AdviceToInstall(const hook::InstalledHook& installed, const hook::HookOptions& place) {
  const std::string run = Concat("run 'decentctl hook install",
                                 place.agent == hook::kCodexName ? " --agent codex" : "");
  const char* project = place.project ? " --project" : "";
  if (installed.custom) {
    return Concat("delete your entry, and ", run, project,
                  "' with your options; to judge reads and edits too, add '--judge all'");
  }
  return Concat(run, place.settings.empty() ? project : " --settings " + place.settings, "' again");
}

Finding CheckHook(const hook::InstalledHook& installed, const hook::HookOptions& place,
                  const std::string& file, bool deep) {
  const bool codex = place.agent == hook::kCodexName;
  const std::string install = AdviceToInstall(installed, place);
  const auto finding = [&](State state, const std::string& detail, const std::string& advice) {
    // The user's own command can depend on the agent's environment, which this test lacks.
    if (installed.custom && state == State::kFailure) state = State::kWarning;
    return Finding{state, "hook", Concat(file, ": ", detail), advice};
  };
  if (installed.disabled) {
    return finding(State::kFailure, "disableAllHooks turns the hook off", "remove this setting");
  }
  const auto matcher =
      hook::CheckMatcher(installed.matcher, codex ? hook::Agent::kCodex : hook::Agent::kClaudeCode);
  if (!matcher.ok()) {
    return finding(State::kFailure, "wrong matcher: " + MessageOf(matcher.status()), install);
  }
  if (place.project && !hook::Journal().WasInstalled(installed.command)) {
    return finding(State::kWarning, "not tested, because the command can be from a stranger",
                   installed.custom ? install : install + ", with --reset");
  }
  if (hook::Journal().IsPaused()) {
    return finding(State::kWarning, "paused, so no call is judged", "run 'decentctl hook pause 0'");
  }
  const absl::StatusOr<std::string> reason =
      ReplyOfHook(installed.command, hook::ProbeEvent(false));
  if (!reason.ok()) {
    const char* effect = installed.custom ? "the command fails" : "each call is blocked";
    return finding(State::kFailure, Concat(effect, ": ", MessageOf(reason.status())), install);
  }
  if (reason->empty()) {
    return finding(State::kFailure, "the command prints no decision", install);
  }
  if (!reason->starts_with(hook::kProbePassed)) {
    return finding(State::kFailure, reason->substr(0, reason->find('\n')),
                   "each judged call is held; start the council, or " + install);
  }
  if (deep) {
    const absl::StatusOr<std::string> held = ReplyOfHook(installed.command, hook::ProbeEvent(true));
    if (!held.ok() || !held->empty()) {
      return finding(State::kFailure, "a harmless call did not pass", "see 'decentctl hook log'");
    }
  }
  if (const std::string old = codex ? hook::WarningAboutCodex() : ""; !old.empty()) {
    return finding(State::kWarning, old, "update Codex");
  }
  // The rest of the reply's first line names the judges that the hook leaves out.
  const std::string rest =
      reason->substr(0, reason->find('\n')).substr(std::string_view(hook::kProbePassed).size());
  if (const std::string_view left_out = Trim(rest); !left_out.empty()) {
    return finding(State::kWarning, std::string(left_out), "to ask all judges, " + install);
  }
  if (!installed.custom && !ContainsAny(installed.command, {" --config "})) {
    return finding(State::kWarning, "the hook follows your latest 'up' or 'join'", install);
  }
  return finding(
      State::kOk,
      Concat("starts, and reaches its council", codex ? "; Codex must also trust it" : ""), "");
}

// The settings that the agents read in this folder. The user's own come first.
std::vector<hook::HookOptions> PlacesOfHooks() {
  std::vector<hook::HookOptions> places;
  for (const char* agent : {hook::kClaudeCodeName, hook::kCodexName}) {
    for (const bool project : {false, true}) {
      hook::HookOptions& place = places.emplace_back();
      place.agent = agent;
      place.project = project;
    }
  }
  hook::HookOptions& of_team = places.emplace_back();
  of_team.agent = hook::kClaudeCodeName;
  of_team.project = true;
  of_team.settings = ".claude/settings.json";
  return places;
}

}  // namespace

Findings CheckHooks(bool deep) {
  Findings findings;
  std::set<std::filesystem::path> seen;  // the home folder can be the project
  for (const hook::HookOptions& place : PlacesOfHooks()) {
    const std::string file = hook::SettingsFile(place).value_or("");
    std::error_code missing;
    if (!seen.insert(std::filesystem::canonical(file, missing)).second || missing) continue;
    const auto installed = hook::InstalledHooks(file);
    const auto custom = hook::CustomHooks(file);
    const absl::Status read = installed.ok() ? custom.status() : installed.status();
    if (!read.ok()) {
      findings.push_back({installed.ok() ? State::kWarning : State::kFailure, "hook",
                          Concat(file, ": ", MessageOf(read)),
                          "the agent ignores the hook until you repair this file"});
      continue;
    }
    for (const auto& one : *installed) findings.push_back(CheckHook(one, place, file, deep));
    for (const auto& one : *custom) findings.push_back(CheckHook(one, place, file, deep));
  }
  return findings;
}

}  // namespace decentd::doctor
