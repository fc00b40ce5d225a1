#include "tools/decentctl/view/live_view.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr std::chrono::milliseconds kRefresh{200};
constexpr size_t kUsualHeight = 24;

bool Draws(LiveView::Mode mode) {
  return mode == LiveView::Mode::kPicture || mode == LiveView::Mode::kPassing;
}

}  // namespace

LiveView::Mode LiveView::ModeFor(const std::ostream& err) {
  const char* term = std::getenv("TERM");
  const bool dumb = term == nullptr || std::string_view(term) == "dumb";
  return &err == &std::cerr && isatty(STDERR_FILENO) && !dumb ? Mode::kPicture : Mode::kLines;
}

LiveView::LiveView(std::ostream& err, Mode mode, const Roster* roster, std::string title,
                   std::ostream* solo)
    : err_(err),
      mode_(mode),
      title_(std::move(title)),
      solo_out_(solo),
      progress_(roster, MemberNames(roster)) {
  if (solo != nullptr) progress_.ApplySolo("");
  if (!Draws(mode_)) return;
  ticker_ = std::thread([this] {
    std::unique_lock lock(mutex_);
    while (!stopped_) {
      Draw();
      wake_.wait_for(lock, kRefresh);
    }
  });
}

LiveView::~LiveView() { Stop(); }

void LiveView::OnEvent(const RoundEvent& event) {
  std::lock_guard lock(mutex_);
  progress_.Apply(event);
  if (Draws(mode_)) {
    wake_.notify_one();
  } else if (mode_ == Mode::kLines) {
    if (const std::string line = progress_.Describe(event);
        !line.empty() && written_.insert(line).second) {
      err_ << DurationText(elapsed()) << "  " << line << std::endl;
    }
  }
}

void LiveView::OnDrafts(const ShownDrafts& drafts) {
  std::lock_guard lock(mutex_);
  if (solo_out_ == nullptr) {
    drafts_.Update(drafts);
    wake_.notify_one();
  } else if (!drafts.empty()) {
    const ShownDraft& draft = drafts.begin()->second;
    progress_.ApplySolo(draft.error);
    call_continues_ = draft.continues_if_stopped && !draft.complete;
    WriteSolo(solo_.Update(draft, Screen::Of(STDOUT_FILENO)));
  }
}

void LiveView::SignSolo(const std::string& text) {
  StopTicker();
  std::lock_guard lock(mutex_);
  WriteSolo(solo_.Sign(text, Screen::Of(STDOUT_FILENO)));
}

std::string LiveView::CloseSolo(std::string_view state) {
  StopTicker();
  std::lock_guard lock(mutex_);
  WriteSolo(solo_.Close(state, Screen::Of(STDOUT_FILENO)));
  return solo_.text();
}

void LiveView::WriteSolo(const std::string& output) {
  if (output.empty()) return;
  err_ << Eraser() << std::flush;
  *solo_out_ << output << std::flush;
  if (!solo_.is_open()) err_ << std::exchange(notes_, "") << std::flush;
}

void LiveView::OnStatus(const NodeStatus& status) {
  std::lock_guard lock(mutex_);
  progress_.Apply(status);
}

void LiveView::Note(const std::string& text) {
  std::lock_guard lock(mutex_);
  if (mode_ == Mode::kQuiet) return;
  absl::StrAppend(&notes_, DurationText(elapsed()), "  ", PrintableLine(text), "\n");
  if (!solo_.is_open()) err_ << Eraser() << std::exchange(notes_, "") << std::flush;
}

void LiveView::Restart() {
  std::lock_guard lock(mutex_);
  progress_.Restart();
}

// Moves to the first line of the picture and clears the rest of the screen. In the top left corner,
// that command makes tmux copy the screen into its scrollback, so it starts one column later.
std::string LiveView::Eraser() {
  if (drawn_ == 0) return "";
  return absl::StrCat("\x1b[", std::exchange(drawn_, 0), "A\r \x1b[J\r\x1b[K");
}

void LiveView::Draw() {
  if (!solo_.text().empty()) return;
  const Screen screen = Screen::Of(STDERR_FILENO);
  const size_t width = screen.MaxLineWidth();
  std::vector<std::string> lines = progress_.Picture(elapsed(), width);
  if (!title_.empty()) lines.insert(lines.begin(), Shorten(title_, width));
  // Lines that leave the screen cannot be erased. The command and the cursor need a row each.
  const size_t height = screen.height == 0 ? kUsualHeight : screen.height;
  const size_t room = height - std::min(height, lines.size() + 2);
  for (std::string& line : drafts_.Lines(screen, room)) lines.push_back(std::move(line));
  // One write, so that the picture does not flicker.
  err_ << absl::StrCat(Eraser(), absl::StrJoin(lines, "\n"), "\n") << std::flush;
  drawn_ = lines.size();
}

void LiveView::StopTicker() {
  {
    std::lock_guard lock(mutex_);
    stopped_ = true;
    wake_.notify_one();
  }
  if (ticker_.joinable()) ticker_.join();
}

void LiveView::Stop() {
  CloseSolo("without a proof");
  std::lock_guard lock(mutex_);
  if (std::exchange(ended_, true)) return;
  drafts_.Update({});
  if (mode_ == Mode::kPicture) Draw();
  if (mode_ == Mode::kPassing) err_ << Eraser() << std::flush;
  drawn_ = 0;
}

void LiveView::Abandon() {
  CloseSolo("without a proof");
  std::lock_guard lock(mutex_);
  if (std::exchange(ended_, true) || !Draws(mode_)) return;
  Draw();
  drawn_ = 0;
}

}  // namespace decentd
