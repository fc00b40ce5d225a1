#include "tools/decentctl/tables/progress_bar.h"

#include <unistd.h>

#include "node/base/text/text.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/live_view.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kBarCells = 20;
constexpr char kEraseLine[] = "\r\x1b[K";

}  // namespace

ProgressBar::ProgressBar(std::ostream& err, size_t done, size_t total)
    : err_(err),
      terminal_(LiveView::ModeFor(err) == LiveView::Mode::kPicture),
      first_(done),
      total_(total),
      done_(done) {
  if (terminal_) Draw();
}

ProgressBar::~ProgressBar() {
  if (terminal_) err_ << kEraseLine << std::flush;
}

void ProgressBar::Advance(const Bill& spent) {
  ++done_;
  const absl::Duration left = (absl::Now() - start_) * (total_ - done_) / (done_ - first_);
  detail_ = Concat(", ", DurationText(left), " left, ", DescribeBill(spent));
  if (terminal_ || done_ * kBarCells / total_ > (done_ - 1) * kBarCells / total_) Draw();
}

void ProgressBar::Note(const std::string& text) {
  if (absl::Now() < noted_ + absl::Minutes(1) && Interruption::Count() == 0) return;
  noted_ = absl::Now();
  err_ << (terminal_ ? kEraseLine : "") << PrintableLine(text) << std::endl;
  if (terminal_) Draw();
}

void ProgressBar::Draw() {
  std::string bar(done_ * kBarCells / total_, '#');
  bar.resize(kBarCells, '.');
  const std::string line = Concat("[", bar, "] ", done_, "/", total_, detail_);
  const size_t width = Screen::Of(STDERR_FILENO).MaxLineWidth();
  err_ << (terminal_ ? kEraseLine + Shorten(line, width) : line + "\n") << std::flush;
}

}  // namespace decentd::evaluation
