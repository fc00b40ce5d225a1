#include "node/documents/pdf_ticks.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace decentd {
namespace {

using PdfMatrix = std::array<double, 6>;

struct PdfShape {
  double left = HUGE_VAL, right = -HUGE_VAL, bottom = HUGE_VAL, top = -HUGE_VAL;  // in points
  size_t page = 0;

  void Add(const PdfMatrix& m, double u, double v) {
    const double x = m[0] * u + m[2] * v + m[4], y = m[1] * u + m[3] * v + m[5];
    left = std::min(left, x), right = std::max(right, x);
    bottom = std::min(bottom, y), top = std::max(top, y);
  }
  // Bullets are smaller, logos larger, and rules longer.
  bool HasSizeOfTick() const {
    const auto [shorter, longer] = std::minmax({right - left, top - bottom});
    return longer >= 5.5 && longer <= 22 && longer < 2 * shorter;
  }
  // As the letters of a logo or the backgrounds of cells are. A thin shape can be the side of a
  // box.
  bool IsBeside(const PdfShape& other) const {
    const double gap = std::max(left - other.right, other.left - right);
    return page == other.page && bottom < other.top && other.bottom < top && std::abs(gap) < 3 &&
           other.right - other.left > 1.5;
  }
};

}  // namespace

PdfDrawings FindPdfDrawings(std::string_view postscript) {
  PdfDrawings found;
  std::set<size_t>& pages = found.pages;
  std::vector<PdfMatrix> stack{{1, 0, 0, 1, 0, 0}};
  PdfShape before, last, path, part;  // a path can have many parts, such as all boxes of a form
  bool has_small_part = false;
  const auto fill = [&] {
    const bool alone = !last.IsBeside(before) && !last.IsBeside(path);
    if (last.HasSizeOfTick() && alone) pages.insert(last.page);
    before = last, last = path;
  };
  const absl::string_view all(postscript.data(), postscript.size());
  for (const absl::string_view line : absl::StrSplit(all, '\n')) {
    if (absl::StartsWith(line, "%%Page: ")) path = {.page = path.page + 1}, stack.resize(1);
    if (line.empty() || path.page == 0 || absl::ascii_isdigit(line.back())) continue;
    if (absl::EndsWith(line, " re W")) continue;  // the page's own frame
    PdfMatrix n{}, &m = stack.back();
    size_t count = 0;
    absl::string_view name;
    for (const auto word : absl::StrSplit(line, absl::ByAnyChar(" []"), absl::SkipEmpty())) {
      if (name = word; count == n.size() || !absl::SimpleAtod(word, &n[count])) break;
      ++count;
    }
    const bool is_picture = name == "pdfIm" || name == "pdfImM";
    if (name == "q") {
      stack.push_back(m);
    } else if (name == "Q" && stack.size() > 1) {
      stack.pop_back();
    } else if (name == "cm" && count == 6) {
      m = {n[0] * m[0] + n[1] * m[2],        n[0] * m[1] + n[1] * m[3],
           n[2] * m[0] + n[3] * m[2],        n[2] * m[1] + n[3] * m[3],
           n[4] * m[0] + n[5] * m[2] + m[4], n[4] * m[1] + n[5] * m[3] + m[5]};
    } else if (name == "m" || name == "l" || name == "c" || name == "re") {
      if (name == "re") n[2] += n[0], n[3] += n[1];
      if (name == "m" || name == "re") has_small_part |= std::exchange(part, {}).HasSizeOfTick();
      for (size_t i = 1; i < count; i += 2)
        path.Add(m, n[i - 1], n[i]), part.Add(m, n[i - 1], n[i]);
    } else if (is_picture || name == "S" || name == "f" || name == "f*" || name == "W" ||
               name == "W*") {
      if (is_picture) path.Add(m, 0, 0), path.Add(m, 1, 1);
      if (name == "S" && (has_small_part || part.HasSizeOfTick())) pages.insert(path.page);
      if (is_picture || name[0] == 'f') fill();
      if (name[0] != 'W' && std::abs(path.top - path.bottom) < 2 && path.right - path.left > 4) {
        found.rules[{path.page, std::round((path.top + path.bottom) / 2), std::round(path.left)}] =
            path.right;
      }
      path = part = {.page = path.page}, has_small_part = false;
    }
  }
  fill();
  return found;
}

std::set<size_t> PagesWithStruckWords(const PdfDrawings& drawings, std::string_view words) {
  static const re2::RE2 new_page(R"re(^ *<page width="[^"]*" height="([^"]*)")re"),
      word(
          R"re(^ *<word xMin="([^"]*)" yMin="([^"]*)" xMax="([^"]*)" yMax="([^"]*)">[\pL\pN\p{Sc}]{2})re");
  constexpr double kSlack = 5, kMaxLetter = 100;  // points; a struck space can precede the word
  std::set<size_t> pages;
  size_t page = 0;
  double height = 0, left = 0, top = 0, right = 0, bottom = 0;
  for (const absl::string_view text :
       absl::StrSplit(absl::string_view(words.data(), words.size()), '\n')) {
    const re2::StringPiece line(text.data(), text.size());
    page += re2::RE2::PartialMatch(line, new_page, &height);
    if (!re2::RE2::PartialMatch(line, word, &left, &top, &right, &bottom)) continue;
    const double size = std::min(bottom - top, kMaxLetter);
    for (int step = 0; step < 0.35 * size; ++step) {
      const double y = std::round(height - bottom + 0.35 * size) + step;
      const auto rule = drawings.rules.lower_bound({page, y, left - kSlack});
      if (rule != drawings.rules.upper_bound({page, y, left + kSlack}) &&
          rule->second > (left + right) / 2) {
        pages.insert(page);
      }
    }
  }
  return pages;
}

}  // namespace decentd
