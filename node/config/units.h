// Durations, sizes, addresses and names in configuration files. Errors are INVALID_ARGUMENT and
// describe the expected form. Pure functions, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/base/text/host_port.h"

namespace decentd {

// Reads a finite number such as ".5", "+2", "1_000" or "1e+06".
std::optional<double> ParseDecimal(std::string_view text);
// The same without a fraction. Rejects "1.000", which can mean a thousand.
std::optional<int64_t> ParseWholeNumber(std::string_view text);

// Reads "500ms", "1.5 s", "2min", "1h30m" or "7d" as milliseconds. Rejects "1.500d", because a
// misread setting can delete data.
absl::StatusOr<uint64_t> ParseDuration(std::string_view text);
// The same for an option, whose value a script can print as "1.500s" or "0.1ms".
std::optional<double> ParseMilliseconds(std::string_view text);
// The shortest text that ParseDuration reads as the same value, such as "2m" or "1500ms".
std::string FormatDuration(uint64_t milliseconds);

// Reads "4096B", "64KiB", "1 MB" or "2GiB" as bytes.
absl::StatusOr<uint64_t> ParseSize(std::string_view text);
std::string FormatSize(uint64_t bytes);

// A node's name has 1 to 64 characters of a-z, 0-9, '-', '_' and '.'.
absl::Status CheckNodeName(std::string_view name);
// An owner or model family has at most 128 bytes of printable UTF-8, and can be empty.
absl::Status CheckLabel(std::string_view label);

}  // namespace decentd
