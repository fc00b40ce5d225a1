#include "node/api/user_reply.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "node/questions/asking/approval_code.h"

namespace decentd {
namespace {

// A client's text from `begin` up to the next `end`. Without `end`, it is only a mark beside the
// user's words.
struct ClientBlock {
  std::string_view begin, end{};
  enum class Kind : uint8_t {
    kOther,
    kNote,  // of Claude Code, whose users can type the tags of other clients
    // A note that stays in the reply, and so ends the consent: its end is unknown, another agent
    // has written it, or the user has interrupted the code.
    kKeptNote,
  } kind = Kind::kOther;
};
constexpr auto kClaudeNote = ClientBlock::Kind::kNote, kKeptNote = ClientBlock::Kind::kKeptNote;

// The first matching row counts.
constexpr ClientBlock kClientBlocks[] = {
    // opencode and Claude Code put the user's words into a reminder if the agent is busy.
    {"<system-reminder>\nThe user sent the following message:"},
    {"Please address this message and continue with your tasks.\n</system-reminder>"},
    {"<system-reminder>\nThe user sent "},
    // Claude Code
    {"<system-reminder", "</system-reminder>", kClaudeNote},
    {"<ide_opened_file", "</ide_opened_file>", kClaudeNote},
    {"<ide_selection", "</ide_selection>", kClaudeNote},
    {"<task-notification", "</task-notification>", kClaudeNote},
    {"<local-command-caveat", "</local-command-caveat>", kClaudeNote},
    {"<local-command-stdout", "</local-command-stdout>", kClaudeNote},
    {"<local-command-stderr", "</local-command-stderr>", kClaudeNote},
    {"<bash-stdout", "</bash-stdout>", kClaudeNote},
    {"<bash-stderr", "</bash-stderr>", kClaudeNote},
    {"<user-prompt-submit-hook", "</user-prompt-submit-hook>", kClaudeNote},
    {"<command-name>", "</command-args>", kClaudeNote},  // a built-in command, such as /clear
    {"<ide_", "", kKeptNote},
    {"<local-command-", "", kKeptNote},
    {"<agent-message", "", kKeptNote},
    {"<teammate-message", "", kKeptNote},
    {"[Request interrupted by user", "", kKeptNote},
    // Codex
    {"<environment_context>", "</environment_context>"},
    {"<user_instructions>", "</user_instructions>"},
    {"<subagent_notification>", "</subagent_notification>"},
    {"# AGENTS.md instructions", "</INSTRUCTIONS>"},
    {"# Context from my IDE setup:", "\n## My request"},
    {"for Codex:"},
    // Cline and Roo Code
    {"<environment_details>", "</environment_details>"},
    {"# TODO LIST UPDATE REQUIRED", "</environment_details>"},
    {"# task_progress", "</environment_details>"},
    {"[ERROR] You did not use a tool", "do not respond to it conversationally.)"},
    {"You seem to be having trouble proceeding.", "<feedback>"},
    {"</feedback>"},
    {"[TASK RESUMPTION]", "<user_message>"},
    {"<user_message>"},
    {"</user_message>"},
    {"<mode_notice>", "</mode_notice>"},
    {"<user_input mode=", ">"},
    {"</user_input>"},
    // Copilot in VS Code
    {"<attachments>", "</attachments>"},
    {"<context>", "</context>"},
    {"<editorContext>", "</editorContext>"},
    {"<reminderInstructions>", "</reminderInstructions>"},
    {"<userRequest>"},
    {"</userRequest>"},
    // Gemini CLI
    {"Here is the user's editor context", "\n}\n```"},
    {"Here is a summary of changes in the user's editor context", "\n}\n```"},
    // goose
    {"<info-msg>", "</info-msg>"},
    // Open WebUI
    {"### Task:\nRespond to the user query using the provided context", "</context>"},
    {"<user_query>"},
    {"</user_query>"},
};

// Whole phrases, because single words such as "is", "it" and "do" also form questions.
constexpr char kAssent[] =
    "y|yes|yeah|yep|ok|okay|sure|fine|please|thanks|thank you|go|go ahead|proceed|continue|"
    "(?:i )?(?:approve|confirm|accept|agree)|approved|confirmed|accepted|agreed|allow|do it|"
    "(?:run|execute|approve|allow)(?: it| this| that| the call)?|"
    "(?:here is |here's |with )?(?:the |my )?(?:approval )?code(?: is)?|"
    "ja|oui|sí|sì|sim|да|是|是的|好|好的|同意|确认|はい|네";

// Without the marks of a question (?), a quoted line (>) and deleted text (~).
constexpr char kAssentGap[] = R"([\s\p{Zs}.,:;!"'`*_()\-–—“”„‘’«»「」。、，：！👍✅\x{FE0F}])";

// Marks in their usual places: quotation marks and brackets touch a word, and one mark ends it.
// Other uses, such as "):", "-_-" or "...", have a meaning of their own.
bool IsOnlyPunctuated(const std::string& text) {
  constexpr char kSpace[] = R"((?:[\s\p{Zs}«»]|```|:\r?\n)*)";  // a heading leaves its colon
  constexpr char kDash[] = "[-–—]*";
  constexpr char kOpen[] = R"(["'`*_(“„‘「]*)", kClose[] = R"(["'`*_)“”’」]*)";
  static const re2::RE2 sentence(Concat(kSpace, kDash, kSpace, "(?:", kOpen, R"([\p{L}\p{M}👍✅]+)",
                                        kClose, "(?:", kSpace, "(?:[.,:;。、，：]|[!！]+)", kClose,
                                        ")?", kSpace, kDash, kSpace, ")*"));
  return re2::RE2::FullMatch(text, sentence);
}

}  // namespace

std::string WithoutClientBlocks(std::string_view message) {
  std::string own;
  std::vector<bool> never_ends(std::size(kClientBlocks));  // keeps the time linear
  const auto block_length = [&]() -> size_t {
    for (size_t row = 0; row < never_ends.size(); ++row) {
      const auto& [begin, end, kind] = kClientBlocks[row];
      if (!message.starts_with(begin) || never_ends[row] || kind == kKeptNote) continue;
      const size_t at = message.find(end, begin.size());
      if (at != std::string_view::npos) return at + end.size();
      never_ends[row] = true;
    }
    return 0;
  };
  // A block begins with a tag, at the start of a line, or directly behind another block.
  while (!message.empty()) {
    const bool is_space = absl::ascii_isspace(message.front());
    size_t length = is_space ? 0 : block_length();
    if (length > 0) {
      own += ' ';
    } else {
      length = is_space ? 1 : std::min(message.find_first_of("<\n", 1), message.size());
      own += message.substr(0, length);
    }
    message.remove_prefix(length);
  }
  return own;
}

bool IsNoteOfClaudeCode(std::string_view text) {
  return std::ranges::any_of(kClientBlocks, [&](const ClientBlock& block) {
    return block.kind != ClientBlock::Kind::kOther && Trim(text).starts_with(block.begin);
  });
}

std::string CodeOfConsent(std::string_view own) {
  static const re2::RE2 only_assent(
      Concat("(?i)", kAssentGap, "*(?:(?:", kAssent, ")", kAssentGap, "+)*"));
  std::string code;
  std::vector<std::string_view> beside;
  size_t done = 0;
  for (size_t at = 0; (at = FindApprovalCode(own, done)) != std::string::npos;) {
    const std::string found =
        absl::AsciiStrToUpper(std::string(own.substr(at, kRemovedCode.size())));
    const bool negated = at > 0 && own[at - 1] == '!';
    if (negated || (!code.empty() && found != code)) return "";
    code = found;
    beside.push_back(own.substr(done, at - done));
    done = at + code.size();
  }
  beside.push_back(own.substr(done));
  const std::string rest = Join(beside, " ") + " ";
  return re2::RE2::FullMatch(rest, only_assent) && IsOnlyPunctuated(Join(beside, "code")) ? code
                                                                                          : "";
}

}  // namespace decentd
