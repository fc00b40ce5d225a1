// Turns a user's file into what models receive: text or a picture. The client or its node does this
// before the question is signed, so all members and judges read the same. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd {

inline constexpr size_t kMaxDocumentBytes = 64 << 20;

// The messages of warnings and errors follow the file's name: "has no text on page 3".
struct DocumentWarning {
  const char* code;
  std::string message;
};

struct Document {
  std::string type;     // "text/plain", or that of a PDF, an Office file or a picture
  std::string content;  // UTF-8, or the bytes of a picture
  size_t pages = 0;     // of a PDF
  std::vector<DocumentWarning> warnings{};

  bool is_picture() const { return type.starts_with("image/"); }
};

using PdfReader = std::function<absl::StatusOr<Document>(std::string bytes)>;

// Blocks while pdftotext runs. Each page with text begins with a line "[Page 1]". Equal bytes give
// equal text. CANCELLED as soon as `cancelled` returns true.
absl::StatusOr<Document> ReadPdf(std::string bytes, std::function<bool()> cancelled = {});

// The picture without its metadata, such as the place of a photo.
absl::StatusOr<Document> ReadPicture(std::string_view bytes);

// The slow part of ReadDocument, for a PDF or an Office file.
absl::StatusOr<Document> ConvertDocument(std::string bytes, std::function<bool()> cancelled = {});
// False if a program was missing, killed or too slow, so that a second attempt can succeed.
bool DependsOnlyOnFile(const absl::StatusOr<Document>& result);

// Only the bytes decide the type, because names and declared types are often wrong. But a text with
// a name such as "a.pdf" is an error: servers return such texts after a failed download. `read_pdf`
// replaces ConvertDocument. `encoding`: as for DecodeText.
absl::StatusOr<Document> ReadDocument(std::string bytes, std::string_view name = "",
                                      const PdfReader& read_pdf = {},
                                      const std::string& encoding = "");

inline constexpr char kHasPassword[] = "is protected by a password; save a copy without one";
absl::Status UnsupportedFormat(std::string_view format);

// The cause of an error of these functions, for programs: "file_encrypted".
const char* DocumentErrorCode(const absl::Status& status);

// The line that precedes a file in a question. `name` can be empty.
std::string DocumentHeading(std::string_view name);
// The heading, and the text in a fence that the text cannot close. The chat writes the same form.
std::string QuoteDocument(std::string_view name, std::string_view text);

}  // namespace decentd
