#include "node/api/user_reply.h"

#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/council/approval_code.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// A client's text from `begin` up to the next `end`. Without `end`, it is only a mark beside the
// user's words.
struct ClientBlock {
  std::string_view begin, end{};
};

// The first matching row counts. Notes of an interruption are missing on purpose: a code that the
// user has interrupted must not count later.
constexpr ClientBlock kClientBlocks[] = {
    // opencode and Claude Code put the user's words into a reminder if the agent is busy.
    {"<system-reminder>\nThe user sent the following message:"},
    {"Please address this message and continue with your tasks.\n</system-reminder>"},
    {"<system-reminder>\nThe user sent "},
    // Claude Code
    {"<system-reminder>", "</system-reminder>"},
    {"<ide_opened_file>", "</ide_opened_file>"},
    {"<ide_selection>", "</ide_selection>"},
    {"<task-notification>", "</task-notification>"},
    {"<local-command-caveat>", "</local-command-caveat>"},
    {"<command-name>", "</command-args>"},
    {"<local-command-stdout>", "</local-command-stdout>"},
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
      const auto& [begin, end] = kClientBlocks[row];
      if (!message.starts_with(begin) || never_ends[row]) continue;
      const size_t at = message.find(end, begin.size());
      if (at != std::string_view::npos) return at + end.size();
      never_ends[row] = true;
    }
    return 0;
  };
  // A block begins with a tag, at the start of a line, or directly behind another block.
  while (!message.empty()) {
    size_t length = block_length();
    if (length > 0) {
      own += ' ';
    } else {
      length = absl::ascii_isspace(message.front())
                   ? 1
                   : std::min(message.find_first_of("<\n", 1), message.size());
      own += message.substr(0, length);
    }
    message.remove_prefix(length);
  }
  return own;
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
