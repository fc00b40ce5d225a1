#include "tools/decentctl/asking/question_files.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/encoded_pictures.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd {
namespace {

// Whether the bytes begin like a text that its conversion to UTF-8 does not shorten.
bool BeginsLikeNarrowText(std::string_view bytes, const EncodingOption& encoding) {
  constexpr size_t kHeadBytes = 4096;
  const std::string head(Utf8Prefix(bytes, kHeadBytes));
  if (HasWideMark(head) || head.find('\0') != head.npos) return false;
  const auto no_document = [](const std::string&) { return absl::CancelledError(); };
  const absl::StatusOr<Document> text = ReadDocument(head, "", no_document, encoding.value_or(""));
  return text.ok() && !text->is_picture() && text->content.size() + kUtf8Mark.size() >= head.size();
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

absl::Status CheckTextFits(std::string_view name, std::string_view bytes,
                           const EncodingOption& encoding) {
  if (bytes.size() <= limits::kMaxQueryBytes || !BeginsLikeNarrowText(bytes, encoding)) {
    return absl::OkStatus();
  }
  Document beginning{"text/plain", std::string(bytes.substr(0, kBytesThatShowLength))};
  LeaveOutEncodedPictures(beginning);
  if (beginning.content.size() <= limits::kMaxQueryBytes) return absl::OkStatus();
  return InvalidArgument(name, " is too long for a question: the limit is ", limits::kMaxQueryBytes,
                         " bytes; send a part of it");
}

absl::StatusOr<Document> ConvertUserBytes(const Reporter& reporter, const std::string& name,
                                          std::string bytes, const FileReading& reading) {
  if (absl::Status fits = CheckTextFits(name, bytes, reading.encoding); !fits.ok()) return fits;
  const EncodingOption encoding =
      reading.is_only_text ? reading.encoding : EncodingAmongTexts(bytes, reading.encoding);
  absl::StatusOr<Document> file = ReadDocument(std::move(bytes), name, {}, encoding.value_or(""));
  if (!file.ok()) return ErrorOfUserText(name, file.status(), encoding);
  if (!reading.keeps_encoded_pictures) {
    LeaveOutEncodedPictures(*file,
                            reading.for_review ? LineNumbers::kKeep : LineNumbers::kMayChange);
  }
  for (const DocumentWarning& one : file->warnings) reporter.Warn(Concat(name, " ", one.message));
  return file;
}

absl::StatusOr<Document> ReadUserFile(const Reporter& reporter, const std::string& path,
                                      const FileReading& reading) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxDocumentBytes);
  if (!bytes.ok()) return bytes.status();
  return ConvertUserBytes(reporter, path, *std::move(bytes), reading);
}

bool AppendDocument(Document document, const std::optional<std::string>& heading,
                    ChatMessage& question) {
  std::string &text = question.content, &content = document.content;
  if (document.is_picture()) {
    if (heading) Append(text, text.empty() ? "" : "\n\n", DocumentHeading(*heading));
    const auto position = static_cast<uint32_t>(heading ? text.size() : 0);
    question.images.push_back({document.type, std::move(content), position});
    return true;
  }
  content.erase(content.find_last_not_of("\r\n") + 1);
  if (content.empty()) return false;
  Append(text, text.empty() ? "" : "\n\n", heading ? QuoteDocument(*heading, content) : content);
  return true;
}

std::string NameForModels(const std::filesystem::path& path, const std::vector<std::string>& all) {
  const auto has_name = [&](const std::filesystem::path& other) {
    return other.filename() == path.filename();
  };
  const bool is_unique = std::ranges::count_if(all, has_name) == 1;
  return path.is_absolute() && is_unique ? path.filename() : path;
}

absl::Status AppendFiles(const Reporter& reporter, const std::vector<std::string>& paths,
                         const FileReading& reading, ChatMessage& question) {
  for (const std::string& path : paths) {
    absl::StatusOr<Document> file = ReadUserFile(reporter, path, reading);
    if (!file.ok()) return file.status();
    std::optional<std::string> heading;
    if (reading.for_review || paths.size() > 1 || file->type.starts_with("application/")) {
      heading = NameForModels(path, paths);
    }
    if (!AppendDocument(*std::move(file), heading, question))
      return InvalidArgument(path, " is empty");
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
