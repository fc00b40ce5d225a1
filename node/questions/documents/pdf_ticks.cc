#include "node/questions/documents/pdf_ticks.h"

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
    left = std::min(left, x);
    right = std::max(right, x);
    bottom = std::min(bottom, y);
    top = std::max(top, y);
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

// One line of PostScript, such as "10 20 m".
struct PdfOperation {
  absl::string_view name;
  std::array<double, 6> numbers{};
  size_t count = 0;

  explicit PdfOperation(absl::string_view line) {
    for (const auto word : absl::StrSplit(line, absl::ByAnyChar(" []"), absl::SkipEmpty())) {
      name = word;
      if (count == numbers.size() || !absl::SimpleAtod(word, &numbers[count])) break;
      ++count;
    }
  }
};

PdfMatrix MatrixProduct(const PdfMatrix& n, const PdfMatrix& m) {
  return {n[0] * m[0] + n[1] * m[2],        n[0] * m[1] + n[1] * m[3],
          n[2] * m[0] + n[3] * m[2],        n[2] * m[1] + n[3] * m[3],
          n[4] * m[0] + n[5] * m[2] + m[4], n[4] * m[1] + n[5] * m[3] + m[5]};
}

// Follows the operators that build and paint paths (ISO 32000-1, 8.5), and keeps only each path's
// bounding box. Call BeginPage, then Apply for each operation, and Finish after the last page.
class PdfCanvas {
 public:
  void BeginPage() {
    path_ = {.page = path_.page + 1};
    matrices_.resize(1);
  }

  void Apply(const PdfOperation& operation) {
    if (path_.page == 0) return;
    const absl::string_view name = operation.name;
    const auto& numbers = operation.numbers;
    if (name == "q") {  // save the state
      matrices_.push_back(matrices_.back());
    } else if (name == "Q" && matrices_.size() > 1) {  // restore it
      matrices_.pop_back();
    } else if (name == "cm" && operation.count == numbers.size()) {
      matrices_.back() = MatrixProduct(numbers, matrices_.back());
    } else if (name == "m") {  // move
      BeginPart();
      AddPoints(operation);
    } else if (name == "l" || name == "c") {  // a line or a curve
      AddPoints(operation);
    } else if (name == "re") {  // a rectangle's corner and size
      BeginPart();
      AddPoint(numbers[0], numbers[1]);
      AddPoint(numbers[0] + numbers[2], numbers[1] + numbers[3]);
    } else if (name == "pdfIm" || name == "pdfImM") {  // a picture fills the unit square
      AddPoint(0, 0);
      AddPoint(1, 1);
      Fill();
    } else if (name == "f" || name == "f*") {
      Fill();
    } else if (name == "S") {
      Stroke();
    } else if (name == "W" || name == "W*") {  // clip, without painting
      EndPath();
    }
  }

  PdfDrawings Finish() {
    CheckLastFill();
    return std::move(found_);
  }

 private:
  void BeginPart() {
    has_small_part_ |= part_.HasSizeOfTick();
    part_ = {};
  }

  void AddPoint(double x, double y) {
    path_.Add(matrices_.back(), x, y);
    part_.Add(matrices_.back(), x, y);
  }

  void AddPoints(const PdfOperation& operation) {
    for (size_t i = 1; i < operation.count; i += 2) {
      AddPoint(operation.numbers[i - 1], operation.numbers[i]);
    }
  }

  void Stroke() {
    if (has_small_part_ || part_.HasSizeOfTick()) found_.pages.insert(path_.page);
    KeepIfRule();
    EndPath();
  }

  void Fill() {
    CheckLastFill();
    earlier_fill_ = last_fill_;
    last_fill_ = path_;
    KeepIfRule();
    EndPath();
  }

  // A filled shape is a tick only if it stands alone, so its check waits for the next one.
  void CheckLastFill() {
    const bool alone = !last_fill_.IsBeside(earlier_fill_) && !last_fill_.IsBeside(path_);
    if (alone && last_fill_.HasSizeOfTick()) found_.pages.insert(last_fill_.page);
  }

  void KeepIfRule() {
    const bool is_rule = std::abs(path_.top - path_.bottom) < 2 && path_.right - path_.left > 4;
    if (!is_rule) return;
    const double height = std::round((path_.top + path_.bottom) / 2);
    found_.rules[{path_.page, height, std::round(path_.left)}] = path_.right;
  }

  void EndPath() {
    path_ = {.page = path_.page};
    part_ = {};
    has_small_part_ = false;
  }

  PdfDrawings found_;
  std::vector<PdfMatrix> matrices_{{1, 0, 0, 1, 0, 0}};  // never empty
  PdfShape path_, part_;  // a path can have many parts, such as all boxes of a form
  PdfShape last_fill_, earlier_fill_;
  bool has_small_part_ = false;
};

}  // namespace

PdfDrawings FindPdfDrawings(std::string_view postscript) {
  PdfCanvas canvas;
  const absl::string_view all(postscript.data(), postscript.size());
  for (const absl::string_view line : absl::StrSplit(all, '\n')) {
    if (absl::StartsWith(line, "%%Page: ")) canvas.BeginPage();
    if (line.empty() || absl::ascii_isdigit(line.back())) continue;
    if (absl::EndsWith(line, " re W")) continue;  // the page's own frame
    canvas.Apply(PdfOperation(line));
  }
  return canvas.Finish();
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
