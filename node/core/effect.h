// The requests of the core after a step. The runtime must execute them in this order: persist the
// accepted events and the node's own statements, send, start models and timers, notify clients
// (SPEC.md, section 11).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/core/fault.h"
#include "node/core/ids.h"
#include "node/core/message.h"

namespace decentd {

enum class TimerType : uint8_t {
  kSoftDeadline = 1,  // of a phase; only runs while n-f nodes are reachable
  kHardDeadline = 2,  // same clock
  kAbsent = 3,        // silence of the missing authors; same clock
  kHintWait = 4,      // binary agreement, before AUX
  kAuxWait = 5,       // binary agreement, after AUX
};

struct TimerKey {
  TimerType type = TimerType::kSoftDeadline;
  Slot slot;            // author 0 for timers of a phase
  uint32_t number = 0;  // binary round, or generation of an absence
  friend auto operator<=>(const TimerKey&, const TimerKey&) = default;
};

struct TimerRequest {
  TimerKey key;
  uint32_t wait_ms = 0;
};

// The runtime signs the statement and returns it to the core. Only Flush creates Votes.
using Statement = std::variant<Sponsor, Propose, Votes, Decision>;

// An event for clients that watch the round.
struct Notice {
  enum class Type : uint8_t {
    kAdmitted = 1, kAnswerReceived = 2, kAnswerCertified = 3, kSheetReceived = 4,
    kSheetCertified = 5, kPhaseStarted = 6, kPhaseClosed = 7, kDecided = 8, kCertified = 9,
    kFailed = 10, kGivenUp = 11
  } type = Type::kAdmitted;
  Phase phase = Phase::kAnswer;
  std::optional<NodeIndex> node{};  // author of the answer or sheet
  bool abstained = false;
  std::string detail{};
  Closed closed = Closed::kNone;
};

struct Blame {
  NodeIndex author;
  FaultKind kind;
};

// The requests of one round.
struct Effects {
  bool accepted = false;  // the event changed the round, so the journal must store it
  std::vector<Statement> say;
  std::vector<Vote> votes;  // internal: the round collects them until Flush
  std::vector<TimerRequest> timers;
  std::vector<Evidence> evidence;
  std::vector<Blame> blames;
  std::vector<Notice> notices;
  bool start_answer = false;         // call the answering model
  bool start_sheet = false;          // call the judging model for the agreed answers
  std::vector<NodeIndex> prepare;    // certified answers that a judge can score in advance
  bool stop_models = false;          // cancel the model calls; their results are not needed
  bool cancelled = false;            // forward the round's new cancellation
  bool finished = false;             // q equal Decisions and the whole bundle are available
  std::string halt;                  // the reason to stop voting, or empty
};

}  // namespace decentd
