// Reads a PDF with poppler's pdftotext. A child process keeps the parser's crashes, loops and
// memory away from the node.
#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <utility>

#include "node/base/process/run_program.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/pdf_losses.h"

namespace decentd {
namespace {

constexpr std::chrono::seconds kMaxPdfTime{60}, kMaxPdfCheckTime{20};
constexpr size_t kMaxPdfMemoryMiB = 512, kMaxPdfCheckBytes = 128 << 20;
constexpr char kAdviseOcr[] = "recognise its text with an OCR program, or send pages as pictures";

struct PdfPage {
  std::string text{};
  size_t characters = 0;  // without white space
  size_t unknown = 0;     // of them

  bool readable() const { return 5 * unknown < characters; }
};

// A font without a table of its letters gives control characters, U+FFFD or private codes.
bool IsUnknownCharacter(std::string_view character) {
  return character < " " || (character >= "\x7F" && character < "\u00A0") ||
         (character >= "\uE000" && character < "\uF900") || character == "\uFFFD";
}

// Also replaces control characters and invalid bytes, and merges empty lines.
PdfPage ReadPdfPage(std::string_view rest) {
  PdfPage page;
  while (!rest.empty()) {
    const size_t length = Utf8CharacterLength(rest);
    const std::string_view character = length == 0 ? "\uFFFD" : rest.substr(0, length);
    rest.remove_prefix(std::max<size_t>(length, 1));
    if (character == "\n" && (page.text.empty() || page.text.ends_with("\n\n"))) continue;
    if (IsBlank(character)) {
      page.text += character;
      continue;
    }
    page.characters += 1;
    page.unknown += IsUnknownCharacter(character) ? 1 : 0;
    page.text += character < " " ? "\uFFFD" : character;
  }
  page.text.erase(page.text.find_last_not_of(" \n") + 1);
  return page;
}

// "page 3" or "pages 3, 7-9". `numbers` ascend.
std::string PageRanges(const std::vector<size_t>& numbers) {
  constexpr size_t kMaxRanges = 10;
  std::vector<std::string> ranges;
  for (size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    if (ranges.size() == kMaxRanges) {
      ranges.push_back(Concat("and ", numbers.size() - first, " more"));
      break;
    }
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    ranges.push_back(first == last ? Concat(numbers[first])
                                   : Concat(numbers[first], "-", numbers[last]));
  }
  return Concat(numbers.size() == 1 ? "page " : "pages ", Join(ranges, ", "));
}

absl::Status PdfTooLarge(std::string_view cause,
                         absl::StatusCode code = absl::StatusCode::kResourceExhausted) {
  return absl::Status(code, Concat("is too large (", cause, "); send fewer pages"));
}

absl::StatusOr<ProgramResult> RunPdftotext(const std::string& bytes, const ProgramLimits& limits) {
  // Without -layout, the cells of a table lose their rows, and the fields of a form their labels.
  absl::StatusOr<ProgramResult> result =
      RunProgram({"pdftotext", "-layout", "-enc", "UTF-8", "-", "-"}, bytes, limits);
  if (absl::IsCancelled(result.status())) return result;
  if (absl::IsUnavailable(result.status())) {
    return absl::UnavailableError(Concat("is a PDF, which needs pdftotext of the package ",
                                         "poppler-utils (", result.status().message(), ")"));
  }
  if (!result.ok())
    return PdfTooLarge(Concat("pdftotext gives ", result.status().message()),
                       result.status().code());
  if (result->failure.empty()) return result;
  // Only these signals come from the program itself.
  const auto ended_by = [&](int signal) { return result->failure == Concat("signal ", signal); };
  const auto crashes = {SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
  if (result->failure.starts_with("signal") && std::ranges::none_of(crashes, ended_by)) {
    return absl::AbortedError(
        Concat("was not read, because ", result->failure, " has stopped pdftotext; send it again"));
  }
  const std::string& errors = result->errors;
  if (ContainsAny(errors, {"Incorrect password", "security handler", "Permission Error"})) {
    return absl::PermissionDeniedError(kHasPassword);
  }
  if (ContainsAny(errors, {"Out of memory", "bad_alloc"})) {
    return PdfTooLarge(Concat("pdftotext needs more than ", kMaxPdfMemoryMiB, " MiB of memory"));
  }
  return absl::DataLossError(Concat("is damaged or incomplete; pdftotext ended with ",
                                    result->failure, ": ", LastOneLine(Trim(errors), 200)));
}

// Many intact files lack the list of their form's fields.
bool ReportsDamage(std::string_view errors) {
  return std::ranges::any_of(Split(errors, '\n'), [](std::string_view line) {
    return line.starts_with("Syntax Error") && !ContainsAny(line, {"Fields array"});
  });
}

// Only Adobe's viewer shows the content of such a file. Its one page has a standard note.
bool IsPlaceholder(const Document& pdf) {
  return pdf.pages == 1 && ContainsAny(pdf.content, {"If this message is not eventually replaced",
                                                     "open this PDF portfolio in"});
}

// pdftotext reverses Hebrew and Arabic, because most files store them from left to right. Some do
// not. Their words then begin with the letters that can only end a word.
bool HasReversedWords(const std::string& text) {
  const auto count = [&](const char* before, const char* after) {
    const re2::RE2 pattern(Concat(before, "[ךםןףץةىﺓﺔﻯﻰ]", after));
    size_t found = 0;
    for (re2::StringPiece rest(text); re2::RE2::FindAndConsume(&rest, pattern);) ++found;
    return found;
  };
  return count(R"([^\pL\pM])", R"(\pL\pL)") > count(R"(\pL\pL)", R"(\PL)");
}

// Scanners add a stamp or a page number as text, so each large picture can be a scan.
void WarnOfLosses(const std::string& bytes, const ProgramLimits& limits,
                  const std::vector<size_t>& empty_pages, Document& pdf) {
  PdfLosses losses = FindPdfLosses(bytes, pdf.pages, limits);
  std::erase_if(losses.pictures,
                [&](size_t page) { return std::ranges::binary_search(empty_pages, page); });
  if (!losses.pictures.empty()) {
    pdf.warnings.push_back(
        {"unread_content", Concat("has scans or pictures on ", PageRanges(losses.pictures),
                                  ", which the models do not see")});
  }
  if (!losses.marks.empty()) {
    pdf.warnings.push_back(
        {"unread_content",
         Concat("has form fields or annotations on ", PageRanges(losses.marks),
                "; ticks and notes can be missing, so also send these pages as pictures")});
  }
  if (!std::ranges::includes(losses.marks, losses.drawings)) {
    pdf.warnings.push_back(
        {"unread_content",
         Concat("has drawn boxes, ticks, symbols or lines through words on ",
                PageRanges(losses.drawings),
                "; the models do not see them, so also send these pages as pictures")});
  }
  if (ContainsAny(bytes, {"/EmbeddedFile"})) {
    pdf.warnings.push_back({"unread_content", "has attached files; send them separately"});
  }
  if (!losses.failure.empty()) {
    pdf.warnings.push_back(
        {"unchecked_pages",
         Concat("can have scans or ticks that the models do not see (", losses.failure, ")")});
  }
}

}  // namespace

absl::StatusOr<Document> ReadPdf(std::string bytes, std::function<bool()> cancelled) {
  ProgramLimits bounds{kMaxPdfTime, limits::kMaxQueryBytes, kMaxPdfMemoryMiB << 20,
                       std::move(cancelled)};
  const absl::StatusOr<ProgramResult> run = RunPdftotext(bytes, bounds);
  if (!run.ok()) return run.status();
  if (ContainsAny(run->errors, {"Missing language pack"})) {
    return absl::UnavailableError("has fonts for which pdftotext needs the package poppler-data");
  }

  Document pdf{"application/pdf", ""};
  std::vector<std::string_view> texts = Split(run->output, '\f');
  texts.pop_back();  // a form feed ends each page
  std::vector<size_t> empty, unreadable;
  size_t characters = 0;
  for (const std::string_view text : texts) {
    const PdfPage page = ReadPdfPage(text);
    pdf.pages += 1;
    characters += page.characters;
    if (!page.readable()) (page.characters == 0 ? empty : unreadable).push_back(pdf.pages);
    Append(pdf.content, pdf.pages == 1 ? "" : "\n", "[Page ", pdf.pages,
           page.characters == 0 ? " has no text]" : "]\n", page.text, "\n");
  }

  const bool damaged = ReportsDamage(run->errors);
  if (empty.size() + unreadable.size() == pdf.pages) {
    if (damaged) return absl::DataLossError("is damaged, and has no readable text");
    const char* cause = unreadable.empty() ? "has no text, so it is probably a scan; "
                                           : "has fonts that do not name their letters; ";
    return absl::FailedPreconditionError(Concat(cause, kAdviseOcr));
  }
  if (IsPlaceholder(pdf)) {
    return InvalidArgument("is an XFA form or a portfolio; print it to a plain PDF");
  }
  // Letters can also be drawn as curves.
  const bool only_stamps = characters < 50 * pdf.pages && bytes.size() > 2000 * characters;
  if (!empty.empty() || only_stamps) {
    const std::string where = only_stamps ? "almost no text" : "no text on " + PageRanges(empty);
    pdf.warnings.push_back({"pages_without_text",
                            Concat("has ", where, "; the models do not see scans and pictures")});
  }
  if (!unreadable.empty()) {
    pdf.warnings.push_back(
        {"unreadable_characters", "has unreadable characters on " + PageRanges(unreadable)});
  }
  if (HasReversedWords(pdf.content)) {
    pdf.warnings.push_back(
        {"reversed_text", Concat("has Hebrew or Arabic in reversed order; ", kAdviseOcr)});
  }
  if (damaged) pdf.warnings.push_back({"damaged_parts", "has errors, so text can be missing"});
  bounds.time = kMaxPdfCheckTime;
  bounds.output_bytes = kMaxPdfCheckBytes;
  WarnOfLosses(bytes, bounds, empty, pdf);
  if (bounds.cancelled && bounds.cancelled()) return absl::CancelledError("cancelled");
  return pdf;
}

}  // namespace decentd
