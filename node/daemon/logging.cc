#include "node/daemon/logging.h"

#include <unistd.h>

#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/log/dropping_sink.h"
#include "node/base/log/formatters.h"
#include "node/base/log/limited_sink.h"
#include "node/base/log/log.h"

namespace decentd {
namespace {

struct NamedLevel {
  const char* name;
  LogLevel configured;
  spdlog::level::level_enum level;
};
constexpr NamedLevel kLevels[] = {{"debug", LogLevel::kDebug, spdlog::level::debug},
                                  {"info", LogLevel::kInfo, spdlog::level::info},
                                  {"warn", LogLevel::kWarn, spdlog::level::warn},
                                  {"error", LogLevel::kError, spdlog::level::err}};

spdlog::level::level_enum SpdlogLevel(LogLevel level) {
  for (const NamedLevel& one : kLevels) {
    if (one.configured == level) return one.level;
  }
  return spdlog::level::info;
}

}  // namespace

std::shared_ptr<spdlog::logger> MakeLogger(const LogConfig& config, const std::string& node) {
  const char* file = std::getenv("DECENTD_LOG_FILE");  // `decentctl up` and `join` set it
  auto sink = std::make_shared<LimitedSink>(
      std::make_shared<DroppingSink>(STDERR_FILENO, file != nullptr ? file : ""), LogLimit{});
  auto logger = std::make_shared<spdlog::logger>(node, std::move(sink));
  logger->set_level(SpdlogLevel(config.level));
  logger->flush_on(spdlog::level::info);
  logger->set_formatter(config.format == LogFormat::kJson ? JsonLines(node) : TextLines(node));
  return logger;
}

std::string LevelOf(const spdlog::logger& logger) {
  for (const NamedLevel& one : kLevels) {
    if (one.level == logger.level()) return one.name;
  }
  return "off";
}

absl::Status SetLevel(spdlog::logger& logger, const std::string& level) {
  for (const NamedLevel& one : kLevels) {
    if (one.name != level) continue;
    logger.set_level(one.level);
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError("unknown log level '" + level +
                                    "'; expected debug, info, warn or error");
}

void LogAbstention(spdlog::logger& logger, const std::string& model, const Abstain& why) {
  switch (why.reason) {
    case AbstainReason::kNotConfigured:
    case AbstainReason::kShuttingDown:
    case AbstainReason::kDeclined:
    case AbstainReason::kCancelled:
      return;
    default:
      break;
  }
  const LogFields fields{model + " model failed", "", "", /*lasting=*/true};
  Log(logger, spdlog::level::warn, fields,
      absl::StrCat("the ", model, " model failed: ", why.detail,
                   "; test it with 'decentctl doctor --deep'"));
}

void LogRetry(spdlog::logger& logger, const std::string& model, const Abstain& why) {
  Log(logger, spdlog::level::warn, {model + " model retried", "", "", /*lasting=*/true},
      absl::StrCat("the ", model, " model failed, and the node retries: ", why.detail));
}

}  // namespace decentd
