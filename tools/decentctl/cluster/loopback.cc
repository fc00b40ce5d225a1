#include "tools/decentctl/cluster/loopback.h"

#include <arpa/inet.h>
#include <glob.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <random>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Returns a bound socket, or -1 with errno.
int Bind(int port, bool like_a_daemon = false) {
  const int found = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (found < 0) return -1;
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<uint16_t>(port));
  // SO_REUSEADDR only afterwards: with it, bind() would accept a port that another process
  // reserves.
  const int on = 1;
  if (like_a_daemon) setsockopt(found, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(found, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
      setsockopt(found, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0) {
    return found;
  }
  const int error = errno;
  close(found);
  errno = error;
  return -1;
}

std::string ListenerOf(int port) {
  const std::string ending = absl::StrCat(":", absl::Hex(port, absl::kZeroPad4));
  std::set<std::string> sockets;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      const std::vector<std::string> row = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (row.size() > 9 && LowerCase(row[1]).ends_with(ending) && row[3] == "0A") {
        sockets.insert("socket:[" + row[9] + "]");
      }
    }
  }
  std::string listener = "another process";
  glob_t found{};
  glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, nullptr, &found);
  for (size_t i = 0; i < found.gl_pathc; ++i) {
    const std::filesystem::path link = found.gl_pathv[i];
    std::error_code ended;
    if (!sockets.contains(std::filesystem::read_symlink(link, ended))) continue;
    const std::filesystem::path process = link.parent_path().parent_path();
    std::string name;
    std::getline(std::ifstream(process / "comm"), name);
    listener = Concat("process ", process.filename().string(), " (", OneLine(name, 64), ")");
  }
  globfree(&found);
  return listener;
}

}  // namespace

std::string WhyPortIsBusy(int port) {
  const int socket = Bind(port, /*like_a_daemon=*/true);
  if (socket < 0) return errno == EADDRINUSE ? "it is in use by " + ListenerOf(port) : strerror(errno);
  close(socket);
  return "";
}

absl::StatusOr<std::vector<ReservedPort>> ReservedPort::Find(size_t count) {
  int low = 32768;
  std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> low;
  std::random_device random;
  std::uniform_int_distribution<int> draw(10'240, std::max(low, 12'000) - 1);
  std::vector<ReservedPort> ports;
  for (int tries = 0; ports.size() < count; ++tries) {
    if (tries == 10'000) return absl::UnavailableError("found no free ports on 127.0.0.1");
    const int number = draw(random);
    const int socket = Bind(number);
    if (socket >= 0) {
      ports.push_back(ReservedPort(number, socket));
    } else if (errno != EADDRINUSE) {
      return absl::ErrnoToStatus(errno, "cannot reserve a port of 127.0.0.1");
    }
  }
  return ports;
}

ReservedPort::ReservedPort(ReservedPort&& other) noexcept
    : number_(other.number_), socket_(std::exchange(other.socket_, -1)) {}

ReservedPort& ReservedPort::operator=(ReservedPort&& other) noexcept {
  std::swap(number_, other.number_);
  std::swap(socket_, other.socket_);
  return *this;
}

ReservedPort::~ReservedPort() {
  if (socket_ >= 0) close(socket_);
}

std::string Loopback(int port) { return absl::StrCat("127.0.0.1:", port); }

}  // namespace decentd
