// A review compares two versions, but a push sends each commit between them. This searches those
// commits for keys, without a model.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "tools/decentctl/review/dismissals.h"
#include "tools/decentctl/review/selection.h"

namespace decentd::review {
namespace {

constexpr size_t kCommitsOfOneCall = 200;  // keeps git's output below its limit

// A commit, and its changes against its first parent.
struct PushedCommit {
  std::string id{};
  Words parents{};
  std::vector<ChangedFile> files{};
};

uint32_t LineOfKey(const DiffFile& file, const std::string& key) {
  for (const DiffLine& line : file.lines) {
    if (line.mark == '+' && ContainsAny(line.text, {key})) return line.number;
  }
  return 0;
}

class CommitSearch {
 public:
  // `own`: the ids of the commits that are not yet shared.
  CommitSearch(const Git& git, const Words& pathspecs, const Words& own, Change& change)
      : git_(git), pathspecs_(pathspecs), own_(own.begin(), own.end()), change_(change) {
    for (const SkippedFile& file : change.skipped) {
      if (file.reason == "generated") generated_.insert(file.path);
    }
    for (const DiffFile& file : change.files) {
      const std::string reason = WhyLeftOut(file);
      if (reason == "generated") generated_.insert(file.path);
      if (!reason.empty()) continue;
      for (const DiffLine& line : file.lines) {
        if (line.mark == '+') Append(reviewed_, line.text, "\n");
      }
    }
  }

  // `commits`: lines of `rev-list --parents`, the oldest first.
  absl::Status Search(std::span<const std::string> commits) {
    std::map<std::string, Words> parents;
    std::string input;
    for (const std::string& line : commits) {
      const std::vector<std::string_view> ids = Split(line, ' ');
      parents[std::string(ids.front())] = Words(ids.begin() + 1, ids.end());
      Append(input, ids.front(), ids.size() > 1 ? Concat(" ", ids[1]) : "", "\n");
    }
    // The context has the name before a value. A rename must not hide its file's new name.
    const auto patches =
        git_.Run(Joined({"diff-tree", "--stdin", "--root", "-r", "--patch", "--unified=8",
                         "--find-renames", "--diff-filter=d", "--no-ext-diff", "--no-textconv"},
                        pathspecs_),
                 input);
    if (!patches.ok()) return patches.status();
    // Each patch follows a line with its commit's id. No line of a patch has this form.
    std::vector<std::pair<std::string, std::string>> by_commit;
    for (std::string_view rest = *patches; !rest.empty();) {
      const std::string_view line = TakeLine(rest);
      if (line.size() <= 64 && parents.contains(std::string(line))) {
        by_commit.emplace_back(line, "");
      } else if (!by_commit.empty()) {
        Append(by_commit.back().second, line, "\n");
      }
    }
    for (const auto& [id, patch] : by_commit) {
      absl::StatusOr<std::vector<ChangedFile>> files = ReadChangedFiles(patch);
      if (!files.ok()) return files.status();
      Check({id, parents.at(id), *std::move(files)});
    }
    return SearchMessages(parents);
  }

 private:
  // `parents`: by their commits.
  absl::Status SearchMessages(const std::map<std::string, Words>& parents) {
    Words log = {"log", "--no-walk",      "--no-show-signature", "--encoding=UTF-8",
                 "-z",  "--format=%H%n%B"};
    for (const auto& [id, unused] : parents) log.push_back(id);
    const absl::StatusOr<Words> entries = git_.List(Joined(log, {"--"}));
    if (!entries.ok()) return entries.status();
    for (std::string_view message : *entries) {
      const auto commit = parents.find(std::string(TakeLine(message)));
      if (commit == parents.end()) return InvalidArgument("git: cannot read a commit's message");
      std::set<std::string> keys = AddedCertainKeys(AddedFile("", message, /*document=*/true));
      RemoveKeysOf(commit->second, keys);
      Report({commit->first, commit->second}, {.keys = std::move(keys)});
    }
    return absl::OkStatus();
  }

  // The whole file as added lines, if it is text that git takes for binary.
  std::optional<DiffFile> AsText(const std::string& commit, const std::string& path) const {
    const auto text = TextInBinary(path, git_.Run({"cat-file", "blob", Concat(commit, ":", path)}));
    return text ? std::optional(AddedFile(path, *text, /*document=*/false)) : std::nullopt;
  }

  // git's patches and searches do not show the keys of such a file.
  void RemoveKeysOfBinary(const Words& commits, const std::string& path,
                          std::set<std::string>& keys) const {
    if (keys.empty()) return;
    for (const std::string& commit : commits) {
      const DiffFile file = AsText(commit, path).value_or(DiffFile());
      for (const std::string& key : AddedKeys(file)) keys.erase(key);
      for (const std::string& key : AddedCertainKeys(file)) keys.erase(key);
    }
  }

  void Check(const PushedCommit& commit) {
    for (const ChangedFile& changed : commit.files) {
      const auto decoded = changed.binary ? AsText(commit.id, changed.path) : std::nullopt;
      const DiffFile& file = decoded ? *decoded : changed;
      const std::string reason = generated_.contains(file.path) ? "generated" : WhyLeftOut(file);
      // Generated files are full of random values, and members judge those that they read. The
      // code of a shared commit has passed its own review.
      const bool is_code = reason.empty() || reason == "generated" || reason == "binary";
      std::set<std::string> keys;
      if (!is_code || (reason.empty() && own_.contains(commit.id))) keys = AddedKeys(file);
      if (reason.empty()) {
        std::erase_if(keys, [&](const std::string& key) { return ContainsAny(reviewed_, {key}); });
      }
      const std::set<std::string> certain = AddedCertainKeys(file);
      keys.insert(certain.begin(), certain.end());
      // A merge or a move adds nothing that the history lacks. But a key in a file such as .env
      // blocks wherever else it stands.
      const size_t first = is_code ? 0 : std::min<size_t>(1, commit.parents.size());
      RemoveKeysOf(Words(commit.parents.begin() + first, commit.parents.end()), keys);
      if (decoded) RemoveKeysOfBinary(commit.parents, changed.old_path, keys);
      // Most such values are the passwords of tests.
      const auto is_certain = [&](const std::string& key) { return certain.contains(key); };
      if (is_code && IsSourceCode(file.path) && !IsSettingsAsCode(file.path) &&
          std::ranges::none_of(keys, is_certain)) {
        for (const std::string& key : keys) {
          change_.doubtful_keys.insert(Concat(file.path, ":", LineOfKey(file, key), " in ",
                                              commit.id.substr(0, kCommitDigits)));
        }
      } else if (!keys.empty()) {
        const auto cause = std::ranges::find_if(keys, is_certain);
        const uint32_t line = LineOfKey(file, cause == keys.end() ? *keys.begin() : *cause);
        Report(commit,
               {.path = file.path, .keys = std::move(keys), .line = line, .is_unread = !is_code});
      }
    }
  }

  void RemoveKeysOf(const Words& commits, std::set<std::string>& keys) const {
    if (commits.empty() || keys.empty()) return;
    const Words grep = {"grep", "--no-color",      "--no-line-number", "--no-column", "-h",
                        "-I",   "--only-matching", "--fixed-strings",  "-f",          "-"};
    const std::string found =
        git_.Run(Joined(Joined(grep, commits), {"--", ":/"}), Join(keys, "\n")).value_or("");
    std::erase_if(keys, [&](const std::string& key) { return ContainsAny(found, {key}); });
  }

  void Report(const PushedCommit& commit, CommittedKeys found) {
    if (found.keys.empty()) return;
    found.id = Sha256(Concat(found.path, "\n", Join(found.keys, "\n"))).Hex().substr(0, kIdDigits);
    found.commit = commit.id;
    found.is_root = commit.parents.empty();
    found.is_shared = !own_.contains(commit.id);
    if (found.is_shared) found.is_unread = false;
    change_.committed_keys.push_back(std::move(found));
  }

  const Git& git_;
  const Words& pathspecs_;
  const std::set<std::string> own_;
  Change& change_;
  std::string reviewed_;             // the added lines that the members read
  std::set<std::string> generated_;  // paths
};

}  // namespace

absl::Status FindCommittedKeys(const Git& git, const Comparison& sides, const Words& pathspecs,
                               Change& change) {
  const absl::StatusOr<std::string> tip = git.Commit(sides.tip);
  if (!tip.ok()) return absl::OkStatus();  // before the first commit
  // Other reviews predict the push. A key that a remote already has can no longer be held back.
  const Words pushed = {sides.base, "--remotes"};
  const PushedHistory history = sides.push.value_or(PushedHistory{pushed, pushed});
  const auto commits = git.List(
      Beyond({"rev-list", "--parents", "--topo-order", "--reverse", *tip}, history.at_remote),
      '\n');
  if (!commits.ok()) return commits.status();
  if (commits->empty()) return absl::OkStatus();
  const absl::StatusOr<Words> own = git.List(Beyond({"rev-list", *tip}, history.shared), '\n');
  if (!own.ok()) return own.status();
  CommitSearch search(git, pathspecs, *own, change);
  for (size_t at = 0; at < commits->size(); at += kCommitsOfOneCall) {
    const size_t count = std::min(kCommitsOfOneCall, commits->size() - at);
    if (absl::Status done = search.Search(std::span(*commits).subspan(at, count)); !done.ok())
      return done;
  }
  return absl::OkStatus();
}

}  // namespace decentd::review
