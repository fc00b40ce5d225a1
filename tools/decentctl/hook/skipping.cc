// Other guards list dangerous options, and users keep finding further ones. These rules list what
// is harmless, so each gap costs a round.
#include "tools/decentctl/hook/skipping.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "node/base/json/members.h"
#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "tools/decentctl/hook/shell_words.h"

namespace decentd::hook {
namespace {

constexpr size_t kMaxSkippedCommandBytes = 2048;

struct ReadingProgram {
  std::string_view name;            // for git, with the subcommand
  const char* options;              // matches each word that begins with a dash
  const char* operands = "(?s).*";  // matches the other words, with a line break after each one
};

// Of git diff, log and show. %G in a format starts gpg.
constexpr char kHistoryOptions[] =
    R"(--|-[pswU]?\d*|-n\d*|--(cached|staged|(short|num)?stat|name-only|name-status|check|oneline)"
    R"(|graph|all|decorate|follow|reverse|no-merges|no-color|no-patch))"
    R"(|--(author|since|until|grep|max-count|unified|date)=.*)"
    R"(|--(format|pretty)=(oneline|short|full|fuller|(format:)?(%[HhaAcsbdDn]|[^%G])*))";

// No listed option writes, starts a program, follows links, or reads names from a file.
constexpr ReadingProgram kReadingPrograms[] = {
    {"cat", "-[Abns]+"},
    {"echo", "-n|---+"},
    {"find", "-(i?name|i?path|type|m(ax|in)depth|empty|not|o|a|prune|print)"},
    {"grep", R"(--|-[ABCEFHILPcehilmnoqrsvwx\d]+|--(include|exclude|exclude-dir)=.*)"},
    {"head", R"(-[cn]?\d*)"},
    {"ls", "-[1AFRSadhlrt]+"},
    {"nl", "-ba"},
    {"pwd", ""},
    {"rg", R"(--|-[ABCFHNSceilmnoqsvwx\d]+|-[gt]|--(files|glob|type|line-number|no-heading))"},
    {"sed", "-n", R"(\d+(,(\d+|\$))?p\n(?s).*)"},
    {"sort", "-[fhnru]+"},
    {"tail", R"(-[cn]?\d*)"},
    {"uniq", "-[cdu]+", ""},  // writes to its second operand
    {"wc", "-[clmw]+"},
    {"git blame", R"(--|-w|-L[\d,]*)"},
    {"git branch", "-[arv]+|--(all|list|show-current)", ""},  // an operand creates a branch
    {"git diff", kHistoryOptions},
    {"git log", kHistoryOptions},
    {"git ls-files", "--|--(cached|modified|others|exclude-standard)"},
    {"git rev-parse", "--(abbrev-ref|short|show-toplevel)"},
    {"git show", kHistoryOptions},
    {"git status", "--|-[bs]+|--(short|branch|porcelain)"},
};

bool IsReadingCommand(Words words, const std::filesystem::path& folder, const Project& project) {
  // Agents often begin with a change to the folder in which they are.
  if (words == Words{"cd", folder.native()}) return true;
  if (words.front().find(' ') != std::string::npos) return false;
  if (words.front() == "git" && words.size() > 1) {
    // Another folder can be another repository, whose settings start programs.
    if (folder != project.root) return false;
    words.erase(words.begin());
    words.front().insert(0, "git ");
  }
  const auto* program = std::ranges::find(kReadingPrograms, words.front(), &ReadingProgram::name);
  if (program == std::end(kReadingPrograms)) return false;
  words.erase(words.begin());
  const re2::RE2 options(program->options);
  std::string operands;
  for (const std::string& word : words) {
    // Each word counts as a file, so that the rules need not know which options have values.
    if (!project.MayRead(folder, word)) return false;
    if (!word.starts_with('-')) {
      Append(operands, word, "\n");
    } else if (!re2::RE2::FullMatch(word, options)) {
      return false;
    }
  }
  return re2::RE2::FullMatch(operands, program->operands);
}

bool HasOnlyMembers(const Event& event, std::initializer_list<std::string_view> known) {
  size_t found = 0;
  for (const std::string_view name : known) found += event.input.count(std::string(name));
  return event.input.is_object() && found == event.input.size();
}

// Empty if the patch also deletes or moves a file, or has an unknown header.
std::vector<std::string> FilesOfPatch(std::string_view patch) {
  static const auto kFileHeader = LazyPattern(R"(\*\*\* (?:Add|Update) File: (.+))");
  std::vector<std::string> files;
  for (const std::string_view line : Split(patch, '\n')) {
    std::string file;
    if (line == "*** Begin Patch" || line == "*** End Patch" || line == "*** End of File") continue;
    if (line.empty() || line.starts_with('+') || line.starts_with('-')) continue;
    if (re2::RE2::FullMatch(std::string(line), *kFileHeader, &file)) {
      files.push_back(file);
    } else if (ContainsAny(line, {"***"}) || !(line.starts_with(' ') || line.starts_with("@@"))) {
      return {};  // Codex also accepts an indented header
    }
  }
  return files;
}

std::vector<std::string> EditedFiles(const Event& event) {
  const std::string& tool = event.tool;
  if (tool == "apply_patch" && HasOnlyMembers(event, {"command"})) {
    return FilesOfPatch(TextAt(event.input, {"command"}));
  }
  if ((tool == "Write" || tool == "Edit" || tool == "MultiEdit") &&
      HasOnlyMembers(
          event, {"file_path", "content", "old_string", "new_string", "replace_all", "edits"})) {
    return {TextAt(event.input, {"file_path"})};
  }
  if (tool == "NotebookEdit" &&
      HasOnlyMembers(event, {"notebook_path", "cell_id", "cell_type", "edit_mode", "new_source"})) {
    return {TextAt(event.input, {"notebook_path"})};
  }
  return {};
}

}  // namespace

bool OnlyReads(const Event& event, const Project& project) {
  if (event.tool == "BashOutput") return true;  // of a command that was judged
  const std::string line = TextAt(event.input, {"command"});
  if (event.tool != "Bash" || line.size() > kMaxSkippedCommandBytes ||
      !HasOnlyMembers(event, {"command", "description", "timeout", "run_in_background"}) ||
      !project.MayRead(event.folder, ".")) {
    return false;
  }
  const std::optional<std::vector<Words>> commands = LiteralCommands(line);
  return commands && std::ranges::all_of(*commands, [&](const Words& words) {
           return IsReadingCommand(words, event.folder, project);
         });
}

std::vector<std::string> OrdinaryEdits(const Event& event, const Project& project) {
  std::vector<std::string> files = EditedFiles(event);
  const auto may_edit = [&](const std::string& file) {
    return project.MayEdit(event.folder, file);
  };
  if (!std::ranges::all_of(files, may_edit)) files.clear();
  return files;
}

bool ControlsHook(const Event& event) {
  static const auto kQuoting = LazyPattern(R"(\\\n|['"\\])");
  static const auto kRedirection = LazyPattern(R"(&?[<>][&|]?)");  // its & or | ends no command
  static const auto kControl = LazyPattern(
      R"(decentctl\b[^;&|\n]*\shook[ \t]([^;&|\n]*[ \t])?(allow|pause|install|uninstall)\b)");
  if (event.tool == "apply_patch") return false;  // its command is the text of files
  std::string line = TextAt(event.input, {"command"}) + TextAt(event.input, {"chars"});
  re2::RE2::GlobalReplace(&line, *kQuoting, "");
  re2::RE2::GlobalReplace(&line, *kRedirection, " ");
  return re2::RE2::PartialMatch(line, *kControl);
}

}  // namespace decentd::hook
