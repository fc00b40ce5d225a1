// A running program in its own process group, connected by non-blocking pipes. Not thread-safe. Its
// thread must block SIGPIPE.
#pragma once

#include <poll.h>
#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd {

// Owns a file descriptor.
class Descriptor {
 public:
  explicit Descriptor(int fd = -1) : fd_(fd) {}
  ~Descriptor() { Close(); }
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    Close();
    fd_ = std::exchange(other.fd_, -1);
    return *this;
  }
  int get() const { return fd_; }
  bool open() const { return fd_ >= 0; }
  void Close();

 private:
  int fd_;
};

// A pipe with close-on-exec. Its descriptors are above the standard ones.
absl::StatusOr<std::pair<Descriptor, Descriptor>> MakePipe();

void SetNonBlocking(const Descriptor& descriptor);

// The words as the `argv` or `envp` of exec, with a null pointer at the end.
std::vector<char*> PointersTo(const std::vector<std::string>& words);

// The text that a POSIX shell reads as exactly this word.
std::string QuotedForShell(const std::string& word);

// Replaces the working directory and the environment that a child would inherit.
struct Surroundings {
  std::string folder;
  std::vector<std::string> variables;  // NAME=VALUE
};

class ChildProcess {
 public:
  // Searches argv[0] in PATH. The program inherits only the three standard descriptors, and has the
  // default signal handling.
  static absl::StatusOr<std::unique_ptr<ChildProcess>> Start(
      const std::vector<std::string>& argv, std::string input, size_t max_output_bytes,
      const Surroundings* surroundings = nullptr);
  // Kills the process group, which includes the program's own children.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Also forbids core dumps, which would store the input. Call it before the first Advance, so that
  // the program has not yet received any input.
  absl::Status Limit(size_t memory_bytes, std::chrono::seconds processor_time);

  // The events to wait for before Advance. poll ignores entries with fd -1.
  void AddPolls(std::vector<pollfd>& polls) const;
  // Writes, reads and checks for the end, without waiting.
  void Advance();

  // False on kernels without pidfd_open, where only Advance detects the end.
  bool watchable() const { return ended_ || process_.open(); }

  bool ended() const { return ended_ && !output_.open() && !errors_.open(); }
  bool too_long() const { return too_long_; }
  const std::string& output() const { return output_text_; }
  const std::string& error_text() const { return error_text_; }  // the last bytes only
  // "exit status 3" or "signal 9", or empty after a success. REQUIRES: ended().
  std::string Failure() const;

 private:
  ChildProcess(pid_t pid, std::string input, size_t max_output_bytes)
      : pid_(pid), input_(std::move(input)), max_output_bytes_(max_output_bytes) {}
  void NoticeEnd();

  const pid_t pid_;
  const std::string input_;
  const size_t max_output_bytes_;
  size_t written_ = 0;
  Descriptor stdin_, output_, errors_, process_;  // process_ is readable after the end
  std::string output_text_, error_text_;
  bool too_long_ = false;
  bool ended_ = false;
  int wait_status_ = 0;
};

}  // namespace decentd
