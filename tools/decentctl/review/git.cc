#include "tools/decentctl/review/git.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/base/process/run_program.h"
#include "node/base/process/write_file.h"
#include "node/base/text/text.h"

namespace decentd::review {
namespace {

// Notices and the prompts of local keys send nothing to the server, so ssh can continue.
constexpr char kAskpassScript[] = R"(#!/bin/sh
case "$SSH_ASKPASS_PROMPT:$1" in
  ":Enter passphrase"* | ":Enter PIN"*) ;;
  :*) kill "$PPID" ;;
esac
exit 1
)";

}  // namespace

Words Joined(Words first, const Words& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

Words Beyond(const Words& command, const Words& known) {
  return Joined(Joined(command, {"--not"}), Joined(known, {"--"}));
}

absl::StatusOr<Git> Git::Open(const std::string& folder) {
  Git git;
  git.folder_ = folder.empty() ? "." : folder;
  // Hooks can receive GIT_DIR, with which git takes any current folder for the root.
  const char* tree = std::getenv("GIT_WORK_TREE");
  if (std::getenv("GIT_DIR") != nullptr && (tree == nullptr || *tree != '/')) {
    const Words own_folder = {"rev-parse", "--absolute-git-dir"};
    const std::string named = git.Output(own_folder);
    git.environment_ = {"-u", "GIT_DIR", "-u", "GIT_WORK_TREE"};
    if (!named.empty() && git.Output(own_folder) != named) git.environment_.clear();
  }
  const auto places =
      git.Run({"rev-parse", "--show-toplevel", "--git-common-dir", "--show-prefix"});
  if (!places.ok()) {
    return InvalidArgument(places.status().message(),
                           "; outside a repository, use --file, or '-' for a diff in a pipe");
  }
  std::string_view rest = *places;
  std::error_code error;
  git.root_ = TakeLine(rest);
  git.common_ =
      std::filesystem::canonical(std::filesystem::path(git.folder_) / TakeLine(rest), error);
  git.prefix_ = TakeLine(rest);
  return git;
}

absl::StatusOr<std::string> Git::Run(const Words& words, std::string input) const {
  // A push sends the real commits, whatever `git replace` shows. A clone can contain a bare
  // repository, whose settings would choose programs such as filters.
  Words command = Joined({"git", "-C", folder_, "--no-replace-objects", "-c",
                          "core.fsmonitor=false", "-c", "safe.bareRepository=explicit"},
                         words);
  if (!environment_.empty()) command = Joined(Joined({"env"}, environment_), command);
  absl::StatusOr<ProgramResult> result =
      RunProgram(command, std::move(input), {time_limit_, kMaxGitOutputBytes});
  if (!result.ok()) return InvalidArgument("git: ", result.status().message());
  const bool has_conflicts =
      (words.front() == "merge-tree" || words.front() == "merge-recursive") &&
      result->failure == "exit status 1";
  if (result->failure.empty() || has_conflicts) return std::move(result->output);
  return InvalidArgument("git: ", Trim(result->errors));
}

absl::StatusOr<Words> Git::List(const Words& words, char end) const {
  const absl::StatusOr<std::string> output = Run(words);
  if (!output.ok()) return output.status();
  Words items;
  for (const std::string_view item : Split(*output, end)) {
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

std::string Git::Output(const Words& words) const {
  return std::string(Trim(Run(words).value_or("")));
}

absl::StatusOr<std::string> Git::Commit(const std::string& name) const {
  const std::string id = Output(
      {"rev-parse", "--verify", "--end-of-options", (name.empty() ? "HEAD" : name) + "^{commit}"});
  if (!id.empty() && !id.starts_with('^')) return id;
  return InvalidArgument("'", name, "' is no commit of this clone; expected a commit or a range ",
                         "such as main..HEAD, '--' before a path, or --file before a document");
}

Words Git::ShallowCommits() const {
  std::ifstream file(common_ + "/shallow");
  return {std::istream_iterator<std::string>(file), std::istream_iterator<std::string>()};
}

// Empty unless git runs OpenSSH. Like git, this trusts a setting, then the name, and then a probe.
std::string Git::OpenSshCommand() const {
  const auto setting = [&](const char* variable, const char* name) {
    const char* value = std::getenv(variable);
    return value != nullptr ? std::string(value) : Output({"config", "--get", name});
  };
  std::string command = setting("GIT_SSH_COMMAND", "core.sshCommand");
  if (command.empty()) command = std::getenv("GIT_SSH") != nullptr ? R"("$GIT_SSH")" : "ssh";
  const std::string variant = setting("GIT_SSH_VARIANT", "ssh.variant");
  if (!variant.empty() && variant != "auto") return variant == "ssh" ? command : "";
  const std::string program = command.substr(0, command.find(' '));
  if (std::filesystem::path(program).filename() == "ssh") return command;
  // With -G, OpenSSH prints its settings, and connects nowhere.
  const auto probe = RunProgram({"sh", "-c", command + " -G -o BatchMode=yes localhost"}, "",
                                {std::chrono::seconds(5), kMaxGitOutputBytes});
  return probe.ok() && ContainsAny(probe->output, {"batchmode yes"}) ? command : "";
}

// A child process cannot read the terminal, so a prompt would only wait for the time limit.
Git Git::ForNetwork() const {
  Git git = *this;
  git.time_limit_ = std::chrono::seconds(30);
  git.environment_ =
      Joined(environment_, {"GIT_TERMINAL_PROMPT=0", "GCM_INTERACTIVE=never", "GIT_ASKPASS=false",
                            "SSH_ASKPASS=false", "SSH_ASKPASS_REQUIRE=force"});
  // After a failed prompt, ssh sends an empty password, and servers ban clients for that.
  if (const std::string ssh = OpenSshCommand(); !ssh.empty()) {
    git.environment_.push_back(Concat("GIT_SSH_COMMAND=", ssh, " -o BatchMode=yes"));
    git.environment_.emplace_back("GIT_SSH_VARIANT=ssh");
  }
  // The ssh for a jump host does not inherit the option, so a prompt for a password ends it.
  auto folder = ScratchDirectory::Make("", "decentctl-review-", /*keep=*/false);
  if (!folder.ok()) return git;
  git.askpass_ = *std::move(folder);
  const std::string askpass = git.askpass_->path() + "/askpass";
  if (CreateFile(askpass, kAskpassScript, 0700).ok()) {
    git.environment_.push_back("SSH_ASKPASS=" + askpass);
  }
  return git;
}

absl::StatusOr<Words> Git::RefsAt(const std::string& url) const {
  auto refs = ForNetwork().List({"ls-remote", "--heads", "--tags", "--refs", "--", url}, '\n');
  if (!refs.ok()) return refs;
  for (std::string& line : *refs) line = line.substr(0, line.find_first_not_of("0123456789abcdef"));
  return refs;
}

bool Git::Borrow(const std::string& url, const Words& ids) {
  const Words fetch = {"fetch",
                       "--stdin",
                       "--no-tags",
                       "--no-prune",
                       "--no-write-fetch-head",
                       "--no-auto-gc",
                       "--no-write-commit-graph",
                       "--no-recurse-submodules",
                       "--",
                       url};
  return ids.empty() || (UseScratchObjects() && ForNetwork().Run(fetch, Join(ids, "\n")).ok());
}

Words Git::PresentCommits(const Words& ids) const {
  // With --missing, a partial clone downloads nothing.
  return Lines(Joined({"rev-list", "--no-walk", "--ignore-missing", "--missing=allow-any"},
                      Joined(ids, {"--"})));
}

bool Git::UseScratchObjects() {
  if (objects_) return true;
  auto made = ScratchDirectory::Make("", "decentctl-review-", /*keep=*/false);
  if (!made.ok()) return false;
  objects_ = *std::move(made);
  environment_.push_back("GIT_OBJECT_DIRECTORY=" + objects_->path());
  environment_.push_back(
      Concat("GIT_ALTERNATE_OBJECT_DIRECTORIES=\"", absl::CEscape(common_), "/objects\""));
  return true;
}

std::string Git::Merged(const std::string& first, const std::string& second) {
  if (!UseScratchObjects()) return "";
  const Words merged =
      Lines({"merge-tree", "--write-tree", "--allow-unrelated-histories", first, second});
  const std::string tree =
      merged.empty() ? MergeInScratchRepository(first, second) : merged.front();
  if (tree.empty()) return "";
  return Output({"-c", "user.name=decentctl", "-c", "user.email=decentctl@localhost", "commit-tree",
                 "-m", "merge", "-p", first, "-p", second, tree});
}

std::string Git::MergeInScratchRepository(const std::string& first,
                                          const std::string& second) const {
  const auto folder = ScratchDirectory::Make("", "decentctl-merge-", /*keep=*/false);
  const char* programs = std::getenv("PATH");
  if (!folder.ok() || programs == nullptr) return "";
  Git scratch;
  scratch.folder_ = (*folder)->path();
  // Without the user's variables and settings, git touches no other index and runs no filter.
  scratch.environment_ = Joined({"-i"}, environment_);
  scratch.environment_ = Joined(
      scratch.environment_, {Concat("PATH=", programs), "GIT_CONFIG_NOSYSTEM=1",
                             "GIT_DEFAULT_HASH=" + Output({"rev-parse", "--show-object-format"})});
  if (!scratch.Run({"init", "--template="}).ok()) return "";
  std::error_code absent;
  std::filesystem::copy_file(common_ + "/shallow", scratch.folder_ + "/.git/shallow", absent);
  if (!scratch.Run({"read-tree", first}).ok()) return "";
  if (!scratch.Run({"merge-recursive", "--", first, second}).ok()) return "";
  const auto conflicts = scratch.Run({"diff-files", "--name-only", "-z", "--diff-filter=U"});
  if (!conflicts.ok()) return "";
  const Words add = {"update-index", "--add", "--remove", "--replace", "-z", "--stdin"};
  return scratch.Run(add, *conflicts).ok() ? scratch.Output({"write-tree"}) : "";
}

}  // namespace decentd::review
