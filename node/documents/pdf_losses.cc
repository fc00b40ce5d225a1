#include "node/documents/pdf_losses.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include "node/documents/pdf_ticks.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// `list`: of pdfimages. Some scanners cut a page into strips, so the areas add up.
std::vector<size_t> PagesWithPictures(const std::string& list) {
  constexpr double kMinSquareInches = 8;
  static const re2::RE2 picture(
      R"((?m)^ *(\d+) +\d+ (?:image|stencil) +(\d+) +(\d+) .* (\S+) +(\S+) +\S+ +\S+ *$)");
  std::map<size_t, double> areas;
  size_t page = 0;
  double width = 0, height = 0, x_ppi = 0, y_ppi = 0;
  for (re2::StringPiece rest(list);
       re2::RE2::FindAndConsume(&rest, picture, &page, &width, &height, &x_ppi, &y_ppi);) {
    areas[page] += width * height / std::max(x_ppi * y_ppi, 1e-6);
  }
  std::vector<size_t> pages;
  for (const auto& [number, area] : areas) {
    if (area >= kMinSquareInches) pages.push_back(number);
  }
  return pages;
}

}  // namespace

PdfLosses FindPdfLosses(const std::string& bytes, size_t pages, const ProgramLimits& limits) {
  PdfLosses losses;
  const auto run = [&](std::vector<std::string> argv) -> std::string {
    if (!losses.failure.empty()) return "";
    argv.emplace_back("-");
    absl::StatusOr<ProgramResult> result = RunProgram(argv, bytes, limits);
    if (result.ok() && result->failure.empty()) return std::move(result->output);
    losses.failure =
        Concat(argv[0], ": ", result.ok() ? result->failure : MessageOf(result.status()));
    return "";
  };
  losses.pictures = PagesWithPictures(run({"pdfimages", "-list"}));

  // Drawing is slow, so it needs a hint. A tick can be any drawing, and no program lists the
  // fields.
  static const re2::RE2 form(R"((?m)^Form: +(?:AcroForm|XFA))"),
      mark(R"(/Subtype\s*/(?:Widget|Ink|Stamp|StrikeOut|Caret|Text|Circle|Square|Line)\b)",
           re2::RE2::Latin1);
  if (re2::RE2::PartialMatch(bytes, mark) || re2::RE2::PartialMatch(run({"pdfinfo"}), form)) {
    constexpr size_t kPageBytes = std::string_view("P5\n150 150\n255\n").size() + 150 * 150;
    std::vector<std::string> draw = {"pdftoppm", "-gray",       "-scale-to-x",
                                     "150",      "-scale-to-y", "150"};
    const std::string with = run(draw);
    draw.emplace_back("-hide-annotations");
    const std::string without = run(draw);
    for (size_t at = 0; at < std::min(with.size(), without.size()); at += kPageBytes) {
      if (with.compare(at, kPageBytes, without, at, kPageBytes) != 0) {
        losses.marks.push_back(at / kPageBytes + 1);
      }
    }
  }
  if (losses.pictures.size() < pages) {  // a scan is slow to convert, and has its warning
    const auto found =
        PagesWithTicks(run({"pdftops", "-level3", "-rasterize", "never", "-passfonts", "-noembt1",
                            "-noembtt", "-noembcidps", "-noembcidtt", "-"}));
    losses.drawings.assign(found.begin(), found.end());
  }
  return losses;
}

}  // namespace decentd
