// The option --since of `rounds ls`, `members` and `usage`.
#pragma once

#include <algorithm>
#include <string>

#include "absl/time/clock.h"
#include "node/config/units.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// The result is at least 1, because 0 stands for a missing option.
inline void AddSinceOption(CLI::App* command, int64_t& unix_ms,
                           absl::TimeZone zone_of_dates = absl::LocalTimeZone()) {
  const auto read = [&unix_ms, zone_of_dates](const std::string& text) {
    absl::Time start;
    if (const auto ms = ParseMilliseconds(text)) {
      start = absl::Now() - absl::Milliseconds(*ms);
    } else if (!absl::ParseTime("%E4Y-%m-%d", text, zone_of_dates, &start, nullptr)) {
      throw CLI::ValidationError("--since",
                                 "expected a duration or a date, such as 12h, 7d or 2026-12-01");
    }
    unix_ms = std::max<int64_t>(absl::ToUnixMillis(start), 1);
  };
  command
      ->add_option_function<std::string>("--since", read,
                                         "Only rounds since this time, such as 7d or 2026-12-01")
      ->type_name("TIME");
}

}  // namespace decentd
