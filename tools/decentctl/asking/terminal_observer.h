// Follows a question on a terminal. It owns the drafts, the echo of keys, and Ctrl-C.
#pragma once

#include <termios.h>

#include <optional>
#include <string>

#include "tools/decentctl/asking/display.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/asking/quiet_observer.h"
#include "tools/decentctl/view/live_view.h"

namespace decentd {

// Keeps typed keys and "^C" out of a growing text. If a signal ends or stops the program, the shell
// restores the terminal.
class HiddenTyping {
 public:
  // `keeps_keys`: the keys stay as they are for a line editor, which reads them later.
  explicit HiddenTyping(bool keeps_keys);
  ~HiddenTyping();
  HiddenTyping(const HiddenTyping&) = delete;
  HiddenTyping& operator=(const HiddenTyping&) = delete;

 private:
  std::optional<termios> before_;
};

// A question that a person has stopped with Ctrl-C.
struct StoppedTurn {
  Query query;
  std::string body;  // of the signed query
  std::string text;  // that a solo has shown
};

// For one question. Outside the chat, Ctrl-C ends the program when this object is destroyed, so the
// caller can first store the stopped turn.
class TerminalObserver : public QuietObserver {
 public:
  struct Options {
    Display display{};
    bool detaches = false, needs_proof = false;  // as in RoundWatch
    bool prints_signed_text = true;              // so a solo's words can stay where they appear
  };

  TerminalObserver(const Context& context, Options options, Waiting waiting)
      : QuietObserver(context, std::move(waiting)), context_(context), options_(options) {}

  Wish wish() const override;
  RoundWatch BeginRound(const OpenRound& round) override;
  void OnSent() override;
  void OnEvent(const RoundEvent& event) override;
  void OnStatus(const NodeStatus& status) override;
  void OnDrafts(const ShownDrafts& drafts) override;
  void OnNote(const std::string& note) override { view_.value().Note(note); }
  void OnRestart() override;
  void OnStopping() override;
  void OnStopped(const StoppedRound& stopped) override;
  void EndRound(const OrFailure<FetchedBundle>& end) override;

  // Whether the terminal ends with the text of this round's only answer.
  bool ShowsTextOf(const RoundId& round) const { return shown_ == round; }
  // A value if the round is cancelled.
  const std::optional<StoppedTurn>& stopped_turn() const { return stopped_turn_; }

 private:
  void ReportCancellation(bool is_cancelled) const;
  std::string CommandToShowRound() const;

  const Context& context_;
  const Options options_;
  std::optional<Interruption> interruption_;
  // These four belong to the open round.
  std::optional<HiddenTyping> hidden_typing_;
  std::optional<LiveView> view_;
  bool is_solo_ = false;
  std::string stopped_text_;
  std::optional<RoundId> shown_;
  std::optional<StoppedTurn> stopped_turn_;
};

}  // namespace decentd
