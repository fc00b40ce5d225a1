#include "node/questions/asking/days.h"

#include <cstdint>

#include "absl/time/time.h"

namespace decentd {
namespace {

using Day = std::chrono::sys_days;

uint16_t NumberOfDay(Day day) { return static_cast<uint16_t>(day.time_since_epoch().count()); }

// The day near `signed_on` that the nonce states.
std::optional<Day> MarkedDay(const Query& query, Day signed_on, std::chrono::days max_distance) {
  const int number = static_cast<uint8_t>(query.nonce.at(kLifetimeMarkEnd)) << 8 |
                     static_cast<uint8_t>(query.nonce.at(kLifetimeMarkEnd + 1));
  for (Day day = signed_on - max_distance; day <= signed_on + max_distance; ++day) {
    if (NumberOfDay(day) == number) return day;
  }
  return std::nullopt;
}

std::optional<Day> DayOfSignature(const Query& query, const Roster& roster) {
  const auto unix_ms =
      SigningMs(query, static_cast<int64_t>(roster.parameters().longest_lifetime_ms));
  if (!unix_ms) return std::nullopt;
  return Day(std::chrono::floor<std::chrono::days>(std::chrono::milliseconds(*unix_ms)));
}

// Models often miscalculate the weekday.
std::string DayInWords(std::optional<Day> day) {
  if (!day) return "";
  const absl::Time midnight = absl::UnixEpoch() + absl::Hours(24) * day->time_since_epoch().count();
  return absl::FormatTime("%a, %Y-%m-%d", midnight, absl::UTCTimeZone());
}

}  // namespace

void MarkUserDay(Query& query, std::chrono::system_clock::time_point now, UtcOffset offset) {
  const Day day =
      std::chrono::floor<std::chrono::days>(now + offset.value_or(UtcOffset::value_type{}));
  char& high = query.nonce.at(kLifetimeMarkEnd);
  if (offset) {
    high = static_cast<char>(NumberOfDay(day) >> 8);
    query.nonce.at(kLifetimeMarkEnd + 1) = static_cast<char>(NumberOfDay(day) & 0xff);
  } else if (MarkedDay(query, day, std::chrono::days(2))) {  // the signing time can be rounded
    high = static_cast<char>(high ^ 0x80);
  }
}

std::string UserDay(const Query& query, const Roster& roster) {
  const std::optional<Day> signed_on = DayOfSignature(query, roster);
  return signed_on ? DayInWords(MarkedDay(query, *signed_on, std::chrono::days(1))) : "";
}

std::string SigningDay(const Query& query, const Roster& roster) {
  return DayInWords(DayOfSignature(query, roster));
}

}  // namespace decentd
