#include "node/documents/document.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/council/pictures.h"
#include "node/documents/picture_damage.h"
#include "node/text/encoding.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

absl::Status UnsupportedFormat(std::string_view format) {
  return InvalidArgument("has an unsupported format (", format,
                         "); save it as PDF, text in UTF-8, PNG or JPEG");
}

// Almost any bytes are valid in Windows-1252, but text has only a few kinds of control characters.
bool HasControlBytes(std::string_view bytes) {
  return std::ranges::any_of(bytes, [](unsigned char byte) {
    return byte < '\t' || (byte > '\r' && byte < ' ' && byte != 0x1A && byte != 0x1B);
  });
}

// Western languages have single bytes above 127. In Cyrillic, Greek or Asian encodings, whole words
// consist of them.
bool HasWordsOfHighBytes(std::string_view bytes) {
  size_t high = 0, in_words = 0, run = 0;
  for (const unsigned char byte : bytes) {
    const bool is_letter = byte > 127 && byte != 0xA0;  // no-break spaces can indent a line
    run = is_letter ? run + 1 : 0;
    high += is_letter ? 1 : 0;
    in_words += run > 2 ? 1 : 0;
  }
  return 4 * in_words > high;
}

// Lines in UTF-8 stay unchanged, because a log can have lines of several programs.
absl::StatusOr<Document> ReadLegacyText(std::string_view bytes) {
  std::string text, guessed;
  for (const std::string_view line : Split(bytes, '\n')) {
    const bool is_utf8 = IsValidUtf8(line);
    Append(text, is_utf8 ? std::string(line) : FromWindows1252(line), "\n");
    if (!is_utf8) Append(guessed, line, "\n");
  }
  text.pop_back();
  if (HasWordsOfHighBytes(guessed)) {
    return InvalidArgument("is not in UTF-8, UTF-16 or Windows-1252; save it as UTF-8");
  }
  return Document{"text/plain",
                  std::move(text),
                  0,
                  {{"guessed_encoding", "is not UTF-8, and is read as Windows-1252"}}};
}

}  // namespace

absl::StatusOr<Document> ReadDocument(std::string bytes, std::string_view name,
                                      const PdfReader& read_pdf) {
  constexpr size_t kMaxBytesBeforePdf = 1024;  // viewers accept them, so some servers add them
  if (bytes.size() > kMaxDocumentBytes) {
    return absl::ResourceExhaustedError(Concat("has more than ", kMaxDocumentBytes, " bytes"));
  }
  if (std::string type = PictureType(bytes); !type.empty()) {
    if (IsDamagedPicture(bytes)) {
      return absl::DataLossError("is a damaged or incomplete picture; get the file again");
    }
    return Document{std::move(type), std::move(bytes)};
  }
  if (bytes.starts_with(kUtf8Mark)) bytes.erase(0, kUtf8Mark.size());
  absl::StatusOr<std::string> converted = ToUtf8(std::move(bytes));
  if (!converted.ok()) return absl::DataLossError(Concat("has ", converted.status().message()));
  std::string& text = *converted;
  if (text.empty()) return absl::NotFoundError("is empty");

  const bool is_utf8 = IsValidUtf8(text);
  const bool is_binary = LooksBinary(text) || (!is_utf8 && HasControlBytes(text));
  const std::string_view head = std::string_view(text).substr(0, kMaxBytesBeforePdf);
  const std::string format = BinaryFormat(text);
  const bool is_known = !format.empty() && format != kUnknownBinary;
  // A text can mention the signature, and an archive can begin with a PDF.
  if (Trim(head).starts_with("%PDF-") ||
      (is_binary && !is_known && head.find("%PDF-") != head.npos)) {
    return read_pdf ? read_pdf(std::move(text)) : ReadPdf(std::move(text));
  }
  if (is_binary) return UnsupportedFormat(is_known ? format : kUnknownBinary);
  static const re2::RE2 binary_name(R"((?i)\.(pdf|png|jpe?g|gif|webp|docx|xlsx|pptx)$)");
  if (std::string ending; re2::RE2::PartialMatch(std::string(name), binary_name, &ending)) {
    const bool is_page = ContainsAny(LowerCase(head), {"<html", "<!doctype html"});
    return absl::DataLossError(Concat("contains ", is_page ? "an HTML page" : "plain text",
                                      " instead of .", ending,
                                      " data; download the file again, or correct its name"));
  }
  if (!is_utf8) return ReadLegacyText(text);
  return Document{"text/plain", std::move(text)};
}

const char* DocumentErrorCode(const absl::Status& status) {
  if (absl::IsNotFound(status)) return "file_empty";
  if (absl::IsFailedPrecondition(status)) return "file_without_text";
  if (absl::IsPermissionDenied(status)) return "file_encrypted";
  if (absl::IsDataLoss(status)) return "file_damaged";
  if (absl::IsResourceExhausted(status)) return "file_too_large";
  if (absl::IsUnavailable(status)) return "file_reader_missing";
  return "file_unsupported";
}

std::string DocumentHeading(std::string_view name) {
  constexpr size_t kMaxNameBytes = 255;
  if (name.empty()) return "File:";
  const std::string line = OneLine(name, kMaxNameBytes);
  return Concat("File \"", absl::StrReplaceAll(line, {{"\\", "\\\\"}, {"\"", "\\\""}}), "\":");
}

std::string QuoteDocument(std::string_view name, std::string_view text) {
  size_t longest = 2, run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(longest + 1, '`');
  return Concat(DocumentHeading(name), "\n", fence, "\n", text, text.ends_with('\n') ? "" : "\n",
                fence);
}

}  // namespace decentd
