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
#include "tools/decentctl/view/solo_text.h"

namespace decentd {

class LiveView {
 public:
  // kNotes: no events. kPassing: Stop erases the picture.
  enum class Mode { kQuiet, kNotes, kLines, kPicture, kPassing };

  // kPicture if `err` is a terminal that can move its cursor, else kLines.
  static Mode ModeFor(const std::ostream& err);

  // `title`: a printable line above the picture. `solo`: if the round has one chosen member, the
  // terminal for its text. That text takes the picture's place, and stays.
  LiveView(std::ostream& err, Mode mode, const Roster* roster, std::string title = "",
           std::ostream* solo = nullptr);
  ~LiveView();  // calls Stop

  void OnEvent(const RoundEvent& event);
  // A council's drafts appear only in the picture.
  void OnDrafts(const ShownDrafts& drafts);
  void OnStatus(const NodeStatus& status);
  // Writes a permanent line, for example about a lost connection.
  void Note(const std::string& text);
  // The events start again, from another node.
  void Restart();
  absl::Duration elapsed() const { return absl::Now() - start_; }

  // Ends a solo's text with the answer of its proof.
  void SignSolo(const std::string& text);
  // Ends a solo's text without a proof, and returns it. `state`: as for SoloText::Close.
  std::string CloseSolo(std::string_view state);
  // Whether a solo's call would outlive the round's cancellation.
  bool call_continues() const { return call_continues_; }

  // In kPicture, the last picture stays on the terminal, without the drafts.
  void Stop();
  // Stops, and leaves the whole picture, because no result will take its place.
  void Abandon();

 private:
  void StopTicker();
  void Draw();   // REQUIRES: mutex_ held
  void WriteSolo(const std::string& output);  // REQUIRES: mutex_ held
  std::string Eraser();  // REQUIRES: mutex_ held, and the caller writes the result

  std::ostream& err_;
  const Mode mode_;
  const std::string title_;
  std::ostream* const solo_out_;
  const absl::Time start_ = absl::Now();
  std::mutex mutex_;
  std::condition_variable wake_;
  RoundProgress progress_;
  DraftsPicture drafts_{[this](NodeIndex node) { return progress_.NodeName(node); }};
  SoloText solo_;
  std::string notes_;  // they wait for the end of the solo's text
  bool call_continues_ = false;
  std::set<std::string> written_;  // in kLines, because several nodes send the same events
  size_t drawn_ = 0;               // lines of the last picture
  bool stopped_ = false, ended_ = false;  // the ticker, and the picture
  std::thread ticker_;  // updates the time in the picture
};

}  // namespace decentd
