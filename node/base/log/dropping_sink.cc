#include "node/base/log/dropping_sink.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdio>
#include <utility>

namespace decentd {

void DroppingSink::sink_it_(const spdlog::details::log_msg& message) {
  flush_();
  if (!unwritten_.empty()) {
    ++dropped_;
    return;
  }
  RotateFullFile();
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

void DroppingSink::RotateFullFile() const {
  struct stat status {};
  if (file_.empty() || fstat(descriptor_, &status) != 0 || status.st_size < kMaxFileBytes) return;
  // The operator can have deleted the file. If it cannot move, the limit still applies.
  const bool moved = std::rename(file_.c_str(), (file_ + ".1").c_str()) == 0;
  const int next =
      open(file_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | (moved ? 0 : O_TRUNC), 0600);
  if (next < 0) return;
  // Standard output would keep the space of the old file in use.
  if (descriptor_ == STDERR_FILENO) dup2(next, STDOUT_FILENO);
  dup2(next, descriptor_);
  close(next);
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
