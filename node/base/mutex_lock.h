// Older releases of Abseil lock a mutex through a pointer, and newer ones deprecate this.
#pragma once

#include <type_traits>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace decentd {

// Holds the mutex until the end of its scope.
class ABSL_SCOPED_LOCKABLE MutexLock {
  template <class Mutex>
  static decltype(auto) Argument(Mutex& mutex) {
    if constexpr (std::is_constructible_v<absl::MutexLock, Mutex&>) {
      return mutex;
    } else {
      return &mutex;
    }
  }

 public:
  explicit MutexLock(absl::Mutex& mutex) ABSL_EXCLUSIVE_LOCK_FUNCTION(mutex)
      : lock_(Argument(mutex)) {}
  ~MutexLock() ABSL_UNLOCK_FUNCTION() = default;

 private:
  absl::MutexLock lock_;
};

}  // namespace decentd
