#include "node/log/dropping_sink.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <utility>

namespace decentd {

void DroppingSink::sink_it_(const spdlog::details::log_msg& message) {
  flush_();
  if (!unwritten_.empty()) {
    ++dropped_;
    return;
  }
  spdlog::memory_buf_t lines;
  if (dropped_ > 0) {
    const std::string text =
        "the log's output was full; dropped lines: " + std::to_string(std::exchange(dropped_, 0));
    formatter_->format({message.logger_name, spdlog::level::warn, text}, lines);
  }
  formatter_->format(message, lines);
  unwritten_.assign(lines.data(), lines.size());
  flush_();
}

// O_NONBLOCK would also affect other processes with this descriptor. A pipe that is ready has room
// for PIPE_BUF bytes.
void DroppingSink::flush_() {
  pollfd output{descriptor_, POLLOUT, 0};
  while (!unwritten_.empty() && poll(&output, 1, 0) == 1 && output.revents == POLLOUT) {
    const ssize_t written =
        write(descriptor_, unwritten_.data(), std::min<size_t>(unwritten_.size(), PIPE_BUF));
    if (written <= 0) return;
    unwritten_.erase(0, written);
  }
}

}  // namespace decentd
