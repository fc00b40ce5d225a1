// Limits the rate of log lines, so that a hostile peer cannot fill the disk. This is the only rate
// limit for log lines: other modules set the fields of their lines.
#pragma once

#include <spdlog/sinks/base_sink.h>

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "node/base/log/log.h"

namespace decentd {

struct LogLimit {
  int burst = 20;                    // immediate lines of one cause and peer
  std::chrono::seconds each{15};     // then one line in this time
  std::chrono::seconds repeat{600};  // between equal lines about a state that lasts
  size_t remembered = 4096;          // pairs of cause and peer
};

// Thread-safe. Uses the time of the lines. Omitted lines are counted, and the next line of the same
// cause and peer contains the count. Lines without a cause have no limit.
class LimitedSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  LimitedSink(std::shared_ptr<spdlog::sinks::sink> out, LogLimit limit)
      : out_(std::move(out)), limit_(limit) {}

 protected:
  void sink_it_(const spdlog::details::log_msg& message) override;
  void flush_() override { out_->flush(); }
  void set_formatter_(std::unique_ptr<spdlog::formatter> formatter) override {
    out_->set_formatter(std::move(formatter));
  }

 private:
  struct Budget {
    double lines;
    spdlog::log_clock::time_point at;
    uint64_t omitted = 0;
    std::string last_text{};  // of the last line that was not omitted
    spdlog::log_clock::time_point last_time{};
  };
  const std::shared_ptr<spdlog::sinks::sink> out_;
  const LogLimit limit_;
  std::map<std::pair<std::string, std::string>, Budget> budgets_;  // by cause and peer
};

}  // namespace decentd
