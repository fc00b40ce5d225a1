#include "node/base/process/child_process.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "absl/status/status.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"

extern char** environ;

namespace decentd {
namespace {

constexpr size_t kMaxKeptErrorBytes = 4096;  // the last lines contain the reason of a failure

bool WouldBlock() { return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR; }

absl::Status SystemError(const char* what, int error) {
  return absl::UnavailableError(Concat(what, ": ", std::strerror(error)));
}

// posix_spawn would overwrite lower descriptors with the child's standard ones.
Descriptor AboveStandard(int fd) {
  if (fd > STDERR_FILENO) return Descriptor(fd);
  const int higher = ::fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  ::close(fd);
  return Descriptor(higher);
}

// The attributes and file actions of posix_spawn, freed together.
struct SpawnPlan {
  SpawnPlan() {
    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
  }
  ~SpawnPlan() {
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
  }
  posix_spawn_file_actions_t actions;
  posix_spawnattr_t attributes;
};

// Reads the available data. Closes the descriptor at the end of the stream.
template <class Take>
void ReadAvailable(Descriptor& from, Take take) {
  char buffer[16384];
  while (from.open()) {
    const ssize_t size = ::read(from.get(), buffer, sizeof buffer);
    if (size < 0 && WouldBlock()) return;
    if (size <= 0) {
      from.Close();
    } else {
      take(std::string_view(buffer, static_cast<size_t>(size)));
    }
  }
}

}  // namespace

void Descriptor::Close() {
  if (fd_ >= 0) ::close(fd_);
  fd_ = -1;
}

absl::StatusOr<std::pair<Descriptor, Descriptor>> MakePipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return SystemError("cannot make a pipe", errno);
  std::pair<Descriptor, Descriptor> pipe{AboveStandard(ends[0]), AboveStandard(ends[1])};
  if (!pipe.first.open() || !pipe.second.open()) return SystemError("cannot make a pipe", errno);
  return pipe;
}

std::vector<char*> PointersTo(const std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  // exec and posix_spawn do not write to the words.
  for (size_t i = 0; i < words.size(); ++i) pointers[i] = const_cast<char*>(words[i].c_str());
  return pointers;
}

std::string QuotedForShell(const std::string& word) {
  constexpr char kPlain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:";
  if (!word.empty() && word.find_first_not_of(kPlain) == word.npos) return word;
  return "'" + absl::StrReplaceAll(word, {{"'", R"('\'')"}}) + "'";
}

void SetNonBlocking(const Descriptor& descriptor) {
  ::fcntl(descriptor.get(), F_SETFL, ::fcntl(descriptor.get(), F_GETFL) | O_NONBLOCK);
}

absl::StatusOr<std::unique_ptr<ChildProcess>> ChildProcess::Start(
    const std::vector<std::string>& argv, std::string input, size_t max_output_bytes,
    const Surroundings* surroundings) {
  auto in = MakePipe();
  auto out = MakePipe();
  auto error = MakePipe();
  for (const auto* pipe : {&in, &out, &error}) {
    if (!pipe->ok()) return pipe->status();
  }
  SpawnPlan plan;
  posix_spawn_file_actions_adddup2(&plan.actions, in->first.get(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&plan.actions, out->second.get(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&plan.actions, error->second.get(), STDERR_FILENO);
  // Closes also the descriptors that libraries opened without O_CLOEXEC.
  posix_spawn_file_actions_addclosefrom_np(&plan.actions, STDERR_FILENO + 1);
  sigset_t none, defaults;
  sigemptyset(&none);
  sigfillset(&defaults);
  posix_spawnattr_setsigmask(&plan.attributes, &none);
  posix_spawnattr_setsigdefault(&plan.attributes, &defaults);
  posix_spawnattr_setpgroup(&plan.attributes, 0);
  posix_spawnattr_setflags(&plan.attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  std::vector<char*> variables;
  if (surroundings != nullptr) {
    posix_spawn_file_actions_addchdir_np(&plan.actions, surroundings->folder.c_str());
    variables = PointersTo(surroundings->variables);
  }
  const std::vector<char*> arguments = PointersTo(argv);
  pid_t pid;
  const int result = ::posix_spawnp(&pid, arguments[0], &plan.actions, &plan.attributes,
                                    arguments.data(), surroundings ? variables.data() : environ);
  if (result != 0) {
    return SystemError(Concat("cannot start the program ", argv[0]).c_str(), result);
  }
  std::unique_ptr<ChildProcess> child(new ChildProcess(pid, std::move(input), max_output_bytes));
  child->stdin_ = std::move(in->second);
  child->output_ = std::move(out->first);
  child->errors_ = std::move(error->first);
  child->process_ = Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  for (const Descriptor* end : {&child->stdin_, &child->output_, &child->errors_}) {
    SetNonBlocking(*end);
  }
  return child;
}

ChildProcess::~ChildProcess() {
  if (ended_) return;
  // Before waitpid, the system cannot reuse the process id.
  ::kill(-pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

absl::Status ChildProcess::Limit(size_t memory_bytes, std::chrono::seconds processor_time) {
  const auto lower = [&](auto resource, rlim_t value) {
    rlimit limit{};
    if (::prlimit(pid_, resource, nullptr, &limit) != 0) return false;
    limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_cur, value);
    return ::prlimit(pid_, resource, &limit, nullptr) == 0;
  };
  const bool lowered = lower(RLIMIT_AS, memory_bytes) && lower(RLIMIT_CORE, 0) &&
                       lower(RLIMIT_CPU, static_cast<rlim_t>(processor_time.count()));
  return lowered ? absl::OkStatus() : SystemError("cannot limit the program", errno);
}

void ChildProcess::AddPolls(std::vector<pollfd>& polls) const {
  polls.push_back({stdin_.get(), POLLOUT, 0});
  polls.push_back({output_.get(), POLLIN, 0});
  polls.push_back({errors_.get(), POLLIN, 0});
  polls.push_back({process_.get(), POLLIN, 0});
}

void ChildProcess::Advance() {
  while (stdin_.open()) {
    const ssize_t size = ::write(stdin_.get(), input_.data() + written_, input_.size() - written_);
    if (size < 0 && WouldBlock()) break;
    if (size > 0) written_ += static_cast<size_t>(size);
    // A program can close its input early (EPIPE) and still write a valid reply.
    if (size <= 0 || written_ == input_.size()) stdin_.Close();
  }
  NoticeEnd();
  ReadAvailable(output_, [&](std::string_view data) {
    const size_t room = max_output_bytes_ - output_text_.size();
    too_long_ = too_long_ || data.size() > room;
    output_text_ += data.substr(0, room);
  });
  ReadAvailable(errors_, [&](std::string_view data) {
    error_text_ += data;
    if (error_text_.size() > 2 * kMaxKeptErrorBytes) {
      error_text_.erase(0, error_text_.size() - kMaxKeptErrorBytes);
    }
  });
}

void ChildProcess::NoticeEnd() {
  if (ended_) return;
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
      info.si_pid != pid_) {
    return;
  }
  // Kills the program's children, which closes the pipes. Before waitpid, the system cannot reuse
  // the group id.
  ::kill(-pid_, SIGKILL);
  while (::waitpid(pid_, &wait_status_, 0) < 0 && errno == EINTR) {
  }
  ended_ = true;
  process_.Close();
}

std::string ChildProcess::Failure() const {
  if (WIFSIGNALED(wait_status_)) return Concat("signal ", WTERMSIG(wait_status_));
  if (WEXITSTATUS(wait_status_) != 0) return Concat("exit status ", WEXITSTATUS(wait_status_));
  return "";
}

}  // namespace decentd
