#include "node/base/log/log.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace decentd {
namespace {

// Separates the text and the fields in the payload of a logger.
constexpr char kSeparator = '\x1f';

// Replaces control characters. Text from peers and models can therefore not add lines or fields.
std::string OneLine(std::string_view text) {
  // Ranges in UTF-8: controls of terminals, line separators, and marks that reorder text.
  constexpr std::string_view kHidden[][2] = {{{"\0", 1}, "\x1F"},
                                             {"\x7F", "\x7F"},
                                             {"\xC2\x80", "\xC2\x9F"},
                                             {"\xE2\x80\x8E", "\xE2\x80\x8F"},
                                             {"\xE2\x80\xA8", "\xE2\x80\xAE"},
                                             {"\xE2\x81\xA6", "\xE2\x81\xA9"}};
  std::string line;
  while (!text.empty()) {
    size_t hidden = 0;
    for (const auto& [low, high] : kHidden) {
      const std::string_view start = text.substr(0, low.size());
      if (start >= low && start <= high) hidden = start.size();
    }
    line += hidden > 0 ? ' ' : text.front();
    text.remove_prefix(std::max<size_t>(hidden, 1));
  }
  return line;
}

}  // namespace

void Log(spdlog::logger& logger, spdlog::level::level_enum level, const LogFields& fields,
         std::string_view text) {
  if (!logger.should_log(level)) return;
  const std::string separator(1, kSeparator);
  logger.log(level, "{}",
             absl::StrCat(OneLine(text), separator, OneLine(fields.cause), separator,
                          OneLine(fields.peer), separator, OneLine(fields.round), separator,
                          fields.lasting ? "lasting" : ""));
}

LoggedLine ParseLogged(std::string_view payload) {
  LoggedLine line;
  std::string* const parts[] = {&line.text, &line.fields.cause, &line.fields.peer,
                                &line.fields.round};
  for (std::string* part : parts) {
    const size_t end = std::min(payload.find(kSeparator), payload.size());
    *part = OneLine(payload.substr(0, end));
    payload.remove_prefix(std::min(end + 1, payload.size()));
  }
  line.fields.lasting = !payload.empty();
  return line;
}

}  // namespace decentd
