#include "node/questions/documents/document.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/questions/asking/pictures.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/pictures/bare_picture.h"

namespace decentd {
namespace {

// Text has only a few kinds of control characters.
bool HasControlBytes(std::string_view bytes) {
  return std::ranges::any_of(bytes, [](unsigned char byte) {
    return byte < '\t' || (byte > '\r' && byte < ' ' && byte != 0x1A && byte != 0x1B);
  });
}

}  // namespace

absl::Status UnsupportedFormat(std::string_view format) {
  return InvalidArgument("has an unsupported format (", format,
                         "); save it as PDF, DOCX, XLSX, PPTX, text in UTF-8, PNG or JPEG");
}

absl::StatusOr<Document> ReadPicture(std::string_view bytes) {
  std::string type = PictureType(bytes);
  if (type.empty()) return InvalidArgument("is not a PNG, JPEG, GIF or WebP picture");
  std::optional<std::string> bare = BarePicture(bytes);
  if (!bare) return absl::DataLossError("is a damaged or incomplete picture; get the file again");
  return Document{std::move(type), *std::move(bare)};
}

absl::StatusOr<Document> ConvertDocument(std::string bytes, std::function<bool()> cancelled) {
  if (MayBeOffice(bytes)) return ReadOffice(bytes, std::move(cancelled));
  return ReadPdf(std::move(bytes), std::move(cancelled));
}

bool DependsOnlyOnFile(const absl::StatusOr<Document>& result) {
  const absl::Status& status = result.status();
  if (!result.ok()) {
    return !absl::IsUnavailable(status) && !absl::IsAborted(status) &&
           !absl::IsDeadlineExceeded(status);
  }
  return std::ranges::count(result->warnings, std::string_view("unchecked_pages"),
                            &DocumentWarning::code) == 0;
}

absl::StatusOr<Document> ReadDocument(std::string bytes, std::string_view name,
                                      const PdfReader& read_pdf, const std::string& encoding) {
  constexpr size_t kMaxBytesBeforePdf = 1024;  // viewers accept them, so some servers add them
  if (bytes.size() > kMaxDocumentBytes) {
    return absl::ResourceExhaustedError(Concat("has more than ", kMaxDocumentBytes, " bytes"));
  }
  if (!PictureType(bytes).empty()) return ReadPicture(bytes);
  const std::string format = BinaryFormat(bytes);
  const bool is_known = !format.empty() && format != kUnknownBinary;
  const bool is_binary = !HasWideMark(bytes) &&
                         (LooksBinary(bytes) || (!IsValidUtf8(bytes) && HasControlBytes(bytes)));
  const std::string head = bytes.substr(bytes.starts_with("\uFEFF") ? 3 : 0, kMaxBytesBeforePdf);
  // A text can mention the signature, and an archive can begin with a PDF.
  if (MayBeOffice(bytes) || Trim(head).starts_with("%PDF-") ||
      (is_binary && !is_known && head.find("%PDF-") != head.npos)) {
    return read_pdf ? read_pdf(std::move(bytes)) : ConvertDocument(std::move(bytes));
  }
  if (is_binary && is_known) return UnsupportedFormat(format);
  if (is_binary && encoding.empty()) {
    // An encoding such as UTF-16LE can help.
    return absl::OutOfRangeError(UnsupportedFormat(kUnknownBinary).message());
  }
  absl::StatusOr<DecodedText> decoded = DecodeText(bytes, encoding);
  if (!decoded.ok()) return decoded.status();
  if (decoded->text.empty()) return absl::NotFoundError("is empty");
  static const re2::RE2 binary_name(R"((?i)\.(pdf|png|jpe?g|gif|webp|docx|xlsx|pptx)$)");
  if (std::string ending; re2::RE2::PartialMatch(std::string(name), binary_name, &ending)) {
    const bool is_page = ContainsAny(LowerCase(head), {"<html", "<!doctype html"});
    return absl::DataLossError(Concat("contains ", is_page ? "an HTML page" : "plain text",
                                      " instead of .", ending,
                                      " data; download the file again, or correct its name"));
  }
  Document text{"text/plain", std::move(decoded->text)};
  if (!decoded->warning.empty())
    text.warnings.push_back({"unreadable_characters", decoded->warning});
  return text;
}

const char* DocumentErrorCode(const absl::Status& status) {
  if (absl::IsNotFound(status)) return "file_empty";
  if (absl::IsFailedPrecondition(status)) return "file_without_text";
  if (absl::IsPermissionDenied(status)) return "file_encrypted";
  if (absl::IsDataLoss(status)) return "file_damaged";
  if (absl::IsResourceExhausted(status) || absl::IsDeadlineExceeded(status))
    return "file_too_large";
  if (absl::IsUnavailable(status)) return "file_reader_missing";
  if (absl::IsAborted(status)) return "file_reader_stopped";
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
