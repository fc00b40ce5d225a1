#include "tools/decentctl/view/deletion_words.h"

#include <algorithm>
#include <set>

#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kWidthOfDeletedTitle = 60, kMaxCopiesListed = 10;

std::string StartOfRound(const SelectedRound& round, const char* format) {
  return absl::FormatTime(format, absl::FromUnixMillis(round.started_unix_ms),
                          absl::LocalTimeZone());
}

std::string PeriodOfRounds(const std::vector<SelectedRound>& rounds) {
  const std::string day = StartOfRound(rounds.front(), "%b %d");
  const std::string from = StartOfRound(rounds.front(), "%b %d %H:%M");
  const std::string to = StartOfRound(rounds.back(), "%b %d %H:%M");
  if (from == to) return "at " + from;
  return Concat("from ", from, " to ", to.starts_with(day) ? to.substr(day.size() + 1) : to);
}

}  // namespace

std::string DescribeConversation(const std::vector<SelectedRound>& rounds) {
  std::set<Digest> questions;
  uint64_t checks = 0;
  for (const SelectedRound& round : rounds) {
    if (round.is_check) {
      ++checks;
    } else {
      questions.insert(round.messages);
    }
  }
  const uint32_t turns = std::ranges::max(rounds, {}, &SelectedRound::turn).turn;
  std::string text =
      Concat("\"", Shorten(PrintableLine(rounds.front().question), kWidthOfDeletedTitle),
             "\": ", FormatCount(turns, "turn"));
  if (questions.size() > turns) {
    Append(text, checks > 0 ? ", " : " and ",
           FormatCount(questions.size() - turns, "further step"));
  }
  if (checks > 0) Append(text, " and ", FormatCount(checks, "check"));
  return Concat(text, ", ", PeriodOfRounds(rounds), ".\n");
}

std::string DescribeCopies(const std::vector<SelectedRound>& rounds) {
  std::string text = Concat("The text is in ", FormatCount(rounds.size(), "round"), ", ",
                            PeriodOfRounds(rounds), ":\n");
  for (size_t i = 0; i < std::min(rounds.size(), kMaxCopiesListed); ++i) {
    Append(text, "  ", rounds[i].round.Hex().substr(0, 8), "  ",
           StartOfRound(rounds[i], "%b %d %H:%M"),
           rounds[i].is_check ? "  check of turn " : "  turn ", rounds[i].turn, "\n");
  }
  if (rounds.size() > kMaxCopiesListed)
    Append(text, "  and ", rounds.size() - kMaxCopiesListed, " more\n");
  return text;
}

std::string NoteOnProviders(const std::vector<SelectedRound>& rounds) {
  std::set<std::string> models;
  for (const SelectedRound& round : rounds) {
    for (const std::string& model : round.models) models.insert(model.substr(model.rfind('/') + 1));
  }
  if (models.empty()) return "";
  return PrintableLine(
      Concat("The servers of ", Join(models, ", "), " can keep their own copies."));
}

}  // namespace decentd
