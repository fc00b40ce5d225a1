// The protocol is one datagram for each notification, so it needs no libsystemd.
#include "node/daemon/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "node/base/text/text.h"

namespace decentd {
namespace {

std::string_view ServiceVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Ignores errors: the manager handles a missing notification itself.
void NotifyManager(std::string_view message) {
  const std::string_view path = ServiceVariable("NOTIFY_SOCKET");
  sockaddr_un address{};
  if (path.empty() || path.size() >= sizeof address.sun_path) return;
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, path.size());
  if (path.front() == '@') address.sun_path[0] = '\0';  // an abstract socket
  const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return;
  sendto(descriptor, message.data(), message.size(), MSG_NOSIGNAL,
         reinterpret_cast<const sockaddr*>(&address),
         offsetof(sockaddr_un, sun_path) + path.size());
  close(descriptor);
}

}  // namespace

std::optional<std::chrono::milliseconds> WatchdogInterval() {
  const std::string_view watched = ServiceVariable("WATCHDOG_PID");
  uint64_t microseconds = 0;
  if (!ParseNumber(ServiceVariable("WATCHDOG_USEC"), microseconds) || microseconds == 0 ||
      (!watched.empty() && watched != Concat(getpid()))) {
    return std::nullopt;
  }
  // Half of the time after which systemd restarts the service.
  return std::chrono::milliseconds(microseconds / 2'000);
}

void NotifyReady(const std::string& status) { NotifyManager("READY=1\nSTATUS=" + status); }
void NotifyWorking() { NotifyManager("WATCHDOG=1"); }
void NotifyStopping() { NotifyManager("STOPPING=1"); }

}  // namespace decentd
