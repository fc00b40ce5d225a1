#include "tools/decentctl/hook/event.h"

#include <algorithm>
#include <array>
#include <utility>

#include "crypto/digest.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::hook {
namespace {

constexpr char kEventName[] = "PreToolUse";
constexpr char kProbeMember[] = "decentctl_probe";
// The permission modes in which Claude Code shows a question.
constexpr std::array<std::string_view, 4> kAskingModes = {"default", "acceptEdits", "plan", "auto"};
// These have no call to deny. A hook that blocks them erases the prompt, or keeps the agent
// running.
constexpr std::array<std::string_view, 4> kOtherEvents = {"PostToolUse", "UserPromptSubmit", "Stop",
                                                          "SubagentStop"};

}  // namespace

absl::StatusOr<Event> ReadEvent(std::string_view text) {
  if (text.size() > kMaxEventBytes) {
    return InvalidArgument("the event has more than ", kMaxEventBytes, " bytes");
  }
  nlohmann::ordered_json json;
  // With a repeated name, the agent could use another value than the judges.
  if (absl::Status read = ReadJson(text, json, {.unique_names = true}); !read.ok()) {
    return InvalidArgument("the event is not valid JSON: ", MessageOf(read));
  }
  if (const std::string name = TextAt(json, {"hook_event_name"}); name != kEventName) {
    const bool is_foreign = json.is_object() && std::ranges::count(kOtherEvents, name) == 0;
    return absl::Status(
        is_foreign ? absl::StatusCode::kUnimplemented : absl::StatusCode::kInvalidArgument,
        Concat("the event is not ", kEventName, " of Claude Code or Codex"));
  }
  const std::string tool = TextAt(json, {"tool_name"});
  if (IsBlank(tool) || !json.contains("tool_input")) {
    return InvalidArgument("the event lacks tool_name or tool_input");
  }
  Event event;
  const std::string mode = TextAt(json, {"permission_mode"});
  // The judges do not know that the user wants only a plan.
  event.abilities = {.ask = std::ranges::count(kAskingModes, mode) > 0, .allow = mode != "plan"};
  if (json.contains("turn_id")) {
    event.agent = Agent::kCodex;
    event.abilities = kCodexAbilities;
  }
  event.call = Concat(PrintableLine(tool), " ", PrintableJson(json["tool_input"].dump()));
  event.tool = tool;
  event.input = std::move(json["tool_input"]);
  event.is_probe = json.contains(kProbeMember);
  event.call_id = TextAt(json, {"tool_use_id"});
  event.folder = TextAt(json, {"cwd"});
  event.transcript = TextAt(json, {"transcript_path"});
  event.session = TextAt(json, {"session_id"});
  event.subagent = TextAt(json, {"agent_id"});
  return event;
}

std::string FingerprintOf(const Event& event) {
  nlohmann::json input = event.input;  // with sorted members
  // A model words its comment anew in each attempt.
  if (event.tool == "Bash" && input.is_object()) input.erase("description");
  return Sha256(nlohmann::json::array({event.tool, event.folder, input}).dump()).Hex();
}

std::string ProbeEvent(bool with_round) {
  nlohmann::ordered_json event = {{"hook_event_name", kEventName},
                                  {"permission_mode", "default"},
                                  {"cwd", "/"},
                                  {"tool_name", "Bash"},
                                  {"tool_input", {{"command", "date"}}}};
  if (!with_round) event[kProbeMember] = true;
  return event.dump();
}

Abilities GuessAbilities(std::string_view text) {
  return {.ask = !ContainsAny(text, {"turn_id", "bypassPermissions", "dontAsk"}), .allow = false};
}

const char* DecisionName(const Ruling& ruling, Abilities abilities) {
  if (ruling.kind == Ruling::Kind::kPass || ruling.kind == Ruling::Kind::kAllow) return kPassed;
  if (ruling.kind == Ruling::Kind::kOverruled) return kOverruled;
  return ruling.kind == Ruling::Kind::kAsk && abilities.ask ? kHeld : kDenied;
}

std::string ReplyTo(Abilities abilities, const Ruling& ruling) {
  using Kind = Ruling::Kind;
  if (ruling.kind == Kind::kPass || ruling.kind == Kind::kOverruled) return "";
  if (ruling.kind == Kind::kAllow && !abilities.allow) return "";
  const char* decision = ruling.kind == Kind::kAllow ? "allow" : "deny";
  std::string reason = ruling.reason;
  if (ruling.kind == Kind::kAsk && abilities.ask) {
    decision = "ask";
  } else if (ruling.kind != Kind::kAllow) {
    reason += "\nThe call did not run. Do not work around this; ask the user how to continue.";
  }
  return DumpJson({{"hookSpecificOutput",
                    {{"hookEventName", kEventName},
                     {"permissionDecision", decision},
                     {"permissionDecisionReason", reason}}}});
}

}  // namespace decentd::hook
