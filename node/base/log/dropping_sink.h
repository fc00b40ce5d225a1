// Writes log lines to a file descriptor without waiting for its reader. A full pipe would otherwise
// stop each thread that logs, and the node would leave all rounds.
#pragma once

#include <spdlog/sinks/base_sink.h>

#include <cstdint>
#include <mutex>
#include <string>
#include <utility>

namespace decentd {

// Thread-safe. Lines are written whole or dropped. Their number precedes the next written line.
class DroppingSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  static constexpr int64_t kMaxFileBytes = 8 << 20;

  // `file`: the path that the descriptor appends to, or empty. When it has reached kMaxFileBytes,
  // it replaces `file`.1, and the descriptor appends to a new one.
  explicit DroppingSink(int descriptor, std::string file = "")
      : descriptor_(descriptor), file_(std::move(file)) {}

 protected:
  void sink_it_(const spdlog::details::log_msg& message) override;
  void flush_() override;

 private:
  void RotateFullFile() const;

  const int descriptor_;
  const std::string file_;
  std::string unwritten_;
  uint64_t dropped_ = 0;
};

}  // namespace decentd
