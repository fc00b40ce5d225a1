#include "tools/decentctl/commands/review/change.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <span>
#include <utility>

#include "node/config/files.h"
#include "node/documents/document.h"
#include "node/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/base/secret_files.h"

namespace decentd::review {
namespace {

// git's "function" can be a whole class, or a whole file of data.
constexpr size_t kMaxContextLines = 50;

// The names are those of package managers and of github-linguist's lib/linguist/generated.rb.
bool IsGenerated(const DiffFile& file) {
  static const RE2 name(
      R"((\.lock|\.lockfile|[-.]lock\.(json|ya?ml|hcl)|shrinkwrap\.json|\bgo(\.work)?\.sum|)"
      R"(\.resolved|\.min\.(js|css)|\.(js|css)\.map|\.pb\.(go|cc|h)|_pb2(_grpc)?\.pyi?)$)");
  static const RE2 mark(
      R"(^\s*([^\w\s].*)?(@generated\b|(?i:generated).*DO NOT EDIT))");  // a comment
  // A mark that the change adds does not count, or a comment could hide any file from the review.
  return RE2::PartialMatch(file.path, name) ||
         std::ranges::any_of(file.lines, [](const DiffLine& line) {
           return line.mark == ' ' && line.old_number <= 5 && RE2::PartialMatch(line.text, mark);
         });
}

// Replaces distant context with a heading: its last line that begins a definition.
std::vector<DiffLine> NearChanges(const std::vector<DiffLine>& lines) {
  const auto is_change = [](const DiffLine& line) { return line.mark == '+' || line.mark == '-'; };
  std::vector<DiffLine> kept;
  for (size_t i = 0; i < lines.size(); ++i) {
    const DiffLine& line = lines[i];
    const auto first = lines.begin() + (i - std::min(i, kMaxContextLines));
    const auto end = lines.begin() + std::min(lines.size(), i + kMaxContextLines + 1);
    if (line.mark != ' ' || std::any_of(first, end, is_change)) {
      kept.push_back(line);
      continue;
    }
    if (kept.empty() || kept.back().mark != '@') kept.push_back({'@'});
    if (std::isalpha(static_cast<unsigned char>(line.text[0])) != 0) {
      kept.back().text = Utf8Prefix(line.text, 120);
    }
  }
  return kept;
}

// Empty if one line exceeds a part.
std::vector<std::string> PiecesOf(const DiffFile& file, size_t part_bytes) {
  constexpr size_t kNumberBytes = 8;  // that a node puts before each line
  const std::vector<DiffLine> lines = NearChanges(file.lines);
  std::vector<std::string> pieces;
  size_t first = 0, bytes = 0;
  for (size_t i = 0; i < lines.size(); ++i) {
    const size_t more = lines[i].text.size() + kNumberBytes;
    if (more > part_bytes) return {};
    if (bytes + more > part_bytes) {
      pieces.push_back(WriteDiff(file, std::span(lines).subspan(first, i - first)));
      first = i;
      bytes = 0;
    }
    bytes += more;
  }
  pieces.push_back(WriteDiff(file, std::span(lines).subspan(first)));
  return pieces;
}

// Other members need not learn the user's folders.
std::string NameOfDocument(const std::string& path) {
  std::error_code error;
  const std::filesystem::path given(path);
  const std::string inside = given.lexically_proximate(std::filesystem::current_path(error));
  if (given.is_relative()) return given.lexically_normal();
  return inside.starts_with("..") ? given.filename().string() : inside;
}

}  // namespace

std::string WhyLeftOut(const DiffFile& file) {
  if (IsSecretFile(file.path) || IsSecretFile(file.old_path)) {
    // Its folder or former name cannot tell a key from code: secrets/x.php can be either.
    const bool by_name = IsSecretFile(file.path.substr(file.path.rfind('/') + 1));
    return by_name || file.deleted ? "secret" : "maybe_secret";
  }
  if (file.binary) return "binary";
  static const RE2 edited_submodule("Subproject commit [0-9a-f]+-dirty");
  if (!file.lines.empty() && RE2::FullMatch(file.lines.back().text, edited_submodule)) {
    return "not_read";
  }
  return !file.document && IsGenerated(file) ? "generated" : "";
}

void FollowMovedSecrets(std::vector<DiffFile>& files) {
  for (const DiffFile& secret : files) {
    if (!secret.deleted || WhyLeftOut(secret) != "secret") continue;
    std::set<std::string_view> lines;
    for (const DiffLine& line : secret.lines) {
      if (line.mark == '-' && !IsBlank(line.text)) lines.insert(line.text);
    }
    for (DiffFile& file : files) {
      std::set<std::string_view> moved;
      for (const DiffLine& line : file.lines) {
        if (line.mark == '+' && lines.contains(line.text)) moved.insert(line.text);
      }
      if (!moved.empty() && 2 * moved.size() >= lines.size()) file.old_path = secret.path;
    }
  }
}

absl::StatusOr<std::vector<DiffFile>> ReadChangedFiles(std::string_view diff) {
  Diff read = ParseDiff(diff);
  if (read.damaged_line > 0) {
    return InvalidArgument("cannot read the diff at its line ", read.damaged_line,
                           ": it is cut, edited, or the combined diff of a merge");
  }
  static const RE2 omitted(R"(Only in .+: .+|\* Unmerged path .+|File .+ while file .+|)"
                           R"(Submodule .+ (contains modified content|[0-9a-f]+\.\..+))");
  for (const DiffFile& file : read.files) {
    for (const DiffLine& line : file.lines) {
      if (!file.header.empty() || !RE2::FullMatch(line.text, omitted)) continue;
      return InvalidArgument("the diff lacks the text of a file (", line.text,
                             "); use 'diff -ruN' or --submodule=short, or resolve the conflict");
    }
  }
  std::erase_if(read.files, [](const DiffFile& file) { return file.header.empty(); });
  FollowMovedSecrets(read.files);
  if (!read.files.empty() || diff.empty()) return std::move(read.files);
  return InvalidArgument(
      "the input is no unified diff; use 'git diff --no-color', or --file for a document");
}

absl::StatusOr<Change> ReadDocuments(const Context& context, const std::vector<std::string>& paths,
                                     const std::string& encoding) {
  Change change{Join(paths, ", ")};
  std::set<std::string> names;
  for (const std::string& path : paths) {
    const std::string name =
        names.insert(NameOfDocument(path)).second ? NameOfDocument(path) : path;
    std::error_code error;
    for (const std::string& one : {path, std::filesystem::canonical(path, error).string()}) {
      if (IsSecretFile(one)) return InvalidArgument(one, " has the name of a file with secrets");
    }
    absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxDocumentBytes);
    if (!bytes.ok()) return bytes.status();
    const absl::StatusOr<Document> file = ReadDocument(*std::move(bytes), path, {}, encoding);
    if (!file.ok()) return InvalidArgument(path, " ", file.status().message());
    if (file->is_picture() || IsBlank(file->content)) return InvalidArgument(path, " has no text");
    for (const DocumentWarning& one : file->warnings) context.Warn(Concat(path, " ", one.message));
    const auto is_loss = [](const DocumentWarning& one) {
      return !ContainsAny(one.code, {"guessed_encoding", "hidden_content", "merged_cells"});
    };
    if (std::ranges::any_of(file->warnings, is_loss))
      change.skipped.push_back({name, "partly_read"});
    change.files.push_back(AddedFile(name, file->content, /*document=*/true));
  }
  return change;
}

std::vector<Part> Divide(Change& change, size_t part_bytes) {
  std::vector<Part> parts;
  size_t total = 0;
  for (const DiffFile& file : change.files) {
    const std::string reason = WhyLeftOut(file);
    const auto pieces = reason.empty() ? PiecesOf(file, part_bytes) : std::vector<std::string>();
    size_t bytes = 0;
    for (const std::string& piece : pieces) bytes += piece.size();
    if (pieces.empty() || total + bytes > kMaxChangeBytes) {
      change.skipped.push_back({file.path, reason.empty() ? "too_large" : reason});
      continue;
    }
    total += bytes;
    for (const std::string& piece : pieces) {
      if (parts.empty() || parts.back().diff.size() + bytes > part_bytes) parts.emplace_back();
      parts.back().diff += piece;
      parts.back().paths.insert(file.path);
    }
  }
  return parts;
}

}  // namespace decentd::review
