// Log lines with fields. Each line describes one event for the operator, and can name the peer and
// the round. The formatters and sinks of this module define the format and limit the rate.
#pragma once

#include <spdlog/logger.h>

#include <string>
#include <string_view>

namespace decentd {

struct LogFields {
  // The kind of event, in a few constant words. Lines with the same cause and peer share one limit.
  // Lines without a cause have no limit.
  std::string cause;
  std::string peer;   // name, or empty
  std::string round;  // hex id, or empty
  // The line describes a state that lasts. Equal lines then follow only after LogLimit::repeat.
  bool lasting = false;
};

// Thread-safe.
void Log(spdlog::logger& logger, spdlog::level::level_enum level, const LogFields& fields,
         std::string_view text);

// The content of a line for formatters and sinks.
struct LoggedLine {
  LogFields fields;
  std::string text;
};
LoggedLine ParseLogged(std::string_view payload);

}  // namespace decentd
