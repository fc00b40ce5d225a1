// A thread that writes to the ledger for callers that must not wait for a file.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace decentd::spending {

// Runs `work` after each Wake, and at least once in each interval. Thread-safe.
class FlushThread {
 public:
  FlushThread(std::chrono::milliseconds interval, std::function<void()> work);
  ~FlushThread();  // runs the work a last time

  void Wake();

 private:
  void Run();

  const std::chrono::milliseconds interval_;
  const std::function<void()> work_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool woken_ = false, stopping_ = false;
  std::thread thread_;
};

}  // namespace decentd::spending
