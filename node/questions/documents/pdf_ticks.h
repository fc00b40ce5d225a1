// Finds the boxes and ticks of a flattened form, and the lines that strike out words. Both are
// drawings like any other. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

namespace decentd {

struct PdfDrawings {
  std::set<size_t> pages{};  // with ticks
  // The right ends of thin level lines, by page, height and left end, in whole points.
  std::map<std::tuple<size_t, double, double>, double> rules{};
};

// `postscript`: of pdftops, which writes each operator of a page on one line. Icons and parts of
// diagrams can have the same size, and count too.
PdfDrawings FindPdfDrawings(std::string_view postscript);

// `words`: of pdftotext -bbox. A rule counts if it begins with a word, and runs through its middle.
std::set<size_t> PagesWithStruckWords(const PdfDrawings& drawings, std::string_view words);

}  // namespace decentd
