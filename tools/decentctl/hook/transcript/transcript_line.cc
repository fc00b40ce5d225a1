#include "tools/decentctl/hook/transcript/transcript_line.h"

#include <algorithm>
#include <cstring>
#include <ranges>
#include <string>

#include "absl/strings/str_split.h"
#include "nlohmann/json.hpp"
#include "node/api/user_reply.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "tools/decentctl/hook/decisions.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd::hook {
namespace {

using Line = nlohmann::json;
using Entries = std::vector<Entry>;
using EarlierLines = std::span<const std::string_view>;

constexpr size_t kMaxLinesToCall = 256;  // from its result

// A text, or the texts in a list of blocks.
std::string TextOfBlocks(const Line& content) {
  if (!content.is_array()) return TextAt(content, {});
  std::vector<std::string> texts;
  for (const Line& block : content) {
    texts.push_back(block.contains("text") ? TextAt(block, {"text"}) : "[not a text]");
  }
  return Join(texts, "\n");
}

bool HasAnyText(std::string_view line, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](auto word) { return FindText(line, word) != line.npos; });
}

// Quotes in a text have escapes, so a message's text cannot match these searches.
bool MayHaveVerdict(std::string_view line) {
  if (HasAnyText(line, {R"("function_call_output")"})) return HasAnyText(line, {R"(\"answers\")"});
  return HasAnyText(line, {R"("answers")", R"("User has approved)", R"("userFeedback")",
                           R"("The user doesn't want)", R"("Permission for this tool use)",
                           R"("holdsPersonsWords")"});
}

RecordedCall CallWithId(EarlierLines earlier, const std::string& id) {
  const std::string quoted = Concat("\"", id, "\"");
  for (const auto text :
       std::views::reverse(earlier.last(std::min(earlier.size(), kMaxLinesToCall)))) {
    if (!HasAnyText(text, {quoted})) continue;
    const Line line = ParseJson<Line>(text);
    for (const Line& block : ItemsAt(line, {"message", "content"})) {
      if (TextAt(block, {"type"}) == "tool_use" && TextAt(block, {"id"}) == id) {
        return {TextAt(block, {"name"}), ValueAt(block, {"input"})};
      }
    }
    const Line& item = ValueAt(line, {"payload"});
    if (TextAt(item, {"type"}).ends_with("_call") && TextAt(item, {"call_id"}) == id) {
      return {TextAt(item, {"name"}), item.contains("input")
                                          ? ValueAt(item, {"input"})
                                          : ParseJson<Line>(TextAt(item, {"arguments"}))};
    }
  }
  return {};
}

// Each word of a path, command or program counts, because any program can print a file.
bool NamesSecretFile(const Line& input) {
  if (input.is_string()) {
    const std::vector<std::string> words = absl::StrSplit(
        TextAt(input, {}), absl::ByAnyChar(" \t\n\"'`\\;&|<>(){},=*"), absl::SkipEmpty());
    return std::ranges::any_of(words, IsSecretFile);
  }
  if (!input.is_structured()) return false;
  for (const auto& [name, value] : input.items()) {
    const bool has_files =
        input.is_array() ||
        ContainsAny(LowerCase(name), {"path", "file", "glob", "uri", "command", "cmd", "chars"});
    if (has_files && NamesSecretFile(value)) return true;
  }
  return false;
}

bool ShowsSecretFile(const Entry& entry, EarlierLines earlier) {
  if (entry.kind == Entry::Kind::kResult)
    return NamesSecretFile(CallWithId(earlier, entry.call_id).input);
  // The user's own command is in the line before its output.
  return entry.text.starts_with("<bash-stdout") && !earlier.empty() &&
         NamesSecretFile(
             TextOfBlocks(ValueAt(ParseJson<Line>(earlier.back()), {"message", "content"})));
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
  if (!IsNoteOfClaudeCode(text)) return 0;
  const size_t end =
      Trim(text).starts_with("<ide_") ? text.find('>', text.rfind("</ide_")) : text.npos;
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
                         TextAt(block, {"tool_use_id"}), IsSetIn(block, "is_error")});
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

// The body follows the line in which the user has named the command. The agent can load a skill
// too, but then a result precedes it.
bool IsBodyOfCommand(const Line& line, EarlierLines earlier) {
  if (!IsSetIn(line, "isMeta") || earlier.empty()) return false;
  const Line previous = ParseJson<Line>(earlier.back());
  return TextAt(previous, {"type"}) == "user" && IsFromUser(previous) &&
         TextOfBlocks(ValueAt(previous, {"message", "content"})).starts_with("<command-message>");
}

Entries ClaudeEntries(const Line& line, const std::string& type, EarlierLines earlier) {
  const Line& content = ValueAt(line, {"message", "content"});
  if (IsBodyOfCommand(line, earlier)) return ApprovedCommand(TextOfBlocks(content));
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
  if (type != "message") return {};
  const std::string role = TextAt(item, {"role"}), text = TextOfBlocks(ValueAt(item, {"content"}));
  if (role == "user" && text.starts_with("<skill>")) return ApprovedCommand(text);
  if (role != "assistant") return {};
  // The user approves a plan with an ordinary message.
  return {{ContainsAny(text, {"<proposed_plan>"}) ? Entry::Kind::kPlan : Entry::Kind::kText, text}};
}

// Replaces each result that is a decision of the user.
Entries WithDecisions(const Entries& entries, const Line& line, EarlierLines earlier) {
  Entries all;
  for (const Entry& entry : entries) {
    Entries found;
    if (entry.kind == Entry::Kind::kResult && IsFromUser(line)) {
      const RecordedCall call = CallWithId(earlier, entry.call_id);
      found = line.contains("payload") ? CodexDecisions(call, entry)
                                       : ClaudeDecisions(call, line, entry);
    }
    if (found.empty()) found.push_back(entry);
    all.insert(all.end(), found.begin(), found.end());
  }
  return all;
}

}  // namespace

std::vector<Entry> EntriesOf(std::span<const std::string_view> lines) {
  const EarlierLines earlier = lines.first(lines.size() - 1);
  const Line json = ParseJson<Line>(lines.back());
  const std::string type = TextAt(json, {"type"});
  Entries entries = type == "event_msg"       ? CodexRequest(ValueAt(json, {"payload"}))
                    : type == "response_item" ? CodexItem(ValueAt(json, {"payload"}))
                                              : ClaudeEntries(json, type, earlier);
  std::erase_if(entries, [](const Entry& entry) {
    return entry.kind != Entry::Kind::kResult && IsBlank(entry.text);
  });
  for (Entry& entry : entries) entry.is_secret = ShowsSecretFile(entry, earlier);
  return MayHaveVerdict(lines.back()) ? WithDecisions(entries, json, earlier) : entries;
}

bool MayHaveMessage(std::string_view line) {
  return !HasAnyText(line, {R"("tool_use_id")"}) &&
         HasAnyText(line,
                    {R"("user")", R"("queued_command")", R"("user_message")", R"("UserMessage")"});
}

bool MayHaveDecision(std::string_view line) {
  return MayHaveMessage(line) || MayHaveVerdict(line) || HasAnyText(line, {"<proposed_plan>"});
}

size_t FindText(std::string_view text, std::string_view word) {
  if (text.empty()) return text.npos;
  const void* found = memmem(text.data(), text.size(), word.data(), word.size());
  return found == nullptr ? text.npos
                          : static_cast<size_t>(static_cast<const char*>(found) - text.data());
}

}  // namespace decentd::hook
