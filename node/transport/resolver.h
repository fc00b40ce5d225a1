// Looks up host names with the system's resolver, without blocking. Not thread-safe.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd {

// Numeric addresses with their ports, in the order of the system. Not empty.
using Endpoints = absl::StatusOr<std::vector<std::string>>;
// May block. It can outlive its caller, so it must own its data.
using LookUp = std::function<Endpoints(const std::string& address)>;

Endpoints LookUpWithSystem(const std::string& address);

class Resolver {
 public:
  // Empty: LookUpWithSystem.
  explicit Resolver(LookUp look_up);

  // Starts to look up "host:port", unless this is already running. Returns the result once.
  std::optional<Endpoints> Poll(const std::string& address);

 private:
  const LookUp look_up_;
  std::map<std::string, std::future<Endpoints>> running_;
};

}  // namespace decentd
