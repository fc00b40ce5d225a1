// Ports of 127.0.0.1. Thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd {

// A port that only programs with SO_REUSEADDR can use while this object exists. Daemons set this
// option.
class ReservedPort {
 public:
  // Distinct free ports, below the range of outgoing connections. UNAVAILABLE if there are not
  // enough.
  static absl::StatusOr<std::vector<ReservedPort>> Find(size_t count);

  ReservedPort(ReservedPort&& other) noexcept;
  ReservedPort& operator=(ReservedPort&& other) noexcept;
  ~ReservedPort();

  int number() const { return number_; }

 private:
  ReservedPort(int number, int socket) : number_(number), socket_(socket) {}

  int number_;
  int socket_;  // bound, but does not listen
};

// Empty if a daemon can listen on the port. Else the reason, such as "it is in use by process 12
// (nginx)".
std::string WhyPortIsBusy(int port);

std::string Loopback(int port);  // "127.0.0.1:port"

}  // namespace decentd
