#include "tools/decentctl/commands/hook/transcript_line.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "nlohmann/json.hpp"
#include "node/json/members.h"
#include "node/json/reader.h"
#include "node/text/text.h"

namespace decentd::hook {
namespace {

using Line = nlohmann::json;
using Entries = std::vector<Entry>;

// Claude Code begins its own texts in the user's role with these tags.
// A built-in command such as /clear begins with its name, and a command of the user with a message.
constexpr std::array<std::string_view, 11> kNoteTags = {
    "<system-reminder",
    "<task-notification",
    "<local-command-",
    "<command-name>",
    "<bash-stdout",
    "<bash-stderr",
    "<agent-message",
    "<teammate-message",
    "<ide_",
    "<user-prompt-submit-hook",
    "[Request interrupted by user",
};

// A text, or the texts in a list of blocks.
std::string TextOfBlocks(const Line& content) {
  if (!content.is_array()) return TextAt(content, {});
  std::vector<std::string> texts;
  for (const Line& block : content) {
    texts.push_back(block.contains("text") ? TextAt(block, {"text"}) : "[not a text]");
  }
  return Join(texts, "\n");
}

bool IsSetIn(const Line& line, const char* flag) { return ValueAt(line, {flag}) == true; }

bool IsFromUser(const Line& line) {
  const std::string origin = TextAt(line, {"origin", "kind"});
  return (origin.empty() || origin == "human") && TextAt(line, {"promptSource"}) != "system" &&
         !IsSetIn(line, "isMeta") && !IsSetIn(line, "isCompactSummary") &&
         !IsSetIn(line, "isSidechain");
}

// Where the user's own words begin. An editor puts the selected part of a file before them, which
// can imitate the closing tag.
size_t StartOfRequest(std::string_view text) {
  const auto begins = [&](std::string_view tag) { return Trim(text).starts_with(tag); };
  if (std::ranges::none_of(kNoteTags, begins)) return 0;
  const size_t end = begins("<ide_") ? text.find('>', text.rfind("</ide_")) : text.npos;
  return end == text.npos ? text.size() : end + 1;
}

// `kind`: of its texts. A message has at most one request.
Entries ClaudeContent(const Line& content, Entry::Kind kind) {
  Entries entries;
  if (content.is_string()) entries.push_back({kind, TextAt(content, {})});
  bool has_result = false;
  for (const Line& block : ItemsAt(content, {})) {
    const std::string type = TextAt(block, {"type"});
    if (type == "text") {
      entries.push_back({kind, TextAt(block, {"text"})});
    } else if (type == "tool_use") {
      entries.push_back({Entry::Kind::kCall,
                         Concat(TextAt(block, {"name"}), " ", ValueAt(block, {"input"}).dump()),
                         TextAt(block, {"id"})});
    } else if (type == "tool_result") {
      has_result = true;
      entries.push_back({Entry::Kind::kResult, TextOfBlocks(ValueAt(block, {"content"})),
                         TextAt(block, {"tool_use_id"})});
    }
  }
  std::vector<std::string> words;
  for (Entry& entry : entries) {
    if (entry.kind != Entry::Kind::kRequest) continue;
    const size_t start = has_result ? entry.text.size() : StartOfRequest(entry.text);
    if (start < entry.text.size()) words.push_back(entry.text.substr(start));
    entry = {Entry::Kind::kNote, entry.text.substr(0, start)};
  }
  entries.push_back({Entry::Kind::kRequest, Join(words, "\n")});
  return entries;
}

Entries ClaudeEntries(const Line& line, const std::string& type) {
  const Line& content = ValueAt(line, {"message", "content"});
  if (type == "assistant") return ClaudeContent(content, Entry::Kind::kText);
  const Entry::Kind kind = IsFromUser(line) ? Entry::Kind::kRequest : Entry::Kind::kNote;
  if (type == "user") return ClaudeContent(content, kind);
  // A message that has arrived while the agent was working.
  const Line& queued = ValueAt(line, {"attachment"});
  if (type != "attachment" || TextAt(queued, {"type"}) != "queued_command") return {};
  const std::string mode = TextAt(queued, {"commandMode"});
  const bool typed = (mode.empty() || mode == "prompt") && IsFromUser(queued);
  return ClaudeContent(ValueAt(queued, {"prompt"}), typed ? kind : Entry::Kind::kNote);
}

// Codex also gives the user's role to its own texts. Only its events show what the user wrote.
Entries CodexRequest(const Line& event) {
  const std::string type = TextAt(event, {"type"});
  if (type == "user_message") return {{Entry::Kind::kRequest, TextAt(event, {"message"})}};
  if (type != "item_completed" || TextAt(event, {"item", "type"}) != "UserMessage") return {};
  return {{Entry::Kind::kRequest, TextOfBlocks(ValueAt(event, {"item", "content"}))}};
}

Entries CodexItem(const Line& item) {
  const std::string type = TextAt(item, {"type"});
  const std::string id = TextAt(item, {"call_id"});
  if (type == "function_call" || type == "custom_tool_call") {
    const std::string input = TextAt(item, {type == "function_call" ? "arguments" : "input"});
    return {{Entry::Kind::kCall, Concat(TextAt(item, {"name"}), " ", input), id}};
  }
  if (type.ends_with("_call_output")) {
    return {{Entry::Kind::kResult, TextOfBlocks(ValueAt(item, {"output"})), id}};
  }
  if (type != "message" || TextAt(item, {"role"}) != "assistant") return {};
  return {{Entry::Kind::kText, TextOfBlocks(ValueAt(item, {"content"}))}};
}

}  // namespace

std::vector<Entry> EntriesOf(std::string_view line) {
  const Line json = ParseJson<Line>(line);
  const std::string type = TextAt(json, {"type"});
  Entries entries = type == "event_msg"       ? CodexRequest(ValueAt(json, {"payload"}))
                    : type == "response_item" ? CodexItem(ValueAt(json, {"payload"}))
                                              : ClaudeEntries(json, type);
  std::erase_if(entries, [](const Entry& entry) {
    return entry.kind != Entry::Kind::kResult && IsBlank(entry.text);
  });
  return entries;
}

bool MayHaveRequest(std::string_view line) {
  const auto has = [&](std::string_view word) {
    return memmem(line.data(), line.size(), word.data(), word.size()) != nullptr;
  };
  // Quotes in a text have escapes, so a message's text cannot match.
  return !has(R"("tool_use_id")") && (has(R"("user")") || has(R"("queued_command")") ||
                                      has(R"("user_message")") || has(R"("UserMessage")"));
}

}  // namespace decentd::hook
