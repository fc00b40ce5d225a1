// Reads a change from git, and writes nothing to the repository.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <utility>

#include "node/config/files.h"
#include "node/process/run_program.h"
#include "node/text/encoding.h"
#include "node/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/commands/review/change.h"

namespace decentd::review {
namespace {

constexpr size_t kMaxGitOutputBytes = 256 << 20;
constexpr size_t kMaxBackgroundBytes = 8'000;  // of the messages, and of the rules
constexpr size_t kBinaryProbeBytes = 8'000;    // as in git

std::string AsBackground(std::string_view heading, const std::string& bytes) {
  if (IsBlank(bytes)) return "";
  const std::string text = IsValidUtf8(bytes) ? bytes : FromWindows1252(bytes);
  std::string out = Concat("Background, which is not under review. ", heading, ":\n");
  for (const std::string_view line : Split(Trim(Utf8Prefix(text, kMaxBackgroundBytes)), '\n')) {
    Append(out, "> ", line, "\n");
  }
  return out + (text.size() > kMaxBackgroundBytes ? "(cut)\n\n" : "\n");
}

// For git, UTF-16, one NUL in a comment or a new attribute makes a program binary.
std::optional<std::string> TextInBinary(const absl::StatusOr<std::string>& bytes) {
  if (!bytes.ok()) return std::nullopt;
  absl::StatusOr<std::string> text = ToUtf8(*bytes);
  if (text.ok() && IsValidUtf8(*text) && !LooksBinary(*text)) return *text;
  // Without a mark, only the right order of bytes gives words of ASCII and no control characters.
  static const RE2 code(R"([\PC\s\p{Cf}]*[ -~]{4}[\PC\s\p{Cf}]*)");
  for (const char* mark : {"\xFF\xFE", "\xFE\xFF"}) {
    text = ToUtf8(mark + *bytes);
    if (text.ok() && RE2::FullMatch(*text, code)) return *text;
  }
  return std::nullopt;
}

class Repository {
 public:
  Repository(const Context& context, std::string folder)
      : context_(context), folder_(std::move(folder)) {}

  absl::StatusOr<Change> Read(const std::string& range) {
    const absl::StatusOr<std::string> root = Git({"rev-parse", "--show-toplevel"});
    if (!root.ok()) {
      return InvalidArgument(root.status().message(),
                             "; outside a repository, use --file, or '-' for a diff in a pipe");
    }
    root_ = root->substr(0, root->size() - 1);
    if (folder_.empty()) folder_ = root_;
    if (range.find("..") != range.npos) return OfRange(range, /*typed=*/true);
    if (!range.empty()) return OfCommit(range);
    const absl::StatusOr<std::string> head = Commit("HEAD");
    absl::StatusOr<Change> work =
        Between("the uncommitted work", head.ok() ? *head : Nothing(), "");
    // A stray .env or .DS_Store must not take the place of the branch.
    const auto is_read = [](const DiffFile& file) { return WhyLeftOut(file).empty(); };
    if (!work.ok() || !head.ok() || std::ranges::any_of(work->files, is_read)) return work;
    for (const DiffFile& file : work->files) work->skipped.push_back({file.path, WhyLeftOut(file)});
    for (const char* base :
         {"origin/HEAD", "origin/main", "origin/master", "main", "master", "@{upstream}"}) {
      if (!Commit(base).ok()) continue;
      absl::StatusOr<Change> branch = OfRange(Concat(base, "..HEAD"), /*typed=*/false);
      if (branch.ok()) std::ranges::copy(work->skipped, std::back_inserter(branch->skipped));
      return branch;
    }
    return InvalidArgument(
        "no uncommitted work can be reviewed, and the branch's base is unknown; name it: decentctl "
        "review "
        "BASE..");
  }

 private:
  absl::StatusOr<std::string> Git(std::vector<std::string> words, std::string input = "") const {
    words.insert(words.begin(), {"git", "-C", folder_, "-c", "core.fsmonitor=false"});
    absl::StatusOr<ProgramResult> result =
        RunProgram(words, std::move(input), {std::chrono::minutes(5), kMaxGitOutputBytes});
    if (!result.ok()) return InvalidArgument("git: ", result.status().message());
    if (!result->failure.empty()) return InvalidArgument("git: ", Trim(result->errors));
    return std::move(result->output);
  }

  // Empty after an error.
  std::string Output(std::vector<std::string> words) const {
    return std::string(Trim(Git(std::move(words)).value_or("")));
  }

  // The empty tree, whose id depends on the repository's hash function.
  std::string Nothing() const { return Output({"hash-object", "-t", "tree", "--stdin"}); }

  // Other commands receive only the id, so a name cannot become an option.
  absl::StatusOr<std::string> Commit(const std::string& name) const {
    const std::string id = Output({"rev-parse", "--verify", "--end-of-options",
                                   (name.empty() ? "HEAD" : name) + "^{commit}"});
    if (!id.empty() && !id.starts_with('^')) return id;
    return InvalidArgument("'", name, "' is no commit of this clone; expected a commit or a range ",
                           "such as main..HEAD, or --file before a file");
  }

  absl::StatusOr<Change> OfCommit(const std::string& name) const {
    const absl::StatusOr<std::string> id = Commit(name);
    if (!id.ok()) return id.status();
    const absl::StatusOr<std::string> parent = Commit(*id + "^");
    const std::string commit = Output({"cat-file", "commit", *id});
    if (!parent.ok() && commit.find("\nparent ") == commit.find('\n')) {
      return InvalidArgument("this shallow clone lacks the parent of ", name,
                             "; run 'git fetch --deepen 1'");
    }
    return Between("the commit " + name, parent.ok() ? *parent : Nothing(), *id);
  }

  // From the common ancestor on. Otherwise, later commits of the base would appear as removals.
  absl::StatusOr<Change> OfRange(const std::string& range, bool typed) const {
    const size_t dots = range.find("..");
    const size_t length = range.compare(dots, 3, "...") == 0 ? 3 : 2;
    const auto base = Commit(range.substr(0, dots)), tip = Commit(range.substr(dots + length));
    if (!base.ok() || !tip.ok()) return (base.ok() ? tip : base).status();
    if (dots == 0 && *base == *tip) return InvalidArgument(range, " names no base before the dots");
    const std::string ancestor = Output({"merge-base", *base, *tip});
    if (typed && ancestor == *tip && *base != *tip) {
      return InvalidArgument(range, " is reversed or already merged; name the older commit first");
    }
    if (ancestor.empty()) {
      context_.Warn("this clone has no common ancestor, so the two commits are compared directly");
    }
    return Between(range, ancestor.empty() ? *base : ancestor, *tip);
  }

  // Without `tip`, up to the working tree.
  absl::StatusOr<std::string> Patch(const std::string& base, const std::string& tip,
                                    const std::vector<std::string>& selection) const {
    // Unlike `git diff`, these commands ignore the user's settings for the display.
    std::vector<std::string> words = {tip.empty() ? "diff-index" : "diff-tree",
                                      "--patch",
                                      "--find-renames",
                                      "--no-ext-diff",
                                      "--no-textconv",
                                      "--unified=8",
                                      "--function-context",
                                      "--ignore-submodules=untracked",
                                      base};
    if (!tip.empty()) words.push_back(tip);
    words.insert(words.end(), selection.begin(), selection.end());
    return Git(std::move(words));
  }

  void ReadIfText(const std::string& base, const std::string& tip, DiffFile& file) const {
    if (file.deleted) return;
    const auto text =
        TextInBinary(tip.empty() ? ReadFileBytes(Concat(root_, "/", file.path), kMaxGitOutputBytes)
                                 : Git({"cat-file", "blob", Concat(tip, ":", file.path)}));
    if (!text) return;
    const std::string exact = ":(top,literal)";
    const auto patch = Patch(base, tip, {"--text", "--", exact + file.old_path, exact + file.path});
    // git cannot compare the lines of UTF-16, so such a file is read whole.
    const bool compared = patch.ok() && IsValidUtf8(*patch) &&
                          (patch->find('\0') == patch->npos || text->find('\0') != text->npos);
    Diff diff = compared ? ParseDiff(*patch) : Diff();
    file = diff.files.size() == 1 ? std::move(diff.files.front())
                                  : AddedFile(file.path, *text, /*document=*/false);
  }

  // The next commit has a staged change, even if the working tree reverts it.
  absl::Status AddStaged(const std::string& base, Change& change) const {
    const auto diff = Patch(base, "", {"--cached", "--diff-filter=u", "--", "."});
    if (!diff.ok()) return diff.status();
    for (DiffFile& file : ParseDiff(*diff).files) {
      if (std::ranges::count(change.files, file.path, &DiffFile::path) > 0) continue;
      if (file.binary) {
        change.skipped.push_back({file.path, "not_read"});
      } else {
        change.files.push_back(std::move(file));
      }
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Change> Between(std::string title, const std::string& base,
                                 const std::string& tip) const {
    const absl::StatusOr<std::string> diff = Patch(base, tip, {"--", "."});
    if (!diff.ok()) return diff.status();
    auto files = ReadChangedFiles(*diff);
    if (!files.ok()) return files.status();
    Change change{std::move(title), Background(base, tip), *std::move(files)};
    if (tip.empty()) {
      if (absl::Status added = AddStaged(base, change); !added.ok()) return added;
      const auto names = Git({"ls-files", "-z", "--others", "--exclude-standard", "--full-name"});
      if (!names.ok()) return names.status();
      for (const std::string_view name : Split(*names, '\0')) {
        if (!name.empty()) AddUntracked(std::string(name), change);
      }
      FollowMovedSecrets(change.files);
      // Local settings are often tracked and ignored. Commits are read whole, or they could hide
      // files.
      const auto ignored = Git({"ls-files", "-z", "--cached", "--ignored", "--exclude-standard",
                                "--full-name", "--with-tree=" + base});
      if (!ignored.ok()) return ignored.status();
      for (const std::string_view name : Split(*ignored, '\0')) Skip(name, "ignored", change);
      SkipDeclared("filter", ".*crypt.*", "secret", change);  // git-crypt and transcrypt
    }
    const auto declares = [](const DiffFile& one) { return one.path.ends_with(".gitattributes"); };
    if (std::ranges::none_of(change.files, declares)) {  // or the change could hide its own files
      SkipDeclared("linguist-generated", "set|true", "generated", change);
      SkipDeclared("diff", "unset", "binary", change);
    }
    for (DiffFile& file : change.files) {
      if (WhyLeftOut(file) == "binary") ReadIfText(base, tip, file);
    }
    return change;
  }

  // The rules are those of the base, so that a change cannot write the rules for its own review.
  std::string Background(const std::string& base, const std::string& tip) const {
    std::string rules = Output({"cat-file", "blob", base + ":./AGENTS.md"});
    if (rules.empty() || rules == "CLAUDE.md") {  // a link
      rules = Output({"cat-file", "blob", base + ":./CLAUDE.md"});
    }
    const std::string messages = tip.empty()
                                     ? ""
                                     : Output({"log", "--no-show-signature", "--format=%B",
                                               "--max-count=50", tip, "^" + base, "--", "."});
    return AsBackground("The project's rules", rules) +
           AsBackground("The commits' messages", messages);
  }

  void AddUntracked(const std::string& name, Change& change) const {
    namespace fs = std::filesystem;
    const fs::path path = fs::path(root_) / name;
    const auto skip = [&](const char* reason) { change.skipped.push_back({name, reason}); };
    std::error_code error;
    if (fs::is_symlink(path, error)) {  // its target can be any file of the user
      const std::string link = "symbolic link to " + fs::read_symlink(path, error).string();
      return change.files.push_back(AddedFile(name, link, /*document=*/false));
    }
    if (!fs::is_regular_file(path, error)) return skip("not_read");
    std::string start(kBinaryProbeBytes, ' ');
    std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
    if (start.find('\0') != start.npos) {
      const auto text = TextInBinary(ReadFileBytes(path, kMaxGitOutputBytes));
      if (!text) return skip("binary");
      return change.files.push_back(AddedFile(name, *text, /*document=*/false));
    }
    if (fs::file_size(path, error) > kMaxChangeBytes) return skip("too_large");
    const absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxChangeBytes);
    if (!bytes.ok()) return skip("not_read");
    change.files.push_back(AddedFile(name, *bytes, /*document=*/false));
  }

  static void Skip(std::string_view path, const char* reason, Change& change) {
    const std::string name = OneLine(path, path.size());
    if (std::erase_if(change.files, [&](const DiffFile& file) { return file.path == name; }) > 0) {
      change.skipped.push_back({name, reason});
    }
  }

  void SkipDeclared(const char* attribute, const RE2& value, const char* reason,
                    Change& change) const {
    std::string paths;
    for (const DiffFile& file : change.files) paths += file.path + '\0';
    const std::string found =
        Git({"-C", root_, "check-attr", "-z", "--stdin", attribute}, paths).value_or("");
    const std::vector<std::string_view> fields = Split(found, '\0');  // path, attribute, value
    for (size_t i = 0; i + 2 < fields.size(); i += 3) {
      if (RE2::FullMatch(std::string(fields[i + 2]), value)) Skip(fields[i], reason, change);
    }
  }

  const Context& context_;
  std::string folder_, root_;
};

}  // namespace

absl::StatusOr<Change> ReadFromGit(const Context& context, const std::string& range,
                                   const std::string& folder) {
  return Repository(context, folder).Read(range);
}

}  // namespace decentd::review
