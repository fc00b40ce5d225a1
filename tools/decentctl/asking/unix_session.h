// The Unix session of getsid(2). Each terminal, ssh connection and cron job has its own.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace decentd {

// Names this command's session. It has only digits, letters and hyphens. Empty if it is unknown.
std::string IdOfSession();

// kElsewhere: on another machine with the same home folder, or before a reboot.
enum class SessionState : uint8_t { kOpen, kClosed, kElsewhere };
SessionState StateOfSession(std::string_view id);
// A session elsewhere counts as closed this long after its question.
inline constexpr std::chrono::days kLifeOfForeignSession{30};

}  // namespace decentd
