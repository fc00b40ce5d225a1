#include "node/spending/flush_thread.h"

#include <utility>

namespace decentd::spending {

FlushThread::FlushThread(std::chrono::milliseconds interval, std::function<void()> work)
    : interval_(interval), work_(std::move(work)), thread_([this] { Run(); }) {}

FlushThread::~FlushThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void FlushThread::Wake() {
  const std::lock_guard lock(mutex_);
  woken_ = true;
  changed_.notify_one();
}

void FlushThread::Run() {
  for (bool last = false; !last;) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, interval_, [this] { return woken_ || stopping_; });
      woken_ = false;
      last = stopping_;
    }
    work_();
  }
}

}  // namespace decentd::spending
