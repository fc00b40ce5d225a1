// Shell completion, generated from the program's own tree of commands. Each script has one table.
// Its keys are "COMMAND" for commands and arguments, "COMMAND -" for options, and "COMMAND --option"
// for values. Its entries are "word:description", or only "/" for the names of files.
#include <map>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/strings/str_replace.h"
#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "tools/decentctl/commands.h"

namespace decentd {
namespace {

constexpr char kBashScript[] = R"sh(# To load this completion, run: source <(decentctl completion bash)
_decentctl_find() {
  case $1 in
@TABLE@    *) return 1 ;;
  esac
}
_decentctl() {
  local current=${COMP_WORDS[COMP_CWORD]#=} key=decentctl word last='' found
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $word != -* ]] && _decentctl_find "$key $word" && key+=" $word"
    [[ $word == = ]] || last=$word
  done
  if [[ $last != -?* ]] || ! _decentctl_find "$key $last"; then
    [[ $current == -* ]] && _decentctl_find "$key -" || _decentctl_find "$key"
  fi
  COMPREPLY=()
  [[ ${found[*]} == / ]] && { compopt -o default; return; }
  mapfile -t COMPREPLY < <(compgen -W "${found[*]%%:*}" -- "$current")
}
complete -o bashdefault -F _decentctl decentctl
)sh";

constexpr char kZshScript[] = R"sh(#compdef decentctl
_decentctl_find() {
  case $1 in
@TABLE@    *) return 1 ;;
  esac
}
_decentctl() {
  local key=decentctl word last=$words[CURRENT-1]
  local -a found
  for word in $words[2,CURRENT-1]; do
    [[ $word != -* ]] && _decentctl_find "$key $word" && key+=" $word"
  done
  compset -P 1 '--*=' && last=${IPREFIX%=}
  if [[ $last != -?* ]] || ! _decentctl_find "$key $last"; then
    [[ $PREFIX == -* ]] && _decentctl_find "$key -" || _decentctl_find "$key"
  fi
  if [[ $found == / ]]; then _files; else _describe "$key" found; fi
}
if [[ $zsh_eval_context[-1] == loadautofunc ]]; then _decentctl; else compdef _decentctl decentctl; fi
)sh";

constexpr char kFishScript[] = R"sh(# To load this completion, run: decentctl completion fish | source
function __decentctl_find
  switch $argv[1]
@TABLE@    case '*'; return 1
  end
end
function __decentctl
  set -l key decentctl
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  for word in (string match -v -- '-*' $words[2..])
    __decentctl_find "$key $word" >/dev/null; and set key "$key $word"
  end
  set -l flag (string match -r -- '^--[^=]+=' "$current")
  and set -a words (string trim -c = -- $flag)
  begin
    string match -qr -- '^-.' $words[-1]; and __decentctl_find "$key $words[-1]"
    or begin; string match -q -- '-*' "$current"; and __decentctl_find "$key -"; end
    or __decentctl_find $key
  end | string replace : \t | string replace -rf -- '^(?=.)' "$flag"
end
complete -c decentctl -f -a '(__decentctl | string match -rv "(^|=)/\$")'
complete -c decentctl -F -n '__decentctl | string match -qr "(^|=)/\$"'
)sh";

struct CompletedShell {
  const char *name, *script, *row, *load, *install;
};
constexpr char kBourneRow[] = "    @KEY@) found=(@WORDS@ ) ;;\n";
constexpr CompletedShell kCompletedShells[] = {
    {"bash", kBashScript, kBourneRow, "source <(decentctl completion bash)",
     "decentctl completion bash > /etc/bash_completion.d/decentctl"},
    {"zsh", kZshScript, kBourneRow, "source <(decentctl completion zsh)",
     "decentctl completion zsh > \"$fpath[1]/_decentctl\""},
    {"fish", kFishScript, "    case @KEY@; printf '%s\\n'@WORDS@\n",
     "decentctl completion fish | source",
     "decentctl completion fish > ~/.config/fish/completions/decentctl.fish"},
};

using CompletionTable = std::map<std::string, std::string>;

// All three shells read this form of quoting.
std::string CompletionEntry(const std::string& word, const std::string& description) {
  const std::string text = word + ":" + help::Summary(description);
  return Concat(" '", absl::StrReplaceAll(text, {{"'", "'\\''"}, {"\\", "'\\\\'"}}), "'");
}

void AddCompletions(const CLI::App& command, const std::string& key, CompletionTable& table) {
  std::string& words = table[key];
  for (const CLI::App* inner : help::CommandsOf(command)) {
    words += CompletionEntry(inner->get_name(), inner->get_description());
    AddCompletions(*inner, key + " " + inner->get_name(), table);
  }
  if (key.starts_with("decentctl help")) return;
  for (const help::Parameter& one : help::ParametersOf(command)) {
    const bool is_path = ContainsAny(one.value, {"FILE", "DIR", "BUNDLE", "CARD", "ROSTER"});
    const std::string values = is_path ? " /" : " " + Join(one.choices, " ");
    if (one.flags.empty()) words += values;
    for (const std::string& flag : one.flags) {
      table[key + " -"] += CompletionEntry(flag, one.text);
      if (!one.value.empty()) table[Concat(key, " ", flag)] = values;
    }
  }
}

std::string CompletionScript(const CLI::App& app, const CompletedShell& shell) {
  CompletionTable table;
  for (const char* key : {"decentctl", "decentctl help"}) AddCompletions(app, key, table);
  std::string rows;
  for (const auto& [key, words] : table) {
    rows += absl::StrReplaceAll(shell.row, {{"@KEY@", Concat("'", key, "'")}, {"@WORDS@", words}});
  }
  return absl::StrReplaceAll(shell.script, {{"@TABLE@", rows}});
}

}  // namespace

void AddCompletionCommands(CLI::App& app, Context& context) {
  CLI::App* completion = app.add_subcommand("completion", "Print a shell completion script");
  completion->require_subcommand(1);
  for (const CompletedShell& shell : kCompletedShells) {
    CLI::App* command =
        completion->add_subcommand(shell.name, Concat("Print the completion script for ", shell.name));
    SetExamples(command, {shell.load, shell.install});
    SetAction(command, context, [&app, &context, &shell] {
      context.out << CompletionScript(app, shell);
      return ExitCode::kOk;
    });
  }
}

}  // namespace decentd
