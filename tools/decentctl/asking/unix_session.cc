#include "tools/decentctl/asking/unix_session.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "crypto/digest.h"
#include "node/base/process/process_stat.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kStartOfEndedLeader = "ended";

// Within it, an id and a start time identify a process.
std::string SpaceOfProcesses() {
  std::error_code ignored;
  const std::string space = std::filesystem::read_symlink("/proc/self/ns/pid", ignored);
  return Sha256(ReadFromProc("sys/kernel/random/boot_id") + space).Hex().substr(0, 8);
}

bool HasProcessInSession(std::string_view session) {
  std::error_code ignored;
  const std::filesystem::directory_iterator entries("/proc", ignored);
  return std::any_of(begin(entries), end(entries), [&](const auto& entry) {
    return StatOfProcess(entry.path().filename().string()).session == session;
  });
}

}  // namespace

std::string IdOfSession() {
  const std::string session = StatOfProcess("self").session;
  if (session.empty()) return "";
  // Session 0 has its leader outside this container, and lasts as long as process 1.
  const std::string leader = session == "0" ? "1" : session;
  const std::string start = StatOfProcess(leader).start;
  return Concat(SpaceOfProcesses(), "-", leader, "-", start.empty() ? kStartOfEndedLeader : start);
}

SessionState StateOfSession(std::string_view id) {
  const std::vector<std::string_view> parts = Split(id, '-');
  if (parts.size() < 3 || parts[0] != SpaceOfProcesses()) return SessionState::kElsewhere;
  const bool is_open = parts[2] == kStartOfEndedLeader ? HasProcessInSession(parts[1])
                                                       : StatOfProcess(parts[1]).start == parts[2];
  return is_open ? SessionState::kOpen : SessionState::kClosed;
}

}  // namespace decentd
