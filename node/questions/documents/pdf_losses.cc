#include "node/questions/documents/pdf_losses.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include <boost/beast/zlib/inflate_stream.hpp>

#include "node/base/text/text.h"
#include "node/questions/documents/pdf_ticks.h"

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

// Links lose nothing, and pdftotext reads free text.
bool HasAnnotations(const std::string& bytes) {
  static const re2::RE2 mark(
      R"(/Subtype\s*/(?:Widget|Ink|Stamp|Caret|Text|Circle|Square|Line|Polygon|PolyLine|Redact|)"
      R"(Highlight|Underline|Squiggly|StrikeOut|FileAttachment|Sound)\b)",
      re2::RE2::Latin1),
      packed_objects(R"((?s)/ObjStm\b.*?stream\r?\n..)", re2::RE2::Latin1);  // with zlib's header
  if (re2::RE2::PartialMatch(bytes, mark)) return true;
  namespace zlib = boost::beast::zlib;
  std::string objects(16 << 20, '\0');
  zlib::z_params stream;
  stream.next_out = objects.data();
  stream.avail_out = objects.size();
  for (re2::StringPiece rest(bytes); re2::RE2::FindAndConsume(&rest, packed_objects);) {
    stream.next_in = rest.data();
    stream.avail_in = rest.size();
    boost::beast::error_code ignored;
    zlib::inflate_stream().write(stream, zlib::Flush::sync, ignored);
    rest.remove_prefix(rest.size() - stream.avail_in);
  }
  objects.resize(objects.size() - stream.avail_out);
  return stream.avail_out == 0 || re2::RE2::PartialMatch(objects, mark);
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
  static const re2::RE2 form(R"((?m)^Form: +(?:AcroForm|XFA))");
  if (HasAnnotations(bytes) || re2::RE2::PartialMatch(run({"pdfinfo"}), form)) {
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
    PdfDrawings found =
        FindPdfDrawings(run({"pdftops", "-level3", "-rasterize", "never", "-passfonts", "-noembt1",
                             "-noembtt", "-noembcidps", "-noembcidtt", "-"}));
    if (!found.rules.empty()) {
      found.pages.merge(PagesWithStruckWords(found, run({"pdftotext", "-bbox", "-"})));
    }
    losses.drawings.assign(found.pages.begin(), found.pages.end());
  }
  return losses;
}

}  // namespace decentd
