// Writes log lines to a file descriptor without waiting for its reader. A full pipe would otherwise
// stop each thread that logs, and the node would leave all rounds.
#pragma once

#include <spdlog/sinks/base_sink.h>

#include <cstdint>
#include <mutex>
#include <string>

namespace decentd {

// Thread-safe. Lines are written whole or dropped. Their number precedes the next written line.
class DroppingSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit DroppingSink(int descriptor) : descriptor_(descriptor) {}

 protected:
  void sink_it_(const spdlog::details::log_msg& message) override;
  void flush_() override;

 private:
  const int descriptor_;
  std::string unwritten_;
  uint64_t dropped_ = 0;
};

}  // namespace decentd
