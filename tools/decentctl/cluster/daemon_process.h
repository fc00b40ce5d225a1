// Runs a daemon, and measures its use of resources.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace decentd {

// The daemon ends with this object, and with the thread that started it. It therefore never
// outlives the program. Not thread-safe.
class DaemonProcess {
 public:
  // `arguments`: in addition to --config. The output is appended to the file `log`.
  static absl::StatusOr<DaemonProcess> Start(const std::string& program, const std::string& config,
                                             const std::string& log,
                                             const std::vector<std::string>& arguments = {});
  DaemonProcess(DaemonProcess&& other) noexcept;
  DaemonProcess& operator=(DaemonProcess&&) = delete;
  ~DaemonProcess() { Kill(); }

  // OK while the daemon runs. UNAVAILABLE contains its exit status.
  absl::Status Running();
  void Kill();

  // User and system time since the start. These functions return 0 after the end.
  double CpuSeconds() const;
  uint64_t ResidentBytes() const;
  // The maximum of ResidentBytes since the start or the last ResetPeak.
  uint64_t PeakBytes() const;
  void ResetPeak() const;

 private:
  DaemonProcess(pid_t pid, std::string log) : pid_(pid), log_(std::move(log)) {}
  std::string Proc(const char* name) const;
  uint64_t StatusBytes(const char* key) const;

  pid_t pid_ = -1;  // -1 = ended
  std::string log_;
};

}  // namespace decentd
