#include "tools/decentctl/asking/question_files.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/encoded_pictures.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd {
namespace {

// Other members need not learn the user's folders, unless only these tell two files apart.
std::string NameForModels(const std::filesystem::path& path, const std::vector<std::string>& all) {
  const auto has_name = [&](const std::filesystem::path& other) {
    return other.filename() == path.filename();
  };
  const bool is_unique = std::ranges::count_if(all, has_name) == 1;
  return path.is_absolute() && is_unique ? path.filename() : path;
}

absl::StatusOr<Document> ReadAttachedFile(const Context& context, const std::string& path,
                                          const EncodingOption& named, bool is_only_text,
                                          LineNumbers numbers) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxDocumentBytes);
  if (!bytes.ok()) return bytes.status();
  const EncodingOption encoding = is_only_text ? named : EncodingAmongTexts(*bytes, named);
  absl::StatusOr<Document> file = ReadDocument(*std::move(bytes), path, {}, encoding.value_or(""));
  if (!file.ok()) return ErrorOfUserText(path, file.status(), encoding);
  LeaveOutEncodedPictures(*file, numbers);
  for (const DocumentWarning& one : file->warnings) context.Warn(Concat(path, " ", one.message));
  return file;
}

// Whether the path, a link on the way, or the file itself has the name of a secret. The folders
// above `folder` do not count. REQUIRES: the path leads to a file.
bool LeadsThroughSecretName(const std::string& path, const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  constexpr int kMaxLinks = 40;
  std::error_code error;
  fs::path step = fs::absolute(path, error);
  for (int links = 0; links <= kMaxLinks; ++links) {
    const fs::path resolved = fs::canonical(step.parent_path(), error) / step.filename();
    for (const fs::path& name : {step.lexically_normal(), resolved}) {
      if (IsSecretFile(name.lexically_relative(folder).native())) return true;
    }
    if (!fs::is_symlink(resolved, error)) return false;
    step = resolved.parent_path() / fs::read_symlink(resolved, error);
  }
  return true;
}

}  // namespace

absl::StatusOr<Document> ReadUserFile(const Context& context, const std::string& path,
                                      const EncodingOption& encoding, bool is_only_text) {
  return ReadAttachedFile(context, path, encoding, is_only_text, LineNumbers::kMayChange);
}

absl::Status AppendFiles(const Context& context, const std::vector<std::string>& paths,
                         ChatMessage& question, const EncodingOption& encoding, bool names_all,
                         bool is_only_text) {
  std::string& text = question.content;
  const LineNumbers numbers = names_all ? LineNumbers::kKeep : LineNumbers::kMayChange;
  for (const std::string& path : paths) {
    absl::StatusOr<Document> file =
        ReadAttachedFile(context, path, encoding, is_only_text, numbers);
    if (!file.ok()) return file.status();
    const bool is_named = names_all || paths.size() > 1 || file->type.starts_with("application/");
    const std::string name = NameForModels(path, paths);
    std::string& content = file->content;
    if (file->is_picture()) {
      if (is_named) Append(text, text.empty() ? "" : "\n\n", DocumentHeading(name));
      const auto position = static_cast<uint32_t>(is_named ? text.size() : 0);
      question.images.push_back({file->type, std::move(content), position});
      continue;
    }
    content.erase(content.find_last_not_of("\r\n") + 1);
    if (content.empty()) return InvalidArgument(path, " is empty");
    Append(text, text.empty() ? "" : "\n\n", is_named ? QuoteDocument(name, content) : content);
  }
  return absl::OkStatus();
}

absl::Status CheckAgentMaySend(const std::string& path, std::vector<std::string> folders) {
  namespace fs = std::filesystem;
  // The system would ignore the rest of the name, but the checks below would not.
  if (path.find('\0') != path.npos) return InvalidArgument("a path has a null character");
  std::error_code error;
  const fs::path file = fs::canonical(path, error);
  if (error) return absl::NotFoundError(Concat("cannot read ", path, ": ", error.message()));
  if (folders.empty() && fs::current_path(error) != "/") folders.emplace_back(".");
  bool is_secret = false;
  for (const std::string& folder : folders) {
    // A path outside the folder begins with "..".
    const fs::path root = fs::canonical(folder, error), inside = file.lexically_relative(root);
    const bool hidden = ("/" + inside.string()).find("/.") != std::string::npos;
    if (inside.empty() || hidden || !fs::is_regular_file(file, error)) continue;
    is_secret = LeadsThroughSecretName(path, root);
    if (!is_secret) return absl::OkStatus();
  }
  if (is_secret) {
    return absl::PermissionDeniedError(
        Concat(path, " has the name of a file with secrets, or leads to one, so it was not sent"));
  }
  return absl::PermissionDeniedError(
      Concat(path, " is hidden, outside the allowed folders, or not a regular file; the user can ",
             "allow a folder with 'decentctl mcp --folder'"));
}

}  // namespace decentd
