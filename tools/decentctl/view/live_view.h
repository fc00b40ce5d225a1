// Shows the progress of a round: a picture on a terminal, lines in a file or pipe, or nothing.
#pragma once

#include <condition_variable>
#include <mutex>
#include <ostream>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "tools/decentctl/view/drafts_picture.h"
#include "tools/decentctl/view/round_progress.h"

namespace decentd {

class LiveView {
 public:
  enum class Mode { kQuiet, kLines, kPicture, kPassing };  // kPassing: Stop erases the picture

  // kPicture if `err` is a terminal that can move its cursor, else kLines.
  static Mode ModeFor(const std::ostream& err);

  // `title`: a printable line above the picture.
  LiveView(std::ostream& err, Mode mode, const Roster* roster, std::string title = "");
  ~LiveView();  // calls Stop

  void OnEvent(const RoundEvent& event);
  // Only the picture shows them.
  void OnDrafts(const ShownDrafts& drafts);
  void OnStatus(const NodeStatus& status);
  // The errors of the members that have not delivered; `abstained` includes those that gave up.
  std::vector<std::string> Problems(bool abstained);
  // Writes a permanent line, for example about a lost connection.
  void Note(const std::string& text);
  // The events start again, from another node.
  void Restart();
  absl::Duration elapsed() const { return absl::Now() - start_; }

  // In kPicture, the last picture stays on the terminal, without the drafts.
  void Stop();
  // Stops, and leaves the whole picture, because no result will take its place.
  void Abandon();

 private:
  bool StopTicker();  // false if no picture is being drawn
  void Draw();   // REQUIRES: mutex_ held
  std::string Eraser();  // REQUIRES: mutex_ held, and the caller writes the result

  std::ostream& err_;
  const Mode mode_;
  const std::string title_;
  const absl::Time start_ = absl::Now();
  std::mutex mutex_;
  std::condition_variable wake_;
  RoundProgress progress_;
  DraftsPicture drafts_{[this](NodeIndex node) { return progress_.NodeName(node); }};
  std::set<std::string> written_;  // in kLines, because several nodes send the same events
  size_t drawn_ = 0;               // lines of the last picture
  bool stopped_ = false;
  std::thread ticker_;  // updates the time in the picture
};

}  // namespace decentd
