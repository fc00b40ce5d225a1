// Reads the files of a change from git.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <utility>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "re2/re2.h"
#include "tools/decentctl/review/memory.h"
#include "tools/decentctl/review/selection.h"

namespace decentd::review {
namespace {

constexpr size_t kBinaryProbeBytes = 8'000;        // as in git
constexpr size_t kMaxSearchedBytes = 32 << 20;     // of untracked data, which is searched for keys
constexpr char kWholeFiles[] = "--unified=30000";  // more lines fit into no part

using Files = std::vector<ChangedFile>;

// The shell creates such a file before the command starts.
bool ReceivesOutput(const std::string& path) {
  struct stat file = {}, stream = {};
  if (lstat(path.c_str(), &file) != 0) return false;
  for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
    if (fstat(descriptor, &stream) != 0) continue;
    if (stream.st_dev == file.st_dev && stream.st_ino == file.st_ino) return true;
  }
  return false;
}

Words DiffCommand(const Comparison& sides, const Words& options) {
  // Unlike `git diff`, these commands ignore the user's settings for the display.
  Words words = {"diff-index", sides.base};
  if (!sides.tip.empty()) words = {"diff-tree", "-r", sides.base, sides.tip};
  if (sides.staged) words = Joined(words, {"--cached", "--diff-filter=u"});
  words = Joined(words, {"--no-ext-diff", "--no-textconv", "--ignore-submodules=untracked"});
  return Joined(words, options);
}

// Reads one comparison. It selects the files last, so that a secret stays one after its move into
// a selected folder.
class ComparisonReader {
 public:
  ComparisonReader(const Git& git, const Selection& selection, const Comparison& sides)
      : git_(git), selection_(selection), sides_(sides) {}

  absl::StatusOr<Change> Read() && {
    absl::StatusOr<Files> files = Compare(sides_);
    if (!files.ok()) return files.status();
    change_.files = *std::move(files);
    const Words tracked = Paths();
    absl::Status status = FindSelected();
    if (status.ok() && is_working_tree()) status = AddUncommitted();
    if (status.ok() && sides_.tip.empty()) status = SkipIgnored();
    if (status.ok()) status = FollowInterimSecrets();
    if (!status.ok()) return status;
    const auto declares = [](const DiffFile& one) { return one.path.ends_with(".gitattributes"); };
    if (std::ranges::none_of(change_.files, declares)) {  // or the change could hide its own files
      SkipDeclared("linguist-generated", "set|true", "generated");
      SkipDeclared("diff", "unset", "binary");
    }
    for (const std::string& path : Paths()) {
      if (const char* reason = WhyUnselected(path)) change_.Skip(path, reason);
    }
    status = FindCommittedKeys(git_, sides_, Pathspecs(), change_);
    if (!status.ok()) return status;
    MarkTrackedSecrets(tracked);
    std::set<std::string> paths;
    for (const std::string& path : Paths()) {
      if (paths.insert(path).second || !staged_.contains(path)) continue;
      change_.notes.push_back(Concat("The staged version of ", path, " differs, and is read too."));
    }
    ReadBackground(paths);
    return std::move(change_);
  }

 private:
  bool is_working_tree() const { return sides_.tip.empty() && !sides_.staged; }
  std::string Folder() const { return selection_.folder.empty() ? "" : git_.prefix(); }

  Words Paths() const {
    Words paths;
    for (const DiffFile& file : change_.files) paths.push_back(file.path);
    return paths;
  }

  Words Pathspecs() const {
    Words words = Joined({"--"}, selection_.paths);
    if (selection_.paths.empty()) words.emplace_back(selection_.folder.empty() ? ":/" : ".");
    for (const std::string& pattern : selection_.excluded) words.push_back(":(exclude)" + pattern);
    return words;
  }

  absl::StatusOr<Files> Patch(const Comparison& sides, const Words& options) const {
    const auto diff = git_.Run(DiffCommand(sides, Joined({"--patch", "--find-renames"}, options)));
    if (!diff.ok()) return diff.status();
    return ReadChangedFiles(*diff);
  }

  absl::StatusOr<Files> Compare(const Comparison& sides) const {
    absl::StatusOr<Files> files = Patch(sides, {"--unified=8", "--function-context", "--"});
    if (!files.ok() || files->empty()) return files;
    // Also for the smaller context, because encodings and keys show only in the whole file.
    Files whole = Patch(sides, {kWholeFiles, "--"}).value_or(Files());
    for (size_t i = 0; i < files->size(); ++i) {
      ChangedFile& file = (*files)[i];
      if (file.binary && WhyLeftOut(file) == "binary") {
        ReadIfText(sides, file);
      } else if (i < whole.size() && whole[i].header == file.header) {
        file.in_functions.emplace();
        for (const DiffLine& line : file.lines) file.in_functions->insert(line.old_number);
        file.lines = std::move(whole[i].lines);
      }
    }
    return files;
  }

  void ReadIfText(const Comparison& sides, ChangedFile& file) const {
    if (file.deleted) return;
    const auto text = TextInBinary(
        file.path, sides.tip.empty() && !sides.staged
                       ? ReadFileBytes(Concat(git_.root(), "/", file.path), kMaxGitOutputBytes)
                       : git_.Run({"cat-file", "blob", Concat(sides.tip, ":", file.path)}));
    if (!text) return;
    const std::string exact = ":(top,literal)";
    auto patch =
        Patch(sides, {kWholeFiles, "--text", "--", exact + file.old_path, exact + file.path});
    // git cannot compare the lines of UTF-16, so such a file is read whole.
    const bool has_nul = text->find('\0') != text->npos;
    const auto is_wide = [&](const DiffLine& line) {
      return !IsValidUtf8(line.text) || (!has_nul && line.text.find('\0') != line.text.npos);
    };
    if (patch.ok() && patch->size() == 1 && std::ranges::none_of(patch->front().lines, is_wide)) {
      file = std::move(patch->front());
    } else {
      file = {AddedFile(file.path, *text, /*document=*/false)};
    }
  }

  // The changed, tracked and new files that the pathspecs match.
  absl::StatusOr<Words> Matches(const Words& pathspecs) const {
    auto changed = git_.List(DiffCommand(sides_, Joined({"--name-only", "-z"}, pathspecs)));
    if (!changed.ok()) return changed;
    auto present = git_.List(
        Joined({"ls-files", "-z", "--cached", "--others", "--exclude-standard", "--full-name"},
               pathspecs));
    if (!present.ok()) return present;
    return Joined(*std::move(changed), *present);
  }

  absl::Status FindSelected() {
    if (selection_.paths.empty() && selection_.excluded.empty()) return absl::OkStatus();
    const absl::StatusOr<Words> names = Matches(Pathspecs());
    if (!names.ok()) return names.status();
    for (const std::string& path : selection_.paths) {  // a mistyped path must not pass a gate
      if (!Matches({"--", path}).value_or(Words()).empty()) continue;
      return InvalidArgument("the path '", path, "' matches no file that git reads");
    }
    selected_.emplace();
    for (const std::string& name : *names) selected_->insert(OneLine(name, name.size()));
    return absl::OkStatus();
  }

  // Null for a selected file.
  const char* WhyUnselected(const std::string& path) const {
    if (!path.starts_with(Folder())) return "outside_folder";
    if (selected_ && !selected_->contains(OneLine(path, path.size()))) return "excluded";
    if (is_working_tree() && ReceivesOutput(Concat(git_.root(), "/", path))) return "output";
    return nullptr;
  }

  absl::Status AddUncommitted() {
    const auto names =
        git_.List({"ls-files", "-z", "--others", "--exclude-standard", "--full-name", "--", ":/"});
    if (!names.ok()) return names.status();
    for (const std::string& name : *names) AddUntracked(name);
    if (absl::Status added = AddStaged(); !added.ok()) return added;
    FollowMovedSecrets(change_.files);
    SkipDeclared("filter", ".*crypt.*", "secret");  // git-crypt and transcrypt
    return absl::OkStatus();
  }

  // The next commit has the staged version of a file, whatever the working tree has.
  absl::Status AddStaged() {
    const auto lines = git_.List({"--no-optional-locks", "status", "--porcelain", "-z",
                                  "--no-renames", "--untracked-files=no", "--ignore-submodules"});
    if (!lines.ok()) return lines.status();
    for (const std::string& line : *lines) {  // "MM path"
      if (line[0] != ' ' && line[1] != ' ') staged_.insert(OneLine(line.substr(3), line.size()));
    }
    return AddVersions({"", sides_.base, "", /*staged=*/true}, staged_);
  }

  absl::Status AddVersions(const Comparison& sides, const std::set<std::string>& paths) {
    if (paths.empty()) return absl::OkStatus();
    absl::StatusOr<Files> files = Compare(sides);
    if (!files.ok()) return files.status();
    for (ChangedFile& file : *files) {
      if (paths.contains(file.path)) change_.files.push_back(std::move(file));
    }
    return absl::OkStatus();
  }

  // Local settings are often tracked and ignored. Commits are read whole, or they could hide files.
  absl::Status SkipIgnored() {
    const auto names = git_.List({"ls-files", "-z", "--cached", "--ignored", "--exclude-standard",
                                  "--full-name", "--with-tree=" + sides_.base, "--", ":/"});
    if (!names.ok()) return names.status();
    std::set<std::string> ignored, skipped;
    for (const std::string& name : *names) ignored.insert(OneLine(name, name.size()));
    for (const DiffFile& file : change_.files) {
      if (ignored.contains(file.path) && (!sides_.staged || file.deleted))
        skipped.insert(file.path);
    }
    for (const std::string& path : skipped) change_.Skip(path, "ignored");
    if (skipped.empty() || !git_.Commit("HEAD").ok()) return absl::OkStatus();
    absl::Status added = AddVersions({"", sides_.base, "HEAD"}, skipped);
    for (const std::string& path : Paths())
      std::erase(change_.skipped, SkippedFile{path, "ignored"});
    return added;
  }

  // One commit can add .env, and the next one can rename it. Neither side has that name then.
  absl::Status FollowInterimSecrets() {
    const absl::StatusOr<std::string> tip = git_.Commit(sides_.tip);
    if (!tip.ok()) return absl::OkStatus();  // before the first commit
    const auto commits = git_.Run({"rev-list", *tip, "^" + sides_.base, "--"});
    if (!commits.ok()) return commits.status();
    const auto written = git_.Run(
        {"diff-tree", "--stdin", "--root", "-r", "-z", "--no-commit-id", "--diff-filter=AM"},
        *commits);
    if (!written.ok()) return written.status();
    const Words present = Paths();
    const std::vector<std::string_view> fields =
        Split(*written, '\0');  // ":mode mode id id A", path
    for (size_t i = 0; i + 1 < fields.size(); i += 2) {
      const std::string path(fields[i + 1]), id(Split(fields[i], ' ').at(3));
      if (WhyLeftOut({.path = path}) != "secret" || std::ranges::count(present, path) > 0) continue;
      ChangedFile secret{
          AddedFile(path, git_.Output({"cat-file", "blob", id}), /*document=*/false)};
      secret.deleted = true;
      for (DiffLine& line : secret.lines) line.mark = '-';
      change_.files.push_back(std::move(secret));
      FollowMovedSecrets(change_.files);
      change_.files.pop_back();
    }
    return absl::OkStatus();
  }

  void MarkTrackedSecrets(const Words& tracked) {
    for (ChangedFile& file : change_.files) {
      file.is_tracked_secret =
          WhyLeftOut(file) == "secret" && std::ranges::count(tracked, file.path) > 0;
    }
  }

  void AddUntracked(const std::string& name) {
    namespace fs = std::filesystem;
    const fs::path path = fs::path(git_.root()) / name;
    const auto skip = [&](const char* reason) { change_.skipped.push_back({name, reason}); };
    const auto add = [&](const std::string& text) {
      change_.files.push_back({AddedFile(name, text, /*document=*/false)});
    };
    if (const char* reason = WhyUnselected(name)) return skip(reason);
    std::error_code error;
    if (fs::is_symlink(path, error)) {  // its target can be any file of the user
      return add("symbolic link to " + fs::read_symlink(path, error).string());
    }
    if (!fs::is_regular_file(path, error)) return skip("not_read");
    std::string start(kBinaryProbeBytes, ' ');
    std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
    if (start.find('\0') != start.npos) {
      const auto text = TextInBinary(name, ReadFileBytes(path, kMaxGitOutputBytes));
      return text ? add(*text) : skip("binary");
    }
    if (WhyLeftOut(AddedFile(name, start, /*document=*/false)) == "binary") return skip("binary");
    const size_t size = fs::file_size(path, error);
    const size_t limit = IsLargeData(name, size) ? kMaxSearchedBytes : kMaxChangeBytes;
    if (size > limit) return skip("too_large");
    const absl::StatusOr<std::string> bytes = ReadFileBytes(path, limit);
    if (!bytes.ok()) return skip("not_read");
    if (bytes->empty()) return skip("empty");  // such as the file of `| tee`
    if (IsEarlierOutput(*bytes)) return skip("output");
    add(*bytes);
    if (access(path.c_str(), X_OK) == 0) change_.files.back().header[1] = "new file mode 100755";
  }

  void SkipDeclared(const char* attribute, const RE2& value, const char* reason) {
    std::string paths;
    for (const DiffFile& file : change_.files) paths += file.path + '\0';
    const std::string found =
        git_.Run({"-C", git_.root(), "check-attr", "-z", "--stdin", attribute}, paths).value_or("");
    const std::vector<std::string_view> fields = Split(found, '\0');  // path, attribute, value
    for (size_t i = 0; i + 2 < fields.size(); i += 3) {
      if (RE2::FullMatch(std::string(fields[i + 2]), value))
        change_.Skip(std::string(fields[i]), reason);
    }
  }

  // The rules are those of the base, so that a change cannot write the rules for its own review.
  void ReadBackground(const std::set<std::string>& paths) {
    std::set<std::string> names;
    for (const std::string& path : paths) {
      for (size_t end = Folder().size(); end < path.size(); ++end) {
        if (end > 0 && path[end - 1] != '/') continue;
        names.insert({path.substr(0, end) + "AGENTS.md", path.substr(0, end) + "CLAUDE.md"});
      }
    }
    if (names.empty()) return;
    static const RE2 regular(R"(100\d+ blob (\w+)\t(.*/)?\w+\.md)");  // and no link
    const Words command = {"--literal-pathspecs", "ls-tree",   "-z",
                           "--full-tree",         sides_.base, "--"};
    for (const std::string& entry :
         git_.List(Joined(command, Words(names.begin(), names.end()))).value_or(Words())) {
      std::string id, folder;
      if (!RE2::FullMatch(entry, regular, &id, &folder) || !change_.rules[folder].empty()) continue;
      change_.rules[folder] = git_.Output({"cat-file", "blob", id});
    }
    const std::string tip = sides_.tip.empty() ? "HEAD" : sides_.tip;
    change_.messages = git_.Output(Joined({"log", "--no-show-signature", "--encoding=UTF-8",
                                           "--format=%B", "--max-count=50", tip, "^" + sides_.base},
                                          Pathspecs()));
  }

  const Git& git_;
  const Selection& selection_;
  const Comparison& sides_;
  std::optional<std::set<std::string>> selected_;  // no value: all files
  std::set<std::string> staged_;                   // differ from HEAD and from the working tree
  Change change_;
};

}  // namespace

std::optional<std::string> TextInBinary(const std::string& path,
                                        const absl::StatusOr<std::string>& bytes) {
  if (!bytes.ok()) return std::nullopt;
  absl::StatusOr<std::string> text = ToUtf8(*bytes);
  if (text.ok() && IsValidUtf8(*text) && !LooksBinary(*text)) return *text;
  // Without a mark, only the right order of bytes gives words of ASCII and no control characters.
  static const RE2 code(R"([\PC\s\p{Cf}]*[ -~]{4}[\PC\s\p{Cf}]*)");
  for (const char* mark : {"\xFF\xFE", "\xFE\xFF"}) {
    text = ToUtf8(mark + *bytes);
    if (text.ok() && RE2::FullMatch(*text, code)) return *text;
  }
  // Zeros hide no code, whatever their number and its encoding. But a video can be called a.ts too.
  if (!IsSourceCode(path) && !bytes->starts_with("#!")) return std::nullopt;
  std::string rest = *bytes;
  std::erase(rest, '\0');
  const auto controls = std::ranges::count_if(rest, [](unsigned char byte) { return byte < '\t'; });
  if (100 * controls > std::ssize(rest)) return std::nullopt;
  return rest;
}

absl::StatusOr<Change> ReadFromGit(const Reporter& reporter, Git& git, const Selection& selection) {
  const auto comparisons = ComparisonsOf(reporter, git, selection);
  if (!comparisons.ok()) return comparisons.status();
  Change all{.from_git = true};
  for (const Comparison& sides : *comparisons) {
    absl::StatusOr<Change> one = ComparisonReader(git, selection, sides).Read();
    if (!one.ok()) return one;
    const auto is_read = [](const DiffFile& file) { return WhyLeftOut(file).empty(); };
    if (sides.lacks_trunk && std::ranges::none_of(one->files, is_read))
      return InvalidArgument(sides.wrong_base);
    std::ranges::copy(sides.notes, std::back_inserter(all.notes));
    Append(all.title, all.title.empty() ? "" : ", and ", sides.title);
    Append(all.messages, one->messages, "\n\n");
    std::ranges::move(one->files, std::back_inserter(all.files));
    std::ranges::move(one->skipped, std::back_inserter(all.skipped));
    std::ranges::move(one->notes, std::back_inserter(all.notes));
    for (const CommittedKeys& keys : one->committed_keys) {
      // A tag and a branch can share a commit.
      if (std::ranges::count(all.committed_keys, keys.id, &CommittedKeys::id) > 0) continue;
      all.committed_keys.push_back(keys);
    }
    all.doubtful_keys.merge(one->doubtful_keys);
    if (sides.push) all.doubt_about_remote = sides.push->doubt;
    all.rules.merge(one->rules);
    if (all.wrong_base.empty()) all.wrong_base = sides.wrong_base;
  }
  if (comparisons->empty()) all.title = "a push without new commits";
  return all;
}

}  // namespace decentd::review
