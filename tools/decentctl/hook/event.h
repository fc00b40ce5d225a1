// The event PreToolUse of Claude Code and Codex, and the reply that these agents read. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "nlohmann/json.hpp"
#include "node/core/limits.h"

namespace decentd::hook {

inline constexpr size_t kMaxEventBytes = limits::kMaxQueryBytes;

enum class Agent : uint8_t { kClaudeCode, kCodex };

// The decisions that an agent obeys in its current mode. It runs the call after any other one.
struct Abilities {
  bool ask = true;
  bool allow = true;
};
inline constexpr Abilities kCodexAbilities{.ask = false, .allow = false};

struct Event {
  Agent agent = Agent::kClaudeCode;
  Abilities abilities{};
  std::string tool{};
  nlohmann::ordered_json input{};
  std::string call{};     // the tool and its whole input, on one printable line
  std::string call_id{};  // this and the following members can be empty
  std::string folder{}, transcript{}, session{}, subagent{};
  bool is_probe = false;  // of `decentctl doctor`
};

// INVALID_ARGUMENT names the defect. UNIMPLEMENTED: the event is of an unknown agent.
absl::StatusOr<Event> ReadEvent(std::string_view text);

// Equal for a repetition of the call in the same folder.
std::string FingerprintOf(const Event& event);

// An event that tests the hook. With a round, it has a harmless call. Without one, the hook denies
// it, and gives the reason kProbePassed if it reaches the council.
std::string ProbeEvent(bool with_round);
inline constexpr char kProbePassed[] = "The hook reaches its council.";

// For a text that ReadEvent rejects.
Abilities GuessAbilities(std::string_view text);

struct Ruling {
  enum class Kind : uint8_t {
    kPass,       // the agent's own permissions apply
    kOverruled,  // the same, by the user's decision
    kAllow,
    kAsk,
    kDeny,
    kBlock,  // also with the exit status that stops an agent which does not know the reply
  };
  Kind kind = Kind::kAsk;
  std::string reason{};
};

inline constexpr char kPassed[] = "passed", kHeld[] = "held", kDenied[] = "denied",
                      kOverruled[] = "overruled";
// One of these four.
const char* DecisionName(const Ruling& ruling, Abilities abilities);

// The text for standard output. If the agent cannot ask its user, the reply denies the call.
std::string ReplyTo(Abilities abilities, const Ruling& ruling);

}  // namespace decentd::hook
