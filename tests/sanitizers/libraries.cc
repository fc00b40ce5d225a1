// Tells the sanitizers of decentd what they cannot see in libraries that were built without them.

#include <dlfcn.h>
#include <grpc/grpc.h>
#include <grpc/support/sync.h>

extern "C" {

const char* __lsan_default_suppressions() {
  // c-ares resolves host names for gRPC. It never frees ten bytes.
  return "leak:libcares\n"
         // If peers stop together, gRPC can keep a connection at the exit. These libraries allocate
         // its parts, and lack the frame pointers that would show gRPC as their caller.
         "leak:libgrpc.so\nleak:libgpr.so\nleak:libssl.so\nleak:libcrypto.so\nleak:libabsl_\n";
}

// gRPC, Abseil and RocksDB order their own accesses with atomics, which are invisible.
const char* __tsan_default_options() { return "ignore_noninstrumented_modules=1"; }

}  // extern "C"

// gRPC's inline code is instrumented, but the library passes its objects between threads. These
// functions replace the library's, and announce this order. A suppression would also hide the races
// of each callback.
#ifdef __has_feature
#if __has_feature(thread_sanitizer)
#include <grpcpp/support/server_callback.h>
#include <sanitizer/tsan_interface.h>

namespace {

template <auto function>
auto OfLibrary(const char* name) {
  static const auto found = reinterpret_cast<decltype(function)>(dlsym(RTLD_NEXT, name));
  return found;
}

// The callback of a batch follows its start.
struct OrderedCallback : grpc_completion_queue_functor {
  grpc_completion_queue_functor* inner;

  static void Run(grpc_completion_queue_functor* self, int ok) {
    __tsan_acquire(self);
    grpc_completion_queue_functor* callback = static_cast<OrderedCallback*>(self)->inner;
    delete static_cast<OrderedCallback*>(self);
    callback->functor_run(callback, ok);
  }
};

}  // namespace

grpc_call_error grpc_call_start_batch(grpc_call* call, const grpc_op* ops, size_t count, void* tag,
                                      void* reserved) {
  // decentd uses only the callback API, so each tag is a callback.
  auto* callback = static_cast<grpc_completion_queue_functor*>(tag);
  auto* ordered = new OrderedCallback{{&OrderedCallback::Run, callback->inlineable}, callback};
  __tsan_release(ordered);
  return OfLibrary<&grpc_call_start_batch>(__func__)(call, ops, count, ordered, reserved);
}

// An accepted call ends after its last callback, which the library itself can count.
void grpc::internal::ServerCallbackCall::ScheduleOnDone(bool inline_ondone) {
  static const auto of_library = reinterpret_cast<void (*)(ServerCallbackCall*, bool)>(
      dlsym(RTLD_NEXT, "_ZN4grpc8internal18ServerCallbackCall14ScheduleOnDoneEb"));
  __tsan_acquire(&callbacks_outstanding_);
  of_library(this, inline_ondone);
}

void gpr_mu_lock(gpr_mu* mutex) {
  OfLibrary<&gpr_mu_lock>(__func__)(mutex);
  __tsan_acquire(mutex);
}

void gpr_mu_unlock(gpr_mu* mutex) {
  __tsan_release(mutex);
  OfLibrary<&gpr_mu_unlock>(__func__)(mutex);
}

int gpr_cv_wait(gpr_cv* condition, gpr_mu* mutex, gpr_timespec deadline) {
  __tsan_release(mutex);
  const int timed_out = OfLibrary<&gpr_cv_wait>(__func__)(condition, mutex, deadline);
  __tsan_acquire(mutex);
  return timed_out;
}

#endif
#endif
