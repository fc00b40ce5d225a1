#include "node/base/process/file_lock.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <thread>

namespace decentd {

bool LockFile(int descriptor, LockWait wait) {
  using Clock = std::chrono::steady_clock;
  const Clock::time_point start = Clock::now();
  while (flock(descriptor, wait ? LOCK_EX | LOCK_NB : LOCK_EX) != 0) {
    if (errno == EINTR) continue;
    const Clock::duration waited = Clock::now() - start;
    if (errno != EWOULDBLOCK || !wait || waited >= *wait) return false;
    // Most locks are held briefly, so the pauses begin short.
    std::this_thread::sleep_for(std::clamp<Clock::duration>(
        waited / 100, std::chrono::microseconds(200), std::chrono::milliseconds(20)));
  }
  return true;
}

Descriptor LockFolder(const std::string& folder, LockWait wait) {
  Descriptor lock(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.open() && !LockFile(lock.get(), wait)) {
    const int error = errno;
    lock.Close();
    errno = error;
  }
  return lock;
}

}  // namespace decentd
