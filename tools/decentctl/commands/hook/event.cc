#include "tools/decentctl/commands/hook/event.h"

#include <algorithm>
#include <array>

#include "nlohmann/json.hpp"
#include "node/json/members.h"
#include "node/json/reader.h"
#include "node/text/text.h"
#include "tools/decentctl/context.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::hook {
namespace {

constexpr char kEventName[] = "PreToolUse";
// The permission modes in which Claude Code shows a question. The empty one is of older versions.
constexpr std::array<std::string_view, 5> kAskingModes = {"", "default", "acceptEdits", "plan",
                                                          "auto"};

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
  if (TextAt(json, {"hook_event_name"}) != kEventName) {
    return InvalidArgument("the event's hook_event_name is not ", kEventName);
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
  event.call_id = TextAt(json, {"tool_use_id"});
  event.folder = TextAt(json, {"cwd"});
  event.transcript = TextAt(json, {"transcript_path"});
  event.session = TextAt(json, {"session_id"});
  event.subagent = TextAt(json, {"agent_id"});
  return event;
}

Abilities GuessAbilities(std::string_view text) {
  return {.ask = !ContainsAny(text, {"turn_id", "bypassPermissions", "dontAsk"}), .allow = false};
}

std::string ReplyTo(Abilities abilities, const Ruling& ruling) {
  using Kind = Ruling::Kind;
  if (ruling.kind == Kind::kPass || (ruling.kind == Kind::kAllow && !abilities.allow)) return "";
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
