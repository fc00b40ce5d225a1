// The formats of log lines: text for people, JSON for programs.
#pragma once

#include <spdlog/formatter.h>

#include <memory>
#include <string>

namespace decentd {

// "2026-11-26T09:27:15.123 info alice: what happened peer=bob round=24fa…".
std::unique_ptr<spdlog::formatter> TextLines(const std::string& node);
// An object with "unix_ms", "level", "node" and "message", and with "cause", "peer" and "round" if
// they are known.
std::unique_ptr<spdlog::formatter> JsonLines(const std::string& node);

}  // namespace decentd
