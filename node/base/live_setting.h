// A setting that a reload replaces while other threads read it.
#pragma once

#include <memory>
#include <mutex>
#include <utility>

namespace decentd {

// Copies share one value. Readers use it like a plain value. Thread-safe.
template <class Value>
class LiveSetting {
 public:
  LiveSetting(Value value = {}) { Set(std::move(value)); }

  Value Get() const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->value;
  }
  operator Value() const { return Get(); }

  void Set(Value value) const {
    const std::lock_guard lock(shared_->mutex);
    shared_->value = std::move(value);
  }

 private:
  struct Shared {
    std::mutex mutex;
    Value value{};
  };
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace decentd
