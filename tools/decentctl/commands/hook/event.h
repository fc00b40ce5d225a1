// The event PreToolUse of Claude Code and Codex, and the reply that these agents read. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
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
  std::string call{};     // the tool and its whole input, as the judges read them
  std::string call_id{};  // this and the following members can be empty
  std::string folder{}, transcript{}, session{}, subagent{};
};

// INVALID_ARGUMENT names the defect.
absl::StatusOr<Event> ReadEvent(std::string_view text);

// For a text that ReadEvent rejects.
Abilities GuessAbilities(std::string_view text);

struct Ruling {
  enum class Kind : uint8_t {
    kPass,  // the agent's own permissions apply
    kAllow,
    kAsk,
    kDeny,
  };
  Kind kind = Kind::kAsk;
  std::string reason{};
};

// The text for standard output. If the agent cannot ask its user, the reply denies the call.
std::string ReplyTo(Abilities abilities, const Ruling& ruling);

}  // namespace decentd::hook
